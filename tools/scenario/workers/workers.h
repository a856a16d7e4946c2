// The instances of all workers of a variant: which turns they can take, and taking one. `run` gives
// them turns in a fair order, and `explore` in every order. A copy continues independently.
#pragma once

#include "tools/scenario/workers/membership.h"
#include "tools/scenario/workers/state_key.h"

namespace fencepost::scenario {

class Workers {
 public:
  // Both must outlive it.
  Workers(const Scenario& scenario, const Variant& variant);

  [[nodiscard]] bool empty() const { return instances_.empty(); }
  [[nodiscard]] const std::vector<Instance>& instances() const { return instances_; }
  [[nodiscard]] std::size_t index_of(const std::string& name) const;
  // The possible turns without faults, sorted. Empty when all instances are idle.
  [[nodiscard]] std::vector<Turn> turns(const Stage& stage, const ClusterView& view) const;
  [[nodiscard]] std::vector<Turn> fault_turns(const Stage& stage, const ClusterView& view) const;
  // The same poll with each smaller number of records. Empty for any other turn.
  [[nodiscard]] std::vector<Turn> shorter_polls(const Turn& poll, const Stage& stage,
                                                const ClusterView& view) const;
  // Whether a rebalance is about to end. Only its members should move before that.
  [[nodiscard]] bool is_ending_round(const Stage& stage, const ClusterView& view) const;
  // The step of the turn if it writes to Kafka or a table, and nullptr otherwise.
  [[nodiscard]] const Step* write_of(const Turn& turn) const;
  // Whether that write can fail without effect, and leave its producer usable.
  [[nodiscard]] bool can_be_refused(const Turn& turn, const Stage& stage) const;
  // The reaction that retries that write for the last time.
  [[nodiscard]] std::optional<Callback> bounded_retry_of(const Turn& turn) const;
  // As Turn::records. If the last poll was cut short, so are those of a fair run. Otherwise a
  // worker that needs all its input in one poll would get out of its cycle.
  [[nodiscard]] int poll_limit() const { return poll_limit_; }

  // The turn has to be possible, and a fault needs a write.
  void take(const Turn& turn, WorkerHost& host, const TurnFault& fault = {});
  // Lets time pass, in which the instances send heartbeats and do nothing else.
  void pass_time(Duration duration, WorkerHost& host);
  void note_release(const std::string& name);
  [[nodiscard]] Duration longest_timeout() const { return plan_->longest_timeout; }
  // The most copies of one record in a topic or table that a worker reads, as a multiple of what a
  // correct run can have.
  [[nodiscard]] std::int64_t flooding(const ClusterView& view) const;
  // The place of each worker's stage in the pipeline, by its name. Empty if records go in a circle.
  [[nodiscard]] const std::map<std::string, std::ptrdiff_t>& ranks() const { return plan_->ranks; }
  // Equal for states from which the same can happen.
  [[nodiscard]] std::uint64_t key(const Stage& stage, const ClusterView& view,
                                  bool uses_symmetry = true) const {
    return StateKey(plan_->rules, stage, view).of(instances_, late_, uses_symmetry);
  }
  [[nodiscard]] std::uint64_t key_without_logs(const Stage& stage, const ClusterView& view) const {
    return StateKey(plan_->rules, stage, view).without_logs(instances_, late_, false).value();
  }

 private:
  struct Plan {
    KeyRules rules;
    Duration longest_timeout;
    std::map<std::string, std::ptrdiff_t> ranks;
    std::vector<InstanceProgram> programs = {};
  };

  void add_turns(std::size_t index, const Stage& stage, const ClusterView& view,
                 std::vector<Turn>& list) const;
  void run_callbacks(const Turn& turn, WorkerHost& host, const TurnFault& fault);
  void note_late(const Turn& turn, const std::string& name, WorkerHost& host);
  void wait(const Turn& turn, WorkerHost& host);

  std::shared_ptr<const Plan> plan_;
  std::vector<Instance> instances_;
  std::vector<LateMessage> late_;
  Instant last_heartbeat_ = {};
  int poll_limit_ = -1;
};

// As a step writes it: "W1.turn: step".
std::string turn_text(const Workers& workers, const Turn& turn, bool fails = false);

}  // namespace fencepost::scenario
