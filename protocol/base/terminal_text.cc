#include "protocol/base/terminal_text.h"

#include <array>
#include <cstdint>

#include "protocol/base/bytes.h"
#include "protocol/base/utf8.h"

namespace fencepost {

namespace {

bool is_terminal_control(std::uint32_t code) {
  return code < 0x20 || (code >= 0x7f && code <= 0x9f) || (code >= 0x2028 && code <= 0x202e) ||
         (code >= 0x2066 && code <= 0x2069);
}

std::string escaped_byte(char byte) {
  if (byte == '\n') return "\\n";
  if (byte == '\r') return "\\r";
  if (byte == '\t') return "\\t";
  return "\\x" + to_hex(as_bytes(std::string_view(&byte, 1)));
}

}  // namespace

std::string escape_controls(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const Utf8Character character = utf8_character(text);
    const std::string_view bytes = text.substr(0, character.size);
    text.remove_prefix(character.size);
    if (character.is_valid && !is_terminal_control(utf8_code_point(bytes)))
      out += bytes;
    else
      for (const char byte : bytes) out += escaped_byte(byte);
  }
  return out;
}

std::string escape_json_controls(std::string_view json) {
  std::string out;
  while (!json.empty()) {
    const Utf8Character character = utf8_character(json);
    const std::string_view bytes = json.substr(0, character.size);
    json.remove_prefix(character.size);
    const std::uint32_t code = character.is_valid ? utf8_code_point(bytes) : 0;
    if (code < 0x20 || !is_terminal_control(code)) {
      out += bytes;
      continue;
    }
    std::array<std::uint8_t, 2> unit{};
    store_big_endian(unit.data(), static_cast<std::uint16_t>(code));
    out += "\\u" + to_hex(unit);
  }
  return out;
}

std::string shell_quoted(std::string_view text) {
  constexpr std::string_view plain =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-.,:/@+";
  if (!text.empty() && text.find_first_not_of(plain) == std::string_view::npos)
    return std::string(text);
  std::string quoted;
  for (const char letter : text) {
    if (letter == '\'' || letter == '\\') quoted += '\\';
    quoted += letter;
  }
  quoted = escape_controls(quoted);
  return (quoted == text ? "'" : "$'") + quoted + "'";
}

}  // namespace fencepost
