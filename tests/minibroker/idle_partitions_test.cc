// A cluster that skips idle partitions does less work, and nobody can tell it from one that does
// not. Replicas share the memory of their batches.
#include "minibroker/faults/observer.h"
#include "minibroker/sim/world.h"
#include "protocol/base/random.h"
#include "protocol/messages/create_topics.h"
#include "protocol/messages/delete_records.h"
#include "protocol/messages/delete_topics.h"
#include "protocol/messages/fetch.h"
#include "tests/effort.h"
#include "tests/minibroker/cluster_fixture.h"

#include "tests/catch.h"

namespace fencepost::minibroker::idle_partitions {

using namespace protocol;

constexpr int partition_count = 4;

ClusterSettings settings_with(int idle_count, bool skips) {
  ClusterSettings settings = settings_of(3);
  settings.topics = {
      {"state", partition_count, 3, {{"retention.ms", "20000"}, {"segment.ms", "3000"}}},
      {"idle", idle_count, 3, {}}};
  settings.skips_idle_partitions = skips;
  settings.replica_lag_time_max = settings.request_timeout = std::chrono::seconds(4);
  settings.log_initial_task_delay = settings.log_retention_check_interval = std::chrono::seconds(1);
  return settings;
}

// Reads all partitions of `state` from one broker in one fetch session, and logs what it hears.
class SessionReader {
 public:
  explicit SessionReader(int version) : version_(version) {}

  void poll(ClusterFixture& world) {
    if (pending_ && !world.is_answered(*pending_) && world.to(1) == connection_) return;
    if (pending_ && world.is_answered(*pending_))
      take(world.answer<FetchResponse>(*pending_, version_), world.now);
    else
      start_anew();
    FetchRequest request;
    request.max_wait_ms = 700;
    request.min_bytes = 1;
    request.session_id = session_id_;
    request.session_epoch = epoch_;
    auto& topic = request.topics.emplace_back();
    topic.topic = "state";
    topic.topic_id = world.cluster.world().controller().topics().at("state").id;
    for (const auto& [index, offset] : std::exchange(moved_, {})) {
      auto& wanted = topic.partitions.emplace_back();
      wanted.partition = index;
      wanted.fetch_offset = offset;
      wanted.partition_max_bytes = 100;
    }
    connection_ = world.to(1);
    pending_ = world.send(connection_, request, version_);
  }

  std::vector<std::string> heard;

 private:
  void start_anew() {
    session_id_ = epoch_ = 0;
    for (int index = 0; index < partition_count; ++index) moved_[index] = 0;
  }

  void take(const FetchResponse& response, Instant now) {
    if (response.error_code != ErrorCode::none) return start_anew();
    session_id_ = response.session_id;
    ++epoch_;
    for (const auto& topic : response.responses)
      for (const auto& it : topic.partitions) {
        heard.push_back(std::to_string(to_timestamp(now)) + " " + to_string(it.error_code) + " " +
                        std::to_string(it.partition_index) + " " +
                        std::to_string(it.log_start_offset) + " " +
                        std::to_string(it.high_watermark) + " " + to_hex(it.records->bytes.view()));
        if (it.error_code == ErrorCode::offset_out_of_range)
          moved_[it.partition_index] =
              std::max<std::int64_t>(std::ssize(heard) % 12, it.log_start_offset);
        else if (!it.records->bytes.empty())
          moved_[it.partition_index] = it.high_watermark;
      }
  }

