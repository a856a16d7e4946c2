// JAAS lines and files: parsing ends, and any bytes survive as a quoted password.
#include "client/settings/jaas.h"
#include "protocol/base/bytes.h"
#include "protocol/base/check.h"

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's name
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace fencepost;
  const std::string_view text = as_text({data, size});
  static_cast<void>(client::parse_jaas(text));
  static_cast<void>(client::parse_jaas_file(text));
  std::string line = "Module required password=\"";
  for (const char letter : text) {
    if (letter == '"' || letter == '\\') line += '\\';
    line += letter;
  }
  CHECK(client::parse_jaas(line + "\";")->option("password") == text);
  return 0;
}
