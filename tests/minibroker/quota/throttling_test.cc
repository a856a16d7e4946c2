// What quotas do to clients. A quota of 1000 a second allows 10,000 at once, with the default
// windows: each one above that is a millisecond of quiet.
#include "protocol/messages/api_versions.h"
#include "protocol/messages/create_partitions.h"
#include "protocol/messages/create_topics.h"
#include "protocol/messages/delete_topics.h"
#include "protocol/messages/fetch.h"
#include "protocol/messages/metadata.h"
#include "protocol/messages/produce.h"
#include "tests/minibroker/quota/quota_fixture.h"

#include "tests/catch.h"

namespace fencepost::minibroker {
namespace {

using namespace protocol;

const QuotaEntity this_client{{"client-id", "test"}};
const QuotaEntity this_user{{"user", "ANONYMOUS"}};
const QuotaEntity this_address{{"ip", "127.0.0.1"}};

struct ThrottlingFixture : QuotaFixture {
  explicit ThrottlingFixture(const QuotaEntity& entity = this_client, const char* key = nullptr,
                             double value = 0) {
    if (key != nullptr) CHECK(set(entity, key, value).empty());
  }

  static ProduceRequest producing(std::size_t value_bytes) {
    return produce_request("state", std::string(value_bytes, 'v'));
  }
  std::int32_t produce(std::size_t value_bytes) {
    const ProduceResponse answer = call(1, producing(value_bytes), 9);
    CHECK(error_of(answer) == ErrorCode::none);
    return answer.throttle_time_ms;
  }
  // The bytes of a request by which Kafka measures: all but the length in front.
  static std::int32_t size_of(const ProduceRequest& request) {
    constexpr std::size_t header_size = 15;
    return static_cast<std::int32_t>(header_size +
                                     Codec<ProduceRequest>::encode(request, 9).value().size());
  }

  FetchResponse fetch(std::int32_t session_id, std::int32_t session_epoch, std::int64_t offset) {
    FetchRequest request;
    request.session_id = session_id;
    request.session_epoch = session_epoch;
    request.max_bytes = 1 << 20;
    auto& wanted = request.topics.emplace_back();
    wanted.topic = "state";
    auto& partition = wanted.partitions.emplace_back();
    partition.fetch_offset = offset;
    partition.partition_max_bytes = 1;
    return call(1, request, 12);
  }

  CreateTopicsResponse create(const std::string& name, int partition_count, int version) {
    CreateTopicsRequest request;
    auto& topic = request.topics.emplace_back();
    topic.name = name;
    topic.num_partitions = partition_count;
    topic.replication_factor = 1;
    return call(1, request, version);
  }

