// The two halves of exactly-once processing. Safety: no input is output twice or skipped. Progress:
// in the end every input is output.
#include "tools/scenario/properties/relay_ledger.h"

namespace fencepost::scenario {

namespace {

// Leaves out the relays that only other variants run, unless none would remain.
std::vector<const Relay*> relays_of_variant(const StepFacts& facts) {
  std::vector<const Relay*> own, others;
  for (const Relay& relay : facts.scenario.relays) {
    bool is_written = false;
    bool is_written_here = false;
    for (const Step& step : facts.scenario.steps)
      for (const TopicPartition& to : step.arguments.partitions("to")) {
        if (!relay.to.contains(to.topic)) continue;
        is_written = true;
        is_written_here |= step.runs_in(facts.variant);
      }
    (is_written && !is_written_here ? others : own).push_back(&relay);
  }
  return own.empty() ? others : own;
}

std::string unused_group_text(const Scenario& scenario) {
  std::set<std::string> unused;
  for (const Relay& relay : scenario.relays)
    unused.insert(relay.groups.begin(), relay.groups.end());
  for (const Step& step : scenario.steps) {
    if (const auto group = step.arguments.text("group")) unused.erase(*group);
    for (const std::string& group : step.request.groups) unused.erase(group);
  }
  return unused.empty()
             ? ""
             : "no step uses the group " + *unused.begin() + "; correct it under `relay`";
}

// Such an offset has skipped nothing yet, but will skip the next input.
std::string offset_past_the_end_text(const StepFacts& facts) {
  for (const Relay& relay : facts.scenario.relays)
    for (const minibroker::GroupState& group : facts.cluster.groups)
      for (const minibroker::CommittedOffset& it : group.offsets) {
        if (it.is_pending || !relay.groups.contains(group.group_id) ||
            !relay.from.contains(it.topic))
          continue;
        const TopicPartition name{it.topic, it.partition};
        const minibroker::PartitionState* input = facts.find(name);
        if (input != nullptr && facts.cluster.is_whole(*input) && it.offset > input->log_end_offset)
          return "the committed offset " + std::to_string(it.offset) + " is past the end of " +
                 to_string(name) + "; add the inputs that it covers, or commit `consumed`";
      }
  return {};
}

class RelayProperty : public PropertyOf<RelayProperty> {
 public:
  using Check = std::optional<std::string> (*)(const RelayLedger&, bool has_run_out);
  explicit RelayProperty(Check check) : check_(check) {}

  void observe(const StepFacts& facts) override {
    if (ledgers_.empty()) {
      for (const Relay* relay : relays_of_variant(facts)) ledgers_.emplace_back(*relay);
      unused_group_ = unused_group_text(facts.scenario);
    }
    has_run_out_ = facts.deeds.have_scripts_run_out;
    past_the_end_ = offset_past_the_end_text(facts);
    for (RelayLedger& ledger : ledgers_) ledger.observe(facts);
  }

  [[nodiscard]] std::optional<std::string> broken() const override {
    for (const RelayLedger& ledger : ledgers_)
      if (std::optional<std::string> why = check_(ledger, has_run_out_); why && !ledger.trimmed())
        return why;
    return std::nullopt;
  }

  [[nodiscard]] Evidence evidence() const override {
    Evidence evidence({0, "written output", "written outputs"},
                      "add a produce step for the relay's input, and let the relay write after it",
                      {0, "input", "inputs"});
    evidence.is_bypassed = true;
    evidence.unreadable = unused_group_.empty() ? past_the_end_ : unused_group_;
    for (const RelayLedger& ledger : ledgers_) {
      evidence.judged.count += ledger.outputs();
      evidence.of.count += ledger.inputs();
      if (has_run_out_ && check_(ledger, false) && !broken()) evidence.unreadable = ran_out_text;
      if (ledger.trimmed())
        evidence.unreadable = "records of " + to_string(*ledger.trimmed()) +
                              " were deleted or compacted; keep all records of a relay's topics";
    }
    return evidence;
  }

  void add_memory(Digest& digest) const override {
    for (const RelayLedger& ledger : ledgers_) ledger.add_to(digest);
  }

 private:
  Check check_;
  bool has_run_out_ = false;
  std::string unused_group_, past_the_end_;
  std::vector<RelayLedger> ledgers_;
};

}  // namespace

std::unique_ptr<Property> make_each_input_is_output_once() {
  return std::make_unique<RelayProperty>([](const RelayLedger& ledger, bool) {
    const std::optional<std::string> surplus = ledger.surplus();
    return surplus ? surplus : ledger.skipped();
  });
}

std::unique_ptr<Property> make_every_input_is_output() {
  return std::make_unique<RelayProperty>(
      [](const RelayLedger& ledger, bool has_run_out) { return ledger.missing(has_run_out); });
}

}  // namespace fencepost::scenario
