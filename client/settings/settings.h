// Client settings as they were written, and a reader that resolves and checks each one only when it
// is used. That is why a setting that a command does not use cannot stop it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "client/settings/keys.h"
#include "protocol/base/time.h"

namespace fencepost::client {

class TokenSource;

struct Setting {
  std::string name;
  std::string value;
  std::string origin;          // prefix for errors, such as "client.properties, line 3: "
  std::size_t order = 0;       // higher for a later setting; 0 if it is not set
  bool has_backslash = false;  // in a file, where it is an escape
};

class Settings {
 public:
  // These four are described in client/settings/configuration.h.
  Result<void> set(std::string_view name, std::string_view value, ClientRole role);
  Result<void> set(std::string_view assignment, ClientRole role);
  Result<void> read_properties(std::string_view text, const std::string& source = {});
  Result<void> read_file(const std::string& path);
  // Reads the file, unless the path is empty, and then each "name=value".
  Result<void> load(const std::string& path, const std::vector<std::string>& assignments,
                    ClientRole role);

  void put(const std::string& name, std::string value, std::string origin = {});
  // Returns nullptr if the key was never set.
  [[nodiscard]] const Setting* find(std::string_view name) const;
  [[nodiscard]] const auto& by_name() const { return by_name_; }
  // For each file with unknown keys, the numbers of those lines.
  [[nodiscard]] const std::vector<std::string>& warnings() const { return warnings_; }

  std::shared_ptr<TokenSource> token_source;  // if set, it replaces the one that the keys name
  // If set, it is called before a store, a CA folder or a provider's file is read.
  std::function<void(const std::string& path)> on_file;

 private:
  friend class SettingReader;
  std::map<std::string, Setting, std::less<>> by_name_;
  std::vector<std::string> warnings_;
  std::string security_request_;  // names the first line that needs security.protocol
  std::size_t count_ = 0;
};

// A setting that fails reads as not set, and the reader names every such setting in its error.
// Check error() before acting on the values.
class SettingReader {
 public:
  using Names = std::initializer_list<std::string_view>;

  // A key that the role does not have reads as not set. Every name must be in the table, and
  // includes its aliases.
  explicit SettingReader(const Settings& settings, ClientRole role = ClientRole::command)
      : settings_(settings), role_(role) {}

  // Of keys that replace each other, the one set last. An empty value loses to any other.
  Setting last_of(Names names);
  [[nodiscard]] bool is_set(std::string_view name) const;
  // These return the table's default for a value that is empty or not set.
  std::string text(Names names);
  std::string word(std::string_view name);  // in lower case
  std::optional<std::int64_t> number(Names names);
  bool boolean(std::string_view name);
  // Stores a number, or milliseconds in a Duration. Returns false without a value or a default.
  template <class T>
  bool read(std::string_view name, T& target) {
    const std::optional<std::int64_t> value = number({name});
    if constexpr (std::is_same_v<T, Duration>)
      target = value ? milliseconds(*value) : target;
    else
      target = value ? static_cast<T>(*value) : target;
    return value.has_value();
  }

  // In lower case. Fails if it is not set, although a setting is for TLS or SASL, or a file has a
  // line with an unknown key.
  std::string security_protocol();
  // What to append to an error if a file has a backslash in one of these secrets; else empty.
  [[nodiscard]] std::string backslash_hint(Names names) const;

  // Fails if the key has no value.
  void require(std::string_view name);
  // Fails with "NAME has to be EXPECTED, not VALUE".
  void reject(std::string_view name, const std::string& expected);
  // For a setting that cannot be honoured. A Processor only warns, because configurations that have
  // such settings are in use; the other roles fail.
  void decline(const Error& error);
  // For a setting that no role fails on.
  void ignore(const Error& error);
  // Declines the unsupported settings. Warns of unknown keys, of those that no role reads, and for
  // a Processor of all that it does not read.
  void check_unread_keys();

  // Unwraps a result, or records its error and returns an empty value.
  template <class T>
  T take(Result<T> result) {
    if (result.ok()) return std::move(*result);
    fail(result.error());
    return T();
  }
  // Does nothing after an earlier error, of which this one may be a consequence.
  void fail(Error error);
  // The same for the error of one key, which is added to earlier errors.
  void refuse(const Error& error);
  [[nodiscard]] const std::optional<Error>& error() const { return error_; }
  [[nodiscard]] const std::vector<std::string>& warnings() const { return warnings_; }
  [[nodiscard]] ClientRole role() const { return role_; }
  [[nodiscard]] const Settings& settings() const { return settings_; }

 private:
  [[nodiscard]] const Setting* find_last(Names names) const;
  Setting resolve(const Setting& setting);

  const Settings& settings_;
  ClientRole role_;
  std::vector<std::string> warnings_;
  std::set<std::string> refusals_;
  std::optional<Error> error_;
};

}  // namespace fencepost::client
