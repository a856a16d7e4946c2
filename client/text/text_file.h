// Reads the files that settings name, and decodes text in the encodings that editors save.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "protocol/base/result.h"

namespace fencepost::client {

constexpr std::size_t setting_bytes_max = std::size_t{16} << 20;

// Returns the bytes of a file or pipe. Errors begin with `setting`: io, or invalid_argument above
// setting_bytes_max.
Result<std::string> read_setting_file(const std::string& path, std::string_view setting);

// Converts text to UTF-8 with '\n' line ends and no byte order marks. UTF-16 is recognised by its
// first two bytes. Any other line that is not valid UTF-8 is read as Latin-1.
std::string decode_text(std::string_view bytes);

void append_utf8(std::string& out, std::uint32_t code);

// A value for an error message: in quotes, shortened, and without control characters.
std::string quoted_value(std::string_view value);

}  // namespace fencepost::client
