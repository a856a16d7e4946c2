// Random calls of a consumer and its transactions against a model, and the calls that are refused.
#include "client/exactly_once_session.h"
#include "tests/client/loop_scene.h"
#include "tools/simulation/search/dice.h"

namespace fencepost::client {

TEST_CASE_METHOD(LoopScene, "An instance that overlaps its predecessor repeats nothing", "[loop]") {
  const std::uint64_t seed = GENERATE(range<std::uint64_t>(0, 2 * loop_seeds()));
  CAPTURE(seed);
  simulation::Dice dice(seed, "handover");
  brokers.era = minibroker::find_era(dice.pick(Strings{"2.8", "3.9", "4.4"})).value();
  play([&] {
    write(numbers_below(8));
    LoopInstance old(loop_options(), dice.one_in(2));
    LoopInstance next(loop_options(), seed % 2 == 0);
    must(old.producer.init());
    must(old.consumer.assign({one_0}));
    const auto let_old_run = [&] {
      for (int calls = dice.between(0, 6); calls > 0; --calls) old.step();
    };
    let_old_run();
    if (dice.one_in(4)) must(next.producer.init());
    must(next.consumer.assign({one_0}));
    if (std::int64_t offset = -1; old.line != 3 && dice.one_in(3)) {
      must(next.consumer.committed(one_0, offset));
      if (offset >= 0) must(next.consumer.seek(one_0, offset));
    }
    for (int calls = 0; calls < 28; ++calls) {
      next.step();
      let_old_run();
    }
    CHECK_FALSE(next.has_ended);
    CHECK(copies() == numbers_below(8));
  });
}

TEST_CASE_METHOD(LoopScene, "After an abort, the first uncommitted record comes next", "[loop]") {
  const std::uint64_t seed = GENERATE(range<std::uint64_t>(0, loop_seeds()));
  CAPTURE(seed);
  simulation::Dice dice(seed, "seeks");
  const bool is_bound = seed % 2 == 0;
  Strings settings{dice.one_in(2) ? "auto.offset.reset=latest" : "auto.offset.reset=earliest"};
  if (is_bound && dice.one_in(2)) settings.emplace_back("enable.auto.offset.store=false");
  play([&] {
    write(numbers_below(100));
    LoopInstance it(loop_options(settings), is_bound);
    must(it.consumer.assign({one_0}));
    std::int64_t position = -1;
    std::int64_t committed = 0;       // or skipped
    std::int64_t voided = INT64_MAX;  // the lowest offset that was polled since that commit
    const auto seek = [&] {
      position = dice.one_in(4) ? 0 : dice.between(1, 20);
      if (position < committed) return must(it.consumer.replay(one_0, position));
      committed = position;
      must(position == 0 ? it.consumer.seek_to_beginning(one_0)
                         : it.consumer.seek(one_0, position));
    };
    for (int round = 0; round < 12; ++round) {
      if (round == 0 || dice.one_in(3)) seek();
      std::int64_t first = std::min(position, voided);
      must(it.begin());
      for (int polls = dice.between(voided == INT64_MAX ? 0 : 1, 3); polls > 0; --polls) {
        it.poll();
        REQUIRE(it.batch[0].offset == position);
        voided = first = std::min(first, position);
        position += static_cast<std::int64_t>(it.batch.size());
        if (polls > 1 && dice.one_in(3)) seek();
      }
      must(it.send());
      if (position == first || dice.one_in(2)) {
        must(it.abort());
        position = first;
      } else {
        must(it.producer.commit());
        REQUIRE(group_offset() == position);
        committed = position;
        voided = INT64_MAX;
      }
    }
  });
}

TEST_CASE_METHOD(LoopScene, "A bound transaction does not commit without its partition", "[loop]") {
  const std::string way = GENERATE("lost", "revoked", "rewound", "recreated");
  const bool is_open = GENERATE(true, false);
  CAPTURE(way, is_open);
  play([&] {
    write({"a"});
    LoopInstance it(loop_options({"max.poll.interval.ms=3000"}));
    must(it.consumer.subscribe({"one"}));
    it.poll();
    if (is_open || way == "rewound") must(it.begin());
    if (way == "lost") self->sleep(5s);
    if (way == "revoked") must(it.consumer.subscribe({"one"}));
    if (way == "rewound") must(it.consumer.rewind());
    if (way == "recreated") {
      must(it.consumer.admin().delete_topic("one"));
      must(it.consumer.admin().create_topic({"one", 1, 3}));
      write({"a"});
    }
    it.poll();
    if (!is_open && way != "rewound") must(it.begin());
    must(it.send());
    CHECK(it.producer.commit().next == NextStep::abort);
    must(it.abort());
    it.open();
    must(it.producer.commit());
    CHECK(copies() == Strings{"a"});
  });
}

TEST_CASE_METHOD(LoopScene, "Calls that would lose or repeat records get fix", "[loop]") {
  const std::string mistake = GENERATE("automatic", "unstored", "resend", "closed", "mixed");
  const bool is_bound = GENERATE(true, false);
  Strings settings;
  if (mistake == "automatic") settings = {"enable.auto.commit=true"};
  if (mistake == "unstored") settings = {"enable.auto.offset.store=false"};
  if (!is_bound && settings.empty()) return;
  CAPTURE(mistake, is_bound);
  play([&] {
    write({"a", "b"});
    LoopInstance it(loop_options(settings), is_bound);
    must(it.consumer.assign({one_0}));
    it.poll();
    Status status = it.begin();
    if (mistake == "unstored" && is_bound) must(it.consumer.store_offset(it.batch[0]));
    if (mistake == "resend") must(it.abort()), must(it.begin());
    if (mistake == "closed") it.consumer = Consumer(loop_options());
    if (mistake == "mixed") it.is_bound = false;
    if (status) status = it.send();
    CHECK((status ? it.producer.commit() : status).next == NextStep::fix);
    must(it.abort());
    must(it.consumer.close());
    CHECK(group_offset() <= 0);
    CHECK(copies().empty());
  });
}

TEST_CASE_METHOD(LoopScene, "A consumer goes on exactly with the next producer", "[loop]") {
  const std::string end = GENERATE("closed", "not committed", "committed");
  CAPTURE(end);
  play([&] {
    write(numbers_below(5));
    LoopInstance it(loop_options());
    must(it.consumer.assign({one_0}));
    must(it.consumer.seek(one_0, 1));
    it.open();
    if (end == "committed")
      cluster().faults().add({.action = FaultAction::lose_reply, .api_key = ApiKey::end_txn});
    if (end != "closed") {
      refuse(ApiKey::end_txn, ErrorCode::unknown_server_error);
      CHECK(it.producer.commit().next == NextStep::verify);
    }
    it.producer = Producer(loop_options());
    must(it.producer.init());
    for (int calls = 0; calls < 16; ++calls) it.step();
    CHECK(copies() == Strings{"1", "2", "3", "4"});
  });
}

TEST_CASE_METHOD(LoopScene, "Without a seek, no automatic commit goes backwards", "[loop]") {
  const std::uint64_t seed = GENERATE(range<std::uint64_t>(0, loop_seeds()));
  CAPTURE(seed);
  simulation::Dice dice(seed, "commits");
  const bool stores = seed % 4 != 0;
  play([&] {
    write(numbers_below(30));
    Consumer consumer(
        options({"group.id=g", "auto.commit.interval.ms=50",
                 stores ? "enable.auto.offset.store=false" : "enable.auto.offset.store=true"}));
    const auto start = [&] {
      must(dice.one_in(2) ? consumer.assign({one_0}) : consumer.subscribe({"one"}));
      // A late worker of the last assignment, before the group's offset is known.
      if (stores && !consumer.assignment().empty()) {
        cluster().faults().add(
            {.action = FaultAction::delay, .api_key = ApiKey::offset_fetch, .delay = 500ms});
        must(consumer.store_offset(one_0, 0));
      }
      while (consumer.position(one_0) != 30) poll_for(50ms, {&consumer});
    };
    start();
    must(consumer.commit({{one_0, 0}}));  // the first write waits for the followers of a new topic
    std::int64_t expected = 0;
    std::int64_t stored = stores ? -1 : 30;
    for (int round = 0; round < 16; ++round) {
      const std::int64_t offset = dice.between(0, stores ? 30 : 60);
      const int call = dice.between(0, stores ? 5 : 1);
      CAPTURE(round, call, offset);
      if (call == 0) must(consumer.commit({{one_0, offset}}));
      if (call == 1) must(consumer.commit_async({{one_0, offset}}));
      if (call == 2) must(consumer.seek(one_0, offset));
      if (call <= 2) expected = offset;
      if (call >= 2) must(consumer.store_offset(one_0, stored = offset));
      expected = std::max(expected, stored);
      if (call == 3) start(), stored = -1;
      poll_for(300ms, {&consumer});
      REQUIRE(group_offset() == expected);
    }
  });
}

TEST_CASE_METHOD(LoopScene, "A session's transaction waits for two round trips", "[loop]") {
  static constexpr auto round_trip = 200ms;
  play([&] {
    write(numbers_below(12));
    for (const ApiKey key : {ApiKey::txn_offset_commit, ApiKey::produce, ApiKey::end_txn,
                             ApiKey::describe_transactions})
      cluster().faults().add(
          {.action = FaultAction::delay, .api_key = key, .count = -1, .delay = round_trip});
    ExactlyOnceSession session({"one"}, loop_options());
    std::vector<Instant> starts;
    must(session.run([&](const Batch& batch, Transaction& transaction) {
      CHECK(answered[ApiKey::txn_offset_commit].size() == starts.size());
      starts.push_back(now());
      for (const ConsumedRecord& it : batch) transaction.send({"two", it.key, it.value, {}, 0});
      if (starts.size() == 6) session.stop();
    }));
    CHECK((starts[5] - starts[1]) / 4 / round_trip == 2);
    CHECK(copies() == numbers_below(12));
  });
}

TEST_CASE_METHOD(LoopScene, "A session commits no output before the group consents", "[loop]") {
  play([&] {
    write({"a"});
    refuse(ApiKey::txn_offset_commit, ErrorCode::coordinator_load_in_progress, 3);
    refuse(ApiKey::txn_offset_commit, ErrorCode::illegal_generation);
    ExactlyOnceSession session({"one"}, loop_options());
    int calls = 0;
    must(session.run([&](const Batch&, Transaction& transaction) {
      transaction.send({"two", {}, std::to_string(++calls), {}, 0});
      if (calls == 2) session.stop();
    }));
    CHECK(copies() == Strings{"2"});
  });
}

}  // namespace fencepost::client
