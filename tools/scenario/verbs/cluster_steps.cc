#include "tools/scenario/verbs/cluster_steps.h"

#include "minibroker/base/internal_topics.h"
#include "minibroker/controller/election_words.h"
#include "protocol/error_code.h"
#include "tools/faults/vocabulary.h"

namespace fencepost::scenario {

namespace {

using minibroker::CoordinatorType;
using minibroker::sim::FaultAction;
using minibroker::sim::FaultRule;
using minibroker::sim::parse_party;
using minibroker::sim::Unsynced;

std::string remark_on(FaultAction action) {
  switch (action) {
    case FaultAction::hold:
    case FaultAction::hold_reply:
      return "matching messages are held from now on";
    case FaultAction::drop:
      return "a matching request will be lost";
    case FaultAction::lose_reply:
      return "the response to a matching request will be lost";
    case FaultAction::delay:
      return "a matching request will be delayed";
    case FaultAction::duplicate:
      return "a matching request will arrive twice";
    case FaultAction::reorder:
      return "a matching request will arrive after the next one";
    case FaultAction::error:
      return "a matching request will get this error";
    case FaultAction::close:
      return "a matching request will close its connection";
  }
  return {};
}

std::optional<int> number(const Arguments& arguments, const std::string& name) {
  const auto value = arguments.integer(name);
  return value ? std::optional(static_cast<int>(*value)) : std::nullopt;
}

ClusterStepResult add_rule(FaultTarget& cluster, const Step& step, FaultAction action) {
  const Arguments& arguments = step.arguments;
  FaultRule rule;
  rule.action = action;
  if (arguments.boolean("reply").value_or(false)) rule.action = FaultAction::hold_reply;
  rule.name = arguments.text("as").value_or("");
  rule.api_key = protocol::find_api(arguments.text("api").value_or(""))->key;
  rule.client_id = arguments.text("actor");
  rule.topic = arguments.text("topic");
  rule.transactional_id = arguments.text("transactional_id");
  rule.to_broker = number(arguments, "broker");
  rule.from_broker = number(arguments, "from_broker");
  rule.count = number(arguments, "count").value_or(1);
  rule.delay = arguments.duration("by").value_or(Duration{});
  if (const auto name = arguments.text("error")) rule.error = *protocol::parse_error_code(*name);
  return {remark_on(action), "", PlannedFault{cluster.add_rule(std::move(rule))}};
}

// ---- links

ClusterStepResult change_links(FaultTarget& cluster, const Step& step) {
  const std::vector<std::string> ones = step.arguments.texts("between");
  const std::vector<std::string> others = step.arguments.texts("and");
  if (ones.empty()) {
    cluster.heal_all();
    return {"every link is healed"};
  }
  for (const std::string& one : ones)
    for (const std::string& other : others) {
      if (step.verb->id == Verb::partition) {
        cluster.cut(parse_party(one), parse_party(other));
      } else if (step.verb->id == Verb::slow) {
        cluster.slow(parse_party(one), parse_party(other), *step.arguments.duration("latency"));
      } else if (!cluster.heal(parse_party(one), parse_party(other))) {
        return {"", "the link between " + one + " and " + other + " is neither cut nor slow"};
      }
    }
  return {};
}

// ---- brokers

Unsynced unsynced_of(const Arguments& arguments) {
  return arguments.text("unsynced").value_or("kept") == "lost" ? Unsynced::lost : Unsynced::kept;
}

ClusterStepResult plan_crash(FaultTarget& cluster, const Arguments& arguments) {
  const std::uint64_t id = cluster.crash_at(
      {arguments.text("point").value_or(""), number(arguments, "broker"), arguments.text("of"),
       number(arguments, "skip").value_or(0), unsynced_of(arguments)});
  return {"the broker will crash when it reaches this point", "", PlannedFault{id, true}};
}

ClusterStepResult change_broker(FaultTarget& cluster, const Step& step) {
  const Verb verb = step.verb->id;
  const int broker = number(step.arguments, "broker").value_or(0);
  bool is_done = false;
  if (verb == Verb::crash_broker) is_done = cluster.crash(broker, unsynced_of(step.arguments));
  if (verb == Verb::stop_broker) is_done = cluster.stop(broker);
  if (verb == Verb::restart_broker) is_done = cluster.restart(broker);
  if (verb == Verb::pause_broker) is_done = cluster.pause(broker);
  if (verb == Verb::resume_broker) is_done = cluster.resume(broker);
  if (verb == Verb::sync) is_done = cluster.sync(broker);
  if (verb == Verb::truncate) {
    const TopicPartition partition = step.arguments.partitions("partition").at(0);
    is_done = cluster.truncate(broker, partition, *step.arguments.integer("to"));
  }
  if (is_done) return {};
  return {"", "broker " + std::to_string(broker) + " is in the wrong state for " +
                  std::string(step.verb->name)};
}

// ---- leaders

TopicPartition partition_to_elect(FaultTarget& cluster, const Step& step) {
  if (step.verb->id == Verb::elect) return step.arguments.partitions("partition").at(0);
  const std::string key = step.arguments.text("of").value_or("");
  if (step.arguments.text("type") == "group")
    return {minibroker::consumer_offsets_topic,
            cluster.coordinator_partition(CoordinatorType::group, key)};
  return {minibroker::transaction_state_topic,
          cluster.coordinator_partition(CoordinatorType::transaction, key)};
}

ClusterStepResult elect(FaultTarget& cluster, const Step& step) {
  const Result<protocol::ErrorCode> code =
      cluster.elect(partition_to_elect(cluster, step),
                    minibroker::election_of(step.arguments.text("kind").value_or("")),
                    number(step.arguments, "broker").value_or(-1));
  if (!code) return {"", code.error().text, {}, code.error().kind == ErrorKind::refused};
  if (*code != protocol::ErrorCode::none)
    return {"", "the controller refused with " + std::string(to_string(*code))};
  if (step.verb->id == Verb::elect) return {};
  return {"the " + step.arguments.text("type").value_or("transaction") + " coordinator has moved"};
}

}  // namespace

ClusterStepResult perform_cluster_step(FaultTarget& cluster, const Step& step) {
  const Verb verb = step.verb->id;
  if (const auto action = tools::find_message_fault(step.verb->name))
    return add_rule(cluster, step, *action);
  if (verb == Verb::crash_at) return plan_crash(cluster, step.arguments);
  if (verb == Verb::partition || verb == Verb::slow || verb == Verb::heal)
    return change_links(cluster, step);
  if (verb == Verb::elect || verb == Verb::move_coordinator) return elect(cluster, step);
  return change_broker(cluster, step);
}

}  // namespace fencepost::scenario
