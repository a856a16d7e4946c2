// Calls that throw RetryLater, and the policies as settings.
#include "fencing/test_driver.h"
#include "tests/fencing/processor_world.h"

namespace fencepost::fencing {

TEST_CASE("A fold that has to wait blocks its partition alone, under every policy", "[retry]") {
  ProcessorWorld world(ProcessorWorld::settings("compact", 2));
  const std::string policy = GENERATE("stop", "pause", "skip", "dead_letter");
  world.options.settings.insert(world.options.settings.end(),
                                {"on.bad.record=" + policy, "dead.letters=dead"});
  bool is_down = true;
  int tries = 0;
  world.context_fold = [&](KeyState, const InputRecord& record, Context& context) -> NewState {
    context.emit("out", record.key, record.value);
    if (record.value == "slow" && is_down) throw RetryLater("try " + std::to_string(++tries));
    return std::nullopt;
  };
  world.produce({"a=1", "a=slow", "a=3"});
  world.start();
  world.produce({"b=other"}, "in", 1);
  world.produce({"a=4"});
  world.wait(60);
  CHECK(world.output() == Texts{"a=1", "b=other"});
  const PartitionStatus blocked = world.status().partitions.at(0);
  CHECK(blocked.phase == PartitionPhase::blocked);
  CHECK(blocked.committed_offset == 1);
  CHECK(blocked.lag == 3);
  CHECK(mentions(blocked.last_error, "at offset 1, key 'a': try " + std::to_string(tries)));
  CHECK(world.status().partitions.at(1).phase == PartitionPhase::running);
  CHECK(!world.status().is_healthy());
  CHECK((tries > 50 && tries < 90));
  is_down = false;
  world.wait();
  CHECK(world.output() == Texts{"a=1", "b=other", "a=slow", "a=3", "a=4"});
  CHECK(world.committed("dead", 0).empty());
  CHECK(world.status().is_healthy());
}

TEST_CASE("A timer that has to wait stays set, also across a restart", "[retry]") {
  ProcessorWorld world;
  world.options.settings.insert(world.options.settings.end(),
                                {"on.bad.record=skip", "time.mode=wall-clock"});
  bool is_down = true;
  world.context_fold = [](KeyState, const InputRecord&, Context& context) {
    context.set_timer(context.now() + 500);
    return "held";
  };
  world.on_timer = [&](KeyState state, const Timer& timer, Context& context) -> NewState {
    context.emit("out", timer.key, state);
    if (is_down) throw RetryLater("the bank is down");
    return std::nullopt;
  };
  world.produce({"a=1"});
  world.start();
  CHECK(world.status().partitions.at(0).phase == PartitionPhase::blocked);
  CHECK(world.stop().empty());
  world.start();
  CHECK(world.status().partitions.at(0).last_cause == EventCause::timer_failed);
  CHECK(world.output().empty());
  is_down = false;
  world.wait();
  CHECK(world.output() == Texts{"a=held"});
  CHECK(world.status().is_healthy());
}

TEST_CASE("A blocked partition leaves the memory for fetching to the others", "[retry]") {
  ProcessorWorld world(ProcessorWorld::settings("compact", 4));
  world.options.settings.emplace_back("queued.max.messages.kbytes=64");
  bool is_down = true;
  std::array<int, 4> folds{};
  world.fold = [&](KeyState, const InputRecord& record) -> NewState {
    if (record.partition < 3 && is_down) throw RetryLater("down");
    ++folds.at(static_cast<std::size_t>(record.partition));
    return std::nullopt;
  };
  const Texts backlog(30, "k=" + std::string(30'000, 'v'));
  for (int partition = 0; partition < 3; ++partition) world.produce(backlog, "in", partition);
  world.start();
  world.produce(backlog, "in", 3);
  world.wait();
  CHECK(folds == std::array{0, 0, 0, 30});
  is_down = false;
  world.wait(5);
  CHECK(folds == std::array{30, 30, 30, 30});
}

TEST_CASE("A TestDriver reports a call that has to wait, and keeps the state", "[retry]") {
  ProcessorOptions options{"in", "state", {"time.mode=event", "on.bad.record=skip"}};
  bool is_down = true;
  options.event_time = [&](const InputRecord& record) {
    if (record.value == "2" && is_down) throw RetryLater("no schema");
    return record.timestamp;
  };
  TestDriver driver(options, concatenate);
  REQUIRE(driver.feed({"a", "1", 1'000}).ok());
  CHECK(driver.feed({"a", "2", 2'000}).error().kind == ErrorKind::stalled);
  CHECK(driver.state("a") == "1");
  is_down = false;
  REQUIRE(driver.feed({"a", "2", 2'000}).ok());
  CHECK(driver.state("a") == "12");
}

TEST_CASE("A setting overrides the policy of the same name", "[processor][settings]") {
  ProcessorWorld world;
  world.options.safety.on_data_loss = OffsetReset::latest;
  world.options.on_bad_record = BadRecordPolicy::dead_letter;
  world.options.dead_letters = "dead";
  CHECK(world.resolved().processor.task.owner.safety == world.options.safety);
  world.options.settings.insert(
      world.options.settings.end(),
      {"on.data.loss=refuse", "on.missing.offset=earliest", "on.added.partitions=warn",
       "requires.compaction=false", "on.bad.record=pause"});
  const PartitionTaskOptions task = world.resolved().processor.task;
  CHECK(task.owner.safety ==
        SafetyPolicy{OffsetReset::earliest, OffsetReset::refuse, false, AddedPartitions::warn});
  CHECK(task.on_bad_record == BadRecordPolicy::pause);
  CHECK(task.dead_letters.empty());
  world.options.settings.emplace_back("on.data.loss=ignore");
  CHECK(mentions(resolve_settings(world.options, world.fold).error().text, "on.data.loss"));
}

}  // namespace fencepost::fencing
