// A coordinator that is cut off from the cluster goes on answering OffsetFetch after it has been
// replaced. No response carries its epoch, so only other brokers can tell that it is deposed.
#include <algorithm>

#include "client/network/event.h"
#include "client/routing/cluster_client.h"
#include "client/routing/named_coordinator.h"

namespace fencepost::client {

namespace {

// Calls within this time share an outcome, so that each partition does not cost a connection.
constexpr Duration confirmation_age_max = std::chrono::seconds(1);
constexpr std::size_t votes_max = 4;

// A whole rack can be cut off, so the coordinator's own rack counts only if there is no other.
std::vector<Address> witnesses_of(const Address& coordinator,
                                  const protocol::MetadataResponse& metadata) {
  std::optional<std::string> rack;
  for (const auto& it : metadata.brokers)
    if (Address{it.host, it.port} == coordinator) rack = it.rack;
  std::vector<Address> same_rack;
  std::vector<Address> other_racks;
  for (const auto& it : metadata.brokers)
    if (Address address{it.host, it.port}; address != coordinator)
      (it.rack == rack ? same_rack : other_racks).push_back(std::move(address));
  return other_racks.empty() ? same_rack : other_racks;
}

}  // namespace

struct ClusterClient::Confirmation {
  Address coordinator;
  Instant began;
  Event done;
  Result<void> outcome = {};
};

Task<void> ClusterClient::confirm_coordinator(const CoordinatorKey& key, const Address& address,
                                              Connection& coordinator) {
  const asio::any_io_executor executor = co_await asio::this_coro::executor;
  std::shared_ptr<Confirmation> it = confirmations_[key];
  if (it != nullptr && it->coordinator == address &&
      (!it->done.is_set() || clock_.now() < it->began + confirmation_age_max)) {
    co_await it->done.wait();
    co_return it->outcome;
  }
  it = std::make_shared<Confirmation>(Confirmation{address, clock_.now(), Event(executor)});
  confirmations_[key] = it;
  const int closings = closings_;
  const Result<void> asked = co_await ask_witnesses(key, address, coordinator);
  if (closings != closings_)
    it->outcome = closed_meanwhile();
  else if (!asked)
    it->outcome = Error{ErrorKind::cannot_connect, "cannot confirm that " + to_string(address) +
                                                       " is still the coordinator of " +
                                                       key.second + ": " + asked.error().text};
  it->done.set();
  co_return it->outcome;
}

// The witnesses come from the coordinator's own metadata. That of the true coordinator leaves out
// the brokers that are cut off, and that of a deposed one includes the brokers that know better.
// With its own vote, the coordinator needs a majority, so a minority of witnesses may lag.
Task<void> ClusterClient::ask_witnesses(const CoordinatorKey& key, const Address& address,
                                        Connection& coordinator) {
  const int closings = closings_;
  protocol::MetadataRequest no_topics;
  const Result<protocol::MetadataResponse> metadata =
      co_await coordinator.call(std::move(no_topics));
  if (!metadata) co_return metadata.error();
  std::vector<Address> witnesses = witnesses_of(address, *metadata);
  if (witnesses.empty()) co_return Result<void>();
  // The members of a large group start with different brokers.
  const auto first = static_cast<std::ptrdiff_t>(seed_ % witnesses.size());
  std::rotate(witnesses.begin(), witnesses.begin() + first, witnesses.end());

  std::size_t votes_left = std::min(witnesses.size(), votes_max);
  std::size_t needed = (votes_left + 1) / 2;
  Error problem = closed_meanwhile();
  while (closings == closings_ && needed <= std::min(votes_left, witnesses.size())) {
    // A new connection goes to a broker that responds now, and has no Fetch waiting on it.
    const Result<std::shared_ptr<Connection>> witness = co_await open(witnesses);
    if (!witness) {
      problem = witness.error();
      if (transport_.directory() != nullptr) break;  // open() has tried them all
      witnesses.erase(witnesses.begin());
      continue;
    }
    remember_own(*witness);
    const std::string name = witness.value()->address();
    std::erase_if(witnesses, [&name](const Address& it) { return to_string(it) == name; });
    const Result<NamedCoordinator> named =
        co_await coordinator_named_by(**witness, key.first, key.second);
    if (!named) {
      problem = named.error();
      continue;
    }
    --votes_left;
    if (named->error_code != protocol::ErrorCode::none)
      problem.text = name + " returned " + to_string(named->error_code);
    else if (named->address != address)
      problem.text = name + " names " + to_string(named->address);
    else if (--needed == 0)
      co_return Result<void>();
  }
  co_return problem;
}

}  // namespace fencepost::client
