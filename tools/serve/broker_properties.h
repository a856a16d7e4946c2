// Broker settings gathered from a server.properties, KAFKA_* variables and -c. A later source
// overrides an earlier one. The class remembers what was used, so that the rest can be reported.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "minibroker/settings.h"
#include "protocol/base/result.h"

namespace fencepost::tools {

class BrokerProperties {
 public:
  // Errors: invalid_argument, with the file and line.
  Result<void> add_file(const std::string& path);
  // Takes NAME=VALUE entries, and translates the names as Kafka's container images do.
  void add_environment(const std::vector<std::string>& variables);
  // "key=value" from the command line, where an unknown key is an error.
  Result<void> add_override(const std::string& assignment);
  void put(const std::string& key, const std::string& value, const std::string& origin);

  [[nodiscard]] std::vector<std::string> keys() const;
  // The value, or an empty string.
  [[nodiscard]] std::string peek(const std::string& key) const;
  // The same, and marks the key as used.
  std::string use(const std::string& key);
  // The same for a comma-separated list, without empty items.
  std::vector<std::string> use_list(const std::string& key);
  // "KAFKA_PORT" or "server.properties, line 3"; empty for -c and for a key that is not set.
  [[nodiscard]] std::string origin(const std::string& key) const;
  // Adds a warning that names where the key was set. configure() returns it.
  void warn(const std::string& key, const std::string& text);
  // An error that names where the key was set.
  [[nodiscard]] Error problem(const std::string& key, const std::string& text) const;

  // Sets the broker's keys, and returns warnings about those without effect. Call it last.
  // Errors: invalid_argument for a wrong value.
  Result<std::vector<std::string>> configure(minibroker::ClusterSettings& settings) const;

 private:
  struct Entry {
    std::string value;
    std::string origin;  // "server.properties, line 3"; empty for -c
    bool is_used = false;
  };

  std::map<std::string, Entry> entries_;
  std::vector<std::string> warnings_;
};

}  // namespace fencepost::tools
