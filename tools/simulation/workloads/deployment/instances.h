// The instances of a deployment. It starts and stops them until each runs the version that it is
// assigned, and judges every refusal and exit against the truth.
#pragma once

#include "tools/simulation/host/hosted_topology.h"
#include "tools/simulation/workloads/deployment/layout.h"
#include "tools/simulation/workloads/processor/context.h"

namespace fencepost::simulation {

// One rollout of a layout, and what has become of it.
struct Version {
  Layout layout;
  const Version* before = nullptr;  // what ran until then; null once it is replaced
  bool moves_keys = false;          // the input of a stateful stage has grown
  bool has_edited_state = false;    // which its state.adopt does not cover

  fencing::Topology topology = topology_of(layout);
  bool has_started = false;  // false again if the start has left no trace, or was rolled back
  bool has_sent_offsets = false;
  Instant started_at{};
  Instant ran_at{};  // the last tick at which an instance ran its stages
  // Of the last start that was rightly refused.
  std::vector<fencing::Objection> objections = {};
  bool has_reported_edit = false;
};

// The context and the versions must outlive it.
class Instances {
 public:
  explicit Instances(Context& context);

  // The version that all instances are heading for. Any other may be refused or fenced.
  void aim_at(Version& version) { target_ = &version; }
  // Stops the instance unless it has that version. With null, it stays down.
  void assign(int worker, Version* version) { slot(worker).assigned = version; }
  [[nodiscard]] const Version* assigned(int worker) const {
    return slots_.at(static_cast<std::size_t>(worker)).assigned;
  }
  void freeze(int worker, Duration duration);
  // Call it once a tick.
  void tick();
  // A fault is under way, which excuses a start that gives up.
  void note_disturbance() { disturbed_at_ = context_.now(); }

  // Whether the instance runs the stages of its version, or is down if it has none.
  [[nodiscard]] bool is_as_assigned(int worker) const;
  // Whether that is so for all, and they have taken over every partition of the version.
  [[nodiscard]] bool all_run(const Version& version) const;
  // The last exit and the partitions that are in trouble, each after a semicolon.
  [[nodiscard]] std::string describe() const;

 private:
  struct Slot {
    Version* assigned = nullptr;
    // Of the current process.
    Version* version = nullptr;
    Instant launched_at{};
    bool was_frozen = false;
    std::vector<fencing::Objection> objections = {};
    std::optional<protocol::ApiKey> first_write = std::nullopt;
  };

  Slot& slot(int worker) { return slots_.at(static_cast<std::size_t>(worker)); }
  [[nodiscard]] HostedTopology* process(int worker) const;
  std::unique_ptr<Host> launch(int worker, std::uint64_t seed);
  [[nodiscard]] fencing::Topology topology_for(const Version& version,
                                               const std::string& name) const;
  void judge_first_start(const Version& version);
  void forget_start_without_commit(int worker);
  void judge_exit(const Slot& slot, const HostedTopology& ended);
  void judge_refusal(const Slot& slot);
  [[nodiscard]] bool was_disturbed(const Slot& slot) const;

  Context& context_;
  std::vector<Slot> slots_;
  Version* target_ = nullptr;
  const Version* last_started_ = nullptr;
  Instant disturbed_at_{};
  std::string last_exit_;
};

}  // namespace fencepost::simulation
