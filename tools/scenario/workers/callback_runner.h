// Runs the callbacks of one instance, and its reactions to errors. A turn has at most one step that
// others can see; the steps that only change memory follow it at once.
#pragma once

#include "tools/scenario/workers/host.h"
#include "tools/scenario/workers/instance.h"

namespace fencepost::scenario {

struct TurnFault {
  MessageFault kind = MessageFault::none;
  std::string name = {};  // of a late request
  // False for a written turn without `closes`. Counterexamples of 0.5.0 depend on that.
  bool may_close = true;
};

class CallbackRunner {
 public:
  // The instance has to be alive.
  CallbackRunner(Instance& instance, WorkerHost& host)
      : instance_(instance),
        program_(*instance.program),
        host_(host),
        stage_(host.stepper().stage()),
        actor_(instance.actor(stage_)) {}

  // Appends a callback to the agenda.
  void schedule(Callback callback, const std::vector<int>& partitions);
  // Takes these partitions over, and schedules on_assigned.
  void take_over(const std::vector<int>& partitions);
  void run_next_step(const TurnFault& fault = {});
  // Goes on until the agenda is empty or its next step sends something. Returns what becomes of the
  // process if it has to end.
  std::optional<Instance::Life> run_local_steps();

 private:
  PartitionFlow& flow(int partition) {
    return instance_.flows.at(static_cast<std::size_t>(partition));
  }
  void pop() { instance_.agenda.erase(instance_.agenda.begin()); }
  void enter(const AgendaItem& item);
  bool is_skipped(const AgendaItem& item);
  bool fails_overdue_recovery(const Step& step);
  std::string note_wait(const Step& step, const std::string& outcome);
  void refuse(const AgendaItem& item, const std::string& remark);
  void take_success(const AgendaItem& item);
  void take_batch(PartitionFlow& it);
  void react(const AgendaItem& item, const std::string& outcome);
  void schedule_reaction(Callback reaction, int failed);
  void drop_steps();
  void end_callback(const AgendaItem& item);
  void release(int partition);
  void report_owned();
  void save_progress();
  bool run_control(const AgendaItem& item);
  void end_process(const AgendaItem& item, Instance::Life life);
  bool restore(const AgendaItem& item);
  void seek(const AgendaItem& item);

  Instance& instance_;
  const InstanceProgram& program_;
  WorkerHost& host_;
  Stage& stage_;
  Actor& actor_;
};

}  // namespace fencepost::scenario
