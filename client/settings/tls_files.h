// Follows the files behind the ssl.* settings, so that a renewed certificate needs no restart.
// Files that cannot be used never replace those that could.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "client/settings/tls_settings.h"

namespace fencepost::client {

// Thread-safe, because clients on several threads may share a transport.
class TlsFiles {
 public:
  struct Loaded {
    TlsSettings settings;
    protocol::tls::Context context;
  };
  struct Current {
    std::shared_ptr<const Loaded> loaded;
    std::string problem;  // why the files as they are now are not used; empty if they are
  };

  // Errors as of read_tls_settings() and Context::make().
  static Result<std::shared_ptr<TlsFiles>> open(const Settings& settings);
  // Loads the files again if one has changed. It never does if one of them is a pipe.
  Current current();

 private:
  Result<void> load();

  std::mutex mutex_;
  Settings settings_;
  std::map<std::string, std::optional<std::size_t>> digests_;  // by path, before the last load()
  Current current_;
};

}  // namespace fencepost::client
