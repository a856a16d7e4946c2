// Inputs that are replaced by one with another partition count, also while a snapshot partition is
// offline. A partition without keys is the one at risk, because nothing of its own warns it.
#include "client/routing/response_error.h"
#include "tests/fencing/processor_world.h"

namespace fencepost::fencing {

namespace {

enum class Outage { none, crashed, paused };
enum class InputChange { recreated, moved, returned, returned_after_deletion };

// The topic state has four partitions. One of them is all that broker 3 alone has.
struct CountWorld : ProcessorWorld {
  explicit CountWorld(int lone_partition) : ProcessorWorld(three_brokers()) {
    create_on_brokers("state", 4, lone_partition);
    options.settings.emplace_back("session.timeout.ms=6000");
    options.settings.emplace_back("heartbeat.interval.ms=500");
    fold = [this](KeyState state, const InputRecord& record) {
      ++folds;
      return concatenate(state, record);
    };
  }
  static minibroker::ClusterSettings three_brokers() {
    minibroker::ClusterSettings chosen = tests::settings_of("4.4", 3, milliseconds(1));
    chosen.topics.clear();
    chosen.offsets_topic_num_partitions = chosen.transaction_state_log_num_partitions = 1;
    chosen.group_initial_rebalance_delay = Duration();
    return chosen;
  }

  void create_on_brokers(const std::string& topic, int partitions, int lone_partition = -1) {
    protocol::CreateTopicsRequest request{.topics = {{topic, -1, -1}}};
    for (int partition = 0; partition < partitions; ++partition)
      request.topics[0].assignments.push_back({partition, {partition == lone_partition ? 3 : 1}});
    request.topics[0].configs.push_back({"cleanup.policy", "compact"});
    REQUIRE(client::first_error(run(client.call_any(request)).value()) ==
            protocol::ErrorCode::none);
    wait(1);
  }
  void use_new_input(const std::string& topic, int partitions) {
    create_on_brokers(options.input = topic, partitions);
  }
  void delete_topic(const std::string& topic) {
    REQUIRE(run(client.call_any(protocol::DeleteTopicsRequest{.topics = {{.name = topic}}})).ok());
  }
  void produce_to_all(const std::string& record, int partitions) {
    for (int partition = 0; partition < partitions; ++partition)
      produce({record}, options.input, partition);
  }
  void adopt_at_start(int partitions) {
    client::GroupMember tool(client, {"g"});
    for (int partition = 0; partition < partitions; ++partition)
      REQUIRE(run(tool.offset_commit({{{options.input, partition}, 0}})).ok());
    options.settings.emplace_back("state.adopt=moved");
  }
  void write_uncommitted(int partition, int records, bool aborts) {
    client::TransactionalProducer stranger(
        world->io().get_executor(), client,
        {.transactional_id = "stranger", .transaction_timeout = std::chrono::minutes(10)});
    REQUIRE(run(stranger.init()).ok());
    REQUIRE(run(stranger.begin()).ok());
    for (; records > 0; --records) stranger.append({"state", partition}, tests::record("b", "1"));
    REQUIRE(run(stranger.flush()).ok());
    if (aborts) REQUIRE(run(stranger.abort()).ok());
  }
  void begin(Outage outage) {
    if (outage == Outage::crashed) brokers().crash(3, minibroker::sim::Unsynced::kept, now());
    if (outage == Outage::paused) brokers().pause(3, now());
    if (outage == Outage::crashed) wait(20);  // until the controller has noticed it
  }
  void end(Outage outage) {
    if (outage == Outage::crashed) brokers().restart(3, now());
    if (outage == Outage::paused) brokers().resume(3, now());
  }
  // Long enough for offsets without a change of state.
  void run_for_a_while() {
    start();
    wait(10);
    REQUIRE(stop().empty());
  }
  [[nodiscard]] std::string error() const {
    const std::optional<Result<void>>& result = host->result();
    return result && !*result ? result->error().text : "";
  }

