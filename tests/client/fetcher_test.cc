// Fetching by leader, against simulated brokers in virtual time.
#include "client/consumer/fetcher.h"

#include "client/consumer/record_cursor.h"
#include "protocol/messages/alter_client_quotas.h"
#include "protocol/messages/produce.h"
#include "tests/catch.h"
#include "tests/client/world.h"
#include "tests/simulated_cluster.h"

using namespace fencepost;
using namespace fencepost::client;
using protocol::ApiKey;
using protocol::CompressionType;
using protocol::ErrorCode;
using std::chrono::seconds;

namespace {

using Values = std::vector<std::string>;

Task<void> shut_down_fetcher(Fetcher& fetcher) {
  co_await fetcher.shut_down();
  co_return Result<void>();
}

minibroker::ClusterSettings with_log(int partitions, const std::string& release = "4.4",
                                     int brokers = 1) {
  minibroker::ClusterSettings settings = tests::settings_of(release, brokers, milliseconds(1));
  settings.topics.push_back({"log", partitions, brokers});
  return settings;
}

// Counts the Fetch requests and the connections of a client.
struct CountingTransport : Transport {
  struct Counted : Channel {
    Counted(std::unique_ptr<Channel> opened, CountingTransport& owner)
        : channel(std::move(opened)), counts(owner) {}
    Task<void> send(Frame frame) override {
      const auto key = static_cast<ApiKey>(load_big_endian<std::int16_t>(frame.flatten().data()));
      ++counts.requests[key];
      if (key == ApiKey::fetch) counts.last_fetch_bytes = frame.size();
      return channel->send(std::move(frame));
    }
    Task<SharedBytes> receive() override { return channel->receive(); }
    void close() override { channel->close(); }
    std::unique_ptr<Channel> channel;
    CountingTransport& counts;
  };

  explicit CountingTransport(Transport& used) : network(used) {}
  Task<std::unique_ptr<Channel>> connect(std::string host, int port) override {
    Result<std::unique_ptr<Channel>> opened = co_await network.connect(std::move(host), port);
    if (!opened) co_return opened.error();
    ++connections;
    std::unique_ptr<Channel> counted = std::make_unique<Counted>(std::move(*opened), *this);
    co_return counted;
  }

  Transport& network;
  int connections = 0;
  std::map<ApiKey, int> requests;
  std::size_t last_fetch_bytes = 0;
};

// The topic "log", and a fetcher on a cluster client of its own.
struct FetcherWorld : tests::SimulatedCluster {
  explicit FetcherWorld(minibroker::ClusterSettings settings, FetcherOptions options = {})
      : SimulatedCluster(std::move(settings)),
        counts(world->network()),
        reader(counts, world->clock(), world->bootstrap()),
        fetcher(world->io().get_executor(), reader, std::move(options)) {
    reader.set_warning_handler([this](const std::string& text) { warnings.push_back(text); });
  }

  PartitionStream& open(int index, std::int64_t offset = 0, std::int32_t leader_epoch = -1) {
    streams.push_back(std::make_unique<PartitionStream>(fetcher, TopicPartition{"log", index}));
    streams.back()->seek(offset, leader_epoch);
    return *streams.back();
  }
  void write(int index, const Values& values, CompressionType codec = CompressionType::none) {
    std::vector<protocol::NewRecord> records;
    for (const std::string& value : values) records.push_back(tests::record("k", value));
    protocol::ProduceRequest request;
    request.acks = -1;
    request.timeout_ms = 30'000;
    auto& topic = request.topic_data.emplace_back();
    topic.name = "log";
    auto& data = topic.partition_data.emplace_back();
    data.index = index;
    data.records = protocol::Records{protocol::build_batch({.compression = codec}, records)};
    const auto response =
        run(client.call_leader({"log", index}, request, {.version_max = 9, .fresh_lookup = true}));
    REQUIRE(response.value().responses.at(0).partition_responses.at(0).error_code ==
            ErrorCode::none);
  }
  Result<Fetched> poll(PartitionStream& stream, Duration wait = seconds(1)) {
    return run(stream.poll(now() + wait));
  }
  // Polls until the stream has reached the offset, for at most a minute.
  Values read(PartitionStream& stream, std::int64_t end) {
    Values values;
    for (const Instant limit = now() + seconds(60); stream.position() < end && now() < limit;) {
      if (!poll(stream)) continue;
      while (const protocol::Record* it = stream.next()) values.emplace_back(it->value->text());
      buffered_bytes_max = std::max(buffered_bytes_max, fetcher.buffered_bytes());
    }
    return values;
  }

