#include "client/text/text_file.h"

#include <algorithm>
#include <array>
#include <fstream>

#include "protocol/base/terminal_text.h"
#include "protocol/base/utf8.h"

namespace fencepost::client {

Result<std::string> read_setting_file(const std::string& path, std::string_view setting) {
  std::ifstream file(path, std::ios::binary);
  std::string bytes;
  std::array<char, 16384> chunk{};
  while (file && bytes.size() <= setting_bytes_max) {
    file.read(chunk.data(), chunk.size());
    bytes.append(chunk.data(), static_cast<std::size_t>(file.gcount()));
  }
  if (bytes.size() > setting_bytes_max)
    return invalid_argument(std::string(setting) + ": the file " + quoted_value(path) +
                            " is larger than 16 MiB");
  if (!file.eof())
    return Error{ErrorKind::io,
                 std::string(setting) + ": cannot read the file " + quoted_value(path)};
  return bytes;
}

std::string plain_lines(std::string_view bytes) {
  constexpr std::string_view byte_order_mark = "\xef\xbb\xbf";
  std::string text;
  while (!bytes.empty()) {
    std::string_view line = bytes.substr(0, bytes.find_first_of("\r\n"));
    bytes.remove_prefix(line.size());
    // Concatenated files have marks in the middle.
    while (line.starts_with(byte_order_mark)) line.remove_prefix(byte_order_mark.size());
    text += line;
    if (bytes.empty()) break;
    if (bytes.starts_with("\r\r\n")) bytes.remove_prefix(1);  // converted to CRLF twice
    bytes.remove_prefix(bytes.starts_with("\r\n") ? 2 : 1);
    text += '\n';
  }
  return text;
}

Result<void> check_utf8(std::string_view text, int first_line) {
  const std::size_t end = std::min(utf8_size(text), text.find('\0'));
  if (end == text.size()) return {};
  const auto line = first_line + std::ranges::count(text.substr(0, end), '\n');
  return invalid_argument("line " + std::to_string(line) +
                          " is not text in UTF-8; save the file as UTF-8");
}

void append_utf8(std::string& out, std::uint32_t code) {
  const auto put = [&out](std::uint32_t byte) { out += static_cast<char>(byte); };
  if (code < 0x80) return put(code);
  if (code < 0x800) {
    put(0xc0 | code >> 6);
  } else if (code < 0x10000) {
    put(0xe0 | code >> 12);
    put(0x80 | (code >> 6 & 0x3f));
  } else {
    put(0xf0 | code >> 18);
    put(0x80 | (code >> 12 & 0x3f));
    put(0x80 | (code >> 6 & 0x3f));
  }
  put(0x80 | (code & 0x3f));
}

std::string quoted_value(std::string_view value) {
  constexpr std::size_t shown_bytes_max = 300;
  if (value.find("-----BEGIN ") != std::string_view::npos) return "(PEM text)";
  return "'" + escape_controls(value.substr(0, shown_bytes_max)) +
         (value.size() > shown_bytes_max ? "...'" : "'");
}

}  // namespace fencepost::client
