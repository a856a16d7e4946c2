// A deposed coordinator does not make a consumer start at the end, and a broker that the consumer
// does not need does not keep it from starting.
#include "tests/client/loop_scene.h"
#include "tools/simulation/search/dice.h"

namespace fencepost::client {

namespace {

using minibroker::sim::Party;

// Broker 1 is the group's coordinator at first.
class DeposalScene : public LoopScene {
 protected:
  ClientOptions options_at(int broker, Strings settings = {}) {
    settings.insert(settings.begin(),
                    {"bootstrap.servers=broker-" + std::to_string(broker) + ":9092",
                     "request.timeout.ms=2000", "auto.offset.reset=latest"});
    return loop_options(settings);
  }
  void commit_at(int broker, std::int64_t offset) {
    Consumer consumer(options_at(broker, {"auto.offset.reset=earliest"}));
    must(consumer.assign({one_0}));
    must(consumer.commit({{one_0, offset}}));
  }
  // Every broker has a replica, so that any minority can be cut off.
  void set_size(int count) {
    brokers.broker_count = brokers.offsets_topic_replication_factor = count;
    brokers.min_insync_replicas = count > 2 ? 2 : 1;
    brokers.topics = {{"one", 1, count}};
  }
  void prepare() {
    write(numbers_below(8));
    (void)group_offset();
    for (const auto& it : cluster().partitions(0))
      (void)cluster().elect(it.topic, it.index, minibroker::Election::clean,
                            it.topic == "one" ? brokers.broker_count : 1, now());
    self->sleep(1s);
    REQUIRE(leader_of("__consumer_offsets") == 1);
  }
  void cut_off_brokers_up_to(int last) {
    for (int broker = 1; broker <= last; ++broker) {
      cluster().cut(Party::broker(broker), Party::controller(), now());
      for (int other = last + 1; other <= brokers.broker_count; ++other)
        cluster().cut(Party::broker(broker), Party::broker(other), now());
    }
    self->sleep(6s);
    REQUIRE(leader_of("__consumer_offsets") > last);
  }
  std::int64_t start_within(Duration time, Consumer& consumer) {
    for (const Instant end = now() + time; now() < end;) {
      Batch batch;
      must(consumer.poll(batch, 50ms));
      if (!batch.empty()) return batch[0].offset;
    }
    return consumer.position(one_0).value_or(-1);
  }
};

}  // namespace

TEST_CASE_METHOD(DeposalScene, "A deposed coordinator does not decide where a consumer starts",
                 "[deposal]") {
  const std::uint64_t seed = GENERATE(range<std::uint64_t>(0, 3 * loop_seeds()));
  simulation::Dice dice(seed, "deposal");
  const int size = dice.pick(std::array{2, 3, 3, 4, 6, 9});
  const int isolated = std::max(size / 3, 1);
  const int bootstrap = dice.between(1, dice.one_in(3) ? size : isolated);
  const bool is_member = dice.one_in(3);
  const bool is_behind_cut = bootstrap <= isolated && is_member && dice.one_in(2);
  CAPTURE(seed, size, bootstrap, is_member, is_behind_cut);
  set_size(size);
  brokers.seed = script.seed = seed;
  brokers.era = dice.pick(minibroker::eras());
  play([&] {
    prepare();
    // Only a rebalance keeps an outdated offset from being believed.
    if (is_member && dice.one_in(2)) commit_at(1, dice.one_in(2) ? 1 : 6);
    cut_off_brokers_up_to(isolated);
    commit_at(size, 3);

    for (int broker = isolated + 1; is_behind_cut && broker <= size; ++broker)
      cluster().cut(Party::all_clients(), Party::broker(broker), now());
    if (dice.one_in(2))
      refuse(ApiKey::offset_fetch, ErrorCode::not_coordinator, dice.between(1, 3));
    Consumer consumer(options_at(
        bootstrap, {dice.one_in(4) ? "auto.offset.reset=none" : "auto.offset.reset=latest"}));
    must(is_member ? consumer.subscribe({"one"}) : consumer.assign({one_0}));
    if (is_behind_cut) {
      CHECK(start_within(15s, consumer) == -1);
      cluster().heal_all(now());
    }
    CHECK(start_within(60s, consumer) == 3);
  });
}

TEST_CASE_METHOD(DeposalScene,
                 "committed() does not believe a deposed coordinator without an offset",
                 "[deposal]") {
  play([&] {
    prepare();
    cut_off_brokers_up_to(1);
    commit_at(3, 3);
    std::int64_t offset = 0;
    must(Consumer(options_at(1)).committed(one_0, offset));
    CHECK(offset == 3);
  });
}

TEST_CASE_METHOD(DeposalScene, "One responding broker is enough to expose a deposed coordinator",
                 "[deposal]") {
  const int responding = GENERATE(range(2, 7));
  set_size(6);
  play([&] {
    prepare();
    cut_off_brokers_up_to(1);
    commit_at(6, 3);
    for (int broker = 2; broker <= 6; ++broker)
      if (broker != responding) cluster().cut(Party::all_clients(), Party::broker(broker), now());
    std::int64_t offset = 3;
    const Status status =
        Consumer(options_at(1, {"default.api.timeout.ms=20000"})).committed(one_0, offset);
    CHECK(status.ok() == (leader_of("__consumer_offsets") == responding));
    if (status) CHECK(offset == 3);
  });
}

TEST_CASE_METHOD(DeposalScene, "A consumer needs only its coordinator and its leader",
                 "[deposal]") {
  const int size = GENERATE(2, 5);
  const std::string protocol = GENERATE("", "classic", "consumer");  // empty: assign()
  const bool has_offset = GENERATE(false, true);
  CAPTURE(size, protocol, has_offset);
  set_size(size);
  play([&] {
    prepare();
    (void)cluster().elect("one", 0, minibroker::Election::clean, 1, now());
    if (has_offset) commit_at(1, 3);
    for (int broker = 2; broker <= size; ++broker)
      cluster().cut(Party::all_clients(), Party::broker(broker), now());
    Producer producer(options({"bootstrap.servers=" + servers()[0]}));
    Consumer consumer(
        options_at(1, {"group.protocol=" + (protocol.empty() ? "classic" : protocol)}));
    must(protocol.empty() ? consumer.assign({one_0}) : consumer.subscribe({"one"}));
    for (Batch batch; consumer.assignment().empty(); self->sleep(100ms))
      must(consumer.poll(batch, 0ms));
    self->sleep(200ms);
    must(producer.send("one", {}, "8").wait());
    CHECK(start_within(protocol.empty() && !has_offset ? 2500ms : 500ms, consumer) ==
          (has_offset ? 3 : 8));
    CHECK((warnings.find("cannot confirm") != std::string::npos) ==
          (protocol.empty() && !has_offset));
  });
}

TEST_CASE_METHOD(DeposalScene, "A broker that fails at first is asked again", "[deposal]") {
  play([&] {
    prepare();
    cut_off_brokers_up_to(1);
    commit_at(3, 3);
    for (const int broker : {2, 3})
      cluster().faults().add({.action = FaultAction::error,
                              .api_key = ApiKey::find_coordinator,
                              .to_broker = broker,
                              .count = 2,
                              .error = ErrorCode::coordinator_not_available});
    Consumer consumer(options_at(1));
    must(consumer.assign({one_0}));
    CHECK(start_within(20s, consumer) == 3);
  });
}

TEST_CASE_METHOD(DeposalScene, "A majority outvotes a broker whose metadata lags", "[deposal]") {
  play([&] {
    prepare();
    cluster().cut(Party::broker(3), Party::controller(), now());
    for (const auto& it : cluster().partitions(0))
      if (it.topic != "one")
        (void)cluster().elect(it.topic, it.index, minibroker::Election::clean, 2, now());
    self->sleep(100ms);
    Consumer consumer(options_at(2));
    must(consumer.assign({one_0}));
    // The leader, broker 3, is asked first.
    REQUIRE(start_within(300ms, consumer) == -1);
    CHECK(start_within(500ms, consumer) == 8);
  });
}

TEST_CASE_METHOD(DeposalScene, "One unreachable broker does not hold up a start", "[deposal]") {
  const int unreachable = GENERATE(2, 3, 4);
  set_size(5);
  play([&] {
    prepare();
    commit_at(1, 3);
    cluster().cut(Party::all_clients(), Party::broker(unreachable), now());
    Consumer consumer(options_at(1, {"request.timeout.ms=30000"}));
    must(consumer.assign({one_0}));
    CHECK(start_within(2s, consumer) == 3);
  });
}

}  // namespace fencepost::client
