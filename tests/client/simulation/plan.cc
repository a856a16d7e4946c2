#include "tests/client/simulation/plan.h"

#include <algorithm>

#include "tools/simulation/search/dice.h"

namespace fencepost::simulation::workload {

namespace {

using Settings = std::map<std::string, std::string>;

std::string one_of(Dice& dice, const std::vector<const char*>& values) {
  return dice.pick(values);
}

Settings draw_settings(Dice& dice) {
  const bool is_patient = dice.one_in(4);
  return {
      {"request.timeout.ms", is_patient ? "10000" : "2000"},
      {"delivery.timeout.ms", one_of(dice, {"1500", "6000", is_patient ? "60000" : "6000"})},
      {"transaction.timeout.ms", one_of(dice, {"5000", "15000"})},
      {"max.block.ms", one_of(dice, {"0", "300", "3000", "3000", "8000"})},
      {"linger.ms", one_of(dice, {"0", "5", "200"})},
      {"batch.size", one_of(dice, {"300", "2000", "1000000"})},
      {"buffer.memory", one_of(dice, {"6000", "33554432", "33554432"})},
      {"max.request.size", one_of(dice, {"3000", "1048576"})},
      {"max.in.flight", one_of(dice, {"1", "5", "5"})},
      {"compression.type", one_of(dice, {"none", "none", "none", "gzip", "snappy", "lz4", "zstd"})},
      {"connections.max.idle.ms", one_of(dice, {"3000", "540000", "540000"})},
      {"default.api.timeout.ms", one_of(dice, {"1500", "5000"})},
      {"max.poll.records", one_of(dice, {"3", "20", "500"})},
      {"max.poll.interval.ms", one_of(dice, {"3000", "12000"})},
      {"session.timeout.ms", std::to_string(to_milliseconds(group_session_timeout))},
      {"heartbeat.interval.ms", "1000"},
      {"fetch.max.wait.ms", one_of(dice, {"400", "1000", "1500"})},
      {"fetch.max.bytes", one_of(dice, {"1500", "52428800", "52428800"})},
      {"max.partition.fetch.bytes", one_of(dice, {"500", "1048576", "1048576"})},
      {"queued.max.messages.kbytes", one_of(dice, {"8", "65536", "65536"})},
      {"queue.buffering.max.messages", one_of(dice, {"0", "0", "0", "0", "40"})},
      {"partitioner", one_of(dice, {"murmur2_random", "consistent_random", "fnv1a", "random"})},
      {"client.rack", one_of(dice, {"", "a", "b", "c"})},
  };
}

Settings& add_program(Plan& plan, Dice& dice, Role role, const std::string& name,
                      const std::string& group = {}) {
  Settings& settings =
      plan.programs.emplace_back(Program{name, role, group, draw_settings(dice)}).settings;
  if (settings["buffer.memory"] == "6000") settings["batch.size"] = "2000";
  plan.programs.back().uses_callbacks = dice.one_in(2);
  plan.programs.back().uses_pattern = role == Role::member && dice.one_in(6);
  if (!group.empty()) settings["group.id"] = group;
  if (role == Role::relay) settings["max.block.ms"] = "3000";
  if (role == Role::relay && dice.one_in(2)) settings["delivery.timeout.ms"] = "120000";
  if (role == Role::producer && dice.one_in(6))
    settings.insert({{"enable.idempotence", "false"},
                     {"acks", one_of(dice, {"all", "1", "0"})},
                     {"retries", one_of(dice, {"0", "2", "1000"})}});
  if (role != Role::member && role != Role::assignee) return settings;
  settings["enable.auto.commit"] = one_of(dice, {"true", "false"});
  settings["auto.commit.interval.ms"] = one_of(dice, {"0", "1000", "5000"});
  if (dice.one_in(4)) settings["enable.auto.offset.store"] = "false";
  if (dice.one_in(4)) settings["enable.partition.eof"] = "true";
  if (plan.may_skip && dice.one_in(2))
    settings["auto.offset.reset"] = plan.programs.size() % 2 == 0 ? "latest" : "by_duration:PT2S";
  if (dice.one_in(5)) settings["isolation.level"] = "read_uncommitted";
  return settings;
}

// The members' lists of assignors differ, as in a rolling upgrade, but have one in common.
void add_group(Plan& plan, Dice& dice, Role role, const std::string& name, int size) {
  const bool uses_brokers = plan.script.cluster.era.has_new_group_coordinator && dice.one_in(2);
  const bool is_sticky = dice.one_in(2);
  const bool has_static_members = dice.one_in(3);
  if (role == Role::member) plan.is_sticky = is_sticky || uses_brokers;
  const std::string eager = dice.one_in(4) ? "roundrobin" : "range";
  if (role == Role::member) plan.is_round_robin = !is_sticky && eager != "range";
  for (int i = 0; i < size; ++i) {
    const std::string own = name + "-" + std::to_string(i);
    Settings& settings = add_program(plan, dice, role, own, name + "s");
    if (has_static_members && !dice.one_in(4)) settings["group.instance.id"] = own;
    if (role == Role::relay && dice.one_in(2)) settings["transactional.id"] = own;
    if (uses_brokers)
      settings["group.protocol"] = "consumer";
    else if (i > 0 && dice.one_in(5))
      settings["partition.assignment.strategy"] =
          dice.one_in(2) ? eager + ",cooperative-sticky" : "cooperative-sticky,roundrobin,range";
    else
      settings["partition.assignment.strategy"] = is_sticky ? "cooperative-sticky" : eager;
  }
}

void add_topics(Plan& plan, Dice& dice, const std::string& prefix) {
  auto& topics = plan.script.cluster.topics;
  const int count = dice.one_in(500) ? 200 : 3;
  for (int i = 0; i < count; ++i) {
    plan.topics.push_back(prefix + "t" + std::to_string(i));
    topics.push_back({plan.topics.back(), i < 3 ? dice.between(1, 3) : 1, 3});
    if (i < 2 || (i == 2 && dice.one_in(2))) continue;
    topics.back().replication_factor = 1;
    topics.back().config["min.insync.replicas"] = "1";
  }
  if (dice.one_in(3)) {
    plan.compacted = plan.topics[1];
    topics[1].config["cleanup.policy"] = "compact";
  }
  plan.output = prefix + "out";
  topics.push_back({plan.output, 1, 3});
}

void aim_faults(Plan& plan, Dice& dice) {
  // With KIP-848, the coordinator refuses the whole member for one denied topic.
  const bool is_classic = std::ranges::none_of(
      plan.programs, [](const Program& it) { return it.has("group.protocol", "consumer"); });
  bool may_last = dice.one_in(2);
  for (Fault& it : plan.script.faults) {
    if (it.kind == FaultKind::kill_at_effect) it.kind = FaultKind::kill;
    if (it.kind >= FaultKind::delete_records && it.topic == plan.topics[0])
      it.topic = plan.topics[1];
    if ((it.kind == FaultKind::deny_topic || it.kind == FaultKind::limit_batches) && dice.one_in(5))
      it.topic = plan.output;
    const bool can_last =
        (it.kind >= FaultKind::crash_broker && it.kind <= FaultKind::isolate_broker) ||
        it.kind == FaultKind::delete_topic || (it.kind == FaultKind::deny_topic && is_classic);
    if (can_last) it.is_permanent = std::exchange(may_last, false);
    if (it.is_permanent || it.kind == FaultKind::lose_tail) it.topic = plan.topics[2];
  }
}

void add_deployment(Plan& plan) {
  Script& script = plan.script;
  Dice dice(script.seed, "deployment");
  const bool has_trouble = dice.one_in(6);
  const bool has_tokens = has_trouble && dice.one_in(2);
  if (has_tokens) require_logins(script);
  for (Program& it : plan.programs) {
    it.uses_tokens = has_tokens;
    it.is_operated = dice.one_in(6);
    if (it.is_operated && dice.one_in(3)) it.settings["debug"] = "all";
    if (dice.one_in(4)) it.settings["allow.auto.create.topics"] = "true";
    it.uses_send_offsets = it.role == Role::relay && dice.one_in(2);
    if (it.uses_send_offsets)
      it.settings.insert({{"transactional.id", it.name}, {"enable.auto.commit", "false"}});
  }
  for (int count = has_trouble ? dice.between(1, 4) : 0; count > 0; --count) {
    Fault it{.number = static_cast<int>(script.faults.size()) + 1, .kind = FaultKind::cut_off};
    it.start = milliseconds(dice.between(0, static_cast<int>(to_milliseconds(script.window))));
    it.duration = milliseconds(dice.between(100, 12'000));
    it.process = dice.pick(script.processes);
    it.trouble = static_cast<SetupTrouble>(has_tokens ? dice.between(4, 6) : dice.between(0, 4));
    script.faults.push_back(it);
  }
}

void depose_coordinator(Script& script, Dice& dice) {
  const int broker = dice.between(1, broker_count);
  script.append({.kind = FaultKind::elect,
                 .start = milliseconds(1'000),
                 .broker = broker,
                 .topic = "__consumer_offsets",
                 .partition = 0});
  script.append({.kind = FaultKind::isolate_broker,
                 .start = milliseconds(dice.between(2'000, 4'000)),
                 .duration = std::chrono::seconds(20),
                 .broker = broker});
}

// An isolated broker goes on answering the consumer, which only reads, while the producer's writes
// fail and make it find the successor. So the two have different views of the cluster.
void vary_transaction_loops(Plan& plan) {
  Script& script = plan.script;
  Dice dice(script.seed, "transaction loops");
  const bool may_assign = std::ranges::count(plan.programs, Role::relay, &Program::role) == 1 &&
                          !script.has(FaultKind::grow_topic) &&
                          !script.has(FaultKind::delete_topic);
  for (Program& it : plan.programs) {
    // Otherwise a session stops at deleted input.
    if (it.role == Role::relay && script.has(FaultKind::delete_records))
      it.settings["auto.offset.reset"] = "earliest";
    if (!it.uses_send_offsets) continue;
    if (dice.one_in(3)) it.settings["enable.auto.offset.store"] = "false";
    it.assigns = may_assign && !dice.one_in(3);
    if (it.assigns) it.settings.erase("group.instance.id");
    if (dice.one_in(it.assigns ? 2 : 8)) depose_coordinator(script, dice);
  }
}

// Relays restart after the new coordinator has accepted commits. A new process has not seen the
// deposed broker leave the cluster, so it may ask that broker for the coordinator and the offsets.
void add_restarts_after_deposal(Plan& plan) {
  Script& script = plan.script;
  Dice dice(script.seed, "restarts after deposal");
  if (std::ranges::count(plan.programs, Role::relay, &Program::role) == 0 ||
      script.has(FaultKind::crash_broker, FaultKind::elect) || !dice.one_in(4))
    return;
  depose_coordinator(script, dice);
  script.faults.back().duration = std::chrono::seconds(40);
  for (const Program& it : plan.programs) {
    if (it.role != Role::relay) continue;
    for (int ms = dice.between(8'000, 12'000); ms < 32'000; ms += dice.between(4'000, 12'000)) {
      Fault fault{.kind = FaultKind::terminate, .start = milliseconds(ms), .process = it.name};
      script.append(fault);
      // The client then looks the coordinator up again.
      fault.kind = FaultKind::lose_response;
      fault.trigger = protocol::ApiKey::offset_fetch;
      if (dice.one_in(2)) script.append(fault);
    }
  }
}

// A member would lose its partitions with its connections, so only an assignee gets that trouble.
void add_calm_faults(Plan& plan) {
  const std::uint64_t seed = plan.script.seed;
  for (const Program& it : plan.programs) {
    const bool has_trouble = seed % 10 == 9 && it.role == Role::assignee;
    if (!has_trouble && seed % 50 != 18) continue;
    Fault& fault = plan.calm_faults.emplace_back(draw_read_refusal(seed, it.name));
    fault.number = static_cast<int>(plan.script.faults.size() + plan.calm_faults.size());
    if (!has_trouble) continue;
    fault.kind = FaultKind::cut_off;
    fault.error.reset();
    fault.trouble = Dice(seed, "calm trouble").one_in(3) ? SetupTrouble::failed_lookup
                                                         : SetupTrouble::failed_handshake;
  }
}

// Drawn faults end too soon to show whether stop() gives up a patient session's last transaction,
// or what commit() reports when its EndTxn took effect and no retry gets a response.
void add_long_outages(Plan& plan) {
  Dice dice(plan.script.seed, "long outages");
  for (const Program& it : plan.programs) {
    Fault outage{.kind = FaultKind::cut_off,
                 .start = milliseconds(dice.between(1'000, 3'000)),
                 .process = it.name};
    if (it.has("delivery.timeout.ms", "120000") && !it.uses_send_offsets) {
      outage.duration = std::chrono::seconds(50);
      outage.after_requests = dice.between(0, 6);
      plan.script.append(outage);
    } else if (it.role == Role::transactor && it.has("delivery.timeout.ms", "1500")) {
      outage.trigger = protocol::ApiKey::end_txn;
      Fault loss = outage;
      loss.kind = FaultKind::lose_response;
      plan.script.append(loss);
      outage.duration = std::chrono::seconds(15);
      plan.script.append(outage);
    }
  }
}

// A transaction loop sends a whole poll at once, and repeats it after a timeout. A broker handles
// one Produce of a connection at a time, so no client can commit a poll whose batches take longer
// than a timeout. The poll may use half of the shortest one.
void fit_polls_into_timeouts(Plan& plan) {
  constexpr std::size_t mean_record_bytes = 400;
  const Duration produce_time = 4 * plan.script.cluster.latency;  // with the replication
  for (Program& it : plan.programs) {
    if (!it.uses_send_offsets) continue;
    const Duration timeout =
        std::min({it.time("delivery.timeout.ms"), it.time("transaction.timeout.ms"),
                  it.time("max.poll.interval.ms")});
    const std::size_t batch_bytes =
        std::min(it.number("batch.size"), it.number("max.request.size"));
    const std::size_t records = static_cast<std::size_t>(timeout / 2 / produce_time) *
                                std::max<std::size_t>(batch_bytes / mean_record_bytes, 1);
    it.settings["max.poll.records"] =
        std::to_string(std::min(records, it.number("max.poll.records")));
  }
}

}  // namespace

void drop_replication(minibroker::ClusterSettings& cluster) {
  cluster.min_insync_replicas = cluster.transaction_state_log_min_isr = 1;
  cluster.offsets_topic_replication_factor = cluster.transaction_state_log_replication_factor = 1;
  for (minibroker::TopicSettings& it : cluster.topics) it.replication_factor = 1;
}

const Program& Plan::program(const std::string& name) const {
  return *std::ranges::find(programs, name, &Program::name);
}

Plan draw_plan(std::uint64_t seed, const std::string& prefix) {
  Dice dice(seed, "workload");
  Plan plan{draw_cluster(seed)};
  if (!dice.one_in(4)) plan.script.window = std::chrono::seconds(4);
  plan.may_skip = dice.one_in(6);
  plan.relays_both = dice.one_in(3);
  if (dice.one_in(3))
    plan.script.cluster.broker_config = {
        {"broker.rack", one_of(dice, {"a,b,c", "a,b"})},
        {"replica.selector.class", "org.apache.kafka.common.replica.RackAwareReplicaSelector"}};
  add_topics(plan, dice, prefix);
  add_program(plan, dice, Role::producer, "producer");
  if (dice.one_in(2))
    add_program(plan, dice, Role::transactor, "transactor")["transactional.id"] = prefix + "writer";
  const int readers = dice.between(0, 9);
  if (readers <= 5) add_group(plan, dice, Role::member, prefix + "member", dice.between(1, 3));
  if (readers >= 5 && readers <= 7) {
    add_group(plan, dice, Role::relay, prefix + "relay", dice.between(1, 2));
    add_program(plan, dice, Role::auditor, "auditor");
  }
  if (readers >= 8) add_program(plan, dice, Role::assignee, "assignee", prefix + "assignees");
  std::vector<std::string> names;
  for (const Program& it : plan.programs)
    if (it.role != Role::auditor) names.push_back(it.name);
  draw_faults(plan.script, FaultKind::lose_tail, names, std::span(plan.topics).first(3));
  aim_faults(plan, dice);
  add_deployment(plan);
  vary_transaction_loops(plan);
  fit_polls_into_timeouts(plan);
  for (const Program& it : plan.programs)
    if (seed % 50 == 43 && it.role != Role::producer && it.role != Role::transactor)
      plan.script.append(draw_read_refusal(seed, it.name));
  if (seed % 10 == 5) add_long_outages(plan);
  add_restarts_after_deposal(plan);
  add_calm_faults(plan);
  // Replication takes a third of a run's CPU time, and matters little while no leader changes.
  if (!plan.script.has(FaultKind::crash_broker, FaultKind::elect) &&
      !plan.script.has(FaultKind::lose_tail) && !dice.one_in(5))
    drop_replication(plan.script.cluster);
  // No error tells a client of a new partition, or that an isolated broker has been replaced.
  const bool needs_refresh =
      plan.script.has(FaultKind::grow_topic) || plan.script.has(FaultKind::isolate_broker) ||
      std::ranges::count(plan.script.faults, FaultKind::delete_topic, &Fault::kind) > 1;
  for (Program& it : plan.programs)
    it.settings["metadata.max.age.ms"] =
        needs_refresh || it.uses_pattern || it.has("acks", "0") || dice.one_in(4) ? "3000"
                                                                                  : "300000";
  return plan;
}

}  // namespace fencepost::simulation::workload
