// One of the two clusters that a program is played to: one behind TCP, in the system's time, or a
// minibroker in this process, in a time of its own that passes only while something is awaited.
#pragma once

#include <asio/awaitable.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include <map>
#include <set>
#include "client/routing/cluster_client.h"
#include "minibroker/settings.h"
#include "tools/cli/cluster_command.h"
#include "tools/conform/program.h"
#include "tools/simulation/world.h"

namespace fencepost::conform {

class Side {
 public:
  virtual ~Side() = default;

  virtual client::ClusterClient& client() = 0;
  virtual bool is_simulated() const = 0;
  virtual bool is_interrupted() const { return false; }
  // Begins something that goes on while anything is awaited here.
  virtual void start(asio::awaitable<void> work) = 0;
  // Lets at most that much time pass, until `done` says so; what `done` says then.
  virtual bool run_until(const std::function<bool()>& done, Duration patience) = 0;
  // Only the sides of degraded_side.h implement these two. Applies the fault, if any, and waits
  // until leaders and in-sync replicas are steady.
  virtual void change(BrokerFault) {}
  // Where requests about the topic go, also while it has no leader.
  virtual std::optional<client::Address> broker_for(const std::string&) { return std::nullopt; }

  Instant now() { return client().clock().now(); }
  void pass(Duration duration) {
    run_until([] { return false; }, duration);
  }

  // A quota or policy that has refused a program's request. It interrupts an existing cluster's
  // side.
  std::string obstacle;
  // That programs have initialized. Before Kafka 3.0, no request lists them.
  std::set<std::string> transactional_ids;
};

// A side in a simulated world, or on a throw-away cluster.
class WorldSide : public Side {
 public:
  explicit WorldSide(std::unique_ptr<scenario::World> world)
      : world_(std::move(world)),
        client_(world_->network(), world_->clock(), world_->bootstrap()) {}

  client::ClusterClient& client() override { return client_; }
  bool is_simulated() const override { return world_->cluster() != nullptr; }
  void start(asio::awaitable<void> work) override;
  bool run_until(const std::function<bool()>& done, Duration patience) override;

 protected:
  scenario::World& world() { return *world_; }

 private:
  std::unique_ptr<scenario::World> world_;
  client::ClusterClient client_;
};

std::unique_ptr<Side> make_cluster_side(tools::ClusterCommand& command);
std::unique_ptr<Side> make_simulated_side(minibroker::ClusterSettings settings);

// What the side has to be asked before programs are played to it.
struct Acquaintance {
  Offer offer;
  client::Address address;  // of the broker that leads the topics of all programs
  int broker_id = 0;
  Duration join_delay{};           // group.initial.rebalance.delay.ms, as far as it is known
  Duration assignment_interval{};  // group.consumer.assignment.interval.ms, likewise
  int controller_id = -1;
  std::map<std::string, std::string> topic_config = {};  // for keys that a new topic leaves open
};

// Asks what the cluster offers, and has it create the coordinators' topics and load them, so that
// no program is the first. Errors: cannot_connect, and those of ClusterClient.
Result<Acquaintance> get_to_know(Side& side, const std::string& prefix = {});

}  // namespace fencepost::conform