  int version_;
  ConnectionId connection_ = 0;
  std::optional<std::int32_t> pending_;
  std::int32_t session_id_ = 0;
  std::int32_t epoch_ = 0;
  std::map<int, std::int64_t> moved_;
};

void write_to(ClusterFixture& world, int index, std::int16_t acks = -1) {
  ProduceRequest request = produce_request("state", "v", {}, world.now);
  request.acks = acks;
  request.topic_data[0].partition_data[0].index = index;
  const int leader = std::max(world.cluster.partition("state", index)->leader_id, 1);
  world.send(world.cluster.connect(leader, "127.0.0.1"), request, 9);
}

void delete_from(ClusterFixture& world, int index) {
  DeleteRecordsRequest request;
  request.topics.push_back({"state", {{index, -1, {}}}, {}});
  request.timeout_ms = 2'000;
  const int leader = std::max(world.cluster.partition("state", index)->leader_id, 1);
  world.send(world.cluster.connect(leader, "127.0.0.1"), request, 2);
}

void act(ClusterFixture& world, Random& random) {
  Cluster& cluster = world.cluster;
  const int broker = 1 + static_cast<int>(random.below(3));
  const int index = static_cast<int>(random.below(partition_count));
  const std::uint64_t action = random.below(40);
  if (action < 10) write_to(world, index, action < 7 ? std::int16_t{-1} : std::int16_t{1});
  if (action == 10) delete_from(world, index);
  if (action == 11) cluster.crash(broker, sim::Unsynced::lost, world.now);
  if (action == 12) cluster.pause(broker, world.now);
  if (action == 13)
    cluster.cut(sim::Party::broker(broker), sim::Party::broker(broker % 3 + 1), world.now);
  if (action == 14) (void)cluster.elect("state", index, Election::clean, broker, world.now);
  if (action == 15)
    cluster.faults().add({.action = sim::FaultAction::lose_reply,
                          .api_key = ApiKey::fetch,
                          .client_id = client_id_of(Purpose::replication, broker)});
  if (action >= 16 && action < 19) cluster.end_faults(world.now);
  const std::uint64_t pause_ms_max = random.below(4) == 0 ? 5'000 : 6;
  world.advance(milliseconds(static_cast<std::int64_t>(random.below(pause_ms_max))));
}

// Where each replica's log begins and ends, and its high watermark.
std::vector<std::int64_t> replica_offsets(const Cluster& cluster) {
  std::vector<std::int64_t> offsets;
  for (const int id : cluster.broker_ids())
    for (const auto& [partition, replica] : cluster.world().replicas(id).all())
      offsets.insert(offsets.end(), {replica.log.log_start_offset(), replica.log.high_watermark(),
                                     replica.log.log_end_offset()});
  return offsets;
}

struct ByteCounter : sim::Observer {
  void on_message(const sim::Message& message, const sim::Party&, const sim::Party&,
                  sim::Delivery) override {
    bytes += message.frame.size();
  }
  void on_progress() override {}
  void on_event(const std::string&) override {}
  std::size_t bytes = 0;
};

std::size_t bytes_for_a_write(int idle_count) {
  ClusterFixture world(settings_with(idle_count, true));
  world.advance(std::chrono::seconds(2));
  ByteCounter counter;
  world.cluster.observe(&counter);
  write_to(world, 0);
  world.advance(std::chrono::seconds(2));
  world.cluster.observe(nullptr);
  REQUIRE(state_of(world).high_watermark == 1);
  return counter.bytes;
}

void create_or_delete(ClusterFixture& world, const std::string& name) {
  const ConnectionId connection = world.cluster.connect(1, "127.0.0.1");
  if (world.cluster.partition(name, 0)) {
    DeleteTopicsRequest request;
    request.topic_names = {name};
    request.timeout_ms = 2'000;
    world.send(connection, request, 4);
    return;
  }
  CreateTopicsRequest request;
  auto& topic = request.topics.emplace_back();
  topic.name = name;
  topic.num_partitions = 2;
  topic.replication_factor = 3;
  request.timeout_ms = 2'000;
  world.send(connection, request, 5);
}

TEST_CASE("Followers hold their leader's records while topics come and go", "[minibroker][idle]") {
  std::int64_t records = 0;
  for (std::uint64_t seed = 0; seed < 40; seed += tests::stride()) {
    CAPTURE(seed);
    ClusterFixture world(settings_with(3, true));
    Random random(seed);
    for (int step = 0; step < 200; ++step) {
      const std::string name(1, static_cast<char>('a' + random.below(3)));
      if (random.below(3) == 0)
        create_or_delete(world, name);
      else
        world.send(world.cluster.connect(1, "127.0.0.1"),
                   produce_request(name, std::to_string(step), {}, world.now), 9);
      world.advance(milliseconds(static_cast<std::int64_t>(random.below(seed % 2 == 0 ? 4 : 400))));
      if (step % 20 != 19) continue;
      world.advance(std::chrono::seconds(2));
      for (const auto& [partition, led] : world.cluster.world().replicas(1).all())
        for (const int id : {2, 3}) {
          const PartitionLog& log = world.cluster.world().replicas(id).all().at(partition).log;
          REQUIRE(log.high_watermark() == led.log.log_end_offset());
          REQUIRE(log.summarize(all_offsets) == led.log.summarize(all_offsets));
          records += log.high_watermark();
        }
    }
  }
  CHECK(records > 20);
}

TEST_CASE("Brokers exchange as many bytes for a new topic beside 300 idle partitions as beside 3",
          "[minibroker][idle]") {
  const auto bytes_beside = [](int idle_count) {
    ClusterFixture world(settings_with(idle_count, true));
    world.advance(std::chrono::seconds(2));
    ByteCounter counter;
    world.cluster.observe(&counter);
    for (const bool exists : {true, false}) {
      create_or_delete(world, "new");
      world.advance(std::chrono::seconds(2));
      REQUIRE(world.cluster.partition("new", 0).has_value() == exists);
    }
    world.cluster.observe(nullptr);
    return counter.bytes;
  };
  CHECK(bytes_beside(300) == bytes_beside(3));
}

TEST_CASE("A topic with too many partitions is refused before it takes memory", "[minibroker]") {
  Controller controller(settings_of(1));
  CHECK(controller.create_topic({"t", 604'800'000}, false).error == ErrorCode::invalid_partitions);
  REQUIRE(controller.create_topic({"t", 1}, false).error == ErrorCode::none);
  quota::MutationQuota quota = controller.mutation_quota("", "", false, {});
  CHECK(controller.create_partitions("t", topic_partitions_max + 1, {}, false, quota).error ==
        ErrorCode::invalid_partitions);
}

TEST_CASE("Skipping idle partitions changes no log, ISR or response, and no time",
          "[minibroker][idle]") {
  std::size_t heard = 0;
  for (std::uint64_t seed = 0; seed < 60; seed += 3 * tests::stride() - 2) {
    ClusterFixture skipping(settings_with(3, true));
    ClusterFixture reading(settings_with(3, false));
    SessionReader one(seed % 2 == 0 ? 12 : 16);
    SessionReader other = one;
    Random dice(seed);
    Random same_dice(seed);
    for (int step = 0; step < 150; ++step) {
      INFO("seed " << seed << ", step " << step);
      act(skipping, dice);
      act(reading, same_dice);
      one.poll(skipping);
      other.poll(reading);
      REQUIRE(skipping.cluster.partitions() == reading.cluster.partitions());
      REQUIRE(replica_offsets(skipping.cluster) == replica_offsets(reading.cluster));
      REQUIRE(one.heard == other.heard);
    }
    heard += one.heard.size();
  }
  CHECK(heard > 100);
}

TEST_CASE("Brokers exchange as many bytes for a write beside 300 idle partitions as beside 3",
          "[minibroker][idle]") {
  CHECK(bytes_for_a_write(300) == bytes_for_a_write(3));
}

TEST_CASE("A follower that was idle for long stays in the ISR at the next write",
          "[minibroker][idle]") {
  ClusterFixture world(settings_with(3, true));
  world.advance(std::chrono::seconds(10));
  world.cluster.pause(3, world.now);
  write_to(world, 0, 1);
  world.advance(std::chrono::seconds(3));
  CHECK(state_of(world).in_sync_replicas == std::vector{1, 2, 3});
  world.advance(std::chrono::seconds(2));
  CHECK(state_of(world).in_sync_replicas == std::vector{1, 2});
}

TEST_CASE("Replication goes on after duplicated fetches, and without session slots",
          "[minibroker][idle]") {
  ClusterSettings settings = settings_with(3, true);
  settings.max_incremental_fetch_session_cache_slots = GENERATE(0, 1, 1000);
  ClusterFixture world(settings);
  world.advance(std::chrono::seconds(2));
  world.cluster.faults().add(
      {.action = sim::FaultAction::duplicate, .api_key = ApiKey::fetch, .count = 9});
  for (int record = 0; record < 5; ++record) {
    write_to(world, 0);
    world.advance(std::chrono::seconds(2));
  }
  CHECK(state_of(world).high_watermark == 5);
  CHECK(state_of(world).in_sync_replicas == std::vector{1, 2, 3});
}

TEST_CASE("The replicas of a partition share the memory of its batches", "[minibroker][memory]") {
  ClusterFixture world(settings_with(3, GENERATE(false, true)));
  for (const int leader : {1, 2, 1}) {
    (void)world.cluster.elect("state", 0, Election::clean, leader, world.now);
    write_to(world, 0);
    world.advance(std::chrono::seconds(1));
  }
  const auto batches_on = [&](int id) -> const BatchStore& {
    return world.cluster.world().replicas(id).all().at({"state", 0}).log.batches();
  };
  for (const int id : {2, 3}) {
    for (std::size_t index = 0; index < 3; ++index)
      CHECK(batches_on(id).bytes(index).data() == batches_on(1).bytes(index).data());
    CHECK(open_batches(batches_on(id).range(0, 3)).value().size() == 3);
  }
}

}  // namespace fencepost::minibroker::idle_partitions
