// Keys that are not in the partition that the input's partitioner chooses for them.
#include <set>

#include "fencing/topology.h"
#include "protocol/messages/create_partitions.h"
#include "tests/fencing/processor_world.h"

namespace fencepost::fencing {

namespace {

using client::Partitioner;

constexpr Partitioner java = Partitioner::murmur2_random;
constexpr Partitioner librdkafka = Partitioner::consistent_random;
constexpr Partitioner sarama = Partitioner::fnv1a_random;
constexpr const char* misplaced_text = "a new key is in the wrong partition";

// The input has four partitions.
struct PlacementWorld : ProcessorWorld {
  PlacementWorld() : ProcessorWorld(settings("compact", 4)) {
    context_fold = copy_and_concatenate;
    std::erase(options.settings, "input.partitioner=any");
  }

  // Writes 40 keys as a producer does that knows that many partitions.
  void produce_keys(Partitioner partitioner, const std::string& prefix, int partitions = 4) {
    for (int number = 0; number < 40; ++number) {
      const std::string key = prefix + std::to_string(number);
      produce({key + "=1"}, "in", client::partition_by(partitioner, key, partitions).value());
    }
  }
  // A key that exactly these of the default partitioners put in that partition.
  static std::string key_for(const std::vector<Partitioner>& chosen, int partition = 0) {
    for (int number = 0;; ++number) {
      std::string key = "x" + std::to_string(number);
      const auto agrees = [&](Partitioner partitioner) {
        return (client::partition_by(partitioner, key, 4) == partition) ==
               std::ranges::contains(chosen, partitioner);
      };
      if (agrees(java) && agrees(librdkafka) && agrees(sarama)) return key;
    }
  }
  void grow(const std::string& topic, int count) {
    const protocol::CreatePartitionsRequest request{.topics = {{topic, count, std::nullopt}}};
    REQUIRE(run(client.call_any(request)).ok());
  }
  [[nodiscard]] EventCause stop_cause() const { return host->processor().stop_cause().cause; }

