// Cleans what students save and name. A comment or a name in another encoding must cost no marks.
#pragma once

#include <string>
#include <string_view>

namespace fencepost::grade {

// UTF-8 with '\n' line ends, and U+FFFD for any other byte. Non-breaking spaces, which come with
// text copied from a web page, become spaces, and the lines of a Markdown code fence become empty.
// Content with a zero byte stays as it is, because the YAML parser decodes UTF-16 and UTF-32.
std::string submitted_text(std::string_view bytes);

// Whether submitted_text() has replaced a byte. Different names may then look the same.
inline bool has_lost_letters(std::string_view text) {
  return text.contains("\ufffd");
}

}  // namespace fencepost::grade
