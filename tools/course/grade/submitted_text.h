// Decodes what students save and name. An editor's choice of encoding must cost no marks.
#pragma once

#include <string>
#include <string_view>

namespace fencepost::grade {

// Converts UTF-8, UTF-16 or Windows-1252 to UTF-8 with '\n' line ends. Non-breaking spaces, which
// come with text copied from a web page, become spaces, and the lines of a Markdown code fence
// become empty.
std::string submitted_text(std::string_view bytes);

}  // namespace fencepost::grade