  CountingTransport counts;
  ClusterClient reader;
  Fetcher fetcher;
  std::vector<std::unique_ptr<PartitionStream>> streams;
  Values warnings;
  std::size_t buffered_bytes_max = 0;
};

}  // namespace

TEST_CASE("A stream hands out committed records, and moves past aborted ones", "[fetcher]") {
  FetcherWorld world(with_log(1, GENERATE("2.8", "4.4")));
  TransactionalProducerOptions options;
  options.transactional_id = "t";
  TransactionalProducer producer(world.world->io().get_executor(), world.client, options);
  REQUIRE(world.run(producer.init()).ok());
  for (const char* value : {"aborted", "committed", "aborted"}) {
    REQUIRE(world.run(producer.begin()).ok());
    producer.append({"log", 0}, tests::record("k", value));
    REQUIRE(world.run(producer.flush()).ok());
    REQUIRE(world.run(value[0] == 'c' ? producer.commit() : producer.abort()).ok());
  }
  world.world->advance(seconds(1));
  PartitionStream& stream = world.open(0);
  CHECK(world.poll(stream).value().last_stable_offset == 6);
  CHECK(stream.next()->value->text() == "committed");
  CHECK(stream.position() == 3);
  CHECK_FALSE(stream.is_caught_up());
  CHECK(stream.next() == nullptr);
  CHECK(stream.position() == 6);
  CHECK(stream.is_caught_up());
}

TEST_CASE("A seek drops what was buffered, also into the middle of a batch", "[fetcher]") {
  FetcherWorld world(with_log(1));
  world.write(0, {"a", "b", "c"}, GENERATE(CompressionType::none, CompressionType::zstd));
  PartitionStream& stream = world.open(0);
  REQUIRE(world.poll(stream).ok());
  CHECK(stream.next()->offset == 0);
  stream.seek(2);
  CHECK(world.fetcher.buffered_bytes() == 0);
  CHECK(world.read(stream, 3) == Values{"c"});
}

TEST_CASE("A new stream at an unchanged offset still gets its watermarks", "[fetcher]") {
  FetcherWorld world(with_log(1));
  world.write(0, {"a"});
  world.read(world.open(0), 1);
  world.world->advance(seconds(1));
  world.streams.clear();
  PartitionStream& stream = world.open(0, 1);
  CHECK(world.poll(stream).value().high_watermark == 1);
  CHECK(stream.is_caught_up());
}

TEST_CASE("Two streams can read one partition", "[fetcher]") {
  FetcherWorld world(with_log(1));
  world.write(0, {"a", "b"});
  PartitionStream& first = world.open(0);
  CHECK(world.read(world.open(0, 1), 2) == Values{"b"});
  CHECK(world.read(first, 2) == Values{"a", "b"});
}

TEST_CASE("Idle streams share a connection and a small Fetch, and are not woken", "[fetcher]") {
  FetcherWorld world(with_log(100));
  for (int index = 0; index < 100; ++index) world.open(index, 0, 0);
  for (const auto& stream : world.streams) REQUIRE(world.poll(*stream).ok());
  CHECK(world.counts.connections == 2);
  CHECK(world.counts.requests[ApiKey::metadata] <= 5);
  CHECK(world.counts.requests[ApiKey::offset_for_leader_epoch] <= 5);
  const Instant begin = world.now();
  world.counts.requests.clear();
  CHECK(world.poll(*world.streams[0], seconds(10)).ok());
  CHECK(world.now() == begin + seconds(10));
  CHECK(world.counts.requests[ApiKey::fetch] < 110);
  CHECK(world.counts.last_fetch_bytes < 60);
  CHECK(world.streams[99]->is_caught_up());
}

