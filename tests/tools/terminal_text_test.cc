// Text from a cluster stays text in a terminal.
#include "protocol/base/terminal_text.h"

#include "protocol/base/utf8.h"
#include "protocol/json.h"
#include "tests/catch.h"

namespace fencepost {

TEST_CASE("Control characters and invalid UTF-8 are escaped, and letters are not", "[terminal]") {
  CHECK(escape_controls("\x1b[2J\r\n\x7f\u009b\u2028\xff") ==
        R"(\x1b[2J\r\n\x7f\xc2\x9b\xe2\x80\xa8\xff)");
  CHECK(escape_controls("é 日本 \\x1b") == "é 日本 \\x1b");
  CHECK(readable(as_bytes("\u009b")) == "0xc29b");
}

TEST_CASE("JSON strings escape the control characters that JSON allows", "[terminal]") {
  std::string json;
  protocol::append_json_string(json, "é\x7f\u009b");
  CHECK(json == "\"é\\u007f\\u009b\"");
}

TEST_CASE("A name in a suggested command is one shell word", "[terminal]") {
  CHECK(shell_quoted("orders-1") == "orders-1");
  CHECK(shell_quoted("") == "''");
  CHECK(shell_quoted("a $b") == "'a $b'");
  CHECK(shell_quoted("a'\n") == "$'a\\'\\n'");
}

}  // namespace fencepost
