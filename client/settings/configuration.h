// The settings of a client by Kafka's and librdkafka's names: from "key=value", or from a property
// file as Kafka's own tools read it.
#pragma once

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
  // A whole property file, by the rules in client/REFERENCE.md. The error names the line, and
  // nothing is set then. settings().warnings() lists the lines with unknown keys. The keys of a
  // group member have no effect: metadata.max.age.ms and session.timeout.ms are in its
  // GroupMembershipOptions. Values are checked, and their variables resolved, by the function below
  // that uses them.
  Result<void> read_properties(std::string_view text);
  // The same from a file. Error io when it cannot be read.
  Result<void> read_file(const std::string& path);

  // Empty: not set, or not valid.
  std::vector<Address> bootstrap() const;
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
  // Every known key that was set, including those that mean nothing to this class.
  const Settings& settings() const { return settings_; }

 private:
  Settings settings_;
};

}  // namespace fencepost::client
