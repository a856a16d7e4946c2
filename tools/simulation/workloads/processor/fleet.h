// The workers of a run. Each process gets the operator's current policies, and its requests, log
// and exit are judged.
#pragma once

#include <memory>
#include <vector>

#include "tools/simulation/host/hosted_processor.h"
#include "tools/simulation/workloads/processor/checkers/health_checker.h"
#include "tools/simulation/workloads/processor/checkers/operator.h"
#include "tools/simulation/workloads/processor/checkers/revocation_checker.h"
#include "tools/simulation/workloads/processor/context.h"
#include "tools/simulation/workloads/processor/sink.h"

namespace fencepost::simulation {

class Fleet {
 public:
  Fleet(Context& context, Operator& staff);

  // Its current process; nullptr while it is down.
  HostedProcessor* process(int worker) {
    return static_cast<HostedProcessor*>(program(worker).running());
  }
  void kill(int worker, Duration downtime) { program(worker).kill(context_.now() + downtime); }
  void stop(int worker, Duration downtime) { program(worker).stop(context_.now() + downtime); }
  // Asks every worker to stop until it is revived. Returns whether all have.
  bool shut_down();
  void check_revocations();
  void revive(int worker) { program(worker).down_until = context_.now(); }

  // What each worker that holds this partition says about it.
  std::vector<fencing::PartitionStatus> status_of(int partition);
  // Of its current or last process.
  int warnings(int worker) { return slot(worker).warnings; }
  Sink& sink() { return sink_; }
  HealthChecker& health() { return health_; }

 private:
  struct Slot {
    Policies policies = {};
    Instant started{};
    int warnings = 0;
    bool has_warned_of_slow_flush = false;
    bool is_instance_fenced = false;
    bool is_eager_beside_handover = false;
    RevocationChecker revocations = {};
  };

  Slot& slot(int worker) { return slots_.at(static_cast<std::size_t>(worker)); }
  SupervisedProgram& program(int worker) {
    return context_.supervisor.program(worker_name(worker));
  }
  std::unique_ptr<Host> start(int worker, std::uint64_t seed);
  WireTap tap(int worker);
  fencing::ProcessorSettings settings_of(int worker);
  void add_outages(fencing::PartitionTaskOptions& task) const;
  void on_log(int worker, fencing::LogLevel level, const std::string& line);
  void on_event(int worker, const fencing::ProcessorEvent& event);
  void retire(int worker, const HostedProcessor& ended);

  Context& context_;
  Operator& operator_;
  Instant began_at_ = context_.now();
  Sink sink_;
  HealthChecker health_{context_};
  std::vector<Slot> slots_;
};

}  // namespace fencepost::simulation
