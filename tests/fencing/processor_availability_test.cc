// How long one partition's trouble, or one instance's, can hold up a stop, a rebalance and the
// other partitions. The Processors have the default timeouts.
#include "client/producer/partitioner.h"
#include "client/routing/response_error.h"
#include "tests/fencing/processor_world.h"
#include "tools/simulation/workloads/processor/checkers/revocation_checker.h"

namespace fencepost::fencing {

namespace {

using std::chrono::seconds;

// The four partitions send the same requests in step, so this meets each of them.
constexpr int stride = 3;

enum class Trouble { leaderless, frozen_leader, frozen_cluster };

// Four partitions. Broker 3 alone has one of the snapshot partitions, and nothing else.
struct FleetWorld : ProcessorWorld {
  explicit FleetWorld(int lone_partition = 3) : ProcessorWorld(three_brokers()) {
    for (const std::string topic : {"in", "state", "out"}) {
      protocol::CreateTopicsRequest request{.topics = {{topic, -1, -1}}};
      for (int it = 0; it < 4; ++it)
        request.topics[0].assignments.push_back(
            {it, {topic == "state" && it == lone_partition ? 3 : 1}});
      if (topic == "state") request.topics[0].configs.push_back({"cleanup.policy", "compact"});
      REQUIRE(client::first_error(run(client.call_any(request)).value()) ==
              protocol::ErrorCode::none);
    }
    context_fold = [this](KeyState state, const InputRecord& record, Context& context) {
      ++folds;
      context.emit({.topic = "out", .value = record.value, .partition = record.partition});
      return NewState(std::to_string(std::stoi(std::string(state.value_or("0"))) + 1));
    };
    wait(1);
  }
  // Later releases drop the markers of a partition without a leader (KAFKA-20734).
  static minibroker::ClusterSettings three_brokers() {
    minibroker::ClusterSettings chosen = tests::settings_of("4.2", 3, milliseconds(1));
    chosen.topics.clear();
    chosen.offsets_topic_num_partitions = chosen.transaction_state_log_num_partitions = 1;
    chosen.group_initial_rebalance_delay = Duration();
    return chosen;
  }

  // One record for each partition.
  void feed() {
    for (int partition = 0; partition < 4; ++partition) {
      std::string key = "k";
      while (client::partition_by(client::Partitioner::murmur2, key, 4) != partition) key += "k";
      produce({key + "=" + std::to_string(fed)}, "in", partition);
    }
    ++fed;
  }
  int outputs_of(int partition) { return static_cast<int>(committed("out", partition).size()); }
  bool is_exact() {
    return std::ranges::all_of(std::array{0, 1, 2, 3},
                               [this](int it) { return outputs_of(it) == fed; });
  }
  simulation::HostedProcessor& add(const std::string& protocol = "handover") {
    const std::size_t index = instances.size();
    options.settings.push_back("client.id=p" + std::to_string(index));
    add_protocol_settings(protocol, options.settings);
    simulation::WireTap tap;
    tap.on_request = [this, index](const SharedBytes& request) {
      ++requests;
      simulation::RevocationChecker::check_request(*instances.at(index), request, findings);
    };
    return *instances.emplace_back(
        std::make_unique<simulation::HostedProcessor>(*world, resolved(), tap));
  }
  // Returns a new instance that has sent so many requests, on its way to flush one more record of
  // each partition; nullptr if that takes fewer.
  simulation::HostedProcessor* run_to_request(int count, const std::string& protocol) {
    feed();
    REQUIRE(process().empty());
    feed();
    simulation::HostedProcessor& instance = add(protocol);
    world->run_until([&] { return requests >= count || instance.counters().flushes == 4; });
    return requests >= count ? &instance : nullptr;
  }
  void begin(Trouble trouble) {
    if (trouble == Trouble::leaderless) brokers().crash(3, minibroker::sim::Unsynced::kept, now());
    if (trouble == Trouble::frozen_leader) brokers().pause(3, now());
    if (trouble == Trouble::frozen_cluster)
      for (const int broker : {1, 2, 3}) brokers().pause(broker, now());
  }
  void heal() {
    brokers().restart(3, now());
    for (const int broker : {1, 2, 3}) brokers().resume(broker, now());
  }
  // Feeds every 100 ms. Returns the longest time for which one of the partitions wrote nothing.
  Duration feed_for(Duration duration, const std::vector<int>& watched = {}) {
    std::map<int, std::pair<std::int64_t, Instant>> seen;
    Duration pause{};
    for (const Instant end = now() + duration; now() < end; world->advance(milliseconds(100))) {
      feed();
      for (const int it : watched) {
        auto& [offset, time] = seen.try_emplace(it, -1, now()).first->second;
        pause = std::max(pause, now() - time);
        if (std::exchange(offset, committed_offset("g", "in", it)) != offset) time = now();
      }
    }
    return pause;
  }

