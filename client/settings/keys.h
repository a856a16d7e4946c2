// The one table of client settings. To add a setting, add a row in key_table.cc, read it where it
// takes effect, and regenerate client/SETTINGS.md as CONTRIBUTING.md describes.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "protocol/base/result.h"

namespace fencepost::client {

// `command` is Configuration, through which the fencepost commands read their settings.
enum class ClientRole { producer, consumer, session, processor, command, admin };

std::string_view to_string(ClientRole role);
constexpr unsigned role_bit(ClientRole role) {
  return 1U << static_cast<unsigned>(role);
}

struct SettingType {
  enum class Kind { text, addresses, number, decimal, fraction, choice, unsupported, ignored };

  Kind kind = Kind::text;
  // The accepted words, in lower case and separated by blanks. For an unsupported setting, these
  // are the values that ask for what the client does anyway.
  std::string_view words = {};
  std::string_view description = {};  // default: made from the words or the range
  std::int64_t least = 0;
  std::int64_t most = INT32_MAX;
  bool may_be_empty = true;  // which selects the default
};

// NOLINTNEXTLINE(clang-analyzer-optin.performance.Padding): rows may omit the last two columns
struct SettingKey {
  // With a name of librdkafka, a producer has to name its partitioner. A name without a counterpart
  // in Java, such as debug, does not count.
  enum class Spelling {
    plain,       // its aliases are librdkafka's
    exclusive,   // outside a file, the other roles refuse it as unknown
    librdkafka,  // all its names are librdkafka's
    java,        // its aliases are Java's
  };

  // The name and its aliases, separated by blanks. An unsupported or ignored row lists many keys.
  std::string_view names;
  SettingType type;
  std::string_view defaults;  // such as "500 session=100000"
  unsigned roles = 0;         // of role_bit()
  std::string_view meaning = {};
  Spelling spelling = Spelling::plain;

  [[nodiscard]] std::string_view name() const { return names.substr(0, names.find(' ')); }
  [[nodiscard]] bool has(ClientRole role) const { return (roles & role_bit(role)) != 0; }
  // A role that does not read the key has a default only if the row names that role.
  [[nodiscard]] std::string default_for(ClientRole role) const;
};

std::span<const SettingKey> setting_keys();
// Finds the row of a name or an alias; nullptr if there is none.
const SettingKey* find_key(std::string_view name);
// The supported key from which an unknown name differs only in case, separators and one letter;
// empty if there is none.
std::string misspelled_key(std::string_view name);
// Fails if the value contains a supported key and `=`, or for an unknown name begins with them.
Result<void> check_one_setting(std::string_view name, std::string_view value);
// Whether the table marks a known name as librdkafka's.
bool is_librdkafka_name(std::string_view name);
// The error for an unknown key, with the nearest one that the role reads.
Error unknown_key(std::string_view name, ClientRole role);
// Describes the accepted values, such as "a number from 1 to 5"; empty for free text.
std::string to_string(const SettingType& type);
// Error invalid_argument says what the key accepts. It never quotes a secret.
Result<void> check_setting(std::string_view name, std::string_view value);

}  // namespace fencepost::client
