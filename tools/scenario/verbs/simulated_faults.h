// Applies faults to the simulated cluster at one moment of its time.
#pragma once

#include <utility>

#include "tools/faults/fault_target.h"

namespace fencepost::scenario {

class SimulatedFaults : public FaultTarget {
 public:
  SimulatedFaults(minibroker::Cluster& cluster, Instant now) : cluster_(cluster), now_(now) {}

  std::uint64_t add_rule(minibroker::sim::FaultRule rule) override {
    return cluster_.faults().add(std::move(rule));
  }
  std::uint64_t crash_at(minibroker::sim::Cut cut) override {
    return cluster_.crash_at(std::move(cut));
  }
  bool cancel(const PlannedFault& fault) override {
    if (fault.is_crash) return cluster_.cancel_crash(fault.id);
    const minibroker::sim::FaultRule* rule = cluster_.faults().find(fault.id);
    const bool is_idle = rule != nullptr && rule->hits == 0;
    cluster_.faults().remove(fault.id);
    return is_idle;
  }
  std::size_t release(const std::string& name) override {
    const std::size_t count = cluster_.held_count(name);
    cluster_.faults().remove(name);
    cluster_.release(name, now_);
    return count;
  }

  void cut(const Party& one, const Party& other) override { cluster_.cut(one, other, now_); }
  void slow(const Party& one, const Party& other, Duration latency) override {
    cluster_.slow(one, other, latency);
  }
  bool heal(const Party& one, const Party& other) override {
    return cluster_.heal(one, other, now_);
  }
  void heal_all() override { cluster_.heal_all(now_); }

  bool crash(int broker, minibroker::sim::Unsynced unsynced) override {
    return cluster_.crash(broker, unsynced, now_);
  }
  bool stop(int broker) override { return cluster_.stop(broker, now_); }
  bool restart(int broker) override { return cluster_.restart(broker, now_); }
  bool pause(int broker) override { return cluster_.pause(broker, now_); }
  bool resume(int broker) override { return cluster_.resume(broker, now_); }
  bool sync(int broker) override { return cluster_.sync(broker); }
  bool truncate(int broker, const TopicPartition& partition, std::int64_t offset) override {
    return cluster_.truncate(broker, partition.topic, partition.partition, offset);
  }

  Result<protocol::ErrorCode> elect(const TopicPartition& partition, minibroker::Election kind,
                                    int broker) override {
    return cluster_.elect(partition.topic, partition.partition, kind, broker, now_);
  }
  int coordinator_partition(protocol::CoordinatorType type, const std::string& key) override {
    return cluster_.coordinator_partition(type, key);
  }

 private:
  minibroker::Cluster& cluster_;
  Instant now_;
};

}  // namespace fencepost::scenario
