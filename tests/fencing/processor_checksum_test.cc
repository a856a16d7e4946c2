// A takeover verifies the state, detects lost snapshots, and raises no false alarm.
#include "tests/fencing/processor_world.h"

namespace fencepost::fencing {

namespace {

void write_tombstone(ProcessorWorld& world, const std::string& key) {
  world.produce_records({{protocol::no_timestamp, SharedBytes::copy_of(key), std::nullopt}},
                        {"state", 0});
}

void truncate_snapshots(ProcessorWorld& world, std::int64_t end) {
  world.brokers().crash(1, minibroker::sim::Unsynced::kept, world.now());
  REQUIRE(world.brokers().truncate(1, "state", 0, end));
  world.brokers().restart(1, world.now());
  world.wait(15);
}

}  // namespace

TEST_CASE("The offset carries the key count and the checksum of the state",
          "[processor][checksum]") {
  ProcessorWorld world;
  world.produce_and_process({"a=1", "b=2", "c=3", "c=-"});
  const std::string metadata = world.offset_metadata();
  CHECK(metadata.substr(metadata.find(":2:")) == ":2:18c544ee0c5717e3:1:1");
  CHECK(parse_offset_metadata(metadata).input == world.client.topic_id("in"));
  world.start();
  CHECK(mentions(world.notes, "at offset 4 with 2 keys, verified"));
  CHECK(world.status().partitions.at(0).is_verified);
}

TEST_CASE("The next owner continued from a state that had lost snapshots",
          "[processor][checksum]") {
  ProcessorWorld world;
  world.produce_and_process({"a=1", "b=1"});
  const std::int64_t first_end = world.partition("state", 0).high_watermark;
  world.produce_and_process({"a=2"});
  const int loss = GENERATE(0, 1, 2);
  if (loss == 0) write_tombstone(world, "b");
  if (loss == 1) truncate_snapshots(world, first_end);
  if (loss == 2) truncate_snapshots(world, 0);
  world.produce({"a=3"});
  CHECK(mentions(world.process(), "do not match the checksum committed with offset 3"));
  CHECK(mentions(world.process(), "on_data_loss"));
  CHECK(world.offset() == 3);

  // The input still has what a truncation took.
  world.options.safety.on_data_loss = OffsetReset::earliest;
  CHECK(world.process().empty());
  CHECK(world.written().back() == "a=123");
  world.options.safety = {};
  world.start();
  CHECK(world.status().partitions.at(0).is_verified);
  CHECK(world.status().partitions.at(0).keys == (loss == 0 ? 1 : 2));
}

TEST_CASE("A label adopts a corrected key once", "[processor][checksum][deployment]") {
  ProcessorWorld world;
  world.produce_and_process({"a=1", "b=1"});
  world.produce({"a=fixed"}, "state");
  world.produce({"a=2"});
  CHECK(mentions(world.process(), "state.adopt"));
  world.options.settings.emplace_back("state.adopt=first");
  CHECK(world.process().empty());
  CHECK(world.host->counters().unverified_takeovers == 1);
  CHECK(world.written().back() == "a=fixed2");

  // Neither the label nor a run without it excuses the next loss.
  if (GENERATE(true, false)) {
    world.options.settings.pop_back();
    world.produce_and_process({"b=2"});
    CHECK(world.host->counters().verified_takeovers == 1);
    world.options.settings.emplace_back("state.adopt=first");
  }
  write_tombstone(world, "b");
  CHECK(mentions(world.process(), "do not match"));
  world.options.settings.back() = "state.adopt=second";
  CHECK(world.process().empty());
}

TEST_CASE("A corrected key that no record changes is readable without the label",
          "[processor][checksum][deployment]") {
  ProcessorWorld world;
  world.produce_and_process({"a=1"});
  world.produce({"a=fixed"}, "state");
  if (GENERATE(true, false)) world.set_offset(1);
  world.options.settings.emplace_back("state.adopt=first");
  CHECK(world.process().empty());
  world.options.settings.pop_back();
  world.produce_and_process({"a=2"});
  CHECK(world.host->counters().verified_takeovers == 1);
  CHECK(world.written().back() == "a=fixed2");
}

TEST_CASE("A label that had nothing to adopt is used up", "[processor][checksum][deployment]") {
  ProcessorWorld world;
  world.produce_and_process({"a=1", "b=1"});
  world.options.settings.emplace_back("state.adopt=first");
  CHECK(world.process().empty());
  write_tombstone(world, "b");
  CHECK(mentions(world.process(), "do not match"));
}

TEST_CASE("Moved state continues at the offset that the operator has set",
          "[processor][checksum][deployment]") {
  ProcessorWorld world;
  world.produce_and_process({"a=1", "a=2", "a=3"});
  const std::string metadata = GENERATE(true, false) ? world.offset_metadata() : "";
  world.recreate("in");
  world.produce({"a=3", "a=4"});  // a copy of what retention has left, with other offsets
  world.options.settings.emplace_back("state.adopt=move");
  CHECK(mentions(world.process(), "group g has no offset"));
  REQUIRE(world.run(world.client.refresh_metadata(Texts{"in"})).ok());
  world.set_offset(1, metadata);
  CHECK(world.process().empty());
  CHECK(world.written().back() == "a=1234");
  world.options.settings.pop_back();
  world.produce_and_process({"a=5"});
  CHECK(world.written().back() == "a=12345");
}

TEST_CASE("State in a newer format is refused under every policy",
          "[processor][checksum][deployment]") {
  ProcessorWorld world;
  world.produce_and_process({"a=1"});
  const std::int64_t format = newest_format + GENERATE(0, 1);
  if (GENERATE(true, false)) {
    world.set_offset(1, world.offset_metadata() + ":0:" + std::to_string(format) + ":more");
  } else {
    protocol::NewRecord record{protocol::no_timestamp, SharedBytes::copy_of("gone"), std::nullopt};
    record.headers.push_back(
        {std::string(format_header_name), SharedBytes::copy_of(std::to_string(format))});
    world.produce_records({record}, {"state", 0});
  }
  world.options.safety = {OffsetReset::earliest, OffsetReset::earliest, false};
  world.options.settings.emplace_back("state.adopt=first");
  world.produce({"a=2"});
  world.process();
  const bool is_refused = world.host->processor().stop_cause().cause == EventCause::newer_format;
  CHECK(is_refused == (format > newest_format));
  CHECK(world.offset() == (is_refused ? 1 : 2));
}

TEST_CASE("Committing an offset by hand accepts no changed state", "[processor][checksum]") {
  ProcessorWorld world;
  world.produce_and_process({"a=1", "b=1"});
  write_tombstone(world, "b");
  world.set_offset(GENERATE(0, 2));
  CHECK(mentions(world.process(), "do not match the checksum committed with offset 2"));
}

TEST_CASE("An offset of release 2c5bdde opens, and gets a checksum", "[processor][checksum]") {
  ProcessorWorld world;
  world.produce_and_process({"a=1"});
  const std::string current = world.offset_metadata();
  world.set_offset(1, to_offset_metadata(parse_offset_metadata(current)));
  world.start();
  CHECK_FALSE(world.status().partitions.at(0).is_verified);
  CHECK(world.offset_metadata() == current);
  CHECK(world.warnings.empty());
}

TEST_CASE("An offset that lags the snapshots is no alarm", "[processor][checksum]") {
  ProcessorWorld world;
  world.context_fold = [](KeyState state, const InputRecord& record, Context& context) {
    context.set_timer(context.now() + 60'000);
    return concatenate(state, record);
  };
  world.on_timer = [](KeyState, const Timer&, Context&) { return NewState("expired"); };
  world.produce_and_process({"a=1"});
  const std::string older = world.offset_metadata();
  // A timer changes the state and leaves the offset where it is.
  if (GENERATE(true, false))
    world.wait(60);
  else
    world.produce({"a=2"});
  CHECK(world.process().empty());
  world.set_offset(1, older);
  CHECK(world.process().empty());
  CHECK(world.host->counters().verified_takeovers == 1);
  CHECK(world.host->counters().state_mismatches == 0);
}

TEST_CASE("An eager rebalance reread the state of partitions that stayed",
          "[processor][checksum]") {
  ProcessorWorld world(ProcessorWorld::settings("compact", 2));
  world.options.flush.keys_max = 1;
  add_protocol_settings("eager", world.options.settings);
  for (const int index : {0, 1}) world.produce({"a=1", "b=1", "c=1", "d=1", "e=1"}, "in", index);
  REQUIRE(world.process().empty());
  world.start();
  REQUIRE(world.host->counters().restored == 10);
  const simulation::HostedProcessor second(*world.world, world.resolved());
  world.wait(8);
  CHECK(world.host->counters().verified_takeovers == 3);
  CHECK(world.host->counters().restored == 10);
  CHECK(second.counters().restored == 5);
}

TEST_CASE("A kept state reads what another owner wrote meanwhile", "[processor][checksum]") {
  ProcessorWorld world;
  world.produce({"a=1", "b=1", "c=1"});
  world.start();
  world.host->pause();
  world.wait(50);
  {
    simulation::HostedProcessor other(*world.world, world.resolved());
    world.produce({"a=2", "b=-"});
    world.wait();
    other.stop();
    world.wait();
  }
  const bool is_damaged = GENERATE(false, true);
  if (is_damaged) write_tombstone(world, "c");
  world.host->resume();
  world.wait(5);
  world.produce({"a=3", "b=3"});
  world.wait(5);
  if (is_damaged) {
    CHECK(mentions(world.stop(), "do not match the checksum"));
  } else {
    const Texts written = world.written();
    CHECK(Texts(written.end() - 2, written.end()) == Texts{"a=123", "b=3"});
  }
}

}  // namespace fencepost::fencing
