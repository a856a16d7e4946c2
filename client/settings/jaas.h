// JAAS login entries: MODULE required name="value" ...;
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/base/result.h"

namespace fencepost::client {

struct JaasEntry {
  std::string login_module;
  std::map<std::string, std::string> options;

  // Empty if the option is not set.
  [[nodiscard]] std::string option(const std::string& name) const;
};

// Parses sasl.jaas.config, with Java's comments and escapes. The final semicolon is optional. Error
// invalid_argument never quotes the text.
Result<JaasEntry> parse_jaas(std::string_view text);
// Parses the first entry in the KafkaClient section of a JAAS file.
Result<JaasEntry> parse_jaas_file(std::string_view text);
// Parses all entries in its KafkaServer and LISTENER.KafkaServer sections.
Result<std::vector<JaasEntry>> parse_jaas_server_file(std::string_view text);

}  // namespace fencepost::client
