// One run of any workload: a cluster, programs that are restarted when they end, and the
// faults of a script.
#pragma once

#include "tools/simulation/faults/broker_defects.h"
#include "tools/simulation/faults/injector.h"

namespace fencepost::simulation {

class Supervisor {
 public:
  static constexpr Duration tick = milliseconds(250);

  // The script must outlive it.
  Supervisor(const Script& script, std::function<void(const std::string&)> trace);
  ~Supervisor() { tear_down(); }
  Supervisor(const Supervisor&) = delete;
  Supervisor& operator=(const Supervisor&) = delete;

  // Starts the program at the next tick, and again whenever it has ended.
  SupervisedProgram& add(const std::string& name, Launcher launch);
  SupervisedProgram& program(const std::string& name) { return programs_.at(name); }
  // Calls it after every step of the world.
  void watch_steps(std::function<void()> on_step) { on_step_ = std::move(on_step); }
  // Asks `is_done` once a tick. Returns false after the timeout or a violation.
  bool run_until(const std::function<bool()>& is_done, Duration timeout);
  void kill_all();
  // Restarts nothing any more, and waits for the programs to return.
  bool await_exits(Duration timeout);
  // Notes in the findings if Kafka has broken a transaction, which then excuses a wrong result.
  void look_for_broker_defects();
  // The same for hanging transactions only.
  void look_for_hanging_transactions();
  // The same for the markers that this log lacks, if its partition has been without a leader.
  void look_for_dropped_markers(const LogHistory& log);
  // Notes that a defect has struck what that producer wrote to the partition.
  void note_broker_defect(const std::string& cause, const TopicPartition& partition,
                          std::int64_t producer_id);
  // Kills what still runs. The supervisor cannot be used afterwards.
  Findings finish();
  // Destroys the processes. A Processor runs on until then, so call it while its callbacks are
  // valid.
  void tear_down();

  Surroundings& around() { return around_; }
  Injector& injector() { return injector_; }

 private:
  void supervise();
  [[nodiscard]] bool may_drop_markers() const;
  void start(const std::string& name, SupervisedProgram& program);
  void end_run();
  // The defect of Kafka that can leave a transaction hanging there; null if there is none.
  [[nodiscard]] const char* cause_of_hang(const TopicPartition& partition) const;

  const Script& script_;
  // Every life of every program. Those with threads that never returned must outlive the world.
  std::vector<std::unique_ptr<Host>> processes_;
  Surroundings around_;
  Random random_;
  Programs programs_;
  std::function<void()> on_step_;
  Injector injector_;
  DroppedMarkerWatch markers_;
  TransactionalIds transactional_ids_;
  bool restarts_ = true;
};

}  // namespace fencepost::simulation
