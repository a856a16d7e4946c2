// Output, timers and the commit hook.
#include "tests/fencing/processor_world.h"

namespace fencepost::fencing {

namespace {

// A key's values are emitted together, ten seconds after the timestamp of the last one.
struct TimerWorld : ProcessorWorld {
  TimerWorld() {
    context_fold = [](KeyState state, const InputRecord& record, Context& context) {
      if (record.value != "-") context.set_timer(record.timestamp + 10'000);
      if (record.value == "keep") context.cancel_timer();
      return concatenate(state, record);
    };
    on_timer = [](KeyState state, const Timer& timer, Context& context) {
      context.emit("out", timer.key, state);
      if (state == "throw") throw std::runtime_error("bad timer");
      return NewState();
    };
  }
};

}  // namespace

TEST_CASE("Any callable with two arguments is still a plain fold", "[processor][context]") {
  const ProcessorOptions options{"in", "state"};
  const auto generic = [](auto... arguments) { return concatenate(arguments...); };
  const auto with_context = [](auto state, const auto& record, auto& context) {
    return copy_and_concatenate(state, record, context);
  };
  CHECK(mentions(Processor(options, generic).run().error().text, "bootstrap.servers"));
  CHECK(mentions(Processor(options, with_context).run().error().text, "bootstrap.servers"));
  CHECK(mentions(Processor(options, nullptr).run().error().text, "needs a fold"));
}

TEST_CASE("Output is written once, whatever happens to its transaction", "[processor][context]") {
  using minibroker::sim::FaultAction;
  ProcessorWorld world;
  world.context_fold = copy_and_concatenate;
  world.options.settings.emplace_back("request.timeout.ms=1000");
  world.start();
  const auto api = GENERATE(protocol::ApiKey::end_txn, protocol::ApiKey::txn_offset_commit);
  const std::uint64_t rule =
      GENERATE(true, false)
          ? world.fault(FaultAction::lose_reply, api)
          : world.brokers().faults().add({.action = FaultAction::error,
                                          .api_key = api,
                                          .error = protocol::ErrorCode::producer_fenced});
  world.produce({"a=1", "b=2", "a=3"});
  world.wait(10);
  CHECK(world.hits(rule) == 1);
  CHECK(world.output() == Texts{"a=1", "b=2", "a=3"});
  CHECK(world.stop().empty());
}

TEST_CASE("Output goes to the partition that Java chooses for its key", "[processor][context]") {
  ProcessorWorld world;
  world.create("wide", 7);
  world.context_fold = [](KeyState state, const InputRecord& record, Context& context) {
    context.emit("wide", record.key, "by key");
    context.emit({.topic = "wide", .key = record.key, .value = "chosen", .partition = 1});
    return NewState(state);
  };
  // Java's Utils.murmur2("foobar") is -790332482.
  world.produce_and_process({"foobar=1"});
  CHECK(world.committed("wide", (-790332482 & 0x7fffffff) % 7).at(0) == "foobar=by key");
  CHECK(world.committed("wide", 1).back() == "foobar=chosen");
}

TEST_CASE("A lost offset repeats no output that changed no key", "[processor][context]") {
  ProcessorWorld world;
  world.context_fold = [](KeyState, const InputRecord& record, Context& context) {
    context.emit("out", record.key, record.value);
    return NewState();
  };
  world.produce_and_process({"a=1", "b=2"});
  world.set_offset(0);
  world.produce_and_process({"c=3"});
  CHECK(world.output() == Texts{"a=1", "b=2", "c=3"});
}

TEST_CASE("A timer fires once on an idle partition, also after a crash", "[processor][timers]") {
  TimerWorld world;
  world.start();
  world.produce({"a=1", "b=keep", "c=1", "c=-"});
  world.wait(3);
  world.produce({"a=2"});
  world.wait(1);
  if (GENERATE(false, true)) {
    world.host->stop();
    world.wait(1);
    world.start();
    world.wait(5);
  } else {
    world.wait(8);
  }
  CHECK(world.output().empty());
  world.wait(2);
  CHECK(world.output() == Texts{"a=12"});
  CHECK(std::ranges::count(world.written(), "a=null") == 1);
  world.host->kill();
  world.start();
  world.wait(60);
  CHECK(world.status().partitions.at(0).is_verified);
  CHECK(world.status().partitions.at(0).keys == 1);
  CHECK(world.output() == Texts{"a=12"});
}

TEST_CASE("On a backlog, timers fire between the records by their timestamps",
          "[processor][timers]") {
  TimerWorld world;
  world.options.settings.emplace_back("max.partition.fetch.bytes=1");
  for (const int pause : {6, 6, 11, 6, 60}) {
    world.produce({"a=" + std::to_string(pause) + ","});
    world.wait(pause);
  }
  CHECK(world.process().empty());
  CHECK(world.output() == Texts{"a=6,6,11,", "a=6,60,"});
}

TEST_CASE("A timestamp in the future fires no timer early", "[processor][timers]") {
  TimerWorld world;
  world.produce({"a=1"});
  protocol::NewRecord early = tests::record("b", "1");
  early.timestamp = to_timestamp(world.now()) + 1'000'000;
  world.produce_records({early}, {"in", 0});
  CHECK(world.process().empty());
  CHECK(world.output().empty());
}

TEST_CASE("A timer waits for input that arrived while the process was paused",
          "[processor][timers]") {
  TimerWorld world;
  world.start();
  world.produce({"a=1"});
  world.wait(5);
  world.host->pause();
  world.wait(1);
  world.produce({"a=2"});
  world.wait(20);
  world.host->resume();
  world.wait();
  CHECK(world.output() == Texts{"a=12"});
}

TEST_CASE("A timer callback that throws falls under the bad-record policy", "[processor][timers]") {
  TimerWorld world;
  world.produce({"a=1", "b=throw", "c=3"});
  world.wait(11);
  CHECK(mentions(world.process(), "key 'b': bad timer"));
  CHECK(world.output() == Texts{"a=1"});
  world.options.on_bad_record = BadRecordPolicy::skip;
  CHECK(world.process().empty());
  CHECK(world.output() == Texts{"a=1", "c=3"});
  CHECK(world.host->counters().bad_records == 1);
}

TEST_CASE("A timer that cannot be stored, or would fire for ever, is an error",
          "[processor][timers]") {
  TimerWorld world;
  world.produce({"a=1"});
  world.wait(11);
  std::string expected = "needs a Processor with a timer callback";
  world.on_timer = nullptr;
  if (const int delay = GENERATE(-1, 0, 1); delay >= 0) {
    expected = delay == 0 ? "must set a later time" : "returned no state";
    world.on_timer = [delay](KeyState, const Timer& timer, Context& context) {
      context.set_timer(timer.time_ms + delay);
      return NewState();
    };
  }
  CHECK(mentions(world.process(), expected));
}

TEST_CASE("After a failed hook nothing is committed, and the records are folded again",
          "[processor][hook]") {
  ProcessorWorld world;
  std::string buffer;
  std::string sink;
  bool is_down = true;
  const bool throws = GENERATE(false, true);
  world.fold = [&buffer](KeyState, const InputRecord& record) {
    buffer += record.value.value();
    return NewState();
  };
  world.options.before_commit = [&](std::int32_t, std::int64_t offset) -> Result<void> {
    const std::string sent = std::exchange(buffer, "");
    if (is_down && throws) throw std::runtime_error("the sink is down");
    if (is_down) return Error{ErrorKind::io, "the sink is down"};
    sink += sent + "@" + std::to_string(offset);
    return {};
  };
  world.produce({"a=1", "b=2"});
  world.start();
  world.wait(40);
  CHECK(world.offset() == -1);
  CHECK(world.status().partitions.at(0).phase == PartitionPhase::stalled);
  CHECK(mentions(world.warnings, "before_commit failed for offset 2"));
  CHECK(mentions(world.status().partitions.at(0).last_error, "the sink is down"));
  CHECK(world.status().partitions.at(0).last_cause == EventCause::commit_hook_failed);
  CHECK(std::ranges::count(world.warnings, '\n') == 2);
  is_down = false;
  world.wait();
  CHECK(sink == "12@2");
  CHECK(world.offset() == 2);
  CHECK(world.status().is_healthy());
}

}  // namespace fencepost::fencing
