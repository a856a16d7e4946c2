// Texts that clients name and write may be any bytes: what of them is UTF-8.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "protocol/base/bytes.h"

namespace fencepost {

// The character that a text begins with, or what begins as one and is none.
struct Utf8Character {
  std::size_t size = 1;  // bytes
  bool is_valid = false;
};
// `text` is not empty.
Utf8Character utf8_character(std::string_view text);
// Decodes the bytes of exactly one valid character.
std::uint32_t utf8_code_point(std::string_view character);

// How many bytes at the front are UTF-8: all, when the text is.
std::size_t utf8_size(std::string_view text);

// For people: the text itself where it is UTF-8 without control characters, else "0x01ff".
std::string readable(ByteView bytes);
// Whether the text is the word null within any number of pairs of double quotes, or none.
bool spells_null(std::string_view text);
// As readable(), or null. Bytes that spell null get a pair of quotes, so the two never look alike.
std::string readable_or_null(const std::optional<SharedBytes>& bytes);

}  // namespace fencepost
