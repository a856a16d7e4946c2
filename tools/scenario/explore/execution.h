// One schedule under way: a world of its own, the actors in it, and what they may do next. It only
// goes forward; what goes on from here in several ways is copied before.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "protocol/base/digest.h"
#include "tools/scenario/explore/choice.h"
#include "tools/scenario/explore/program.h"
#include "tools/scenario/properties/monitor.h"
#include "tools/scenario/stage/stepper.h"
#include "tools/scenario/workers/workers.h"

namespace fencepost::scenario {

// A property that does not hold.
struct Violation {
  std::string property;
  std::string why;
};

// One choice as it went, for whoever writes it down.
struct Taken {
  Choice choice;
  const Step* step = nullptr;  // what the actor did, or the barrier
  std::string hold;            // the name of what was held or released
  std::optional<Answer> answer;
  bool is_crashed = false;  // the crash came about
  Duration passed = {};     // of a choice of the clock
  // Steps whose `expect` this choice failed or skipped, as indexes of Scenario::steps.
  std::vector<std::size_t> unmet = {};
  bool is_by_successor = false;
  std::vector<std::string> lines = {};  // what a worker did
};

// What explore may spend on faults in one schedule.
struct FaultLimits {
  int crashes = 0;
  int held = 0;
  int held_markers = 0;
  int lost_replies = 0;
  std::vector<Duration> clock;  // each once
  int all = 0;                  // of all kinds together
  bool crashes_at_cut_points = true;
  bool crashes_between_steps = false;
  std::vector<minibroker::sim::Unsynced> unsynced;  // what crashes may leave
  std::optional<int> steps;                         // the longest schedule
  bool is_reduced = false;                          // see search.h and state_digest.cc
  int actor_crashes = 0;
  int stalls = 0;
  int stops = 0;
  int rebalances = 0;
  // Input that a script had no steps left for is "not checked". The course's exercises demand that
  // a script finishes.
  bool may_scripts_run_out = false;

  int sum_of_kinds() const;
  static FaultLimits of(const ExploreBounds& bounds);
};

class Execution : private WorkerHost {
 public:
  // All must outlive it. `cluster` is what it begins with, at the time `start`.
  Execution(Program& program, const FaultLimits& limits, const minibroker::Cluster& cluster,
            Instant start);
  // Another one that stands where `other` does, which has to be one that can be copied.
  Execution(const Execution& other);
  Execution& operator=(const Execution&) = delete;

  // Coroutines cannot be copied: no while a request of an actor is held.
  bool can_be_copied() const;
  // What can happen now but for crashes in a step, whose moments only the step itself shows;
  // sorted. Empty at the end of the schedule.
  std::vector<Choice> choices() const;
  // Whether a step that is taken now may be cut.
  bool may_be_cut() const;
  void take(const Choice& choice);
  // The end of a schedule that has no more choices: brokers come back, links heal, and the time of
  // the longest transaction passes, so that what can be decided is.
  void finish();
  // Whether the script has done all that it can, so that finish() can judge the workers.
  bool is_script_done() const;
  // Ends the joins that still wait, because a scenario file has to await them.
  void await_joins();
  // From now on, history() has no answers and lines, which makes copies cheaper.
  void keep_no_details() { keeps_details_ = false; }
  // What the workers did in finish().
  const std::vector<std::string>& final_lines() const { return final_lines_; }
  // The step that repeats the choice of a worker's turn.
  std::string turn_step_text(const Choice& choice) const;

  // The first of the `always` properties that has broken; after finish() of all.
  const std::optional<Violation>& violation() const { return violation_; }
  // The moments that brokers came to in the last choice.
  const std::vector<minibroker::sim::Moment>& moments() const { return moments_; }
  const std::vector<Taken>& history() const { return history_; }
  bool is_finished() const { return is_finished_; }
  const minibroker::Cluster& cluster() const { return cluster_; }
  Instant now() const { return stage_.now(); }
  const std::vector<int>& restarted_at_end() const { return restarted_at_end_; }
  // Whether finish() found every broker up and every transaction ended.
  bool was_settled_at_end() const { return was_settled_at_end_; }
  const PropertyMonitor& property(const std::string& name) const { return properties_.at(name); }
  int fault_count() const { return used_.all; }
  // What an actor with a `step` choice does next.
  const Step& upcoming_step(std::size_t actor) { return actual_step(actor, {}); }
  // The name behind a `release` choice.
  const std::string& held_name(std::size_t index) const { return held_.at(index).name; }
  // How many of its steps the actor has done or skipped.
  std::size_t steps_behind(std::size_t actor) const;
  // Whether all brokers are up and no rule waits for a message.
  bool is_calm() const { return crashes_.empty() && !cluster_.faults().has_active(); }
  // Equal in two states from which the same can happen: see state_digest.cc.
  std::uint64_t digest() const;

  // How long a crashed broker stays away: until the session of its last life is over.
  static Duration time_to_return(const Scenario& scenario, const Variant& variant);

 private:
  enum class Mode {
    going,
    aborting,  // goes on at the end of the transaction, and aborts it
    stopped,
  };
  // The process that has replaced a crashed actor. Positions are indexes of the actor's steps.
  struct Successor {
    std::size_t resume = 0;   // before it, only the start-up is repeated
    std::size_t reached = 0;  // by its predecessors, whose results the expectations describe
    int stretch = 0;          // in which it starts
    // The input from which the interrupted unit's literal values were computed.
    std::optional<OffsetMap> consumed = {};
  };
  struct ActorState {
    std::size_t next = 0;  // of its steps
    Mode mode = Mode::going;
    bool has_asked_again = false;
    bool stops_after_abort = false;
    Instant last_step = {};
    std::optional<Successor> successor = {};
    const Step* waiting = nullptr;  // its next step, which has begun

