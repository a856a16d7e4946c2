// A setting as another client, a framework or a file of variables spells it.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "client/settings/settings.h"

namespace fencepost::client {

struct ForeignSetting {
  explicit ForeignSetting(const Setting& setting);

  // Whether these words, with dots between them, are a part of the name.
  [[nodiscard]] bool has(std::string_view words) const;
  // Whether the name says that it is for a Kafka client.
  [[nodiscard]] bool is_for_kafka() const { return has("kafka") || has("mp.messaging"); }
  // Whether it names a database, a server or another message broker instead.
  [[nodiscard]] bool is_for_other_service() const;

  std::string name;   // its words in lower case, with dots between them; a vendor is "kafka"
  std::string value;  // in lower case, without quotes or a comment
};

// The settings in a value that is JSON, or YAML in braces. Their names begin with the setting's
// own, and may contain a part of a secret.
std::vector<Setting> settings_in_braces(const Setting& setting);

}  // namespace fencepost::client
