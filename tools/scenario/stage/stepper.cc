#include "tools/scenario/stage/stepper.h"

#include <algorithm>

namespace fencepost::scenario {

namespace {

Stepped impossible_step(std::string reason) {
  return {Stepped::State::impossible, nullptr, {"", std::move(reason)}};
}

}  // namespace

FaultTarget& Stepper::faults() {
  if (faults_ != nullptr) return *faults_;
  CHECK(stage_.world().cluster() != nullptr);
  return simulated_faults_.emplace(*stage_.world().cluster(), stage_.now());
}

bool Stepper::has_background_step() const {
  return std::ranges::any_of(waiting_,
                             [](const auto& it) { return it.second->step->as.has_value(); });
}

Stepped Stepper::start(const Step& step, std::vector<std::string> final_errors) {
  if (step.verb->kind == VerbKind::world) return start_world_step(step);
  if (step.verb->id == Verb::crash) return {.crashed = stage_.retire(step.actor)};
  const std::shared_ptr<StepRun> run = stage_.start(step, std::move(final_errors));
  if (step.as) {
    waiting_[*step.as] = run;
    return {Stepped::State::in_background, run, {"continues in the background as " + *step.as}};
  }
  if (!step.hold) return run_to_end(run);
  if (!stage_.run_until_held(*run)) return {Stepped::State::done, run};
  waiting_[*step.hold] = run;
  return {Stepped::State::held, run, {"held as " + *step.hold}};
}

Stepped Stepper::start_world_step(const Step& step) {
  const Verb verb = step.verb->id;
  if (verb == Verb::await) return finish(step.arguments.text("name").value_or(""));
  if (verb == Verb::release) return release(step.arguments.text("name").value_or(""));
  if (verb == Verb::clock_advance)
    stage_.world().advance(step.arguments.duration("by").value_or(Duration{}));
  if (!is_cluster_step(*step.verb)) return {};
  if (step.verb->effect == Effect::holds_messages)
    hold_rules_.insert(step.arguments.text("as").value_or(""));
  Stepped stepped{.effect = perform_cluster_step(faults(), step)};
  if (!stepped.effect.failure.empty()) stepped.state = Stepped::State::impossible;
  return stepped;
}

Stepped Stepper::run_to_end(std::shared_ptr<StepRun> run) {
  if (stage_.finish(*run)) return {Stepped::State::done, std::move(run)};
  run->answer.outcome = "STALLED";
  return {Stepped::State::stuck, std::move(run)};
}

Stepped Stepper::finish(const std::string& name) {
  const auto entry = waiting_.extract(name);
  if (!entry) return impossible_step("'" + name + "' was not started in this variant");
  return run_to_end(entry.mapped());
}

Stepped Stepper::release(const std::string& name) {
  const auto at = waiting_.find(name);
  if (at != waiting_.end() && at->second->step->hold == name) {
    stage_.send_held(*at->second->actor, name);
    return finish(name);
  }
  if (!hold_rules_.contains(name))
    return impossible_step("nothing is held as '" + name + "' in this variant");
  const std::size_t count = faults().release(name);
  if (count == 0)
    return impossible_step("nothing is held as '" + name +
                           "': no request has matched the hold rule yet");
  return {.effect = {"delivers " + std::to_string(count) + (count == 1 ? " message" : " messages") +
                     " held as " + name}};
}

}  // namespace fencepost::scenario
