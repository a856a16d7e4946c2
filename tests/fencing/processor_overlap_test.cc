// A partition folds its next flush while the brokers have the current one.
#include "tests/fencing/processor_world.h"

namespace fencepost::fencing {

namespace {

// A backlog of four flushes with two keys each. The second removes a key, and the third adds it.
struct BacklogWorld : ProcessorWorld {
  explicit BacklogWorld(const std::string& third_record = "a=-") {
    options.flush.keys_max = 2;
    context_fold = copy_and_concatenate;
    input[2] = third_record;
    produce(input);
  }
  [[nodiscard]] const ProcessorCounters& counters() const { return host->counters(); }

  Texts input{"a=1", "b=2", "", "b=4", "a=5", "b=6", "a=7", "b=8"};
  Texts snapshots{"a=1", "b=2", "a=null", "b=24", "a=5", "b=246", "a=57", "b=2468"};
};

}  // namespace

TEST_CASE("One flush and no more is folded while another waits", "[processor][overlap]") {
  BacklogWorld world;
  world.fault(minibroker::sim::FaultAction::drop, protocol::ApiKey::txn_offset_commit);
  world.start();
  CHECK(world.offset() == -1);
  CHECK(world.counters().records == 4);
  world.wait(60);
  CHECK(world.counters().records == 8);
  CHECK(world.output() == world.input);
  CHECK(world.written() == world.snapshots);
}

TEST_CASE("What is folded during a flush that is fenced takes effect once",
          "[processor][overlap]") {
  BacklogWorld world;
  world.fault(minibroker::sim::FaultAction::drop, protocol::ApiKey::txn_offset_commit);
  world.start();
  client::TransactionalProducer intruder(world.world->io().get_executor(), world.client,
                                         {.transactional_id = "fencepost-state-0"});
  REQUIRE(world.run(intruder.init()).ok());
  world.wait(60);
  CHECK(world.counters().dropped_ahead == 2);
  CHECK(world.output() == world.input);
  CHECK(world.written() == world.snapshots);
  CHECK(world.status().partitions.at(0).is_verified);
}

TEST_CASE("A stop during a flush also commits what was folded meanwhile", "[processor][overlap]") {
  BacklogWorld world;
  world.brokers().faults().add({.action = minibroker::sim::FaultAction::delay,
                                .api_key = protocol::ApiKey::txn_offset_commit,
                                .delay = std::chrono::seconds(4)});
  world.start();
  REQUIRE(world.offset() == -1);
  world.host->stop();
  world.wait(60);
  CHECK(world.offset() == 4);
  REQUIRE(world.process().empty());
  CHECK(world.output() == world.input);
}

TEST_CASE("A bad record that is met during a flush stops the Processor after that flush",
          "[processor][overlap]") {
  BacklogWorld world("a=!");
  CHECK(mentions(world.process(), "the fold failed at offset 2"));
  CHECK(world.offset() == 2);
  CHECK(world.output() == Texts{"a=1", "b=2"});
}

TEST_CASE("Nothing is folded during a flush if there is a commit hook", "[processor][overlap]") {
  BacklogWorld world;
  world.options.before_commit = [](std::int32_t, std::int64_t) { return Result<void>(); };
  world.start();
  CHECK(world.offset() == 8);
  CHECK(world.counters().folded_ahead == 0);
}

}  // namespace fencepost::fencing