  // How long the broker takes to answer the next request on its connection.
  Duration next_answer_after() {
    const Instant asked = now;
    call(1, ApiVersionsRequest{}, 0);
    return now - asked;
  }
};

}  // namespace

TEST_CASE("A producer above its quota is told to be quiet, and muted for so long", "[quotas]") {
  ThrottlingFixture fixture(this_client, "producer_byte_rate", 1000);
  CHECK(fixture.produce(5'000) == 0);
  CHECK(fixture.next_answer_after() < milliseconds(5));
  const std::int32_t bytes = ThrottlingFixture::size_of(ThrottlingFixture::producing(5'000)) +
                             ThrottlingFixture::size_of(ThrottlingFixture::producing(7'000));
  const std::int32_t throttle_time_ms = fixture.produce(7'000);
  // Some milliseconds have passed since the first window began.
  CHECK(throttle_time_ms > bytes - 10'000 - 10);
  CHECK(throttle_time_ms <= bytes - 10'000);

  const ConnectionId other = fixture.cluster.connect(1, "127.0.0.1");
  const std::int32_t asked = fixture.send(other, ApiVersionsRequest{}, 0);
  fixture.settle();
  CHECK(fixture.is_answered(asked));
  const Duration quiet = fixture.next_answer_after();
  CHECK(quiet > milliseconds(throttle_time_ms - 10));
  CHECK(quiet < milliseconds(throttle_time_ms + 10));
}

TEST_CASE("A producer that wants no answers is muted as well", "[quotas]") {
  ThrottlingFixture fixture(this_client, "producer_byte_rate", 1000);
  ProduceRequest request = ThrottlingFixture::producing(11'000);
  request.acks = 0;
  fixture.send(fixture.to(1), request, 9);
  fixture.settle();
  CHECK(fixture.next_answer_after() > milliseconds(1000));
}

TEST_CASE("Who has no quota, or none any more, is not throttled", "[quotas]") {
  ThrottlingFixture fixture({{"client-id", "another"}}, "producer_byte_rate", 1);
  CHECK(fixture.produce(20'000) == 0);
  CHECK(fixture.set(this_user, "producer_byte_rate", 1000).empty());
  CHECK(fixture.produce(20'000) > 0);
  fixture.remove(this_user, "producer_byte_rate");
  CHECK(fixture.produce(20'000) == 0);
}

TEST_CASE("The windows of quotas can be configured", "[quotas]") {
  ClusterSettings settings = settings_of(1);
  settings.quota_window_num = 2;
  settings.quota_window_size_seconds = 100;
  ThrottlingFixture fixture;
  static_cast<ClusterFixture&>(fixture) = ClusterFixture(settings);
  CHECK(fixture.set(this_client, "producer_byte_rate", 1000).empty());
  CHECK(fixture.produce(90'000) == 0);
  CHECK(fixture.produce(20'000) > 0);
}

TEST_CASE("A consumer above its quota gets nothing, and the same later", "[quotas]") {
  ThrottlingFixture fixture;
  CHECK(fixture.produce(8'000) == 0);
  CHECK(fixture.produce(8'000) == 0);
  CHECK(fixture.set(this_client, "consumer_byte_rate", 1000).empty());
  const FetchResponse opened = fixture.fetch(0, 0, 0);
  CHECK(opened.throttle_time_ms == 0);
  CHECK(opened.responses.size() == 1);

  FetchResponse answer = fixture.fetch(opened.session_id, 1, 1);
  CHECK(answer.throttle_time_ms > 6'000);
  CHECK(answer.throttle_time_ms < 7'000);
  CHECK(answer.responses.empty());
  CHECK(answer.error_code == ErrorCode::none);
  CHECK(answer.session_id == opened.session_id);
  CHECK(fixture.next_answer_after() > milliseconds(6'000));

  fixture.advance(std::chrono::seconds(11));
  answer = fixture.fetch(opened.session_id, 2, 1);
  CHECK(answer.throttle_time_ms == 0);
  CHECK(answer.responses.size() == 1);
}

TEST_CASE("A throttled answer says nothing to its session", "[quotas]") {
  ThrottlingFixture fixture;
  const std::int32_t session_id = fixture.fetch(0, 0, 0).session_id;
  CHECK(fixture.produce(100) == 0);
  CHECK(fixture.set(this_client, "consumer_byte_rate", 1).empty());
  // Only the high watermark is news: what is asked for is the end of the log.
  CHECK(fixture.fetch(session_id, 1, 1).throttle_time_ms > 0);
  fixture.remove(this_client, "consumer_byte_rate");
  const FetchResponse answer = fixture.fetch(session_id, 2, 1);
  REQUIRE(answer.responses.size() == 1);
  CHECK(answer.responses[0].partitions.at(0).high_watermark == 1);
}

TEST_CASE("A consumer is not given more at a time than it could ever have", "[quotas]") {
  ThrottlingFixture fixture;
  for (int i = 0; i < 4; ++i) CHECK(fixture.produce(4'000) == 0);
  CHECK(fixture.set(this_client, "consumer_byte_rate", 1000).empty());
  FetchRequest request;
  request.session_epoch = -1;
  request.max_bytes = 1 << 20;
  auto& partition = request.topics.emplace_back().partitions.emplace_back();
  request.topics[0].topic = "state";
  partition.partition_max_bytes = 1 << 20;
  // With what is around the records, it is a little too much at first.
  const std::int32_t throttle_time_ms = fixture.call(1, request, 12).throttle_time_ms;
  CHECK(throttle_time_ms > 0);
  CHECK(throttle_time_ms < 100);
  const FetchResponse answer = fixture.call(1, request, 12);
  CHECK(answer.throttle_time_ms == 0);
  REQUIRE(answer.responses.size() == 1);
  CHECK(answer.responses[0].partitions.at(0).records->bytes.size() == 10'000);
}

TEST_CASE("Who has created too many partitions is refused, or told to be quiet", "[quotas]") {
  // The bucket holds eleven.
  ThrottlingFixture fixture(this_client, "controller_mutation_rate", 1);
  CHECK(fixture.create("large", 20, 7).throttle_time_ms == 0);
  const CreateTopicsResponse refused = fixture.create("strict", 1, 6);
  CHECK(refused.topics.at(0).error_code == ErrorCode::throttling_quota_exceeded);
  CHECK_FALSE(refused.topics.at(0).error_message);
  CHECK(refused.throttle_time_ms > 8'900);
  CHECK(refused.throttle_time_ms <= 9'000);
  CHECK(fixture.next_answer_after() > milliseconds(8'900));
  CHECK(fixture.create("later", 1, 7).topics.at(0).error_code == ErrorCode::none);

  const CreateTopicsResponse allowed = fixture.create("lenient", 1, 5);
  CHECK(allowed.topics.at(0).error_code == ErrorCode::none);
  CHECK(allowed.throttle_time_ms > 1'900);
}

TEST_CASE("A client that has been quiet for as long as he was told is not refused again",
          "[quotas]") {
  ThrottlingFixture fixture(this_client, "controller_mutation_rate", 7);
  CHECK(fixture.create("large", 100, 7).throttle_time_ms == 0);
  for (int i = 0; i < 20; ++i) {
    CHECK(fixture.create("lenient-" + std::to_string(i), 3 + i, 5).throttle_time_ms > 0);
    const CreateTopicsResponse answer = fixture.create("strict-" + std::to_string(i), 1, 7);
    CHECK(answer.topics.at(0).error_code == ErrorCode::none);
  }
}

TEST_CASE("New partitions and deleted ones cost as much as created ones", "[quotas]") {
  ThrottlingFixture fixture(this_user, "controller_mutation_rate", 1);
  CHECK(fixture.create("a", 6, 7).throttle_time_ms == 0);
  CreatePartitionsRequest more;
  more.topics = {{"a", 12, std::nullopt, {}}};
  CHECK(fixture.call(1, more, 3).results.at(0).error_code == ErrorCode::none);
  more.topics[0].count = 13;
  CHECK(fixture.call(1, more, 3).results.at(0).error_code == ErrorCode::throttling_quota_exceeded);
  fixture.advance(std::chrono::seconds(1));
  DeleteTopicsRequest fewer;
  fewer.topics = {{"a", {}, {}}};
  CHECK(fixture.call(1, fewer, 6).responses.at(0).error_code == ErrorCode::none);
  fewer.topics = {{"state", {}, {}}};
  const DeleteTopicsResponse refused = fixture.call(1, fewer, 6);
  CHECK(refused.responses.at(0).error_code == ErrorCode::throttling_quota_exceeded);
  CHECK(refused.throttle_time_ms > 11'000);
}

TEST_CASE("Who may not create a topic now does not get it by asking for it", "[quotas]") {
  ThrottlingFixture fixture(this_client, "controller_mutation_rate", 1);
  CHECK(fixture.create("large", 20, 7).throttle_time_ms == 0);
  MetadataRequest request;
  request.topics.emplace().emplace_back().name = "wanted";
  const auto ask = [&] { return fixture.call(1, request, 12).topics.at(0).error_code; };
  CHECK(ask() == ErrorCode::unknown_topic_or_partition);
  fixture.advance(std::chrono::seconds(10));
  CHECK(ask() == ErrorCode::unknown_topic_or_partition);  // this request creates it
  CHECK(ask() == ErrorCode::none);
}

TEST_CASE("An address that connects too often is left alone, and then closed", "[quotas]") {
  ThrottlingFixture fixture(this_address, "connection_creation_rate", 1);
  for (int i = 0; i < 10; ++i) fixture.cluster.connect(1, "127.0.0.1");
  const ConnectionId throttled = fixture.cluster.connect(1, "127.0.0.1");
  const std::int32_t asked = fixture.send(throttled, ApiVersionsRequest{}, 0);
  const auto is_closed = [&] {
    const std::vector<Output> output = fixture.cluster.take_output();
    return output.size() == 1 && output[0].is_close && output[0].connection == throttled;
  };
  fixture.advance(milliseconds(900));
  CHECK_FALSE(is_closed());
  fixture.advance(milliseconds(200));
  CHECK(is_closed());
  CHECK_FALSE(fixture.is_answered(asked));

  const std::int32_t elsewhere =
      fixture.send(fixture.cluster.connect(1, "127.0.0.2"), ApiVersionsRequest{}, 0);
  fixture.settle();
  CHECK(fixture.is_answered(elsewhere));
}

}  // namespace fencepost::minibroker
