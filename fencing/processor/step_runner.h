// Calls the application's fold and timer callback, and applies the policy for bad records. A step
// takes effect as a whole or not at all: its state, its timer and its output.
#pragma once

#include <optional>
#include <string>

#include "fencing/processor/output_buffer.h"
#include "fencing/processor/partition_reporter.h"

namespace fencepost::fencing {

enum class StepResult {
  applied,      // or skipped by the policy
  needs_flush,  // not applied: flush, and then repeat it
  bad,          // not applied: the policy stops or pauses; see problem()
};

// Everything that it is given must outlive it.
class StepRunner {
 public:
  StepRunner(const PartitionTaskOptions& options, TaskServices& services, PartitionState& state,
             PartitionReporter& reporter);

  StepResult fold(const protocol::Record& record);
  // Fires the earliest timer. The table includes all input below `position`.
  StepResult fire_timer(InputPosition position);
  // Names the step that was bad, and the reason.
  [[nodiscard]] const std::string& problem() const { return problem_; }

  // The steps since the last commit or rollback.
  [[nodiscard]] FlushSize size() const;
  [[nodiscard]] bool has_work() const;
  // Whether a limit other than the time asks for a flush.
  [[nodiscard]] bool is_full() const;
  [[nodiscard]] const OutputBuffer& output() const { return output_; }
  // Whether the only step is a bad one, and so all that is written is its dead letter.
  [[nodiscard]] bool is_lone_bad_step() const {
    return pending_.steps == 1 && pending_.bad_records == 1;
  }
  // The snapshots of the next flush.
  std::vector<protocol::NewRecord> snapshots();

  void mark_committed();
  void roll_back();
  // A topic has refused a record of these steps. The steps are to be repeated after roll_back(); if
  // there is only one, it is then bad. False if repeating cannot help.
  bool note_refusal(const WriteOutcome& outcome);
  // After a takeover.
  void reset();

 private:
  class StepContext;
  struct StepId {
    std::int64_t offset = -1;  // of a record; -1 for a timer
    std::string timer_key = {};
  };
  struct Refusal {
    StepId step;
    std::string reason;
  };
  // Of the steps since the last commit or rollback.
  struct Pending {
    std::size_t steps = 0;
    std::int64_t timers = 0;
    std::int64_t bad_records = 0;
    InputPosition output_source = -1;  // of the last step with output
    StepId first = {};
    std::size_t first_record_bytes = 0;  // of the largest record that the first step writes
    bool is_isolated = false;
    bool includes_refused = false;
  };
  struct Step {
    StateTable::Slot slot;
    InputPosition source = -1;
    const protocol::Record* record = nullptr;  // nothing for a timer
  };

  template <class Call>
  StepResult run(const Step& step, const Call& call);
  StepResult apply(const Step& step, NewState state, const StepContext& context);
  StepResult handle_bad(const Step& step, const std::string& what, const std::string& reason);
  void add_dead_letter(const Step& step, const std::string& reason);
  void count(const Step& step, std::size_t record_bytes, bool is_bad);

  const PartitionTaskOptions& options_;
  TaskServices& services_;
  PartitionState& state_;
  PartitionReporter& reporter_;
  OutputBuffer output_;
  Pending pending_;
  std::optional<Refusal> refusal_;
  std::string problem_;
};

}  // namespace fencepost::fencing