TEST_CASE("A wake ends the current or the next poll, once", "[fetcher]") {
  FetcherWorld world(with_log(1));
  PartitionStream stream(world.fetcher, {"log", 0});
  const Instant begin = world.now();
  const auto pending = world.start(stream.poll(begin + seconds(9)));
  world.world->advance(seconds(1));
  stream.wake();
  CHECK(world.finish(pending).ok());
  stream.wake();
  CHECK(world.poll(stream).ok());
  CHECK(world.now() == begin + seconds(1));
  CHECK(world.poll(stream).ok());
  CHECK(world.now() == begin + seconds(2));
  CHECK(world.counts.connections == 0);
}

TEST_CASE("A long poll for idle partitions does not hold up a busy one", "[fetcher]") {
  FetcherWorld world(with_log(2), {.max_wait = seconds(20), .partition_bytes_max = 100});
  for (int i = 0; i < 30; ++i) world.write(1, {std::string(100, 'x')});
  world.open(0);
  world.world->advance(seconds(45));
  const Instant begin = world.now();
  PartitionStream& busy = world.open(1);
  world.world->advance(milliseconds(300));
  CHECK(world.fetcher.buffered_bytes() > 0);
  CHECK(world.read(busy, 30).size() == 30);
  CHECK(world.now() - begin < seconds(1));
}

TEST_CASE("A small response limit serves all partitions in turn", "[fetcher]") {
  minibroker::ClusterSettings settings = with_log(3);
  settings.max_incremental_fetch_session_cache_slots = GENERATE(0, 10);
  FetcherWorld world(settings, {.response_bytes_max = 1});
  for (int i = 0; i < 30; ++i) world.write(i % 3, {"v"});
  for (int index = 0; index < 3; ++index) world.open(index);
  world.read(*world.streams[2], 1);
  CHECK(world.counts.requests[ApiKey::fetch] <= 5);
}

TEST_CASE("Streams that are never polled neither exceed the budget nor starve others",
          "[fetcher]") {
  constexpr std::size_t budget = 20'000;
  FetcherWorld world(with_log(30), {.buffered_bytes_max = budget});
  for (int i = 0; i < 30 * 5; ++i) world.write(i % 30, {std::string(2000, 'x')});
  for (int index = 1; index < 30; ++index) world.open(index);
  world.world->advance(seconds(10));
  CHECK(world.fetcher.buffered_bytes() > budget / 2);
  const Instant begin = world.now();
  CHECK(world.read(world.open(0), 5).size() == 5);
  CHECK(world.now() - begin < seconds(2));
  CHECK(world.buffered_bytes_max <= budget);
  for (const auto& stream : world.streams) {
    world.read(*stream, 5);
    CHECK(stream->position() == 5);
  }
  CHECK(world.fetcher.buffered_bytes() == 0);
}

// Streams leave the session while their buffers are full, or while another has the overdraft. An
// empty poll would cost a stream its next overdraft, which goes only to one that is polling.
TEST_CASE("A stream with a backlog has no empty poll when it returns to the fetch session",
          "[fetcher]") {
  const std::size_t budget = GENERATE(as<std::size_t>(), 1'000, 5'000);
  FetcherWorld world(with_log(3), {.response_bytes_max = 1, .buffered_bytes_max = budget});
  for (int i = 0; i < 3 * 10; ++i) world.write(i % 3, {std::string(2000, 'x')});
  for (int index = 0; index < 3; ++index) world.open(index);
  for (const auto& stream : world.streams) world.read(*stream, 1);
  for (int round = 0; round < 5; ++round)
    for (const auto& stream : world.streams) {
      REQUIRE(world.poll(*stream, seconds(10)).ok());
      REQUIRE(stream->next() != nullptr);
      REQUIRE(stream->next() == nullptr);
    }
}

