// One schedule under way. It combines the moves of the script, the workers and the cluster, so a
// search needs to know none of them. It only goes forward; a search copies it to branch.
#pragma once

#include "tools/scenario/explore/model/cluster_moves.h"
#include "tools/scenario/explore/model/forced_moves.h"
#include "tools/scenario/explore/model/postponed_moves.h"
#include "tools/scenario/explore/model/script_moves.h"
#include "tools/scenario/explore/model/worker_moves.h"

namespace fencepost::scenario {

class Execution {
 public:
  // What finish() found and did.
  struct Ending {
    bool was_settled = false;  // every broker was up, and every transaction had ended
    std::vector<int> restarted_brokers = {};
    std::vector<std::string> lines = {};  // what the workers did
  };

  // All must outlive it. `cluster` is what it begins with, at the time `start`.
  Execution(Program& program, const FaultLimits& limits, const minibroker::Cluster& cluster,
            Instant start);
  // Another one that stands where `other` does, which has to be one that can be copied.
  Execution(const Execution& other);
  Execution& operator=(const Execution&) = delete;

  // ---- for searches

  // What can happen now but for crashes in a step, whose moments only the step itself shows. Empty
  // at the end of the schedule.
  std::vector<Choice> choices() const;
  // Those of them that a reduced search has to try.
  std::vector<Choice> sufficient_choices() const;
  // Whether no other mover can see the choice, or change its result.
  bool is_private(const Choice& choice) const;
  // Whether a private choice and then `other` end where the two do in the other order.
  static bool can_come_before(const Choice& private_choice, const Choice& other);
  void take(const Choice& choice);
  // Equal in two states from which the same can happen.
  std::uint64_t digest() const;
  // The digests of this state with more faults left. All that can happen here can happen there.
  std::vector<std::uint64_t> covering_digests() const;
  // The end of a schedule: brokers come back, links heal, and what can be decided is.
  void finish();
  // The first of the `always` properties that has broken; after finish() of all.
  const std::optional<Violation>& violation() const { return scene_.violation; }
  // Whether finish() can judge the schedule, although there may be more choices.
  bool can_finish() const { return script_.is_done(scene_); }
  // Coroutines cannot be copied: no while a request of an actor is held.
  bool can_be_copied() const;
  // Whether a step that is taken now may be cut.
  bool may_be_cut() const;
  // The moments that brokers came to in the last choice.
  const std::vector<minibroker::sim::Moment>& moments() const { return past_.moments; }
  int fault_count() const { return scene_.budget.spent(); }
  // From now on, history() has no answers and lines, which makes copies cheaper.
  void keep_no_details() { past_.keeps_details = false; }

  // ---- for reports and the course

  const std::vector<Taken>& history() const { return past_.history; }
  bool is_finished() const { return past_.ending.has_value(); }
  const Ending& ending() const { return past_.ending.value(); }
  const minibroker::Cluster& cluster() const { return scene_.cluster; }
  const Workers& workers() const { return workers_.workers(); }
  Instant now() const { return scene_.stage.now(); }
  // Whether that move was to hold markers, and none have come yet.
  bool awaits_markers(const Taken& taken) const;
  bool is_calm() const { return cluster_.is_calm(scene_); }
  const PropertyMonitor& property(const std::string& name) const {
    return scene_.properties.at(name);
  }
  // What an actor with a `step` choice does next.
  const Step& upcoming_step(std::size_t actor) const;
  // The name behind a `release` choice.
  const std::string& held_name(std::size_t index) const { return scene_.held.at(index).name; }
  // How many of its steps the actor has done or skipped.
  std::size_t steps_behind(std::size_t actor) const { return script_.steps_behind(actor); }
  // Ends the joins that still wait, because a scenario file has to await them.
  void await_joins() { script_.await_joins(scene_, past_.history); }

 private:
  struct Past {
    Instant start;
    std::vector<Taken> history = {};
    std::vector<minibroker::sim::Moment> moments = {};
    std::vector<std::uint64_t> keys = {};  // of its states since the last fault, if they can repeat
    bool is_cut_off = false;               // the state has come before, or the schedule is too long
    std::optional<Ending> ending = {};
    bool keeps_details = true;
  };

  void connect_parts();
  std::array<const MoveSource*, 3> sources() const { return {&workers_, &script_, &cluster_}; }
  std::array<MoveSource*, 3> sources() { return {&workers_, &script_, &cluster_}; }
  MoveSource& source_of(const Choice& choice);
  // Workers loop. Their key leaves out what only grows, and a schedule ends where it repeats.
  bool has_cycles() const { return scene_.program.has_workers(); }
  bool keep_urgent(std::vector<Choice>& moves) const;
  std::uint64_t key_of_sources() const;
  Digest digest_without_budget() const;
  void look_for_cycle();
  std::vector<std::string> take_trace();

  Scene scene_;
  WorkerMoves workers_;
  ScriptMoves script_;
  ClusterMoves cluster_;
  std::shared_ptr<const ForcedMoves> forced_;
  std::shared_ptr<const PostponedMoves> postponed_;
  Past past_;
};

}  // namespace fencepost::scenario
