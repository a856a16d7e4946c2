// The settings of a client by Kafka's and librdkafka's names: from "key=value", or from a property
// file as Kafka's own tools read it.
#pragma once

#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "client/network/address.h"
#include "client/network/connection.h"
#include "client/network/tcp_transport.h"
#include "client/settings/settings.h"

namespace fencepost::client {

struct TransactionalProducerOptions;

// What is set last counts, also when two keys mean the same (ssl.ca.location and
// ssl.truststore.location).
class Configuration {
 public:
  // Errors: invalid_argument for an unknown key, with the nearest known one, or a value that cannot
  // be. The text never holds the value of a secret. Nothing is set then. Settings of Kafka's
  // clients that have no effect here are accepted. client/SETTINGS.md lists the keys.
  Result<void> set(std::string_view name, std::string_view value);
  // "name=value"
  Result<void> set(std::string_view assignment);
  // A whole property file, as parse_properties() takes it. As Kafka's clients do, it passes over
  // keys that mean nothing here (serializers, ...), except one that is nearly a key of ours. Those
  // of a group member have no effect either: metadata.max.age.ms and session.timeout.ms are in its
  // GroupMembershipOptions. The error names the line. Values are checked, and their variables
  // resolved, by the function below that uses them.
  Result<void> read_properties(std::string_view text);
  // The same from a file. Error io when it cannot be read.
  Result<void> read_file(const std::string& path);

  // Empty: not set, or not valid.
  const std::vector<Address>& bootstrap() const { return bootstrap_; }
  // The same, with an error if the value is not valid.
  Result<std::vector<Address>> bootstrap_servers() const;
  // With client id, timeout and SASL user. Error invalid_argument when the settings do not fit each
  // other (SASL without a user).
  Result<ConnectionOptions> connection() const;
  // Codec, batch size, memory and timeouts of a producer, where they are set. Error
  // invalid_argument when they do not fit each other.
  Result<TransactionalProducerOptions> producer() const;
  // Nothing without TLS. Reads the certificate files. Errors: invalid_argument, io; they name the
  // key.
  Result<std::optional<TlsOptions>> tls() const;
  // Every key that was set, including those that mean nothing to this class.
  const Settings& settings() const { return settings_; }

 private:
  // Updates bootstrap_, and returns the result of the change.
  Result<void> after_change(Result<void> changed);

  std::vector<Address> bootstrap_;
  Settings settings_;
};

}  // namespace fencepost::client
