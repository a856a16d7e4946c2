// Client settings as they were written, and a reader that resolves and checks each one only when it
// is used. That is why a setting that a command does not use cannot stop it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "protocol/base/result.h"

namespace fencepost::client {

struct Setting {
  std::string name;
  std::string value;
  std::string origin;     // prefix for errors, such as "client.properties, line 3: "
  std::size_t order = 0;  // higher for a later setting; 0 if it is not set
};

class Settings {
 public:
  void put(const std::string& name, std::string value, std::string origin = {});
  // Returns nullptr if the key was never set.
  [[nodiscard]] const Setting* find(std::string_view name) const;

 private:
  std::map<std::string, Setting, std::less<>> by_name_;
  std::size_t count_ = 0;
};

// A setting that fails reads as not set, and the reader keeps the first error. Check error() before
// acting on the values.
class SettingReader {
 public:
  using Names = std::initializer_list<std::string_view>;

  explicit SettingReader(const Settings& settings) : settings_(settings) {}

  // Of keys that mean the same, the one set last. An empty value loses to any other.
  Setting last_of(Names names);
  std::string text(Names names) { return last_of(names).value; }
  std::optional<std::int64_t> number(Names names);
  bool boolean(std::string_view name, bool fallback);

  // Unwraps a result, or records its error and returns an empty value.
  template <class T>
  T take(Result<T> result) {
    if (result.ok()) return std::move(*result);
    fail(result.error());
    return T();
  }
  void fail(Error error);
  [[nodiscard]] const std::optional<Error>& error() const { return error_; }

 private:
  const Settings& settings_;
  std::optional<Error> error_;
};

}  // namespace fencepost::client
