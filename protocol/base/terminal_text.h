// Escapes text that a cluster or its clients chose, so that a terminal shows it and does not act on
// it. Control characters here are C0, DEL, C1, line separators and bidirectional overrides.
#pragma once

#include <string>
#include <string_view>

namespace fencepost {

// Replaces control characters and invalid UTF-8 with \n, \r, \t or \xNN for each byte. Backslashes
// are kept, so escaping twice changes nothing.
std::string escape_controls(std::string_view text);

// Replaces the control characters that JSON allows inside strings with \uNNNN. The document keeps
// its value.
std::string escape_json_controls(std::string_view json);

// Quotes the text as one word for bash or zsh, without control characters.
std::string shell_quoted(std::string_view text);

}  // namespace fencepost
