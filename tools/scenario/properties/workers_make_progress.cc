// Once the faults have ended, the workers become idle: none goes round in a cycle or waits for
// ever.
#include "tools/scenario/properties/property.h"

namespace fencepost::scenario {

namespace {

class WorkersMakeProgress : public PropertyOf<WorkersMakeProgress> {
 public:
  void observe(const StepFacts& facts) override {
    for (const ReadFact& read : facts.deeds.reads)
      if (!read.is_recovery && read.actor.empty()) records_ += std::ssize(read.records);
    if (facts.deeds.workers_end) end_ = *facts.deeds.workers_end;
  }

  [[nodiscard]] std::optional<std::string> broken() const override {
    return end_.kind == WorkersEnd::Kind::stuck ? std::optional(end_.reason) : std::nullopt;
  }

  [[nodiscard]] Evidence evidence() const override {
    Evidence evidence({records_, "consumed record", "consumed records"},
                      "add a produce step for the worker's input");
    if (end_.kind == WorkersEnd::Kind::unknown && records_ > 0)
      evidence.unreadable = end_.reason.empty() ? "no worker ran to its end" : end_.reason;
    evidence.is_bypassed = true;
    return evidence;
  }

 private:
  std::int64_t records_ = 0;
  WorkersEnd end_{WorkersEnd::Kind::unknown};
};

}  // namespace

std::unique_ptr<Property> make_workers_make_progress() {
  return std::make_unique<WorkersMakeProgress>();
}

}  // namespace fencepost::scenario
