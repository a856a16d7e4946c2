#include "protocol/base/utf8.h"

#include "protocol/base/terminal_text.h"

namespace fencepost {

namespace {

// Bytes that follow the first one of a character, by that one; 0 when none begins with it.
std::size_t continuation_bytes(std::uint8_t first) {
  if (first >= 0xc2 && first <= 0xdf) return 1;
  if (first >= 0xe0 && first <= 0xef) return 2;
  return first >= 0xf0 && first <= 0xf4 ? 3 : 0;
}

// Whether it may be the second byte: no longer form than needed, no surrogate, nothing too high.
bool may_follow(std::uint8_t first, std::uint8_t second) {
  if (first == 0xe0) return second >= 0xa0 && second <= 0xbf;
  if (first == 0xed) return second >= 0x80 && second <= 0x9f;
  if (first == 0xf0) return second >= 0x90 && second <= 0xbf;
  if (first == 0xf4) return second >= 0x80 && second <= 0x8f;
  return second >= 0x80 && second <= 0xbf;
}

}  // namespace

Utf8Character utf8_character(std::string_view text) {
  const ByteView bytes = as_bytes(text);
  if (bytes[0] < 0x80) return {1, true};
  const std::size_t size = 1 + continuation_bytes(bytes[0]);
  if (size == 1) return {};
  for (std::size_t i = 1; i < size; ++i) {
    const bool is_next = i < bytes.size() && (i == 1 ? may_follow(bytes[0], bytes[1])
                                                     : bytes[i] >= 0x80 && bytes[i] <= 0xbf);
    if (!is_next) return {i, false};
  }
  return {size, true};
}

std::uint32_t utf8_code_point(std::string_view character) {
  const ByteView bytes = as_bytes(character);
  if (bytes.size() == 1) return bytes[0];
  std::uint32_t code = bytes[0] & (0x7fU >> bytes.size());
  for (const std::uint8_t byte : bytes.subspan(1)) code = code << 6 | (byte & 0x3fU);
  return code;
}

std::size_t utf8_size(std::string_view text) {
  std::size_t size = 0;
  while (size < text.size()) {
    const Utf8Character character = utf8_character(text.substr(size));
    if (!character.is_valid) break;
    size += character.size;
  }
  return size;
}

std::string readable(ByteView bytes) {
  if (escape_controls(as_text(bytes)) != as_text(bytes)) return "0x" + to_hex(bytes);
  return std::string(as_text(bytes));
}

bool spells_null(std::string_view text) {
  while (text.size() > 1 && text.front() == '"' && text.back() == '"')
    text = text.substr(1, text.size() - 2);
  return text == "null";
}

std::string readable_or_null(const std::optional<SharedBytes>& bytes) {
  if (!bytes) return "null";
  return spells_null(bytes->text()) ? '"' + std::string(bytes->text()) + '"'
                                    : readable(bytes->view());
}

}  // namespace fencepost
