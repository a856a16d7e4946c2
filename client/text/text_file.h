// Reads the files that settings name, and checks that text is UTF-8.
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

// The same bytes with '\n' line ends, and without UTF-8's byte order marks.
std::string plain_lines(std::string_view bytes);
// Error invalid_argument names the first line that is not UTF-8, or has a zero byte as in UTF-16.
// A format that has comments checks only the rest.
Result<void> check_utf8(std::string_view text, int first_line = 1);

void append_utf8(std::string& out, std::uint32_t code);

// A value for an error message: in quotes, shortened, and without control characters.
std::string quoted_value(std::string_view value);

}  // namespace fencepost::client