TEST_CASE("A second batch beyond the budget is decompressed only after the first", "[fetcher]") {
  FetcherWorld world(with_log(2), {.buffered_bytes_max = 50'000});
  for (int index = 0; index < 2; ++index)
    world.write(index, {std::string(100'000, 'x')}, CompressionType::zstd);
  PartitionStream& first = world.open(0);
  PartitionStream& second = world.open(1);
  REQUIRE(world.poll(first).ok());
  const protocol::Record* held = first.next();
  REQUIRE(world.poll(second, milliseconds(500)).ok());
  CHECK(second.next() == nullptr);
  CHECK(world.fetcher.buffered_bytes() < 110'000);
  const bool is_released = GENERATE(true, false);
  const Instant begin = world.now();
  if (is_released) CHECK(first.next() == nullptr);
  CHECK(world.read(second, 1).size() == 1);
  CHECK(world.now() - begin == (is_released ? Duration() : milliseconds(500)));
  if (!is_released) CHECK(held->value->text() == std::string(100'000, 'x'));
}

TEST_CASE("A quota slows a stream down, is reported, and is no error", "[fetcher]") {
  FetcherWorld world(with_log(1));
  for (int i = 0; i < 40; ++i) world.write(0, {std::string(5000, 'x')});
  protocol::AlterClientQuotasRequest request;
  auto& entry = request.entries.emplace_back();
  entry.entity.emplace_back().entity_type = "client-id";
  entry.entity.back().entity_name = "fencepost";
  entry.ops.emplace_back().key = "consumer_byte_rate";
  entry.ops.back().value = 8000;
  REQUIRE(world.run(world.client.call_any(request)).ok());
  world.world->advance(seconds(1));
  const Instant begin = world.now();
  PartitionStream& stream = world.open(0);
  while (stream.position() < 40 && world.now() < begin + seconds(60)) {
    REQUIRE(world.poll(stream).value().error_code == ErrorCode::none);
    while (stream.next() != nullptr) continue;
  }
  CHECK(stream.position() == 40);
  CHECK(world.now() - begin > seconds(10));
  CHECK(world.warnings.at(0).find("throttles this client") != std::string::npos);
}

TEST_CASE("A stream is not caught up while its leader is down, and then continues", "[fetcher]") {
  FetcherWorld world(with_log(1));
  world.write(0, {"a"});
  PartitionStream& stream = world.open(0);
  world.read(stream, 1);
  CHECK(stream.is_caught_up());
  world.brokers().crash(1, minibroker::sim::Unsynced::kept, world.now());
  int errors = 0;
  for (const Instant end = world.now() + seconds(20); world.now() < end;)
    if (!world.poll(stream)) ++errors;
  CHECK_FALSE(stream.is_caught_up());
  CHECK((errors > 10 && errors < 50));
  REQUIRE(world.warnings.size() == 1);
  CHECK(world.warnings[0].starts_with("Fetch of log-0 keeps failing"));
  world.brokers().restart(1, world.now());
  world.world->advance(seconds(10));
  world.write(0, {"b"});
  CHECK(world.read(stream, 2) == Values{"b"});
}

TEST_CASE("A stream follows an election, and validates its position there", "[fetcher]") {
  FetcherWorld world(with_log(1, GENERATE("2.8", "4.4"), 2));
  world.write(0, {"a"});
  PartitionStream& stream = world.open(0);
  world.read(stream, 1);
  const int other = 3 - world.partition("log", 0).leader_id;
  REQUIRE(world.brokers().elect("log", 0, minibroker::Election::clean, other, world.now()) ==
          ErrorCode::none);
  world.world->advance(seconds(1));
  world.write(0, {"b"});
  CHECK(world.read(stream, 2) == Values{"b"});
  CHECK(world.counts.requests[ApiKey::offset_for_leader_epoch] == 1);
  CHECK(stream.leader_epoch() == 1);
}

TEST_CASE("A stream reports a truncation or a recreated topic until the next seek", "[fetcher]") {
  FetcherWorld world(with_log(1));
  world.write(0, {"a"});
  const bool is_recreated = GENERATE(true, false);
  PartitionStream& stream = world.open(0, is_recreated ? 1 : 5, 0);
  if (is_recreated) stream.expect_topic(Uuid{{9}});
  const Truncation expected = is_recreated ? Truncation{1, 0} : Truncation{5, 0, 1, 0};
  for (int i = 0; i < 2; ++i) CHECK(world.poll(stream).value().truncation == expected);
  stream.seek(0);
  CHECK(world.read(stream, 1) == Values{"a"});
}

TEST_CASE("A stream does not read a leader that is older than its position", "[fetcher]") {
  FetcherWorld world(with_log(1));
  const Uuid topic_id = world.run(world.reader.find_leader({"log", 0})).value().topic_id;
  PartitionStream& stream = world.open(0, 5, 3);
  stream.expect_topic(topic_id);
  CHECK(world.poll(stream).error().kind == ErrorKind::stalled);
  CHECK(world.counts.requests[ApiKey::fetch] == 0);
}

TEST_CASE("A shutdown does not wait for a broker that hangs", "[fetcher]") {
  FetcherWorld world(with_log(1));
  if (GENERATE(true, false)) REQUIRE(world.poll(world.open(0)).ok());
  world.brokers().pause(1, world.now());
  PartitionStream& stream = world.open(0);
  const auto pending = world.start(stream.poll(world.now() + seconds(60)));
  world.world->advance(seconds(1));
  const Instant begin = world.now();
  CHECK(world.run(shut_down_fetcher(world.fetcher)).ok());
  CHECK(world.finish(pending).error().kind == ErrorKind::closed);
  CHECK(world.now() - begin <= milliseconds(100));
  CHECK(world.reader.is_idle());
}

namespace {

// A scripted leader of in-0 that answers every Fetch with these records.
void serve_records(World& world, const SharedBytes& bytes) {
  world.serve_topic("in", 1);
  world.broker.on<protocol::FetchRequest>([bytes](const protocol::FetchRequest& request, int) {
    protocol::FetchResponse response;
    auto& topic = response.responses.emplace_back();
    topic.topic_id = Uuid{{7}};
    auto& partition = topic.partitions.emplace_back();
    if (request.topics.at(0).partitions.at(0).fetch_offset == 0)
      partition.records = protocol::Records{bytes};
    return std::optional(response);
  });
}

}  // namespace

TEST_CASE("A record that cannot be decoded is reported after the good ones", "[fetcher]") {
  const SharedBytes good = protocol::build_batch({}, {tests::record("k", "a")});
  ByteVector bad(good.view().begin(), good.view().end());
  store_big_endian(&bad[57], std::int32_t{2});  // the record count
  protocol::place(bad, {0, 0, 1});
  World world;
  serve_records(world, SharedBytes(bad));
  Fetcher fetcher(world.io.get_executor(), world.cluster);
  PartitionStream stream(fetcher, {"in", 0});
  stream.seek(0);
  const Instant deadline = world.clock.now() + seconds(1);
  REQUIRE(world.run(stream.poll(deadline)).ok());
  CHECK(stream.next()->value->text() == "a");
  CHECK(stream.next() == nullptr);
  for (int i = 0; i < 2; ++i)
    CHECK(world.run(stream.poll(deadline)).error().text.starts_with("the batch at offset 0"));
}

TEST_CASE("A stream leaves a leader that newer metadata has replaced", "[fetcher]") {
  World world;
  serve_records(world, SharedBytes());
  Fetcher fetcher(world.io.get_executor(), world.cluster);
  PartitionStream stream(fetcher, {"in", 0});
  stream.seek(0);
  REQUIRE(world.run(stream.poll(world.clock.now() + seconds(1))).ok());
  protocol::MetadataResponse moved = world.run(world.cluster.refresh_metadata({{"in"}})).value();
  moved.brokers.at(0).host = "c";
  world.broker.on<protocol::MetadataRequest>([moved](const auto&, int) { return moved; });
  REQUIRE(world.run(world.cluster.refresh_metadata({{"in"}})).ok());
  for (int i = 0; i < 2; ++i) REQUIRE(world.run(stream.poll(world.clock.now() + seconds(1))).ok());
  CHECK(world.broker.received.back().address == "c:1");
}

TEST_CASE("A record cursor decodes what RecordBatchView does", "[fetcher]") {
  std::vector<protocol::NewRecord> records(4, tests::record("k", "v"));
  records[0].headers = {{"first", std::nullopt}, {std::string(200, 'h'), records[0].value}};
  records[1].key.reset();
  records[2].headers = {{"", SharedBytes()}};
  records[3].value.reset();
  protocol::RecordBatchOptions options{.base_offset = 7, .partition_leader_epoch = 2};
  options.compression = GENERATE(CompressionType::none, CompressionType::lz4);
  const auto batch = protocol::RecordBatchView::open(protocol::build_batch(options, records));
  RecordCursor cursor;
  CHECK(cursor.open(*batch, nullptr, 9).ok() == (options.compression == CompressionType::none));
  REQUIRE(cursor.open(*batch).ok());
  std::vector<protocol::Record> decoded;
  while (const protocol::Record* it = cursor.next()) decoded.push_back(owning_copy(*it));
  CHECK(cursor.close().ok());
  CHECK(decoded == batch->records().value());
}
