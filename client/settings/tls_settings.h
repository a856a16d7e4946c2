// The ssl.* settings of Java's client and of librdkafka.
#pragma once

#include "client/settings/settings.h"
#include "protocol/tls/session.h"

namespace fencepost::client {

struct TlsSettings {
  protocol::tls::ContextSettings context;
  bool verifies_host = true;
  // The certificates of each file in a CA folder, by its path; empty for a file that has none.
  std::map<std::string, std::string> authority_files = {};
};

// Reads the stores that the settings name. Errors: invalid_argument, io; they name the setting.
Result<TlsSettings> read_tls_settings(const Settings& settings);

}  // namespace fencepost::client
