#include "client/network/directory.h"

#include <algorithm>

#include "protocol/base/terminal_text.h"

namespace fencepost::client {

Result<void> ClusterIdentity::admit(const std::string& address,
                                    const std::optional<std::string>& cluster_id) {
  const std::lock_guard lock(mutex_);
  if (!cluster_id_.has_value()) cluster_id_ = cluster_id;
  if (cluster_id_ == cluster_id) return {};
  const std::string theirs =
      cluster_id.has_value() ? "belongs to cluster " + *cluster_id : "reports no cluster id";
  return Error{
      ErrorKind::cannot_connect,
      escape_controls(address + " " + theirs + ", but this client uses cluster " + *cluster_id_ +
                      "; check the brokers' addresses, or restart the client if the "
                      "cluster was replaced on purpose")};
}

bool ClusterIdentity::is_known() const {
  const std::lock_guard lock(mutex_);
  return cluster_id_.has_value();
}

std::shared_ptr<ClusterIdentity> Directory::identity_of(const std::vector<Address>& bootstrap) {
  const std::lock_guard lock(mutex_);
  std::erase_if(identities_, [](const auto& it) { return it.second.expired(); });
  std::weak_ptr<ClusterIdentity>& kept = identities_[bootstrap];
  std::shared_ptr<ClusterIdentity> identity = kept.lock();
  if (identity == nullptr) kept = identity = std::make_shared<ClusterIdentity>();
  return identity;
}

bool Directory::knows_cluster() const {
  const std::lock_guard lock(mutex_);
  return std::ranges::any_of(identities_, [](const auto& it) {
    const std::shared_ptr<ClusterIdentity> identity = it.second.lock();
    return identity != nullptr && identity->is_known();
  });
}

std::vector<std::string> Directory::note_lookup(const Address& server,
                                                std::vector<std::string> found) {
  const std::lock_guard lock(mutex_);
  Name& name = names_[server];
  std::rotate(found.begin(), std::find(found.begin(), found.end(), name.preferred), found.end());
  name.found = std::move(found);
  return name.found;
}

std::vector<std::string> Directory::addresses_of(const Address& server) const {
  const std::lock_guard lock(mutex_);
  const auto name = names_.find(server);
  return name == names_.end() ? std::vector<std::string>() : name->second.found;
}

void Directory::prefer(const Address& server, std::string ip_address) {
  const std::lock_guard lock(mutex_);
  names_[server].preferred = std::move(ip_address);
}

void Directory::set_tls_warning(std::string text) {
  const std::lock_guard lock(mutex_);
  tls_warning_ = std::move(text);
}

std::string Directory::tls_warning() const {
  const std::lock_guard lock(mutex_);
  return tls_warning_;
}

}  // namespace fencepost::client