  const std::string stray = key_for({});
};

}  // namespace

TEST_CASE("The default partitioners of Java, librdkafka and sarama need no setting",
          "[processor][placement]") {
  PlacementWorld world;
  const Partitioner partitioner = GENERATE(java, librdkafka, sarama);
  for (const char* prefix : {"a", "b"}) {
    world.produce_keys(partitioner, prefix);
    CHECK(world.process().empty());
  }
  CHECK(world.output().size() == 80);
}

TEST_CASE("An input that grew before the first start gives no partial result",
          "[processor][placement]") {
  PlacementWorld world;
  world.produce_keys(java, "k", 2);
  world.produce_keys(java, "k", 4);
  CHECK(mentions(world.process(), misplaced_text));
  CHECK(world.stop_cause() == EventCause::misplaced_key);
  std::set<std::string> keys;
  for (const std::string& it : world.output()) CHECK(keys.insert(it).second);
}

TEST_CASE("One key that two partitioners have placed stops the Processor",
          "[processor][placement]") {
  PlacementWorld world;
  const std::string key = PlacementWorld::key_for({java});
  const auto produce_again = [&] {
    world.produce({key + "=1"}, "in", client::partition_by(librdkafka, key, 4).value());
  };
  world.produce({key + "=1"});
  const bool is_restarted = GENERATE(false, true);
  if (is_restarted) CHECK(world.process().empty());
  produce_again();
  CHECK(mentions(world.process(),
                 is_restarted ? "fits it, but not the earlier keys of the instance"
                              : "fits it, but not the earlier key '" + key + "' in partition"));
  CHECK(world.output().size() <= 1);
}

TEST_CASE("Two instances that each see one key notice that their partitioners differ",
          "[processor][placement]") {
  PlacementWorld world;
  world.start();
  simulation::HostedProcessor second(*world.world, world.resolved(), simulation::WireTap(), {});
  world.wait(10);
  // Whichever way the partitions are assigned, some pair of them has two owners.
  const int other = GENERATE(1, 2, 3);
  const Partitioner partitioner = GENERATE(java, librdkafka);
  world.produce({PlacementWorld::key_for({java}) + "=1"});
  world.wait(GENERATE(0, 60));
  world.produce({PlacementWorld::key_for({partitioner}, other) + "=1"}, "in", other);
  // An instance that ends in time leaves the conflict to the next owner of its partitions.
  world.wait(GENERATE(2, 70));
  second.stop();
  world.wait(20);
  CHECK(world.host->result().has_value() == (partitioner != java));
  CHECK(world.stop().contains("set input.partitioner=any") == (partitioner != java));
  CHECK(world.process().empty() == (partitioner == java));
  world.options.settings.emplace_back("input.partitioner=any");
  CHECK(world.process().empty());
}

TEST_CASE("Everything before a misplaced key is committed, so a reset skips only that record",
          "[processor][placement]") {
  PlacementWorld world;
  world.options.on_bad_record = BadRecordPolicy::skip;
  const std::string good = PlacementWorld::key_for({java});
  world.produce({good + "=1"});
  if (GENERATE(false, true)) CHECK(world.process().empty());
  world.produce({good + "=2", world.stray + GENERATE("=1", "=!"), good + "=3"});
  CHECK(mentions(world.process(), "wrong partition at offset 2"));
  CHECK(world.offset() == 2);
  world.set_offset(3);
  CHECK(world.process().empty());
  CHECK(world.output() == Texts{good + "=1", good + "=2", good + "=3"});
}

TEST_CASE("A second default partitioner stops the Processor, also after each restart",
          "[processor][placement]") {
  PlacementWorld world;
  world.produce_keys(java, "k");
  world.start();
  const std::string key = PlacementWorld::key_for({librdkafka});
  world.produce({key + "=1"});
  world.wait();
  const std::string error = world.stop();
  CHECK(mentions(error, "key '" + key + "': it is in partition 0 of 4; murmur2_random (Java)"));
  CHECK(mentions(error, "set input.partitioner=any"));
  CHECK(mentions(world.process(), "wrong partition at offset 12, key '" + key));
  CHECK(world.output().size() == 40);
}

TEST_CASE("No policy for bad records passes a misplaced key", "[processor][placement]") {
  PlacementWorld world;
  world.options.on_bad_record =
      GENERATE(BadRecordPolicy::pause, BadRecordPolicy::skip, BadRecordPolicy::dead_letter);
  if (world.options.on_bad_record == BadRecordPolicy::dead_letter)
    world.options.dead_letters = "dead";
  world.produce({world.stray + "=1"});
  CHECK(mentions(world.process(), misplaced_text));
  CHECK(world.offset() <= 0);
  CHECK(world.committed("dead", 0).empty());
}

TEST_CASE("A misplaced key that only misses its state stops the Processor too",
          "[processor][placement]") {
  PlacementWorld world;
  world.options.on_bad_record = BadRecordPolicy::skip;
  world.produce_and_process({PlacementWorld::key_for({java}) + "=1"});
  world.produce({world.stray + GENERATE("=-", "=!")});
  CHECK(mentions(world.process(), misplaced_text));
  CHECK(world.offset() == 1);
}

TEST_CASE("A named partitioner decides from the first key on", "[processor][placement]") {
  PlacementWorld world;
  world.produce({PlacementWorld::key_for({sarama}) + "=1"});
  world.options.settings.emplace_back("input.partitioner=consistent_random");
  CHECK(mentions(world.process(), "consistent_random (librdkafka) puts it in partition"));
  world.options.settings.back() = "input.partitioner=fnv1a_random";
  CHECK(world.process().empty());
  CHECK(world.offset() == 1);
}

TEST_CASE("One line accepts any placement, and a key with state is never checked",
          "[processor][placement]") {
  PlacementWorld world;
  const ProcessorOptions checking = world.options;
  world.options.settings.emplace_back(
      GENERATE("input.partitioner=any", "on.added.partitions=warn"));
  world.produce_and_process({world.stray + "=1"});
  world.options = checking;
  world.produce_and_process({world.stray + "=2", PlacementWorld::key_for({sarama}) + "=3"});
  CHECK(world.output().size() == 3);
}

TEST_CASE("Keys may be anywhere without state, and so may records without a key",
          "[processor][placement]") {
  PlacementWorld world;
  const std::string record = GENERATE_REF(world.stray + "=-", std::string("=1"));
  for (int partition = 0; partition < 4; ++partition) world.produce({record}, "in", partition);
  CHECK(world.process().empty());
  CHECK(world.output().size() == 4);
}

TEST_CASE("A key for a partition count that has just grown is reported as growth",
          "[processor][placement]") {
  PlacementWorld world;
  world.start();
  world.grow("in", 5);
  world.produce({world.stray + "=1"});
  world.wait();
  CHECK(mentions(world.stop(), "has grown from 4 to 5 partitions"));
  CHECK(world.output().empty());
}

TEST_CASE("A topology's input.partitioner reaches its first stages, and accepted growth its own",
          "[stages][placement]") {
  const Topology topology{"t",
                          {{.name = "first", .input = "in", .fold = copy_and_concatenate},
                           {.name = "grown", .input = "more", .fold = copy_and_concatenate},
                           {.name = "later", .after = {"first"}, .fold = copy_and_concatenate}},
                          {"input.partitioner=fnv1a_random", "deployment.accept=grown/4"}};
  std::vector<std::size_t> counts;
  for (const Stage& stage : stages_of(topology).value()) {
    PartitionTaskOptions task;
    REQUIRE(resolve_steps(stage.options, task).ok());
    counts.push_back(task.input_partitioners.size());
  }
  CHECK(counts == std::vector<std::size_t>{1, 0, 3});
}

}  // namespace fencepost::fencing