    bool has_begun() const {
      return next != 0 || mode != Mode::going || has_asked_again || successor;
    }
  };
  // A request of an actor, or markers, on the way.
  struct Held {
    int actor = 0;
    const Step* step = nullptr;
    std::string name;
    std::uint64_t sender = 0;      // digest_of_sender() before it was sent
    std::shared_ptr<StepRun> run;  // nothing: markers, or the write of a worker
  };

  const ProgramStep* next_step(std::size_t actor) const;
  // What actor does now can be left to its twin as well.
  bool is_left_to_twin(std::size_t actor) const;
  bool sends_request(const Step& step) const;
  bool is_barrier_next() const;
  const Step& actual_step(std::size_t actor, Deviation deviation);
  void do_step(std::size_t actor, Taken& taken);
  bool may_crash() const { return used_.crashes < limits_.crashes && used_.all < limits_.all; }
  bool may_lose_unsynced() const;
  std::uint64_t digest_before(const Choice& crash) const;
  void do_crash(const Choice& choice, Taken& taken);
  void do_crash_now(const Choice& choice, Taken& taken);
  void do_barrier(Taken& taken);
  void release(std::size_t index, Taken& taken);
  void restart(int broker_id);
  void run_step(const Step& step, std::size_t actor, Taken& taken);
  void retire(const std::string& actor);
  void add_actor_faults(std::vector<Choice>& list) const;
  void add_request_faults(const Step& step, int index, std::vector<Choice>& list) const;
  void count_fault(Taken& taken);
  void take_scripted(const Choice& choice, Taken& taken);
  bool have_scripts_run_out() const;
  void observe();
  void note_violation(const std::vector<NamedProperty>& properties);
  // actor_reactions.cc
  // Moves the actor on, and checks the expectations of the steps that it leaves behind.
  void take_answer(std::size_t actor, const Answer& answer, Taken& taken);
  void check_answer(const Step& written, const Answer& answer, Taken& taken);
  void note_unmet(const Step& step, const std::string& why, Taken& taken);
  void go_on(std::size_t actor, const Step& step, const std::string& outcome);
  void give_up_transaction(std::size_t actor, bool for_good);
  // actor_crash.cc
  bool may_crash_after_step(std::size_t actor) const;
  void do_step_and_crash(std::size_t actor, Taken& taken);
  void skip_finished_work(std::size_t actor);
  bool is_finished_work(std::size_t actor, const WorkUnit& unit) const;
  std::string forgotten_group(std::size_t actor) const;
  // The actor's first step from `step` on whose expectation no predecessor has been checked
  // against.
  std::size_t first_unchecked(std::size_t actor, std::size_t step) const;
  // worker_turns.cc
  void add_turns(const std::vector<Turn>& turns, std::vector<Choice>& list) const;
  void add_worker_faults(const std::vector<Turn>& turns, std::vector<Choice>& list) const;
  void do_turn(Taken& taken);
  void note_state();
  void finish_workers();
  std::vector<std::string> take_trace();
  Stepper& stepper() override { return stepper_; }
  const ClusterView& look() override;
  void forget_view() override {
    view_ = nullptr;
    is_observed_ = false;
  }
  bool may_go_on() override;
  void take_step(const TracedStep& traced, StepRun* run) override;
  // state_digest.cc
  void add_brokers_and_memory(Digest& digest,
                              const std::map<std::int64_t, std::string>& owners) const;
  std::uint64_t key_with_workers() const;
  void add_progress(Digest& digest, std::size_t actor) const;
  void add_actors(Digest& digest) const;
  bool is_gone_for_good(std::size_t actor) const;
  bool has_failed_over() const;
  void note_reconfiguration(const Step& step);
  std::uint64_t digest_of_sender(std::size_t actor) const;

  Program& program_;
  const FaultLimits& limits_;
  Stage stage_;
  Stepper stepper_{stage_};
  minibroker::Cluster& cluster_;
  Instant start_;
  std::vector<ActorState> actors_;
  std::size_t barriers_done_ = 0;
  std::vector<Held> held_;
  int held_count_ = 0;  // names are never used again
  FaultLimits used_;
  std::set<int> clock_used_;
  std::map<std::string, PropertyMonitor> properties_;
  // By group, as last seen, because a coordinator may be down. Kept only if actors may crash.
  std::map<std::string, OffsetMap> committed_;
  std::shared_ptr<const std::vector<minibroker::PartitionState>> partitions_;  // as last observed
  Deeds deeds_;
  std::vector<Taken> history_;
  // Of the crashes that no restart has followed yet: the state before, and the moment.
  std::vector<std::uint64_t> crashes_;
  // The brokers that a choice has crashed. Those that the file took down stay down until it
  // restarts them.
  std::set<int> crashed_brokers_;
  Digest reconfigurations_;  // the states in which they happened
  std::vector<minibroker::sim::Moment> moments_;
  std::optional<Violation> violation_;
  std::vector<int> restarted_at_end_;
  bool is_finished_ = false;
  bool was_settled_at_end_ = false;
  std::shared_ptr<const ClusterView> view_;  // of partitions_; null if it is outdated
  bool is_observed_ = false;                 // the properties have seen it
  Workers workers_;
  std::vector<std::uint64_t> keys_;  // of this schedule's states, if it has workers
  bool is_cut_off_ = false;          // the state has come before, or the schedule is too long
  std::vector<std::string> final_lines_;
  bool keeps_details_ = true;
  bool has_disturbed_script_ = false;  // by an error or a crash
  OffsetMap consumed_;                 // how far scripted actors have read
  // Whether they have aborted every transaction that followed a read; empty if there was none.
  std::optional<bool> have_only_aborted_;
};

}  // namespace fencepost::scenario
