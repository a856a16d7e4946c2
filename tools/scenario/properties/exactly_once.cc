// The two halves of exactly-once processing. Safety: no input is output twice or skipped. Progress:
// in the end every input is output.
#include "tools/scenario/properties/relay_ledger.h"

namespace fencepost::scenario {

namespace {

class RelayProperty : public PropertyOf<RelayProperty> {
 public:
  using Check = std::optional<std::string> (*)(const RelayLedger&);
  explicit RelayProperty(Check check) : check_(check) {}

  void observe(const StepFacts& facts) override {
    if (ledgers_.empty())
      for (const Relay& relay : facts.scenario.relays) ledgers_.emplace_back(relay);
    for (RelayLedger& ledger : ledgers_) ledger.observe(facts);
  }

  [[nodiscard]] std::optional<std::string> broken() const override {
    for (const RelayLedger& ledger : ledgers_)
      if (std::optional<std::string> why = check_(ledger)) return why;
    return std::nullopt;
  }

  void add_memory(Digest& digest) const override {
    for (const RelayLedger& ledger : ledgers_) ledger.add_to(digest);
  }

 private:
  Check check_;
  std::vector<RelayLedger> ledgers_;
};

}  // namespace

std::unique_ptr<Property> make_each_input_is_output_once() {
  return std::make_unique<RelayProperty>([](const RelayLedger& ledger) {
    const std::optional<std::string> surplus = ledger.surplus();
    return surplus ? surplus : ledger.skipped();
  });
}

std::unique_ptr<Property> make_every_input_is_output() {
  return std::make_unique<RelayProperty>(
      [](const RelayLedger& ledger) { return ledger.missing(); });
}

}  // namespace fencepost::scenario