  int fed = 0;
  int folds = 0;
  int requests = 0;
  simulation::Findings findings;
  std::vector<std::unique_ptr<simulation::HostedProcessor>> instances;
};

std::vector<int> partitions_of(const simulation::HostedProcessor& instance) {
  std::vector<int> partitions;
  for (const PartitionStatus& it : instance.processor().status().partitions)
    partitions.push_back(it.partition);
  return partitions;
}

}  // namespace

TEST_CASE("A stop ends in time, whichever request the brokers leave waiting", "[availability]") {
  const Trouble trouble =
      GENERATE(Trouble::leaderless, Trouble::frozen_leader, Trouble::frozen_cluster);
  std::int64_t abandoned = 0;
  for (int request = 1;; request += stride) {
    CAPTURE(trouble, request);
    FleetWorld world;
    simulation::HostedProcessor* const first = world.run_to_request(request, "handover");
    if (first == nullptr) break;
    world.begin(trouble);
    world.wait(1);
    first->stop();
    world.wait(12);
    REQUIRE(first->result().has_value());
    CHECK(first->result()->ok());
    abandoned += first->counters().abandoned_partitions;
    if (request % 4 != 0) continue;
    world.heal();
    world.add();
    world.wait(60);
    CHECK(world.is_exact());
    CHECK(world.findings.violation == std::nullopt);
  }
  CHECK(abandoned > 5);
}

TEST_CASE("Healthy partitions go on when an instance joins beside a leaderless one",
          "[availability]") {
  const auto [protocol, lone] =
      GENERATE(std::pair("handover", 0), std::pair("handover", 3), std::pair("eager", 0));
  std::int64_t abandoned = 0;
  for (int request = 1;; request += stride) {
    CAPTURE(protocol, lone, request);
    FleetWorld world(lone);
    const simulation::HostedProcessor* const first = world.run_to_request(request, protocol);
    if (first == nullptr) break;
    world.begin(Trouble::leaderless);
    world.wait(10);
    const simulation::HostedProcessor& second = world.add(protocol);
    world.wait(3);
    world.feed();
    world.wait(10);
    CHECK(partitions_of(second).size() == 2);
    for (int it = 0; it < 4; ++it) CHECK((world.outputs_of(it) == world.fed) == (it != lone));
    abandoned += first->counters().abandoned_partitions;
    world.heal();
    world.wait(15);
    CHECK(world.is_exact());
    CHECK(world.findings.violation == std::nullopt);
  }
  // By default, a partition that stays is not interrupted.
  CHECK((abandoned == 0) == (protocol == std::string("handover") && lone == 0));
}

TEST_CASE("The survivor of a crash and a restart keeps working", "[availability]") {
  const std::string protocol = GENERATE("handover", "eager");
  FleetWorld world;
  const simulation::HostedProcessor& survivor = world.add(protocol);
  simulation::HostedProcessor& victim = world.add(protocol);
  world.feed_for(seconds(8));
  const std::vector<int> kept = partitions_of(survivor);
  REQUIRE(kept.size() == 2);
  victim.kill();
  world.add(protocol);
  const Duration pause = world.feed_for(seconds(50), kept);
  CHECK((protocol == "handover" ? pause < seconds(1) : pause > seconds(40)));
  world.wait(5);
  CHECK(world.is_exact());
}

TEST_CASE("A rolling restart folds no record twice, also from eager members", "[availability]") {
  const std::string before = GENERATE("handover", "eager");
  FleetWorld world;
  for (int it = 0; it < 3; ++it) world.add(before);
  world.feed_for(seconds(8));
  for (std::size_t it = 0; it < 3; ++it) {
    world.add();
    const Duration pause = world.feed_for(seconds(7), {0, 1, 2, 3});
    if (before == "handover") CHECK(pause < seconds(1));
    world.instances.at(it)->stop();
    world.feed_for(seconds(4));
  }
  world.wait(5);
  CHECK(world.is_exact());
  CHECK(world.folds == 4 * world.fed);
  CHECK(!world.instances.back()->processor().membership().is_eager());
  CHECK(world.findings.violation == std::nullopt);
}

TEST_CASE("An eager member can join a group that hands partitions over", "[availability]") {
  FleetWorld world;
  const simulation::HostedProcessor& first = world.add();
  world.feed_for(seconds(2));
  const simulation::HostedProcessor& second = world.add("eager");
  world.feed_for(seconds(10));
  world.wait(2);
  CHECK(first.processor().membership().is_eager());
  CHECK(partitions_of(second).size() == 2);
  CHECK(world.is_exact());
}

TEST_CASE("The time of a slow hook does not count against the last flush", "[availability]") {
  ProcessorWorld world;
  world.options.flush.interval = std::chrono::hours(1);
  world.options.before_commit = [](std::int32_t, std::int64_t) { return Result<void>(); };
  world.step_cost = [] { return seconds(8); };
  world.produce({"a=1"});
  world.start();
  world.wait(20);
  world.host->stop();
  world.wait(10);
  CHECK(world.host->result().value().ok());
  CHECK(world.written() == Texts{"a=1"});
}

}  // namespace fencepost::fencing
