// What must fit within a worker, and between workers, tables and the script.
#include <algorithm>

#include "tools/scenario/language/fold.h"
#include "tools/scenario/language/words.h"
#include "tools/scenario/parse/parser_parts.h"

namespace fencepost::scenario {

namespace {

// Why the step cannot stand in its callback; empty if it can.
std::string misplacement(const Step& step) {
  const Callback callback = step.in_worker->callback;
  const Verb verb = step.verb->id;
  const std::string name = in_quotes(step.verb->name);
  if ((verb == Verb::retry || verb == Verb::ignore) && callback < Callback::on_error)
    return name + " belongs in on_error, on_timeout or on_fatal";
  if (verb == Verb::keep && callback != Callback::on_revoked && callback != Callback::on_lost)
    return name + " belongs in on_revoked or on_lost";
  if (step.verb->effect == Effect::membership || verb == Verb::sync_group ||
      verb == Verb::heartbeat || verb == Verb::leave_group)
    return "a worker joins, heartbeats and leaves by itself; delete " + name;
  if (verb == Verb::relay)
    return "in a worker, write consume, transform, txn_offset_commit and end_txn instead of "
           "'relay'";
  if (step.verb->kind != VerbKind::control && step.verb->duty == Duty::none &&
      step.verb->effect != Effect::reads)
    return "a worker cannot use " + name + "; put it under 'steps'";
  if (const auto store = state_store_of(step);
      store && store->partition != step.in_worker->partition)
    return "each input partition has its own state; write " + store->topic + "-$partition";
  if (verb == Verb::consume && step.arguments.has("start"))
    return "a worker keeps its position; use 'seek' instead of 'start'";
  for (const char* argument : {"producer_id", "producer_epoch", "base_sequence", "generation"})
    if (step.arguments.integer(argument) >= 0)
      return "a worker's client chooses " + in_quotes(argument) + " itself";
  return {};
}

void check_loop(const Worker& worker, const Variant& variant, const Scenario& scenario,
                Mistakes& mistakes) {
  const std::string rule =
      "a worker has one 'consume', as the first step of its 'loop': consume: " + worker.input +
      "-$partition";
  std::set<int> begun;
  for (const Step& step : scenario.steps) {
    if (!step.in_worker || step.actor != worker.instances.front() || !step.runs_in(variant.name))
      continue;
    const WorkerPlace& where = *step.in_worker;
    const bool is_first = where.callback == Callback::loop && begun.insert(where.partition).second;
    const std::vector<TopicPartition> own{{worker.input, where.partition}};
    if (is_first != (step.verb->id == Verb::consume) ||
        (is_first &&
         (step.arguments.partitions("from") != own || where.when != WorkerPlace::When::always)))
      mistakes.add(step.place, rule);
  }
  if (begun.empty()) mistakes.add(worker.written.place, rule);
}

void check_instances(const Variant& variant, const Scenario& scenario, Mistakes& mistakes) {
  std::set<std::string> instances;
  std::map<std::string, Worker::Protocol> protocols;
  for (const Worker& worker : variant.workers) {
    check_loop(worker, variant, scenario, mistakes);
    for (const std::string& it : worker.instances)
      if (!instances.insert(it).second)
        mistakes.add(worker.written.place, "two instances are called " + in_quotes(it));
    if (protocols.emplace(worker.group, worker.protocol).first->second != worker.protocol)
      mistakes.add(worker.written.place,
                   "the workers of one group need the same rebalance protocol");
  }
  for (const Step& step : scenario.steps) {
    if (step.in_worker || !step.runs_in(variant.name)) continue;
    const bool is_turn = step.verb->id == Verb::turn;
    if (is_turn && !instances.contains(step.actor))
      mistakes.add(step.place, in_quotes(step.actor) + " is no instance of a worker" +
                                   suggestion(step.actor, {instances.begin(), instances.end()}));
    if (!is_turn && instances.contains(step.actor))
      mistakes.add(step.place, in_quotes(step.actor) +
                                   " is an instance of a worker; move it with 'turn', as in " +
                                   step.actor + ".turn: crash");
  }
}

}  // namespace

void check_workers(const Scenario& scenario, Mistakes& mistakes) {
  for (const Step& step : scenario.steps) {
    for (const TopicPartition& it : step.arguments.partitions("table"))
      if (!scenario.tables.contains(it.topic))
        mistakes.add(step.place, "table " + in_quotes(it.topic) +
                                     " is not declared; add tables: [" + it.topic + "]");
    if (!step.in_worker &&
        (step.arguments.text("stall_timeout") || step.arguments.text("member") == "assigned"))
      mistakes.add(step.place, "only a worker can have stall_timeout: never, or member: assigned");
    if (!step.in_worker || step.in_worker->callback == Callback::client) continue;
    if (std::string why = misplacement(step); !why.empty())
      mistakes.add(step.place, std::move(why));
  }
  if (mistakes.empty())
    for (const Variant& variant : scenario.variants) check_instances(variant, scenario, mistakes);
}

}  // namespace fencepost::scenario
