// An existing cluster as a world. Between two steps it polls until the markers of the run's
// transactions are written and its topics are known, so that a busy or distant cluster makes a run
// slower but not red.
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "client/routing/cluster_client.h"
#include "tools/scenario/guest/guest_transport.h"
#include "tools/simulation/world.h"

namespace fencepost::scenario {

class FaultTarget;
class GuestFaults;
class Naming;

class GuestWorld : public World {
 public:
  // It uses the network and the clock of `host`, and never looks inside its cluster.
  GuestWorld(std::shared_ptr<World> host, const std::shared_ptr<GuestLedger>& ledger);
  ~GuestWorld() override;

  // Lets fault rules act on the requests of the actors that are created from now on.
  FaultTarget& enable_faults(const Naming& naming);
  // For the run's own lookups, which no fault rule sees.
  client::ClusterClient& lookup_client() { return observer_; }
  [[nodiscard]] const Hindrances& hindrances() const { return transport_.hindrances(); }
  // Whether a connection to this "host:port" has failed before its first response.
  [[nodiscard]] bool was_refused_by(const std::string& address) const;
  // Closes all connections, so that the steps fail at once. Only the clean-up connects again.
  void cut_off();
  // Keeps a long run within a service's limit on partitions. The run's last clean-up reports
  // failures.
  void remove_at_end(std::string name_prefix) { removed_prefix_ = std::move(name_prefix); }

  asio::io_context& io() override { return host_->io(); }
  client::Transport& network() override;
  client::Transport& observer_network() override { return transport_; }
  client::Clock& clock() override { return host_->clock(); }
  [[nodiscard]] std::vector<client::Address> bootstrap() const override {
    return host_->bootstrap();
  }
  [[nodiscard]] client::ConnectionOptions connection() const override {
    return host_->connection();
  }
  bool run_until(const std::function<bool()>& done) override { return host_->run_until(done); }
  void settle() override;
  void advance(Duration duration) override { host_->advance(duration); }
  minibroker::Cluster* cluster() override { return nullptr; }
  [[nodiscard]] bool can_be_copied() const override { return false; }
  [[nodiscard]] std::unique_ptr<World> copy() const override { return nullptr; }

 private:
  void await_requests();
  asio::awaitable<void> await_markers_of(std::string transactional_id);
  client::Task<protocol::ErrorCode> repeat_end(const std::string& transactional_id);
  client::Task<void> await_effects();

  std::shared_ptr<GuestLedger> ledger_;
  GuestTransport transport_;  // the host's coroutines may refer to it until they are destroyed
  GuestTransport lookup_transport_;
  std::shared_ptr<World> host_;
  std::unique_ptr<GuestFaults> faults_;
  client::ClusterClient observer_;
  std::set<std::string> ongoing_;      // their coordinator may abort them at any time
  std::set<std::string> undescribed_;  // their coordinator has no DescribeTransactions
  std::string removed_prefix_;
};

// Polls the coordinator while it writes the markers of the transaction, for at most the request
// timeout. Returns the last state, or an empty text for an unknown id. Errors: those of a call,
// unsupported_version before Kafka 3.0, and what the coordinator refuses.
client::Task<std::string> await_markers(client::ClusterClient& cluster,
                                        std::string transactional_id);

}  // namespace fencepost::scenario
