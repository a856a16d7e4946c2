#include "protocol/coordinator_partition.h"

#include <cstdlib>

#include "protocol/base/utf8.h"

namespace fencepost::protocol {

std::int32_t partition_for_key(std::string_view key, std::int32_t partition_count) {
  std::uint32_t hash = 0;
  while (!key.empty()) {
    const Utf8Character character = utf8_character(key);
    std::uint32_t code =
        character.is_valid ? utf8_code_point(key.substr(0, character.size)) : 0xfffd;
    key.remove_prefix(character.size);
    if (code > 0xffff) {  // Java hashes the two UTF-16 surrogates.
      hash = 31 * hash + 0xd7c0 + (code >> 10);
      code = 0xdc00 + (code & 0x3ffU);
    }
    hash = 31 * hash + code;
  }
  if (hash == 0x80000000U) return 0;
  return std::abs(static_cast<std::int32_t>(hash)) % partition_count;
}

}  // namespace fencepost::protocol
