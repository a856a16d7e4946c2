// The Processor's flushes, stored formats and safety policies, in virtual time.
#include "fencing/processor.h"

#include "client/routing/admin_requests.h"
#include "fencing/example/tally.h"
#include "fencing/topic_check.h"
#include "protocol/messages/delete_groups.h"
#include "protocol/messages/delete_records.h"
#include "tests/fencing/processor_world.h"

#include "tests/catch.h"

namespace fencepost::fencing {

TEST_CASE("Snapshots hold the fold's bytes, with their source in a header", "[processor]") {
  ProcessorWorld world;
  world.produce_and_process({"a=1", "b=2", "a=3", "b=-", "c=-"});
  CHECK(world.written() == Texts{"a=13", "b=null"});
  CHECK(world.offset() == 5);
  CHECK(world.warnings.empty());
  CHECK(world.host->counters().records == 5);
  CHECK(world.host->counters().snapshots == 2);
  REQUIRE(world.run(world.client.find_leader({"in", 0})).ok());
  const auto log = world.run(
      client::fetch(world.client, {"state", 0}, 0, {client::IsolationLevel::read_uncommitted}));
  CHECK(log->records.at(0).key->text() == "__fencepost_takeover");
  const protocol::RecordHeader& header = log->records.at(1).headers.at(0);
  CHECK(header.key == "fencepost.input");
  CHECK(header.value->text() == "2:0:" + to_string(world.client.topic_id("in")));
}

TEST_CASE("Changes wait for the flush interval, a size limit, or the shutdown", "[processor]") {
  ProcessorWorld world;
  world.options.flush = {.interval = std::chrono::seconds(10), .keys_max = 3, .bytes_max = 10};
  world.produce({"a=1", "b=1", "c=1", "d=123456789", "e=1"});
  world.start();
  CHECK(world.host->counters().flushes == 2);
  world.wait(7);
  CHECK(world.offset() == 4);
  world.wait(2);
  CHECK(world.offset() == 5);
  world.produce({"e=2"});
  world.wait();
  CHECK(world.stop().empty());
  CHECK(world.written().back() == "e=12");
}

TEST_CASE("Snapshots without a committed offset need a reset or a policy", "[processor]") {
  ProcessorWorld world;
  world.produce_and_process({"a=1", "b=2", "b=-"});
  REQUIRE(world.run(world.client.call_any(protocol::DeleteGroupsRequest{{"g"}})).ok());
  world.produce({"a=4"});
  CHECK(mentions(world.process(), "--topic in:0 --reset-offsets --to-offset 3 --execute"));
  CHECK(world.offset() == -1);
  const bool skips = GENERATE(false, true);
  if (skips)
    world.options.safety.on_missing_offset = OffsetReset::latest;
  else
    world.set_offset(3);
  CHECK(world.process().empty());
  CHECK(mentions(world.warnings, "resumes at offset 4") == skips);
  CHECK(world.written() == (skips ? Texts{"a=1", "b=null"} : Texts{"a=1", "b=null", "a=14"}));
  CHECK(world.offset() == 4);
}

TEST_CASE("A rewound group offset folds nothing twice", "[processor]") {
  ProcessorWorld world;
  world.produce_and_process({"a=1", "b=2", "b=-"});
  world.set_offset(0);
  world.produce_and_process({"b=3"});
  CHECK(world.written() == Texts{"a=1", "b=null", "b=3"});
}

TEST_CASE("An offset out of range needs a policy", "[processor]") {
  ProcessorWorld world;
  world.produce_and_process({"a=1"});
  world.produce({"a=2", "a=3"});
  const bool is_deleted = GENERATE(true, false);
  if (is_deleted)
    REQUIRE(
        world.run(world.client.call_any(protocol::DeleteRecordsRequest{{{"in", {{0, 2}}}}})).ok());
  else
    world.set_offset(777);
  CHECK(mentions(world.process(), "out of range"));
  world.options.safety.on_data_loss = OffsetReset::earliest;
  CHECK(world.process().empty());
  CHECK(world.written().back() == (is_deleted ? "a=13" : "a=123"));
  CHECK(world.offset() == 3);
}

TEST_CASE("A stale owner reports no loss for input that its successor has folded", "[processor]") {
  ProcessorWorld world;
  world.options.safety.on_data_loss = GENERATE(OffsetReset::refuse, OffsetReset::earliest);
  // After a record of its own, an owner takes the partition over again in any case.
  world.produce_and_process({"a=1"});
  world.start();
  world.host->pause();
  world.wait(GENERATE(0, 2, 12));
  const std::string member_id = world.brokers().groups().at(0).members.at(0);
  REQUIRE(world.brokers().expire_member("g", member_id, world.now()));
  {
    simulation::HostedProcessor successor(*world.world, world.resolved());
    world.produce({"a=2", "a=3"});
    world.wait();
    successor.stop();
    world.wait();
  }
  REQUIRE(
      world.run(world.client.call_any(protocol::DeleteRecordsRequest{{{"in", {{0, 3}}}}})).ok());
  // Its Fetch gets a response before it learns that it has left the group.
  world.brokers().faults().add({.action = minibroker::sim::FaultAction::delay,
                                .api_key = protocol::ApiKey::heartbeat,
                                .delay = std::chrono::seconds(2)});
  world.host->resume();
  world.wait(5);
  world.produce({"a=4"});
  world.wait(5);
  CHECK(world.stop().empty());
  CHECK(world.written() == Texts{"a=1", "a=123", "a=1234"});
  CHECK_FALSE(mentions(world.warnings, "out of range"));
}

TEST_CASE("A recreated input topic is refused, or folded from its first record", "[processor]") {
  ProcessorWorld world;
  world.produce_and_process({"a=1", "a=2"});
  const bool is_running = GENERATE(false, true);
  if (is_running) world.start();
  world.recreate("in");
  world.produce({"a=3"});
  world.wait();
  CHECK(mentions(is_running ? world.stop() : world.process(), "topic in was recreated"));
  world.options.safety.on_data_loss = OffsetReset::earliest;
  CHECK(world.process().empty());
  world.options.safety = {};
  world.produce_and_process({"a=4"});
  CHECK(world.written() == Texts{"a=12", "a=12", "a=123", "a=1234"});
}

TEST_CASE("A recreated snapshot topic is refused, or rebuilt from the input", "[processor]") {
  ProcessorWorld world;
  world.produce_and_process({"a=1", "a=2"});
  world.recreate("state");
  CHECK(mentions(world.process(), "recreated or replaced"));
  world.options.safety.on_data_loss = OffsetReset::earliest;
  CHECK(world.process().empty());
  CHECK(world.written() == Texts{"a=12"});
}

TEST_CASE("An input recreated while it was empty was folded twice", "[processor]") {
  ProcessorWorld world;
  world.options.safety = {OffsetReset::earliest, OffsetReset::earliest, false};
  world.start();
  world.recreate("in");
  world.produce({"a=1"});
  world.wait();
  CHECK(world.stop().empty());
  world.produce_and_process({"a=2"});
  CHECK(world.written() == Texts{"a=1", "a=12"});
}

TEST_CASE("An idle Processor notices a recreated snapshot topic", "[processor]") {
  ProcessorWorld world;
  world.produce({"a=1"});
  world.start();
  world.recreate("state");
  world.wait(31);
  CHECK(mentions(world.stop(), "recreated or replaced"));
}

TEST_CASE("A truncation that a policy has accepted is not refused again", "[processor]") {
  ProcessorWorld world;
  world.produce_and_process({"a=1", "a=2", "a=3"});
  const bool lacks_epoch = GENERATE(false, true);
  if (lacks_epoch) world.set_offset(3);
  world.brokers().crash(1, minibroker::sim::Unsynced::kept, world.now());
  world.brokers().truncate(1, "in", 0, 1);
  world.brokers().restart(1, world.now());
  world.wait(15);
  CHECK(mentions(world.process(), "was truncated"));
  world.options.safety.on_data_loss = GENERATE(OffsetReset::earliest, OffsetReset::latest);
  CHECK(world.process().empty());
  world.options.safety = {};
  world.produce_and_process({"a=4"});
  CHECK(world.written().back() == "a=1234");
}

TEST_CASE("An offset beyond the end skips none of the records that follow a truncation",
          "[processor]") {
  ProcessorWorld world;
  world.produce_and_process({"a=1", "a=2", "a=3", "a=4"});
  world.set_offset(GENERATE(4, 777));  // without a leader epoch
  world.brokers().crash(1, minibroker::sim::Unsynced::kept, world.now());
  REQUIRE(world.brokers().truncate(1, "in", 0, 1));
  world.brokers().restart(1, world.now());
  world.wait(15);
  world.produce({"a=5", "a=6"});
  world.options.safety.on_data_loss = OffsetReset::earliest;
  CHECK(world.process().empty());
  CHECK(world.written().back() == "a=123456");
}

TEST_CASE("No policy acts on a position that only the previous leader has refused", "[processor]") {
  minibroker::ClusterSettings settings = ProcessorWorld::settings();
  settings.broker_count = 2;
  settings.topics[0] = {"in", 1, 2};
  ProcessorWorld world(settings);
  world.options.safety.on_data_loss =
      GENERATE(OffsetReset::refuse, OffsetReset::earliest, OffsetReset::latest);
  const bool has_waited = GENERATE(false, true);
  if (has_waited)
    world.options.settings.insert(
        world.options.settings.end(),
        {"time.mode=event", "time.upstream.groups=up", "time.order=event"});
  world.produce({"a=1", "a=2"});
  if (has_waited) REQUIRE(world.process().empty());
  const std::uint64_t rule =
      world.brokers().faults().add({.action = minibroker::sim::FaultAction::error,
                                    .api_key = protocol::ApiKey::fetch,
                                    .topic = "in",
                                    .from_broker = -1,
                                    .error = protocol::ErrorCode::offset_out_of_range});
  world.host.emplace(*world.world, world.resolved());
  REQUIRE(world.world->run_until([&] { return world.hits(rule) > 0; }));
  world.host->pause();
  const int follower = 3 - world.partition("in", 0).leader_id;
  REQUIRE(world.brokers().elect("in", 0, minibroker::Election::clean, follower, world.now()) ==
          protocol::ErrorCode::none);
  world.wait(1);
  world.host->resume();
  const WatermarkRecord watermark{"up", 0, 1, {to_timestamp(world.now())}};
  world.produce_records({watermark.encode()}, {"in", 0});
  world.wait();
  CHECK(world.stop().empty());
  CHECK(std::ranges::count(world.written(), "a=12") == 1);
  CHECK_FALSE(mentions(world.warnings, "out of range"));
}

TEST_CASE("Snapshots of format 1 swallowed the records of a recreated input", "[processor]") {
  ProcessorWorld world;
  world.fold = example::fold_tally;
  world.options.source_in_value = example::source_in_tally;
  world.options.safety = {OffsetReset::earliest, OffsetReset::earliest, false};
  world.produce({"a=1", "a=2"});
  world.produce({"a=count=2 sum=3 last_offset=1 leader_epoch=0"}, "state");
  world.set_offset(2);
  world.start();
  world.recreate("in");
  world.produce({"a=10"});
  world.wait();
  CHECK(world.written().back() == "a=count=3 sum=13 last_offset=0 leader_epoch=0");
}

TEST_CASE("A snapshot topic with retention is refused, or used with a warning", "[processor]") {
  const std::string policy = GENERATE("delete", "compact,delete");
  ProcessorWorld world(policy);
  CHECK(mentions(world.process(), "has cleanup.policy=" + policy));
  world.options.safety.requires_compaction = false;
  world.produce_and_process({"a=1"});
  CHECK(mentions(world.warnings, "set cleanup.policy=compact"));
}

TEST_CASE("State in a topic with the brokers' default policy gets compaction", "[processor]") {
  minibroker::ClusterSettings settings = ProcessorWorld::settings();
  settings.topics.at(1).config.erase("cleanup.policy");
  const std::string retention = GENERATE("86400000", "-1");
  settings.topics.at(1).config["retention.ms"] = retention;
  ProcessorWorld world(settings);
  world.produce({"a=1"});
  CHECK(mentions(world.process(), "has cleanup.policy=delete"));
  world.options.safety.requires_compaction = false;
  CHECK(world.process().empty());
  world.options.safety.requires_compaction = true;
  if (retention == "-1") {
    CHECK(mentions(world.process(), "set cleanup.policy=compact"));
    return;
  }
  world.produce_and_process({"a=2"});
  CHECK(mentions(world.warnings, "is now set to compact"));
  CHECK(world.committed("state", 0).back() == "a=12");
  CHECK(world.run(check_snapshot_topic(world.client, {"state", 0})).value().problem.empty());
  const auto lag = world.run(world.client.call_any(
      client::configs_request(client::ConfigResource::topic, "state", {"min.compaction.lag.ms"})));
  CHECK(lag.value().results.at(0).configs.at(0).value == retention);
}

TEST_CASE("Snapshots of format 1 are folded onward, also when ahead of the offset", "[processor]") {
  ProcessorWorld world;
  world.fold = example::fold_tally;
  world.produce({"b=5", "a=1", "a=2", "a=10"});
  world.produce({"a=count=2 sum=3 last_offset=2 leader_epoch=0"}, "state");
  world.set_offset(0);
  CHECK(mentions(world.process(), "set source_in_value"));
  world.options.source_in_value = example::source_in_tally;
  CHECK(world.process().empty());
  CHECK(world.written().at(1) == "b=count=1 sum=5 last_offset=0 leader_epoch=0");
  CHECK(world.written().at(2) == "a=count=3 sum=13 last_offset=3 leader_epoch=0");
}

TEST_CASE("An exception from the fold names the record and does not skip it", "[processor]") {
  ProcessorWorld world;
  world.produce_and_process({"a=1"});
  world.produce({"a=!", "a=2"});
  CHECK(world.process() == "in-0: the fold failed at offset 1, key 'a': bad record");
  CHECK(world.offset() == 1);
  CHECK(world.brokers().groups().at(0).members.empty());
}

TEST_CASE("Client settings reach the producer and the first start", "[processor]") {
  ProcessorWorld world;
  world.options.settings.insert(
      world.options.settings.end(),
      {"transaction.timeout.ms=7000", "transactional.id.prefix=x", " auto.offset.reset = latest"});
  world.produce({"a=1"});
  world.start();
  CHECK(world.offset() == 1);  // at once, or a crash would skip more
  CHECK(world.stop().empty());
  world.produce_and_process({"a=2"});
  CHECK(world.written() == Texts{"a=2"});
  CHECK(world.brokers().transactions().at(0).transactional_id == "x-state-0");
  CHECK(world.brokers().transactions().at(0).timeout == std::chrono::seconds(7));
}

TEST_CASE("A Processor names the settings that it does not honour, and runs", "[processor]") {
  const Texts ignored{"acks=1",
                      "transactional.id=t",
                      "max.in.flight=1000000",
                      "debug=all",
                      "isolation.level=read_uncommitted",
                      "client.rack=${env:RACK}",
                      "topic.metadata.refresh.interval.ms=-2",
                      "partition.assignment.strategy=x"};
  ProcessorWorld world;
  world.options.settings.emplace_back("group.protocol=consumer");
  for (const std::string& it : ignored) world.options.settings.push_back(it);
  world.produce_and_process({"a=1"});
  CHECK(world.written() == Texts{"a=1"});
  for (const std::string& it : ignored) CHECK(mentions(world.warnings, it.substr(0, it.find('='))));
  CHECK(world.resolved().processor.task.fetcher.isolation_level ==
        client::IsolationLevel::read_committed);
}

TEST_CASE("A Processor refuses a partitioner that it would not follow", "[processor]") {
  ProcessorWorld world;
  const auto resolved = [&world](const std::string& name) {
    world.options.settings.push_back("partitioner=" + name);
    return resolve_settings(world.options, world.fold);
  };
  CHECK_THAT(resolved("consistent_random").error().text,
             Catch::StartsWith("partitioner has to be murmur2_random for a Processor"));
  CHECK(resolved("murmur2_random").ok());
  CHECK(world.warnings.empty());
}

TEST_CASE("Aliases, and settings that a Processor fulfils, cause no warning", "[processor]") {
  ProcessorWorld world;
  for (const char* it : {"fetch.wait.max.ms=700", "acks=all", "enable.auto.commit=false"})
    world.options.settings.emplace_back(it);
  CHECK(world.resolved().processor.task.fetch_wait == milliseconds(700));
  CHECK(world.warnings.empty());
}

TEST_CASE("The stop cause names a bad record, and its error is made from it", "[processor]") {
  ProcessorWorld world;
  world.produce({"a=1", "b=!"});
  CHECK(world.process() == "in-0: the fold failed at offset 1, key 'b': bad record");
  const ProcessorEvent& stop = world.host->processor().stop_cause();
  CHECK(stop.cause == EventCause::fold_failed);
  CHECK(std::tie(stop.partition, stop.offset, stop.key) == std::tuple(0, 1, "b"));
  CHECK(world.status().partitions.at(0).last_cause == stop.cause);
}

TEST_CASE("The stop cause names the condition that the safety policy refuses", "[processor]") {
  ProcessorWorld world;
  world.produce_and_process({"a=1"});
  world.set_offset(99);
  CHECK(mentions(world.process(), "set the policy on_data_loss"));
  CHECK(world.host->processor().stop_cause().cause == EventCause::offset_out_of_range);
  CHECK(world.host->processor().stop_cause().action == EventAction::refused);
}

TEST_CASE("A Processor does not fold its own snapshots", "[processor]") {
  ProcessorWorld world;
  world.options.input = "state";
  CHECK(world.process() == "state-0: the input topic cannot also be the snapshot topic");
}

TEST_CASE("A wrong setting ends run() with its name", "[processor]") {
  const std::string setting = GENERATE("group.id=", "session.timeout.ms=soon", "group.protocol=x",
                                       "partition.assignment.strategy=unknown", "no.such.key=1");
  Processor processor({"in", "state", {"bootstrap.servers=127.0.0.1:1", "group.id=g", setting}},
                      concatenate);
  const Error error = processor.run().error();
  CHECK(error.kind == ErrorKind::invalid_argument);
  CHECK(mentions(error.text, setting.substr(0, setting.find('='))));
}

}  // namespace fencepost::fencing
