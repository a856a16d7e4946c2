// The copy of the group's offset in the snapshots: what a start does after that offset has expired.
#include "protocol/messages/create_partitions.h"
#include "protocol/messages/delete_groups.h"
#include "protocol/messages/delete_records.h"
#include "tests/fencing/processor_world.h"

namespace fencepost::fencing {

namespace {

struct ExpiryWorld : ProcessorWorld {
  ExpiryWorld() : ProcessorWorld(with_cleaner()) {
    options.safety.on_missing_offset = OffsetReset::earliest;
    // "." has no effect at all.
    context_fold = [](KeyState state, const InputRecord& record, Context& context) {
      return record.value == "." ? NewState(state) : copy_and_concatenate(state, record, context);
    };
  }
  static minibroker::ClusterSettings with_cleaner() {
    minibroker::ClusterSettings chosen = settings();
    chosen.log_initial_task_delay = chosen.log_cleaner_backoff = std::chrono::seconds(1);
    chosen.topics[1] = {"state",
                        2,
                        1,
                        {{"cleanup.policy", "compact"},
                         {"segment.ms", "500"},
                         {"min.cleanable.dirty.ratio", "0.01"},
                         {"delete.retention.ms", "1000"}}};
    return chosen;
  }
  void expire_offset() {
    REQUIRE(run(client.call_any(protocol::DeleteGroupsRequest{{"g"}})).ok());
    REQUIRE(offset() == -1);
  }
  // Each takeover begins a new segment, so the cleaner gets to the one before.
  void expire_tombstones() {
    for (int round = 0; round < 3; ++round) REQUIRE(process() == "");
    for (const std::string& it : written()) REQUIRE_FALSE(it.ends_with("=null"));
  }
  void delete_input_below(std::int64_t end) {
    REQUIRE(run(client.call_any(protocol::DeleteRecordsRequest{{{"in", {{0, end}}}}})).ok());
  }
  EventCause stop_cause() {
    process();
    return host.value().processor().stop_cause().cause;
  }
};

}  // namespace

TEST_CASE("An expired offset resumes exactly, whatever the last flush wrote",
          "[processor][position]") {
  const auto [first, last] = GENERATE(table<Texts, Texts>({{{}, {}},
                                                           {{}, {"a=."}},
                                                           {{}, {"a=-"}},
                                                           {{"a=-"}, {"a=."}},
                                                           {{"a=1"}, {"a=-"}},
                                                           {{"a=1"}, {"a=."}},
                                                           {{"a=1"}, {"b=1", "a=-"}},
                                                           {{"a=-"}, {"b=1", "c=-"}}}));
  CAPTURE(first, last);
  ExpiryWorld world;
  world.produce_and_process(first);
  world.produce_and_process(last);
  const std::int64_t offset = world.offset();
  Texts output = world.output();
  world.expire_tombstones();
  world.expire_offset();
  world.produce({"x=1", "y=1"});
  world.options.settings.emplace_back("auto.offset.reset=latest");
  const bool is_lost = GENERATE(false, true);
  world.delete_input_below(offset + (is_lost ? 1 : 0));
  CHECK(world.stop_cause() == (is_lost ? EventCause::offset_out_of_range : EventCause::none));
  CHECK(world.host.value().counters().verified_takeovers == 1);
  if (!is_lost) output.insert(output.end(), {"x=1", "y=1"});
  CHECK(world.output() == output);
}

TEST_CASE("Only a partition that has written something needs on_missing_offset",
          "[processor][position]") {
  ExpiryWorld world;
  world.options.safety = {};
  const bool has_output = GENERATE(false, true);
  world.produce_and_process({has_output ? "a=-" : "a=."});
  world.expire_tombstones();
  world.expire_offset();
  CHECK(world.stop_cause() == (has_output ? EventCause::missing_offset : EventCause::none));
  CHECK(world.host.value().counters().records == 0);
}

TEST_CASE("The checks of an offset outlive it", "[processor][position]") {
  ExpiryWorld world;
  world.produce_and_process({"a=1", "b=1"});
  world.expire_offset();
  SECTION("lost snapshots") {
    world.produce_records({{protocol::no_timestamp, SharedBytes::copy_of("a"), std::nullopt}},
                          {"state", 0});
    CHECK(world.stop_cause() == EventCause::checksum_mismatch);
  }
  SECTION("added partitions") {
    const protocol::CreatePartitionsRequest request{.topics = {{"in", 2, std::nullopt}}};
    REQUIRE(world.run(world.client.call_any(request)).ok());
    world.options.safety.on_added_partitions = AddedPartitions::refuse;
    CHECK(world.stop_cause() == EventCause::added_partitions);
  }
}

TEST_CASE("A later snapshot of an earlier release overrides the copy", "[processor][position]") {
  ExpiryWorld world;
  world.produce_and_process({"a=1"});
  world.produce({"b=1", "b=2", "b=3"});
  REQUIRE(world.run(world.client.find_leader({"in", 0})).ok());
  protocol::NewRecord snapshot{protocol::no_timestamp, SharedBytes::copy_of("b"),
                               SharedBytes::copy_of("1")};
  snapshot.headers.push_back(source_header(1, 0, to_string(world.client.topic_id("in"))));
  world.produce_records({snapshot}, {"state", 0});
  world.expire_offset();
  const bool is_lost = GENERATE(false, true);
  if (is_lost) world.delete_input_below(3);
  CHECK(world.stop_cause() == (is_lost ? EventCause::offset_out_of_range : EventCause::none));
  CHECK(world.written().back() == (is_lost ? "b=1" : "b=123"));
}

TEST_CASE("The position record is a key only to earlier releases", "[processor][position]") {
  ExpiryWorld world;
  world.produce_and_process({"a=-"});
  world.produce_and_process({"a=1"});
  CHECK(world.run(recover_snapshots(world.client, {"state", 0})).value().snapshots.size() == 1);
  StateTable released;
  released.put(released.find("a"), "1", StateTable::no_timer, 0);
  released.put(released.find(position_key), "", StateTable::no_timer, 0);
  const std::string metadata =
      to_offset_metadata(parse_offset_metadata(world.offset_metadata()), {released.digest(), 2, 1});
  CHECK(world.offset_metadata().starts_with(metadata + ":"));
  world.set_offset(2, metadata);
  world.start();
  CHECK(world.status().partitions.at(0).is_verified);
  CHECK(world.status().partitions.at(0).keys == 1);
}

TEST_CASE("An unchanged position is not written again", "[processor][position]") {
  ProcessorWorld world;
  world.produce_and_process({"a=1"});
  REQUIRE(world.process() == "");
  CHECK(world.committed("state", 0) == Texts{"a=1"});
}

}  // namespace fencepost::fencing
