// One simulated broker with the topics in, state, out and dead, and Processors on it.
#pragma once

#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "fencing/processor.h"
#include "protocol/messages/create_topics.h"
#include "protocol/messages/delete_topics.h"
#include "tests/simulated_cluster.h"
#include "tools/simulation/host/hosted_processor.h"

#include "tests/catch.h"

namespace fencepost::fencing {

using Texts = std::vector<std::string>;

// Appends each value to its key's state. "-" removes the key, and "!" throws.
inline NewState concatenate(KeyState state, const InputRecord& record) {
  if (record.value == "!") throw std::runtime_error("bad record");
  if (record.value == "-") return std::nullopt;
  return std::string(state.value_or("")).append(record.value.value());
}

struct ProcessorWorld : tests::SimulatedCluster {
  explicit ProcessorWorld(const std::string& cleanup_policy = "compact")
      : ProcessorWorld(settings(cleanup_policy)) {}
  explicit ProcessorWorld(minibroker::ClusterSettings chosen)
      : SimulatedCluster(std::move(chosen)) {
    options.log = [this](LogLevel level, const std::string& line) {
      (level == LogLevel::warning ? warnings : notes) += line + "\n";
    };
  }
  // Records of state and out may have 1,000 bytes if `is_small`.
  static minibroker::ClusterSettings settings(const std::string& cleanup_policy = "compact",
                                              int partitions = 1, bool is_small = false) {
    minibroker::ClusterSettings settings = tests::settings_of("4.4", 1, milliseconds(1));
    const std::string bytes_max = is_small ? "1000" : "1048588";
    settings.topics = {{"in", partitions},
                       {"state",
                        partitions,
                        1,
                        {{"cleanup.policy", cleanup_policy}, {"max.message.bytes", bytes_max}}},
                       {"out", 1, 1, {{"max.message.bytes", bytes_max}}},
                       {"dead"}};
    settings.offsets_topic_num_partitions = settings.transaction_state_log_num_partitions = 1;
    settings.group_initial_rebalance_delay = Duration();
    return settings;
  }

  void wait(int seconds = 2) { world->advance(std::chrono::seconds(seconds)); }
  [[nodiscard]] ProcessorSettings resolved() const {
    return (context_fold ? resolve_settings(options, context_fold, on_timer)
                         : resolve_settings(options, fold))
        .value();
  }
  void start() {
    host.emplace(*world, resolved(), simulation::WireTap(), step_cost);
    wait();
  }
  // The text of its error; empty after a clean end.
  std::string stop() {
    host->stop();
    wait();
    const Result<void>& result = host->result().value();
    return result ? "" : result.error().text;
  }
  std::string process() {
    start();
    return stop();
  }
  // Each record is "key=value", in a batch of its own.
  void produce(const Texts& records, const std::string& topic = "in", int index = 0) {
    std::vector<protocol::NewRecord> made;
    for (const std::string& it : records) {
      made.push_back(tests::record(it.substr(0, it.find('=')), it.substr(it.find('=') + 1)));
      made.back().timestamp = protocol::no_timestamp;
    }
    produce_records(made, {topic, index});
  }
  void produce_records(const std::vector<protocol::NewRecord>& records, const TopicPartition& to) {
    client::ClusterClient fresh(world->network(), world->clock(), world->bootstrap());
    client::TransactionalProducer producer(world->io().get_executor(), fresh, {});
    for (const protocol::NewRecord& it : records) {
      producer.append(to, it);
      REQUIRE(run(producer.flush()).ok());
    }
  }
  void produce_and_process(const Texts& records) {
    produce(records);
    REQUIRE(process().empty());
  }
  void create(const std::string& topic, int partitions = 1) {
    protocol::CreateTopicsRequest request{.topics = {{topic, partitions, 1}}};
    request.topics[0].configs.push_back({"cleanup.policy", "compact"});
    REQUIRE(run(client.call_any(request)).ok());
  }
  void recreate(const std::string& topic) {
    REQUIRE(run(client.call_any(protocol::DeleteTopicsRequest{.topics = {{.name = topic}}})).ok());
    create(topic);
  }
  void set_offset(std::int64_t offset, const std::string& metadata = {}) {
    client::GroupMember tool(client, {"g"});
    REQUIRE(run(tool.offset_commit({{{"in", 0}, offset, -1, metadata}})).ok());
  }
  std::string offset_metadata() {
    client::GroupMember tool(client, {"g"});
    REQUIRE(run(client.find_leader({"in", 0})).ok());
    return client::fetched_offsets(run(tool.offset_fetch({{"in", 0}}, true)).value())
        .at(0)
        .metadata;
  }
  // Without position records.
  Texts written() {
    Texts records = committed("state", 0);
    std::erase(records, std::string(position_key) + "=");
    std::erase(records, std::string(position_key) + "=null");
    return records;
  }
  Texts output() { return committed("out", 0); }
  std::int64_t offset() { return committed_offset("g", "in", 0); }
  [[nodiscard]] ProcessorStatus status() const { return host->processor().status(); }

  // The tests choose each record's partition.
  ProcessorOptions options{
      "in",
      "state",
      {"bootstrap.servers=b:1", "group.id=g", "time.mode=wall-clock", "input.partitioner=any"}};
  Fold fold = concatenate;
  ContextFold context_fold;  // instead of `fold`
  TimerCallback on_timer;
  ExecutorWorkers::StepCost step_cost;
  std::string warnings;
  std::string notes;
  std::optional<simulation::HostedProcessor> host;
};

inline bool mentions(const std::string& text, const std::string& part) {
  UNSCOPED_INFO(text);
  return text.find(part) != std::string::npos;
}

// Emits each value to the topic out, and then concatenates it.
inline NewState copy_and_concatenate(KeyState state, const InputRecord& record, Context& context) {
  context.emit("out", record.key, record.value);
  return concatenate(state, record);
}

}  // namespace fencepost::fencing