  int folds = 0;
};

std::string committed_for(int partitions) {
  return "and the state was committed for " + std::to_string(partitions);
}

}  // namespace

TEST_CASE("No record is folded from an input with another partition count than the state's",
          "[processor][count]") {
  const auto [before, after] = GENERATE(std::pair(2, 4), std::pair(4, 2));
  const int owner = GENERATE(false, true) ? before - 1 : 0;
  const InputChange change = GENERATE(InputChange::recreated, InputChange::moved,
                                      InputChange::returned, InputChange::returned_after_deletion);
  const Outage outage = GENERATE(Outage::none, Outage::crashed, Outage::paused);
  CAPTURE(before, owner, change, outage);
  CountWorld world(owner);
  if (change >= InputChange::returned) {
    world.use_new_input("first", after);
    world.produce_to_all("a=-", after);
    world.run_for_a_while();
  }
  world.use_new_input("in", before);
  world.produce({"a=1"}, "in", owner);
  world.run_for_a_while();
  if (change == InputChange::recreated || change == InputChange::returned_after_deletion)
    world.delete_topic("in");
  if (change == InputChange::recreated) world.use_new_input("in", after);
  if (change == InputChange::moved) world.use_new_input("next", after);
  if (change == InputChange::moved) world.adopt_at_start(after);
  if (change >= InputChange::returned) world.options.input = "first";
  world.produce_to_all("a=2", after);
  world.begin(outage);
  world.folds = 0;
  world.start();
  world.wait(45);
  CHECK(world.folds == 0);
  if (outage != Outage::none) CHECK(mentions(world.status().partitions.at(0).last_error, "state-"));
  world.end(outage);
  world.wait(45);
  CHECK(mentions(world.error(), committed_for(before)));
  CHECK(world.folds == 0);
}

TEST_CASE("Every running instance stops when its input is recreated with another count",
          "[processor][count]") {
  const auto [before, after] = GENERATE(std::pair(2, 4), std::pair(4, 2));
  const std::string protocol = GENERATE("classic", "consumer");
  CAPTURE(before, protocol);
  CountWorld world(-1);
  world.use_new_input("in", before);
  if (protocol == "consumer") world.options.settings.resize(2);
  world.options.settings.push_back("group.protocol=" + protocol);
  world.produce({"a=1"}, "in", before - 1);
  world.start();
  const simulation::HostedProcessor second(*world.world, world.resolved());
  world.wait(20);
  REQUIRE(std::ssize(second.processor().status().partitions) == before / 2);
  world.delete_topic("in");
  world.use_new_input("in", after);
  world.produce_to_all("a=2", after);
  world.folds = 0;
  world.wait(120);
  CHECK(mentions(world.error(), committed_for(before)));
  CHECK(mentions(second.result().value().error().text, committed_for(before)));
  CHECK(world.folds == 0);
}

TEST_CASE("An accepted shrink stays accepted while no key has a new state", "[processor][count]") {
  CountWorld world(-1);
  world.use_new_input("in", 4);
  world.produce({"a=1"}, "in", 3);
  world.run_for_a_while();
  world.use_new_input("next", 2);
  CHECK(mentions(world.process(), committed_for(4)));
  world.options.safety.on_added_partitions = AddedPartitions::warn;
  CHECK(world.process().empty());
  CHECK(mentions(std::exchange(world.warnings, ""), committed_for(4)));
  world.options.safety.on_added_partitions = AddedPartitions::refuse;
  for (const char* record : {"b=1", "b=-"}) {
    world.produce({record}, "next");
    CHECK(world.process().empty());
  }
  for (int start = 0; start < 12; ++start) REQUIRE(world.process().empty());
  world.adopt_at_start(2);
  CHECK(world.process().empty());
  CHECK_FALSE(world.warnings.contains(committed_for(4)));
}

TEST_CASE("An offline snapshot partition holds up no other at a first start, a restart or a move",
          "[processor][count]") {
  const int partitions = GENERATE(2, 4);
  const std::string earlier_record = GENERATE("", "a=-", "a=1");
  const bool moves = GENERATE(false, true);
  CAPTURE(partitions, earlier_record, moves);
  CountWorld world(3);
  world.use_new_input("in", partitions);
  if (!earlier_record.empty()) {
    world.produce({earlier_record}, "in", partitions - 1);
    world.run_for_a_while();
  }
  if (moves) world.use_new_input("next", partitions);
  if (moves) world.adopt_at_start(partitions);
  world.produce({"b=1"}, world.options.input, 0);
  world.begin(Outage::crashed);
  world.host.emplace(*world.world, world.resolved());
  world.wait(1);
  CHECK(world.committed_offset("g", world.options.input, 0) == 1);
}

TEST_CASE("A new service restarts before its first record, beside an offline snapshot partition",
          "[processor][count]") {
  CountWorld world(3);
  world.use_new_input("in", 4);
  world.begin(Outage::crashed);
  world.start();
  world.host->kill();
  world.wait(10);
  world.start();
  world.produce_to_all("a=1", 3);
  world.wait(1);
  CHECK(world.folds == 3);
}

TEST_CASE("The policy warn neither waits for an offline partition nor calls it growth",
          "[processor][count]") {
  int growths = 0;
  CountWorld world(3);
  world.use_new_input("in", 4);
  world.write_uncommitted(0, 1, true);  // as a takeover does
  world.begin(Outage::crashed);
  world.produce({"a=1"});
  const bool warns = GENERATE(false, true);
  if (warns) world.options.safety.on_added_partitions = AddedPartitions::warn;
  ProcessorSettings settings = world.resolved();
  settings.processor.task.on_event = [&growths](const ProcessorEvent& event) {
    if (event.cause == EventCause::added_partitions) ++growths;
  };
  world.host.emplace(*world.world, settings, simulation::WireTap(), world.step_cost);
  world.wait();
  CHECK(world.folds == (warns ? 1 : 0));
  CHECK(mentions(world.warnings, "cannot tell whether the state was committed for"));
  CHECK(growths == 0);
}

TEST_CASE("The earlier count is found behind a large aborted flush", "[processor][count]") {
  CountWorld world(-1);
  world.use_new_input("in", 4);
  world.produce({"a=1"}, "in", 3);
  world.run_for_a_while();
  world.write_uncommitted(3, 20'000, true);
  world.use_new_input("next", 2);
  CHECK(mentions(world.process(), committed_for(4)));
}

TEST_CASE("The earlier count is found behind another program's open transaction",
          "[processor][count]") {
  const auto [before, after] = GENERATE(std::pair(2, 4), std::pair(4, 2));
  const bool returns = GENERATE(false, true);
  CountWorld world(-1);
  world.use_new_input("next", after);
  if (returns) world.produce_to_all("a=-", after);
  if (returns) world.run_for_a_while();
  world.use_new_input("in", before);
  world.start();
  world.write_uncommitted(before - 1, 1, false);
  world.produce({"a=1"}, "in", before - 1);
  world.wait();
  REQUIRE(world.stop().empty());
  world.options.input = "next";
  CHECK(mentions(world.process(), committed_for(before)));
}

TEST_CASE("A slow leader only delays the first takeover", "[processor][count]") {
  CountWorld world(-1);
  world.use_new_input("in", 2);
  world.brokers().faults().add({.action = minibroker::sim::FaultAction::delay,
                                .name = "slow",
                                .api_key = protocol::ApiKey::list_offsets,
                                .count = -1,
                                .delay = std::chrono::seconds(3)});
  world.start();
  world.wait(90);
  CHECK(mentions(world.notes, "in-0: taken over"));
}

}  // namespace fencepost::fencing
