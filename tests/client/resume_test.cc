// Where a consumer resumes after an abort or a rebalance, and what its health counts as progress.
#include "client/exactly_once_session.h"
#include "tests/client/loop_scene.h"

namespace fencepost::client {

namespace {

class ResumeScene : public LoopScene {
 protected:
  static void copy_batch(LoopInstance& it) {
    it.open();
    must(it.producer.commit());
  }
  static void copy_rest(LoopInstance& it) {
    it.line = 0;
    for (int calls = 0; calls < 40 || it.line != 0; ++calls) it.step();
    CHECK_FALSE(it.has_ended);
  }
  void write_transaction(const Strings& values, bool commits, const TopicPartition& to = one_0) {
    Producer producer(options({"transactional.id=upstream"}));
    must(producer.begin());
    for (const std::string& it : values) producer.send({to.topic, it, it, {}, to.partition});
    must(producer.flush());
    must(commits ? producer.commit() : producer.abort());
  }
  // Broker 1 goes on answering as the group's coordinator once depose() has cut it off.
  void place_coordinator() {
    (void)group_offset();
    must(Producer(loop_options()).init());
    for (const auto& it : cluster().partitions(0))
      (void)cluster().elect(it.topic, it.index, minibroker::Election::clean,
                            it.topic == "__consumer_offsets" ? 1 : 2, now());
    self->sleep(1s);
    REQUIRE(leader_of("__consumer_offsets") == 1);
  }
  void depose() {
    using minibroker::sim::Party;
    self->sleep(1s);
    for (const Party& other : {Party::controller(), Party::broker(2), Party::broker(3)})
      cluster().cut(Party::broker(1), other, now());
    self->sleep(6s);
  }
};

}  // namespace

TEST_CASE_METHOD(ResumeScene, "An abort at any point of the loop asks nobody", "[resume]") {
  const bool is_bound = GENERATE(true, false);
  const int calls = GENERATE(1, 2, 3);
  const bool is_member = GENERATE(true, false);
  play([&] {
    write(numbers_below(6));
    LoopInstance it(loop_options(), is_bound);
    must(is_member ? it.consumer.subscribe({"one"}) : it.consumer.assign({one_0}));
    copy_batch(it);
    answered.clear();
    for (int i = 0; i < calls; ++i) it.step();
    REQUIRE(it.consumer.position(one_0) == 4);
    must(it.abort());
    CHECK(it.consumer.position(one_0) == 2);
    it.poll();
    CHECK(answered[ApiKey::offset_fetch].empty());
    must(it.begin());
    must(it.send());
    must(it.producer.commit());
    copy_rest(it);
    // Without a generation, the next transaction checks the group's offset.
    CHECK(answered[ApiKey::offset_fetch].empty() == is_member);
    CHECK(copies() == numbers_below(6));
  });
}

TEST_CASE_METHOD(ResumeScene, "Instances that take turns with assign() repeat nothing",
                 "[resume]") {
  const bool is_bound = GENERATE(true, false);
  play([&] {
    write(numbers_below(10));
    LoopInstance first(loop_options(), is_bound);
    must(first.consumer.assign({one_0}));
    copy_batch(first);
    first.open();
    must(first.producer.abort());
    LoopInstance second(loop_options({"transactional.id=second"}));
    must(second.consumer.assign({one_0}));
    copy_batch(second);
    if (!is_bound) must(first.consumer.rewind());
    copy_rest(first);
    CHECK(copies() == numbers_below(10));
  });
}

TEST_CASE_METHOD(ResumeScene,
                 "A partition that only repeats itself is stuck, while another advances",
                 "[resume]") {
  const bool repeats = GENERATE(true, false);
  play([&] {
    const Partitions inputs{one_0, {"two", 1}};
    for (const TopicPartition& id : inputs) write(numbers_below(60), id);
    LoopInstance it(loop_options());
    must(it.consumer.assign(inputs));
    for (int round = 0; round < 24; ++round, self->sleep(1s)) {
      it.poll();
      if (repeats && it.batch[0].topic == "one") must(it.consumer.seek(one_0, 0));
    }
    const Duration stall = it.consumer.health().since_progress;
    CHECK((repeats ? stall > 15s : stall < 1500ms));
  });
}

TEST_CASE_METHOD(ResumeScene, "A deposed coordinator makes nothing commit twice", "[resume]") {
  const std::string way = GENERATE("abort", "rewind", "assign", "unknown outcome");
  CAPTURE(way);
  play([&] {
    write(numbers_below(8));
    place_coordinator();
    LoopInstance it(loop_options({"request.timeout.ms=1000"}));
    must(it.consumer.assign({one_0}));
    copy_batch(it);
    depose();
    copy_batch(it);
    if (way == "abort") it.open(), must(it.abort());
    if (way == "rewind") must(it.consumer.rewind());
    if (way == "assign") must(it.consumer.assign({one_0}));
    if (way == "unknown outcome") {
      it.open();
      cluster().faults().add({.action = FaultAction::lose_reply, .api_key = ApiKey::end_txn});
      refuse(ApiKey::end_txn, ErrorCode::unknown_server_error);
      REQUIRE(it.producer.commit().next == NextStep::verify);
      it.producer = Producer(loop_options({"request.timeout.ms=1000"}));
    }
    std::int64_t told = -1;
    must(it.consumer.committed(one_0, told));
    REQUIRE(told == 2);
    copy_rest(it);
    cluster().heal_all(now());
    CHECK(copies() == numbers_below(8));
  });
}

TEST_CASE_METHOD(ResumeScene, "A new member does not rely on a deposed coordinator", "[resume]") {
  const std::string protocol = GENERATE("group.protocol=classic", "group.protocol=consumer");
  const bool looks_up_again = GENERATE(false, true);
  // Without an old offset, auto.offset.reset=latest would skip records instead of repeating them.
  const bool has_old_offset = GENERATE(false, true);
  const std::string reset = GENERATE("earliest", "latest");
  CAPTURE(protocol, looks_up_again, has_old_offset, reset);
  play([&] {
    write(numbers_below(8));
    place_coordinator();
    LoopInstance old(loop_options({"request.timeout.ms=1000"}));
    // Metadata from broker 1 would later show its departure, and the retries would avoid it.
    LoopInstance next(
        loop_options({protocol, "auto.offset.reset=" + reset, "transactional.id=next",
                      "bootstrap.servers=broker-3:9092,broker-1:9092,broker-2:9092"}));
    must(next.producer.init());
    must(old.consumer.assign({one_0}));
    if (has_old_offset) copy_batch(old);
    std::int64_t outdated = 0;
    must(next.consumer.committed(one_0, outdated));
    depose();
    old.open();
    // It aborts if it has checked the offset at the deposed coordinator.
    if (!old.producer.commit()) must(old.abort()), copy_batch(old);

    // Only the deposed broker returns offsets, so the retries end up there.
    for (const int broker : {2, 3})
      if (looks_up_again)
        cluster().faults().add({.action = FaultAction::error,
                                .api_key = ApiKey::offset_fetch,
                                .to_broker = broker,
                                .count = -1,
                                .error = ErrorCode::not_coordinator});
    must(next.consumer.subscribe({"one"}, {[&](auto&) { must(next.consumer.pause(one_0)); }}));
    await_partitions(next.consumer);
    poll_for(5s, {&next.consumer});
    std::int64_t start = has_old_offset ? 4 : 2;
    if (looks_up_again) start = reset == "latest" ? -1 : start - 2;
    REQUIRE(next.consumer.position(one_0).value_or(-1) == start);

    cluster().faults().clear();
    cluster().heal_all(now());
    write({"8"});
    must(next.consumer.resume(one_0));
    copy_rest(next);
    CHECK(copies() == numbers_below(9));
  });
}

TEST_CASE_METHOD(ResumeScene, "A deposed leader does not cause an offset reset", "[resume]") {
  play([&] {
    write({"0", "1"});
    (void)cluster().elect("one", 0, minibroker::Election::clean, 1, now());
    depose();
    Producer producer(options({"bootstrap.servers=" + servers()[1]}));
    for (const char* it : {"2", "3", "4"}) producer.send("one", it, it);
    must(producer.close());

    Consumer consumer(options({"bootstrap.servers=" + servers()[0]}));
    must(consumer.assign({one_0}));
    must(consumer.seek(one_0, 4));
    CHECK(read(consumer) == Strings{"4"});
  });
}

TEST_CASE_METHOD(ResumeScene, "A seek inside a batch keeps the check of the fence", "[resume]") {
  play([&] {
    write(numbers_below(4));
    LoopInstance old(loop_options());
    LoopInstance next(loop_options(), false);
    for (LoopInstance* it : {&old, &next}) must(it->consumer.assign({one_0}));
    next.poll();
    copy_batch(old);
    must(next.consumer.seek(one_0, 1));
    must(next.begin());
    CHECK(next.send().next == NextStep::abort);
    must(next.abort());
    CHECK(next.consumer.position(one_0) == 2);
  });
}

TEST_CASE_METHOD(ResumeScene, "A group that loses its offset repeats nothing", "[resume]") {
  brokers.offsets_retention_minutes = 1;
  brokers.offsets_retention_check_interval = 1s;
  play([&] {
    write(numbers_below(6));
    LoopInstance it(loop_options());
    must(it.consumer.assign({one_0}));
    copy_batch(it);
    self->sleep(65s);
    REQUIRE(group_offset() == -1);
    it.open();
    must(it.abort());
    must(it.consumer.rewind());
    copy_rest(it);
    CHECK(copies() == numbers_below(6));
  });
}

TEST_CASE_METHOD(ResumeScene, "Retention costs an abort only the deleted records", "[resume]") {
  const bool deletes_polled = GENERATE(false, true);
  script.faults.push_back(
      {.kind = simulation::FaultKind::delete_records, .start = 10s, .topic = "one"});
  play([&] {
    LoopInstance it(loop_options({"auto.offset.reset=latest"}));
    must(it.consumer.assign({one_0}));
    poll_for(2s, {&it.consumer});
    write({"a"});
    copy_batch(it);
    write_transaction({"deleted"}, deletes_polled);
    poll_for(10s, {&it.consumer});
    REQUIRE(cluster().partition("one", 0, 0)->log_start_offset == 3);
    write({"b"});
    it.open();
    must(it.abort());
    copy_batch(it);
    CHECK(copies() == Strings{"a", "b"});
    CHECK(warnings.empty() != deletes_polled);
  });
}

TEST_CASE_METHOD(ResumeScene, "A session skips deleted input only if it is told to", "[resume]") {
  const std::string way = GENERATE("default", "reset is set", "new group");
  CAPTURE(way);
  script.faults.push_back(
      {.kind = simulation::FaultKind::delete_records, .start = 10s, .topic = "one"});
  play([&] {
    write(numbers_below(8));
    if (way != "new group") must(Consumer(loop_options()).commit({{one_0, 0}}));
    self->sleep(12s);
    write({"8"});
    const std::int64_t start = cluster().partition("one", 0, 0)->log_start_offset;
    REQUIRE(start > 0);
    ExactlyOnceSession session(
        {"one"},
        loop_options(way == "reset is set" ? Strings{"auto.offset.reset=earliest"} : Strings{}));
    std::int64_t first = -1;
    const Status status = session.run([&](const Batch& batch, Transaction&) {
      first = batch[0].offset;
      session.stop();
    });
    CHECK(first == (way == "default" ? -1 : start));
    if (way != "default") return must(status);
    CHECK(status.next == NextStep::fix);
    CHECK_THAT(status.text, Catch::Contains("set auto.offset.reset"));
    CHECK(group_offset() == 0);
  });
}

TEST_CASE_METHOD(ResumeScene, "With latest, a rebalance before the first commit skips nothing",
                 "[resume]") {
  const std::string way = GENERATE("revoked", "revoked before begin", "lost", "moved");
  const std::string protocol = GENERATE("classic", "consumer");
  CAPTURE(way, protocol);
  play([&] {
    const Strings settings{"auto.offset.reset=latest", "max.poll.interval.ms=3000",
                           "group.protocol=" + protocol};
    write({"old"});
    LoopInstance it(loop_options(settings));
    must(it.consumer.subscribe({"one"}));
    poll_for(4s, {&it.consumer});
    write({"a"});
    way == "revoked before begin" ? it.poll() : it.open();
    way == "lost" ? self->sleep(5s) : must(it.consumer.subscribe({"one"}));
    poll_for(4s, {&it.consumer});
    if (way == "revoked before begin") must(it.begin());
    REQUIRE(it.producer.commit().next == NextStep::abort);
    must(it.abort());
    if (way == "moved") {
      it.consumer = Consumer(loop_options(settings));
      must(it.consumer.subscribe({"one"}));
    }
    copy_batch(it);
    CHECK(copies() == Strings{"a"});
    CHECK((warnings.find("one-0 from offset 1") != std::string::npos) == (way == "lost"));
  });
}

TEST_CASE_METHOD(ResumeScene, "A bound commit needs every record stored or handed back",
                 "[resume]") {
  const std::size_t stored = GENERATE(1U, 2U, 3U, 4U);
  const bool seeks = GENERATE(false, true);
  CAPTURE(stored, seeks);
  play([&] {
    const Partitions inputs{one_0, {"two", 1}};
    for (const TopicPartition& id : inputs)
      for (const char* value : {"a", "b"}) write_transaction({value}, true, id);
    LoopInstance it(loop_options({"enable.auto.offset.store=false", "max.poll.records=9"}));
    must(it.consumer.assign(inputs));
    self->sleep(3s);
    it.poll();
    REQUIRE(it.batch.size() == 4);
    must(it.begin());
    for (std::size_t i = 3; seeks && i >= stored; --i)
      must(it.consumer.seek({std::string(it.batch[i].topic), it.batch[i].partition},
                            it.batch[i].offset));
    for (std::size_t i = 0; i < stored; ++i) must(it.consumer.store_offset(it.batch[i]));
    CHECK(it.producer.commit().next == (seeks || stored == 4 ? NextStep::none : NextStep::fix));
  });
}

TEST_CASE_METHOD(ResumeScene, "Polled records are a backlog until they are committed", "[resume]") {
  play([&] {
    write({"a"});
    LoopInstance it(loop_options());
    must(it.consumer.assign({one_0}));
    it.open();
    poll_for(2s, {&it.consumer});
    CHECK(it.consumer.health().has_backlog);
    must(it.producer.commit());
    poll_for(3s, {&it.consumer});
    CHECK_FALSE(it.consumer.health().has_backlog);
  });
}

TEST_CASE_METHOD(ResumeScene, "Progress is work that stays done, in each partition", "[resume]") {
  const std::string way = GENERATE("commits", "aborts", "rewinds", "seeks", "other is blocked");
  CAPTURE(way);
  play([&] {
    write(numbers_below(60));
    Producer upstream(options({"transactional.id=upstream"}));
    must(upstream.begin());
    if (way == "other is blocked") must(upstream.send({"two", "k", "v", {}, 1}).wait());
    LoopInstance it(loop_options());
    must(it.consumer.assign({one_0, {"two", 1}}));
    for (int round = 0; round < 20; ++round, self->sleep(1s)) {
      if (way == "aborts") it.open(), must(it.abort());
      if (way == "rewinds") it.poll(), must(it.consumer.rewind());
      if (way == "seeks") it.poll(), must(it.consumer.seek(one_0, 0));
      if (way == "commits" || way == "other is blocked") copy_batch(it);
    }
    write({"after a quiet time"}, {"two", 1});
    self->sleep(100ms);
    const Health health = it.consumer.health();
    CHECK(health.has_backlog);
    CHECK((way == "commits" ? health.since_progress < 3s : health.since_progress > 15s));
  });
}

}  // namespace fencepost::client
