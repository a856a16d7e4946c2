// The exact results of the calls and settings of client/LIBRDKAFKA.md. Random seeds add the faults.
#include <asio/co_spawn.hpp>
#include <asio/io_context.hpp>

#include "client/blocking/client_settings.h"
#include "client/group/range_assignor.h"
#include "client/network/manual_clock.h"
#include "client/network/token_source.h"
#include "protocol/messages/produce.h"
#include "tests/client/scene.h"

namespace fencepost::client {

TEST_CASE_METHOD(Scene, "Records that wait for metadata keep their order, and fill the buffer",
                 "[porting]") {
  play([&] {
    Producer producer(options({"queue.buffering.max.messages=2", "partitioner=consistent_random"}));
    std::vector<std::int64_t> offsets;
    const auto note = [&](const DeliveryReport& it) { offsets.push_back(it.offset); };
    must(producer.try_send({"one", "k", "a"}, note));
    must(producer.try_send({"one", "k", "b"}, note));
    CHECK(producer.try_send({"one", "k", "never"}, note).next == NextStep::retry);
    CHECK(producer.statistics().queued_records == 2);
    CHECK(producer.flush(1ms).next == NextStep::retry);
    producer.send({"one", "k", "c"}, note);
    must(producer.flush(5s));
    CHECK(offsets == std::vector<std::int64_t>{0, 1, 2});
    CHECK(read_one() == Strings{"a", "b", "c"});
  });
}

TEST_CASE_METHOD(Scene, "A callback that throws costs no other callback", "[porting]") {
  play([&] {
    std::vector<NextStep> results;
    Producer producer(options());
    const auto note = [&](const DeliveryReport& it) { results.push_back(it.status.next); };
    producer.send({"one"}, [](const DeliveryReport&) { throw std::runtime_error("thrown"); });
    producer.send({"one"}, note);
    must(producer.try_send({"absent"}, note));
    CHECK_THROWS(producer.poll(1s));
    CHECK(producer.flush().next == NextStep::fix);
    drop_all(ApiKey::produce);
    producer.send({"one"}, note);
    CHECK(producer.close(1s).next == NextStep::verify);
    CHECK(results == std::vector{NextStep::none, NextStep::fix, NextStep::verify});
  });
}

TEST_CASE_METHOD(Scene, "A weaker producer sends its acks, and no producer id", "[porting]") {
  play([&] {
    Producer producer(options({"acks=1", "retries=1"}));
    refuse(ApiKey::produce, ErrorCode::not_enough_replicas, 3);
    CHECK(producer.send("one", "k", "a").wait().next == NextStep::retry);
    must(producer.send("one", "k", "b").wait());
    CHECK(producer.statistics().produce_retries == 2);
    CHECK(answered[ApiKey::init_producer_id].empty());
    CHECK(simulation::request_in<protocol::ProduceRequest>(answered[ApiKey::produce][0].request)
              .acks == 1);
    CHECK(Producer(options({"acks=1", "enable.idempotence=true"})).flush().next == NextStep::fix);
    CHECK(Producer(options({"acks=0", "transactional.id=t"})).begin().next == NextStep::fix);
  });
}

TEST_CASE("Each name in the settings selects its partitioner", "[porting]") {
  const auto named = [](const std::string& name) {
    const ClientSettings settings =
        resolve_settings({.settings = {"bootstrap.servers=localhost:1", "partitioner=" + name}},
                         ClientRole::producer);
    REQUIRE_FALSE(settings.failure);
    return settings.sender.partitioner;
  };
  CHECK(named("murmur2_random") == Partitioner::murmur2_random);
  CHECK(named("murmur2") == Partitioner::murmur2);
  CHECK(named("consistent_random") == Partitioner::consistent_random);
  CHECK(named("consistent") == Partitioner::consistent);
  CHECK(named("fnv1a_random") == Partitioner::fnv1a_random);
  CHECK(named("fnv1a") == Partitioner::fnv1a);
  CHECK(named("random") == Partitioner::random);
}

TEST_CASE_METHOD(Scene, "With librdkafka's names, a key is placed only by a named partitioner",
                 "[porting]") {
  const std::string setting =
      GENERATE("request.required.acks=-1", "queue.buffering.max.messages=9",
               "statistics.interval.ms=0", "partitioner=", "sasl.username=a");
  play([&] {
    Producer ported(options({setting, "security.protocol=PLAINTEXT"}));
    for (const Status& refused :
         {ported.send("one", "k", "lost").wait(), ported.try_send({"one", "k", "lost"}, {})}) {
      CHECK(refused.next == NextStep::fix);
      CHECK_THAT(refused.text, Catch::Contains(setting.substr(0, setting.find('='))) &&
                                   Catch::Contains("partitioner: consistent_random"));
    }
    must(ported.send("one", {}, "no key").wait());
    must(ported.send({.topic = "one", .key = "k", .value = "placed", .partition = 0}).wait());
    must(
        Producer(options({setting, "security.protocol=PLAINTEXT", "partitioner=consistent_random"}))
            .send("one", "k", "named")
            .wait());
    must(Producer(options({"acks=all", "compression.level=1"})).send("one", "k", "ours").wait());
    CHECK(read_one() == Strings{"no key", "placed", "named", "ours"});
  });
}

TEST_CASE_METHOD(Scene, "One error names all refused keys, and one warning all ignored ones",
                 "[porting]") {
  play([&] {
    const Strings refused{"no.such.key", "nor.this.one", "interceptor.classes", "acks",
                          "linger.ms"};
    Strings settings;
    for (const std::string& it : refused) settings.push_back(it + "=x");
    const Status status = Producer(options(settings)).flush();
    for (const std::string& it : refused) CHECK(status.text.find(it) != std::string::npos);
    must(Producer(options({"batch.num.messages=9", "log_level=3", "linger.ms=0.5",
                           "buffer.memory=9000"}))
             .flush());
    CHECK(warnings == "these settings have no effect: batch.num.messages, log_level\n");
    CHECK((is_known_setting("debug") && !is_known_setting("no.such.key")));
  });
}

TEST_CASE_METHOD(Scene, "Asynchronous commits share requests, and the last one wins", "[porting]") {
  play([&] {
    int results = 0;
    Consumer consumer(options({"group.id=g", "enable.auto.commit=false"}));
    for (int offset = 1000; offset > 0; --offset)
      must(consumer.commit_async({{one_0, offset}},
                                 [&](const Status& it, const auto&) { results += it.ok(); }));
    must(consumer.close());
    CHECK(results == 1000);
    CHECK(answered[ApiKey::offset_commit].size() < 10);
    CHECK(cluster().groups().at(0).offsets.at(0).offset == 1);
  });
}

TEST_CASE_METHOD(Scene, "Only stored offsets are committed", "[porting]") {
  play([&] {
    write({"a", "b", "c"});
    Consumer consumer =
        member({"one"}, {"enable.auto.offset.store=false", "auto.commit.interval.ms=0"});
    CHECK(consumer.store_offset(one_0, 1).next == NextStep::poll);
    poll_for(3s, {&consumer});
    CHECK(cluster().groups().at(0).offsets.empty());
    must(consumer.store_offset(one_0, 1));
    must(consumer.close());
    CHECK(cluster().groups().at(0).offsets.at(0).offset == 1);
  });
}

TEST_CASE_METHOD(Scene, "The end of a partition is reported once, and stops at an open transaction",
                 "[porting]") {
  play([&] {
    Consumer consumer(options({"enable.partition.eof=true", "max.poll.records=2"}));
    const auto events = [&consumer] {
      std::string seen;
      for (Batch batch; must(consumer.poll(batch, 2s)), !batch.empty() || !batch.ends().empty();) {
        for (const ConsumedRecord& it : batch) seen += *it.value;
        for (const PartitionEnd& it : batch.ends()) seen += std::to_string(it.offset);
      }
      return seen;
    };
    must(consumer.assign({one_0}));
    CHECK(events() == "0");
    write({"a", "b", "c", "d"});
    Producer open(options({"transactional.id=t"}));
    must(open.begin());
    must(open.send("one", "k", "e").wait());
    CHECK(consumer.statistics().partitions.at(one_0).lag == 4);
    CHECK(events() == "abcd4");
    must(consumer.seek(one_0, 3));
    CHECK(events() == "d4");
    std::map<TopicPartition, Watermarks> marks;
    CHECK(consumer.admin().watermarks({one_0, {"one", 7}}, marks).next == NextStep::fix);
    CHECK(marks.size() == 1);
    CHECK(marks[one_0].last_stable_offset == 4);
    CHECK(marks[one_0].high_watermark == 5);
  });
}

TEST_CASE_METHOD(Scene, "A pattern follows the topics that are created and deleted", "[porting]") {
  const std::string protocol = GENERATE("group.protocol=classic", "group.protocol=consumer");
  play([&] {
    const Admin admin(options());
    Consumer consumer = member({"^(new|__)"}, {protocol, "metadata.max.age.ms=1000"});
    poll_for(2s, {&consumer});
    must(admin.create_topic({"newer", 2}));
    CHECK(admin.create_topic({"newer"}).error_code == ErrorCode::topic_already_exists);
    poll_for(6s, {&consumer});
    CHECK(consumer.assignment() == Partitions{{"newer", 0}, {"newer", 1}});
    must(admin.delete_topic("newer"));
    poll_for(6s, {&consumer});
    CHECK(consumer.assignment().empty());
    CHECK(consumer.subscribe({"^("}).next == NextStep::fix);
  });
}

TEST_CASE_METHOD(Scene, "A time gives the first offset at or after it", "[porting]") {
  play([&] {
    Producer producer(options());
    const std::int64_t start = to_timestamp(now());
    for (const int time : {10, 20, 30})
      must(producer.send({.topic = "one", .timestamp = start + time}).wait());
    std::map<TopicPartition, std::int64_t> offsets;
    for (const auto& [time, offset] : {std::pair(0, 0), {20, 1}, {21, 2}, {31, -1}}) {
      must(producer.admin().offsets_for_times({{one_0, start + time}}, offsets));
      CHECK(offsets.at(one_0) == offset);
    }
  });
}

TEST_CASE_METHOD(Scene, "A consumer reads the follower in its rack for as long as it can reach it",
                 "[porting]") {
  brokers.broker_config = {
      {"broker.rack", "1,2,3"},
      {"replica.selector.class", "org.apache.kafka.common.replica.RackAwareReplicaSelector"}};
  play([&] {
    const int follower = leader_of("one") % 3 + 1;
    const auto address_of = [&](int id) { return servers().at(static_cast<std::size_t>(id - 1)); };
    Consumer consumer(
        options({"client.rack=" + std::to_string(follower), "request.timeout.ms=1000"}));
    must(consumer.assign({one_0}));
    write({"a"});
    CHECK(read(consumer) == Strings{"a"});
    CHECK(consumer.statistics().partitions.at(one_0).broker == address_of(follower));
    cluster().faults().add({.action = FaultAction::drop,
                            .api_key = ApiKey::fetch,
                            .client_id = "test",
                            .to_broker = follower,
                            .count = -1});
    poll_for(5s, {&consumer});
    write({"b"});
    CHECK(read(consumer) == Strings{"b"});
    CHECK(consumer.statistics().partitions.at(one_0).broker == address_of(leader_of("one")));
    CHECK(consumer.statistics().brokers.at(address_of(follower)).failed_requests == 1);
  });
}

TEST_CASE("Round robin goes on across topics, and passes over other subscriptions", "[porting]") {
  const auto assigned = assign_round_robin({{"y", {}, {"a", "b", "c"}}, {"x", {}, {"a", "b"}}},
                                           {{"a", 1}, {"b", 2}, {"c", 2}, {"d", 1}});
  CHECK(assigned.at("x") == Partitions{{"a", 0}, {"b", 1}});
  CHECK(assigned.at("y") == Partitions{{"b", 0}, {"c", 0}, {"c", 1}});
}

TEST_CASE_METHOD(Scene, "A producer creates a topic only when asked", "[porting]") {
  brokers.auto_create_topics_enable = true;
  brokers.default_replication_factor = 3;
  play([&] {
    CHECK(Producer(options()).send("new", "k", "v").wait().next == NextStep::fix);
    must(Producer(options({"allow.auto.create.topics=true"})).send("new", "k", "v").wait());
  });
}

TEST_CASE("fetch_token supplies the token and its expiry", "[porting]") {
  ClientOptions options{{"bootstrap.servers=127.0.0.1:1", "security.protocol=sasl_plaintext",
                         "sasl.mechanism=oauthbearer"}};
  options.fetch_token = [] {
    return OAuthToken{"secret", std::chrono::system_clock::time_point(1h)};
  };
  const auto source =
      resolve_settings(options, ClientRole::admin).cluster.connection.sasl.value().token_source;
  const ManualClock clock(Instant{});
  BearerToken token;
  const auto fetch = [&]() -> asio::awaitable<void> {
    const Result<BearerToken> it = co_await source->get(clock, 1min);
    token = it.value();
  };
  asio::io_context io;
  asio::co_spawn(io, fetch(), [](const std::exception_ptr&) {});
  io.run();
  CHECK(token.value == "secret");
  CHECK(token.expires_at == Instant(1h));
}

}  // namespace fencepost::client
