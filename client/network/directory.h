// What the clients of one transport have learned about a real network: the addresses behind each
// name, and which cluster a bootstrap list stands for. Both classes are thread-safe, because
// clients on several threads may share a transport.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "client/network/address.h"

namespace fencepost::client {

// The id of the first cluster that a client has reached. It never changes afterwards.
class ClusterIdentity {
 public:
  // Accepts the broker at `address`, which reports that id, and keeps the first id. Error
  // cannot_connect if the id differs from the one kept, or is missing although one is kept.
  Result<void> admit(const std::string& address, const std::optional<std::string>& cluster_id);
  [[nodiscard]] bool is_known() const;

 private:
  mutable std::mutex mutex_;
  std::optional<std::string> cluster_id_;
};

class Directory {
 public:
  // Shared by the clients that have this bootstrap list and exist at the same time, so that the
  // parts of one application agree on their cluster.
  std::shared_ptr<ClusterIdentity> identity_of(const std::vector<Address>& bootstrap);

  // Whether a client has reached its cluster, so that the security settings are right.
  [[nodiscard]] bool knows_cluster() const;
  // Records the IP addresses that a lookup has returned. Returns them with the preferred one first.
  std::vector<std::string> note_lookup(const Address& server, std::vector<std::string> found);
  // The result of the last note_lookup(); empty without one.
  [[nodiscard]] std::vector<std::string> addresses_of(const Address& server) const;
  // A broker has responded at that IP address, so later connections try it first.
  void prefer(const Address& server, std::string ip_address);
  // Why the last connection could not use the renewed TLS files; empty if it could.
  void set_tls_warning(std::string text);
  [[nodiscard]] std::string tls_warning() const;

 private:
  struct Name {
    std::vector<std::string> found;
    std::string preferred;
  };

  mutable std::mutex mutex_;
  std::map<Address, Name> names_;
  std::map<std::vector<Address>, std::weak_ptr<ClusterIdentity>> identities_;
  std::string tls_warning_;
};

}  // namespace fencepost::client
