// The copy of the group's offset in the snapshots: which record carries it, and what a start does
// after that offset has expired or was reset.
#include "protocol/base/text.h"
#include "protocol/messages/create_partitions.h"
#include "protocol/messages/delete_groups.h"
#include "protocol/messages/delete_records.h"
#include "protocol/messages/incremental_alter_configs.h"
#include "tests/fencing/processor_world.h"

namespace fencepost::fencing {

namespace {

struct ExpiryWorld : ProcessorWorld {
  explicit ExpiryWorld(minibroker::ClusterSettings chosen = with_cleaner())
      : ProcessorWorld(std::move(chosen)) {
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
  std::vector<protocol::NewRecord> stored_records() {
    std::vector<protocol::NewRecord> records;
    RecoveryOptions reading;
    reading.on_record = [&records](const protocol::Record& it) {
      records.push_back({protocol::no_timestamp, it.key, it.value, it.headers});
    };
    REQUIRE(run(recover_snapshots(client, {"state", 0}, reading)).ok());
    return records;
  }
  EventCause stop_cause() {
    process();
    return host.value().processor().stop_cause().cause;
  }
};

// Writes it as release 0.5.0 does, also beside live keys.
void add_position_record(ProcessorWorld& world) {
  const std::string metadata = world.offset_metadata();
  const TopicIds ids = parse_offset_metadata(metadata);
  CommittedState committed = parse_committed_state(metadata).value();
  const PositionCopy copy{world.offset(), -1, to_offset_metadata({ids.input}, committed)};
  protocol::NewRecord record = tests::record(std::string(position_key), "");
  record.timestamp = protocol::no_timestamp;
  record.headers = {source_header(copy.offset - 1, -1, to_string(ids.input)),
                    {std::string(position_header_name), SharedBytes::copy_of(copy.text())}};
  world.produce_records({record}, {"state", 0});
  committed.digest = with_position_record(committed.digest);
  committed.deployment.is_recorded = true;  // so that the fields before POSITION_RECORD are written
  std::vector<std::string> fields = split_at(to_offset_metadata(ids, committed), ':');
  fields.resize(14);
  world.set_offset(copy.offset, join(fields, ":") + ":0:1");
}

void limit_snapshots(ProcessorWorld& world, const std::string& bytes) {
  protocol::IncrementalAlterConfigsRequest request;
  request.resources.push_back({2, "state", {{"max.message.bytes", 0, bytes}}});
  REQUIRE(world.run(world.client.call_any(request)).ok());
}

}  // namespace

TEST_CASE("An expired offset resumes exactly, whatever the last flush wrote",
          "[processor][position]") {
  const auto [first, last] = GENERATE(table<Texts, Texts>({{{}, {"a=."}},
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

TEST_CASE("By default, a partition that has read input stops without its offset",
          "[processor][position]") {
  ExpiryWorld world;
  world.options.safety = {};
  world.produce_and_process({GENERATE("a=1", "a=-", "a=.")});
  world.expire_tombstones();
  world.expire_offset();
  CHECK(world.stop_cause() == EventCause::missing_offset);
  CHECK(world.host.value().counters().records == 0);
}

TEST_CASE("By default, only a change of state is written", "[processor][position]") {
  ExpiryWorld world(ProcessorWorld::settings());
  world.options.safety = {};
  world.produce_and_process({"a=1"});
  world.start();
  for (const char* record : {"a=", "b=-", "a=.", "a="}) {
    world.produce({record});
    world.wait(10);
  }
  REQUIRE(world.stop().empty());
  REQUIRE(world.process().empty());
  CHECK(world.output() == Texts{"a=1", "a=", "b=-", "a="});
  CHECK(world.committed("state", 0) == Texts{"a=1"});
}

TEST_CASE("A choice of earliest after the offset is gone resumes nothing that is in doubt",
          "[processor][position]") {
  ExpiryWorld world(ProcessorWorld::settings());
  if (GENERATE(false, true)) world.options.safety = {};
  world.produce_and_process({"a=1"});
  world.options.safety = {};
  world.produce_and_process({"a=", "a="});
  world.expire_offset();
  world.produce({"a=2"});
  world.options.safety.on_missing_offset = OffsetReset::earliest;
  CHECK(mentions(world.process(), "offsets 1 to 3 is in doubt"));
  CHECK(world.output().size() == 3);
  world.set_offset(1);
  REQUIRE(world.process().empty());
  CHECK(world.written().back() == "a=12");
  world.expire_offset();
  CHECK(world.stop_cause() == EventCause::none);
}

TEST_CASE("A partition that has read nothing resumes exactly, or stops", "[processor][position]") {
  ExpiryWorld world;
  world.produce({"a=old"});
  REQUIRE(world.run(world.client.find_leader({"in", 0})).ok());
  if (GENERATE(false, true))
    world.set_offset(1);
  else
    world.options.settings.emplace_back("auto.offset.reset=latest");
  REQUIRE(world.process().empty());
  world.expire_tombstones();
  world.expire_offset();
  world.produce({"a=1", "a=2"});
  const bool is_lost = GENERATE(false, true);
  if (is_lost) world.delete_input_below(2);
  CHECK(world.stop_cause() == (is_lost ? EventCause::offset_out_of_range : EventCause::none));
  CHECK(world.written() == (is_lost ? Texts() : Texts{"a=12"}));
}

TEST_CASE("A new service starts after a crash before its first commit", "[processor][position]") {
  ExpiryWorld world;
  if (GENERATE(false, true)) world.options.safety = {};
  world.produce({"a=1"});
  world.brokers().faults().add({.action = minibroker::sim::FaultAction::hold,
                                .name = "commit",
                                .api_key = protocol::ApiKey::end_txn});
  world.start();
  REQUIRE(world.brokers().held_count("commit") == 1);
  world.host.value().kill();
  world.wait(60);
  REQUIRE(world.process().empty());
  CHECK(world.written() == Texts{"a=1"});
}

TEST_CASE("The checks of an offset outlive it", "[processor][position]") {
  ExpiryWorld world;
  world.produce_and_process({"a=1", "b=1"});
  GENERATE(false, true) ? world.expire_offset() : world.set_offset(2);
  SECTION("lost snapshots") {
    world.produce_records({{protocol::no_timestamp, SharedBytes::copy_of("a"), std::nullopt}},
                          {"state", 0});
    CHECK(world.stop_cause() == EventCause::checksum_mismatch);
  }
  SECTION("added partitions") {
    const protocol::CreatePartitionsRequest request{.topics = {{"in", 2, std::nullopt}}};
    REQUIRE(world.run(world.client.call_any(request)).ok());
    world.produce({"a=2"}, "in", 1);
    CHECK(world.stop_cause() == EventCause::added_partitions);
    CHECK(world.committed("state", 1).empty());
  }
}

TEST_CASE("A whole flush of an earlier release overrides the copy", "[processor][position]") {
  ExpiryWorld world;
  world.produce_and_process({"a=1"});
  world.produce({"b=1", "b=2", "b=3"});
  REQUIRE(world.run(world.client.find_leader({"in", 0})).ok());
  protocol::NewRecord snapshot{protocol::no_timestamp, SharedBytes::copy_of("b"),
                               SharedBytes::copy_of("1")};
  snapshot.headers.push_back(source_header(1, 0, to_string(world.client.topic_id("in"))));
  const bool ends_flush = GENERATE(true, false);
  if (ends_flush)
    snapshot.headers.push_back({std::string(flush_header_name), SharedBytes::copy_of("2")});
  world.produce_records({snapshot}, {"state", 0});
  world.expire_offset();
  if (!ends_flush) {
    CHECK(world.stop_cause() == EventCause::checksum_mismatch);
    world.options.safety.on_data_loss = OffsetReset::earliest;
  } else {
    CHECK(world.stop_cause() == EventCause::missing_offset);
    world.set_offset(0);
    CHECK(world.stop_cause() == EventCause::no_checksum);
    world.options.settings.emplace_back("state.adopt=1");
    CHECK(world.stop_cause() == EventCause::no_checksum);
    world.set_offset(2);
  }
  const bool is_lost = GENERATE(false, true) && ends_flush;
  if (is_lost) world.delete_input_below(3);
  CHECK(world.stop_cause() == (is_lost ? EventCause::offset_out_of_range : EventCause::none));
  CHECK(world.written().back() == (is_lost ? "b=1" : "b=123"));
}

TEST_CASE("An offset that counts the position record as a key opens", "[processor][position]") {
  ExpiryWorld world;
  world.produce_and_process({"a=-"});
  CHECK(world.run(recover_snapshots(world.client, {"state", 0})).value().snapshots.empty());
  StateTable released;
  released.put(released.find(position_key), "", StateTable::no_timer, 0);
  const std::string metadata =
      to_offset_metadata(parse_offset_metadata(world.offset_metadata()), {released.digest(), 1, 1});
  CHECK(split_at(world.offset_metadata(), ':').at(3) == "0");
  world.set_offset(1, metadata + GENERATE("", ":0:6:0:0:0::0:0:1"));
  world.start();
  CHECK(world.status().partitions.at(0).is_verified);
  CHECK(world.status().partitions.at(0).keys == 0);
}

TEST_CASE("Only a partition without live keys has a position record", "[processor][position]") {
  ProcessorWorld world;
  Texts expected;
  for (const auto& [input, records] :
       std::vector<std::pair<Texts, Texts>>{{{}, {"__fencepost_position=null"}},
                                            {{"a=1", "b=22"}, {"a=1", "b=22"}},
                                            {{"b="}, {}},
                                            {{"a=-"}, {"a=null"}},
                                            {{"b=-"}, {"b=null", "__fencepost_position="}},
                                            {{"c=1"}, {"__fencepost_position=null", "c=1"}}}) {
    world.produce_and_process(input);
    expected.insert(expected.end(), records.begin(), records.end());
    REQUIRE(world.committed("state", 0) == expected);
  }
}

TEST_CASE("A takeover removes a position record that release 0.5.0 has left",
          "[processor][position]") {
  ProcessorWorld world;
  const bool has_state = GENERATE(false, true);
  world.produce_and_process(has_state ? Texts{"a=1"} : Texts());
  const std::string metadata = world.offset_metadata();
  add_position_record(world);
  world.start();
  CHECK(world.status().partitions.at(0).is_verified);
  CHECK(world.offset_metadata() == metadata);
  CHECK(world.stop().empty());
  CHECK(world.committed("state", 0) == Texts{has_state ? "a=1" : "__fencepost_position=null",
                                             "__fencepost_position=", "__fencepost_position=null"});
}

TEST_CASE("No reserved key of a snapshot topic reaches a fold or a callback",
          "[processor][position]") {
  ProcessorWorld world;
  world.context_fold = copy_and_concatenate;
  world.produce_and_process({"x=-"});
  world.produce_and_process({"a=1", "x=-"});
  REQUIRE(world.committed("state", 0).size() == 3);
  Texts keys;
  RecoveryOptions reading;
  reading.on_record = [&](const protocol::Record& it) { keys.emplace_back(it.key.value().text()); };
  REQUIRE(world.run(recover_snapshots(world.client, {"state", 0}, reading)).ok());
  world.create("second");
  world.options.input = "state";
  world.options.snapshots = "second";
  world.context_fold = [&](KeyState, const InputRecord& record, Context&) {
    keys.emplace_back(record.key);
    return NewState(record.value);
  };
  CHECK(world.process().empty());
  CHECK(keys == Texts{"a", "a"});
}

TEST_CASE("A key that carries the copy keeps its timer and the time of its source",
          "[processor][position]") {
  ExpiryWorld world;
  world.options.settings.insert(world.options.settings.end(),
                                {"time.mode=event", "time.confirm.records=1"});
  world.options.event_time = [](const InputRecord& record) { return 1'000 * (record.offset + 1); };
  std::vector<bool> are_late;
  world.context_fold = [&](KeyState, const InputRecord& record, Context& context) {
    are_late.push_back(record.is_late);
    context.set_timer(9'000);
    return NewState("same");
  };
  world.on_timer = [](KeyState, const Timer&, Context&) { return NewState(); };
  world.produce_and_process({"a=1"});
  world.produce_and_process({"a=2", "a=3"});
  world.expire_tombstones();
  REQUIRE(world.written() == Texts{"a=same"});
  world.set_offset(0);
  world.options.event_time = [](const InputRecord& record) { return 600 * record.offset; };
  CHECK(world.process().empty());
  CHECK(are_late == std::vector{false, false, false, true, false});
}

TEST_CASE("A start at the end skips nothing while the only other broker is unreachable",
          "[processor][position]") {
  minibroker::ClusterSettings settings = ProcessorWorld::settings();
  settings.broker_count = 2;
  settings.offsets_topic_replication_factor = settings.transaction_state_log_replication_factor = 2;
  settings.topics = {{"in", 1, 2}, {"state", 1, 2, {{"cleanup.policy", "compact"}}}};
  ProcessorWorld world(settings);
  world.create("unused");
  world.options.snapshots = "unused";
  REQUIRE(world.process().empty());  // creates the internal topics
  world.options.snapshots = "state";
  for (const char* topic : {"in", "state", "__consumer_offsets", "__transaction_state"}) {
    world.brokers().elect(topic, 0, minibroker::Election::clean, 1, world.now());
    world.wait(1);
    REQUIRE(world.partition(topic, 0).leader_id == 1);
  }
  world.produce({"a=old"});
  world.options.settings.insert(world.options.settings.end(),
                                {"group.id=new", "client.id=new", "auto.offset.reset=latest"});
  minibroker::sim::FaultRule silence{
      .action = minibroker::sim::FaultAction::hold, .client_id = "new", .count = -1};
  silence.to_broker = 2;
  const std::uint64_t rule = world.brokers().faults().add(silence);
  // The rebalance itself confirms the coordinator for a takeover that follows it at once.
  world.brokers().faults().add({.action = minibroker::sim::FaultAction::delay,
                                .api_key = protocol::ApiKey::init_producer_id,
                                .delay = std::chrono::seconds(10)});
  world.host.emplace(*world.world, world.resolved());
  REQUIRE(world.world->run_until([&] { return world.hits(rule) > 0; }));
  world.produce({"a=1"});
  REQUIRE(world.host->counters().takeovers == 0);
  world.wait(3);
  CHECK(world.written() == Texts{"a=1"});
}

TEST_CASE("No partition folds a moved key while the one with state still recovers",
          "[processor][position]") {
  minibroker::ClusterSettings settings = ProcessorWorld::settings("compact", 3);
  settings.topics[0] = {"in", 2};
  ExpiryWorld world(settings);
  const bool has_read = GENERATE(false, true);
  if (!has_read) world.options.safety = {};
  world.produce({"a=1"}, "in", 1);
  world.produce_and_process(has_read ? Texts{"b=."} : Texts());
  world.expire_offset();
  const protocol::CreatePartitionsRequest request{.topics = {{"in", 3, std::nullopt}}};
  REQUIRE(world.run(world.client.call_any(request)).ok());
  world.produce({"a=2"}, "in", GENERATE(0, 2));
  // The recovery of partition 1 waits for this transaction.
  client::TransactionalProducer other(world.world->io().get_executor(), world.client, {"other"});
  REQUIRE(world.run(other.init()).ok());
  REQUIRE(world.run(other.begin()).ok());
  other.append({"state", 1}, {protocol::no_timestamp, SharedBytes::copy_of("x"), std::nullopt});
  REQUIRE(world.run(other.flush()).ok());
  CHECK(world.stop_cause() == EventCause::added_partitions);
  CHECK(world.output() == Texts{"a=1"});
}

TEST_CASE("A key that is too large to carry the copy makes no record bad",
          "[processor][position]") {
  ExpiryWorld world(ProcessorWorld::settings());
  world.options.settings.emplace_back("compression.type=none");
  world.produce_and_process({"a=" + std::string(3'000, 'x')});
  limit_snapshots(world, "2000");
  const bool has_output = GENERATE(false, true);
  if (GENERATE(false, true)) world.options.flush.offset_interval = milliseconds(100);
  world.produce_and_process({has_output ? "b=-" : "b=."});
  CHECK(world.offset() == 2);
  CHECK(mentions(world.warnings, "too large to carry the copy"));
  CHECK(world.committed("state", 0).back() == "__fencepost_takeover=null");
  world.expire_offset();
  CHECK(world.stop_cause() == EventCause::none);
  CHECK(world.host.value().counters().records == 0);
  CHECK(world.output().size() == (has_output ? 2 : 1));
  limit_snapshots(world, "9000");
  REQUIRE(world.process().empty());
  CHECK(world.committed("state", 0).back().starts_with("a="));
}

TEST_CASE("A key carries the copy once it fits, also if the position record had the same copy",
          "[processor][position]") {
  ExpiryWorld world(ProcessorWorld::settings());
  world.options.settings.emplace_back("compression.type=none");
  world.produce_and_process({"a=" + std::string(3'000, 'x')});
  add_position_record(world);
  limit_snapshots(world, "2000");
  REQUIRE(world.process().empty());
  REQUIRE(world.committed("state", 0).back() == "__fencepost_position=null");
  limit_snapshots(world, "9000");
  REQUIRE(world.process().empty());
  CHECK(world.committed("state", 0).back().starts_with("a="));
}

TEST_CASE("A takeover at once replaces a copy that lags the group's offset",
          "[processor][position]") {
  ExpiryWorld world(ProcessorWorld::settings());
  world.produce_and_process({"a=1"});
  world.produce({"b=."});
  world.set_offset(2, world.offset_metadata());
  world.start();
  world.wait(1);
  CHECK(world.written() == Texts{"a=1", "a=1"});
}

TEST_CASE("An old snapshot that is produced again does not move the limit of a rewind",
          "[processor][position]") {
  ExpiryWorld world(ProcessorWorld::settings());
  world.produce_and_process(GENERATE(Texts{"a=1"}, Texts{"a=1", "b=1"}));
  const std::vector<protocol::NewRecord> old = world.stored_records();
  world.produce_and_process({"b=2", "c=3"});
  const Texts output = world.output();
  world.produce_records({old.front()}, {"state", 0});
  if (GENERATE(false, true)) REQUIRE(world.stop_cause() == EventCause::none);
  world.set_offset(1);
  CHECK(world.stop_cause() == EventCause::none);
  CHECK(world.output() == output);
}

TEST_CASE("A backup that is produced over the topic resumes at its own copy",
          "[processor][position]") {
  ExpiryWorld world(ProcessorWorld::settings());
  world.produce_and_process({"a=1", "b=1"});
  const std::vector<protocol::NewRecord> backup = world.stored_records();
  const bool has_new_key = GENERATE(false, true);
  world.produce_and_process({has_new_key ? "c=2" : "a=2", "b=2"});
  if (has_new_key) world.options.settings.emplace_back("state.adopt=1");
  const std::string last = world.committed("state", 0).back();
  world.produce_records(backup, {"state", 0});
  world.set_offset(2);
  CHECK(world.stop_cause() == EventCause::none);
  CHECK(world.host.value().counters().records == 2);
  CHECK(world.committed("state", 0).back() == last);
}

TEST_CASE("A takeover completes the copy of an earlier release at once", "[processor][position]") {
  ExpiryWorld world(ProcessorWorld::settings());
  world.produce_and_process({"a=1", "b=1", "b=-"});
  std::vector<protocol::NewRecord> records = world.stored_records();
  const std::string_view lacking = GENERATE(last_source_header_name, position_header_name);
  for (protocol::NewRecord& record : records)
    std::erase_if(record.headers, [lacking](const auto& header) { return header.key == lacking; });
  world.produce_records(records, {"state", 0});
  REQUIRE(world.committed("state", 0).back() == "b=null");
  world.start();
  world.wait(1);
  CHECK(world.committed("state", 0).back() == "a=1");
}

TEST_CASE("A key that was put back without headers can be adopted", "[processor][position]") {
  ExpiryWorld world(ProcessorWorld::settings());
  world.produce_and_process({"a=1", "b=1"});
  world.produce_records({tests::record("a", "1")}, {"state", 0});
  REQUIRE_FALSE(world.process().empty());
  world.options.settings.emplace_back("state.adopt=1");
  CHECK(world.process().empty());
}

TEST_CASE("A harmless tombstone stops no reset once a takeover has verified the state",
          "[processor][position]") {
  ExpiryWorld world(ProcessorWorld::settings());
  world.produce_and_process({"a=1"});
  world.produce_records({{protocol::no_timestamp, SharedBytes::copy_of("b"), std::nullopt}},
                        {"state", 0});
  REQUIRE(world.stop_cause() == EventCause::none);
  world.set_offset(1);
  CHECK(world.stop_cause() == EventCause::none);
}

TEST_CASE("A takeover mends the copy of a partition without live keys", "[processor][position]") {
  ExpiryWorld world(ProcessorWorld::settings());
  world.produce_and_process({"a=1", "a=-"});
  const std::size_t outputs = world.output().size();
  const char* deleted = GENERATE("a", "__fencepost_position");
  world.produce_records({{protocol::no_timestamp, SharedBytes::copy_of(deleted), std::nullopt}},
                        {"state", 0});
  REQUIRE(world.stop_cause() == EventCause::none);
  CHECK(world.committed("state", 0).back() == "__fencepost_position=");
  const std::size_t written = world.committed("state", 0).size();
  world.set_offset(2);
  CHECK(world.stop_cause() == EventCause::none);
  CHECK(world.output().size() == outputs);
  CHECK(world.committed("state", 0).size() == written);
}

TEST_CASE("By default, a partition that has read nothing keeps its start in a tombstone",
          "[processor][position]") {
  ExpiryWorld world(ProcessorWorld::settings());
  world.options.safety = {};
  world.options.settings.emplace_back("auto.offset.reset=latest");
  world.produce_and_process({"a=1"});
  CHECK(world.committed("state", 0) == Texts{"__fencepost_position=null"});
  world.expire_offset();
  world.produce_and_process({"a=2"});
  CHECK(world.written() == Texts{"a=2"});
}

TEST_CASE("A sink stores its position again in an adopted snapshot topic",
          "[processor][position]") {
  ExpiryWorld world;
  world.produce_and_process({"a=.", "a=."});
  world.recreate("state");
  world.options.settings.emplace_back("state.adopt=moved");
  REQUIRE(world.process().empty());
  world.expire_offset();
  world.produce_and_process({"a=."});
  CHECK(world.host.value().counters().records == 1);
}

TEST_CASE("A reset does not hide a key that compaction has removed with the newest copy",
          "[processor][position]") {
  minibroker::ClusterSettings settings = ExpiryWorld::with_cleaner();
  const bool keeps_tombstone = GENERATE(true, false);
  if (keeps_tombstone) settings.topics[1].config.erase("delete.retention.ms");
  ExpiryWorld world(settings);
  world.produce_and_process({"a=1"});
  world.produce_and_process({"b=1"});
  world.produce_records({{protocol::no_timestamp, SharedBytes::copy_of("b"), std::nullopt}},
                        {"state", 0});
  for (int round = 0; round < 4; ++round)
    REQUIRE(world.stop_cause() == EventCause::checksum_mismatch);
  REQUIRE(world.written() == (keeps_tombstone ? Texts{"a=1", "b=null"} : Texts{"a=1"}));
  world.set_offset(2);
  CHECK(world.stop_cause() == (keeps_tombstone ? EventCause::checksum_mismatch : EventCause::none));
  CHECK(mentions(world.notes, "only as the state of offset 1") == !keeps_tombstone);
  world.options.settings.emplace_back("state.adopt=deleted");
  CHECK(world.stop_cause() == EventCause::none);
  world.set_offset(2);
  CHECK(world.stop_cause() == EventCause::none);
}

TEST_CASE("A rewind repeats no output after the last tombstone of a flush has expired",
          "[processor][position]") {
  ExpiryWorld world;
  world.produce_and_process({"b=1"});
  world.produce_and_process({"a=1", GENERATE("b=-", "c=-")});
  world.expire_tombstones();
  world.set_offset(0);
  REQUIRE(world.process().empty());
  CHECK(world.output().size() == 3);
}

TEST_CASE("An unchanged position is not written again", "[processor][position]") {
  ProcessorWorld world;
  world.produce_and_process({"a=1"});
  REQUIRE(world.process() == "");
  CHECK(world.committed("state", 0) == Texts{"a=1"});
}

}  // namespace fencepost::fencing
