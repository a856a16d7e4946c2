// Liveness, to be asked when faults have stopped and the time of the longest transaction has
// passed: no transaction is open, at no coordinator and in no partition, and every reader may read
// to the end.
#include <algorithm>

#include "tools/scenario/properties/property.h"

namespace fencepost::scenario {

namespace {

// The actors whose steps end in an open transaction, by transactional id. The timeout would hide
// that their `end_txn` was forgotten.
std::map<std::string, std::string> unended_transactions(const StepFacts& facts) {
  std::map<std::string, std::string> ids;
  std::set<std::string> open;
  for (const Step& step : facts.scenario.steps) {
    if (step.actor.empty() || step.in_worker || !step.runs_in(facts.variant)) continue;
    if (const auto id = step.arguments.text("transactional_id")) ids[step.actor] = *id;
    if (step.verb->transaction == Transaction::adds)
      open.insert(step.actor);
    else if (step.verb->transaction == Transaction::ends || step.verb->id == Verb::crash)
      open.erase(step.actor);
  }
  std::map<std::string, std::string> actors;
  for (const auto& [actor, id] : ids)
    if (open.contains(actor)) actors[id] = actor;
  return actors;
}

class EverythingIsDecided : public PropertyOf<EverythingIsDecided> {
 public:
  void observe(const StepFacts& facts) override {
    broken_.reset();
    note_transactions(facts);
    for (const minibroker::TransactionState& it : facts.cluster.transactions)
      if (is_under_way(it.state)) broken_ = it.transactional_id + " is still in " + it.state;
    for (const minibroker::PartitionState& it : facts.cluster.partitions) {
      const std::string name = it.topic + "-" + std::to_string(it.index);
      if (it.leader_id < 0)
        broken_ = name + " has no leader";
      else if (it.last_stable_offset != it.log_end_offset)
        broken_ = "the last stable offset of " + name + " is stuck at " +
                  std::to_string(it.last_stable_offset) + ", but its log ends at " +
                  std::to_string(it.log_end_offset);
    }
    for (const minibroker::GroupState& group : facts.cluster.groups)
      for (const minibroker::CommittedOffset& it : group.offsets)
        if (it.is_pending)
          broken_ = "group " + group.group_id + " has an offset of " + it.topic + "-" +
                    std::to_string(it.partition) + " that is neither committed nor aborted";
  }

  std::optional<std::string> broken() const override { return broken_; }

  Evidence evidence() const override {
    Evidence evidence({has_transaction_ ? std::max<std::int64_t>(ids_, 1) : 0, "transactional id",
                       "transactional ids"},
                      "add a transaction that writes a record or an offset");
    evidence.unreadable = left_open_;
    return evidence;
  }

 private:
  void note_transactions(const StepFacts& facts) {
    if (facts.is_after_steps) return;
    if (!unended_) unended_ = unended_transactions(facts);
    ids_ = std::max<std::int64_t>(ids_, std::ssize(facts.cluster.transactions));
    has_transaction_ |= std::ranges::any_of(facts.deeds.writes, &WriteFact::is_transactional);
    left_open_.clear();
    for (const minibroker::TransactionState& it : facts.cluster.transactions) {
      has_transaction_ |= it.state != "Empty";
      const auto actor = unended_->find(it.transactional_id);
      if (it.state == "Ongoing" && actor != unended_->end())
        left_open_ = "only the timeout ends the last transaction of " + actor->second +
                     "; add its end_txn step, or " + actor->second + ".crash if it dies there";
    }
  }

  static bool is_under_way(const std::string& state) {
    return state == "Ongoing" || state == "PrepareCommit" || state == "PrepareAbort" ||
           state == "PrepareEpochFence";
  }

  std::int64_t ids_ = 0;
  bool has_transaction_ = false;
  std::optional<std::map<std::string, std::string>> unended_;
  std::string left_open_;
  std::optional<std::string> broken_;
};

}  // namespace

std::unique_ptr<Property> make_everything_is_decided() {
  return std::make_unique<EverythingIsDecided>();
}

}  // namespace fencepost::scenario
