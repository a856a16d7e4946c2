// What becomes of polled records when abort() is called outside their transaction.
#include "tests/client/loop_scene.h"

namespace fencepost::client {

namespace {

class FailureScene : public LoopScene {
 protected:
  // It has committed 0 and 1 of six records, and holds 2 and 3.
  LoopInstance holding_second_batch() {
    write(numbers_below(6));
    LoopInstance it(loop_options());
    must(it.consumer.assign({one_0}));
    it.open();
    must(it.producer.commit());
    it.poll();
    return it;
  }
  Strings copies_after(LoopInstance& it) {
    for (int calls = 0; calls < 20; ++calls) it.step();
    CHECK_FALSE(it.has_ended);
    return copies();
  }
};

}  // namespace

TEST_CASE_METHOD(FailureScene, "A transaction with output takes a failed batch", "[failed batch]") {
  play([&] {
    write(numbers_below(6));
    LoopInstance it(loop_options());
    must(it.consumer.assign({one_0}));
    for (int round = 0; round < 3; ++round) {
      it.poll();
      must(it.abort());
      must(it.begin());
      must(it.send());
      must(it.producer.commit());
    }
    CHECK(copies_after(it) == numbers_below(6));
    CHECK(warnings.find("will not come again") != std::string::npos);
  });
}

TEST_CASE_METHOD(FailureScene, "Nothing else skips a failed batch, and its return is reported",
                 "[failed batch]") {
  const std::string next = GENERATE("poll", "empty transaction", "poll in a transaction",
                                    "plain commit", "send_offsets", "new producer");
  CAPTURE(next);
  play([&] {
    LoopInstance it = holding_second_batch();
    must(it.abort());
    if (next == "empty transaction") must(it.begin()), must(it.producer.commit());
    if (next == "poll in a transaction")
      must(it.begin()), it.poll(), must(it.send()), must(it.producer.commit());
    if (next == "plain commit") must(it.consumer.commit());
    if (next == "new producer") it.producer = Producer(loop_options());
    if (next == "send_offsets") {
      must(it.producer.begin());
      must(it.producer.send_offsets(it.consumer.positions(), it.consumer.group_metadata()));
      must(it.producer.commit());
    }
    CHECK(copies_after(it) == numbers_below(6));
    CHECK(warnings.find("one-0 from offset 2") != std::string::npos);
  });
}

TEST_CASE_METHOD(FailureScene, "Output does not commit beside the return of its records",
                 "[failed batch]") {
  play([&] {
    LoopInstance it = holding_second_batch();
    must(it.abort());
    must(it.begin());
    must(it.send());
    it.poll();
    must(it.send());
    CHECK(it.producer.commit().next == NextStep::abort);
    must(it.abort());
    CHECK(copies_after(it) == numbers_below(6));
  });
}

TEST_CASE_METHOD(FailureScene, "A seek after an abort stands, unless its transaction aborts",
                 "[failed batch]") {
  const std::string next = GENERATE("polls", "commits", "aborts");
  CAPTURE(next);
  play([&] {
    LoopInstance it = holding_second_batch();
    must(it.abort());
    must(it.consumer.seek(one_0, 3));
    if (next == "polls") it.poll();
    must(it.begin());
    it.producer.send({"two", {}, "2", {}, 0});
    must(next == "commits" ? it.producer.commit() : it.abort());
    CHECK(copies_after(it) ==
          (next == "polls" ? Strings{"0", "1", "3", "4", "5"} : numbers_below(6)));
  });
}

TEST_CASE_METHOD(FailureScene, "An abort keeps every bound consumer exact", "[failed batch]") {
  const std::string other_is = GENERATE("idle", "holding a batch", "in a transaction", "done");
  const std::string batch_is = GENERATE("dropped", "committed", "extended");
  CAPTURE(other_is, batch_is);
  play([&] {
    LoopInstance it = holding_second_batch();
    write({"x"}, {"two", 1});
    Consumer other(loop_options({"group.id=other"}));
    must(it.producer.init(other));
    must(other.assign({{"two", 1}}));
    if (other_is != "idle") REQUIRE(read(other) == Strings{"x"});
    if (other_is == "in a transaction") must(it.producer.begin(other));
    if (other_is == "done") must(it.producer.begin(other)), must(it.producer.commit());
    must(it.abort());
    if (batch_is != "dropped") {
      Batch more;
      if (batch_is == "extended") must(it.consumer.poll(more, 5s));
      must(it.begin());
      must(it.send());
      for (const ConsumedRecord& record : more) it.producer.send({"two", {}, record.value, {}, 0});
      CHECK(it.producer.commit().next == (more.empty() ? NextStep::none : NextStep::abort));
      must(it.abort());
    }
    CHECK(copies_after(it) == numbers_below(6));
    CHECK(read(other) == (other_is == "done" ? Strings() : Strings{"x"}));
  });
}

TEST_CASE_METHOD(FailureScene, "Records that were collected through aborts do not commit twice",
                 "[failed batch]") {
  const bool is_other_busy = GENERATE(false, true);
  play([&] {
    write(numbers_below(6));
    LoopInstance it(loop_options());
    Consumer other(loop_options({"group.id=other"}));
    must(it.producer.init(other));
    must(it.producer.init(it.consumer));
    must(it.consumer.assign({one_0}));
    for (int attempt = 0; attempt < 2; ++attempt) {
      for (int turn = 0; turn < 3; ++turn) {
        must(it.abort());
        if (is_other_busy) must(it.producer.begin(other)), must(it.producer.commit());
        it.poll();
      }
      must(it.begin());
      for (int turn = 0; turn < 3; ++turn) must(it.send());
      const Status status = it.producer.commit();
      CHECK(status.next == NextStep::abort);
      CHECK_THAT(status.text, Catch::Contains("collect records inside their transaction"));
      must(it.abort());
    }
    CHECK(copies_after(it) == numbers_below(6));
  });
}

TEST_CASE_METHOD(FailureScene, "An idle second consumer does not block a commit after a seek",
                 "[failed batch]") {
  play([&] {
    write(numbers_below(2));
    write({"filtered"}, {"two", 1});
    LoopInstance it(loop_options());
    Consumer other(loop_options({"group.id=other"}));
    must(it.producer.init(other));
    must(it.producer.init(it.consumer));
    must(it.consumer.assign({one_0, {"two", 1}}));
    REQUIRE(read(it.consumer).size() == 3);
    must(it.abort());
    must(it.consumer.seek(one_0, 1));
    must(it.begin());
    it.producer.send({"two", {}, "0", {}, 0});
    must(it.producer.commit());
    CHECK(group_offset() == 1);
  });
}

TEST_CASE_METHOD(FailureScene, "An idle second consumer does not block a retried batch",
                 "[failed batch]") {
  play([&] {
    LoopInstance it = holding_second_batch();
    Consumer other(loop_options({"group.id=other"}));
    must(it.producer.init(other));
    for (int attempt = 0; attempt < 3; ++attempt) must(it.abort()), it.poll();
    must(it.begin());
    for (const ConsumedRecord& record : it.batch)
      must(it.producer.try_send({"two", {}, record.value, {}, 0}, {}));
    must(it.producer.commit());
    CHECK(copies() == numbers_below(4));
  });
}

TEST_CASE_METHOD(FailureScene, "A retried batch may have as much output as earlier ones",
                 "[failed batch]") {
  play([&] {
    write(numbers_below(4));
    LoopInstance it(loop_options());
    Consumer other(loop_options({"group.id=other"}));
    must(it.producer.init(other));
    must(it.consumer.assign({one_0}));
    for (const bool fails_at_first : {false, true}) {
      if (fails_at_first) it.poll(), must(it.abort());
      it.open();
      must(it.send());
      must(it.producer.commit());
    }
    CHECK(group_offset() == 4);
  });
}

TEST_CASE_METHOD(FailureScene, "A loop that keeps aborting follows a reset of its group",
                 "[failed batch]") {
  const bool fails_in_transaction = GENERATE(false, true);
  const int reset = GENERATE(0, 4);
  play([&] {
    LoopInstance it = holding_second_batch();
    for (int turn = 0; turn < 4; ++turn) {
      REQUIRE(it.batch[0].offset == 2);
      if (turn == 3) must(Consumer(loop_options()).commit({{one_0, reset}}));
      if (fails_in_transaction) must(it.begin()), must(it.send());
      must(it.abort());
      CHECK(it.consumer.position(one_0) == 2);
      it.poll();
    }
    CHECK(it.batch[0].offset == reset);
    must(it.begin());
    must(it.send());
    must(it.producer.commit());
    CHECK(group_offset() == reset + 2);
  });
}

TEST_CASE_METHOD(FailureScene, "Another consumer's abort does not make a seek drop records",
                 "[failed batch]") {
  play([&] {
    LoopInstance it = holding_second_batch();
    Consumer other(loop_options({"group.id=other"}));
    must(it.producer.begin(other));
    must(it.abort());
    CHECK(it.consumer.position(one_0) == 4);
    must(it.consumer.seek(one_0, 3));
    it.open();
    must(it.abort());
    CHECK(copies_after(it) == numbers_below(6));
  });
}

TEST_CASE_METHOD(FailureScene, "Output for a batch that is already rewound does not commit",
                 "[failed batch]") {
  play([&] {
    LoopInstance it = holding_second_batch();
    must(it.abort());
    must(it.begin());
    must(it.producer.commit());
    must(it.begin());
    must(it.send());
    CHECK(it.producer.commit().next == NextStep::abort);
    must(it.abort());
    CHECK(copies_after(it) == numbers_below(6));
  });
}

// The second example of "Several consumers" in client/TRANSACTIONS.md.
TEST_CASE_METHOD(FailureScene, "A rewind tells whose batch an abort has dropped",
                 "[failed batch]") {
  const bool rewinds = GENERATE(false, true);
  play([&] {
    write(numbers_below(6));
    LoopInstance bulk(loop_options());
    Consumer urgent(loop_options({"group.id=other"}));
    for (Consumer* it : {&urgent, &bulk.consumer})
      must(bulk.producer.init(*it)), must(it->assign({one_0}));
    Batch kept;
    must(urgent.poll(kept, 10s));
    bulk.poll();
    if (rewinds) must(bulk.consumer.rewind());
    must(bulk.abort());
    bulk.open();
    const Status status = bulk.producer.commit();
    CHECK((rewinds ? status.ok() : status.next == NextStep::abort));
  });
}

TEST_CASE_METHOD(FailureScene, "Two consumers do not abort each other for ever", "[failed batch]") {
  play([&] {
    write(numbers_below(6));
    LoopInstance first(loop_options());
    LoopInstance second(loop_options({"group.id=other"}));
    Producer& producer = first.producer;
    for (LoopInstance* it : {&first, &second})
      must(producer.init(it->consumer)), must(it->consumer.assign({one_0}));
    for (int round = 0; round < 12; ++round) {
      for (LoopInstance* it : {&first, &second})
        if (it->batch.empty()) must(it->consumer.poll(it->batch, 1s));
      LoopInstance& it = round % 2 == 0 ? first : second;
      must(producer.begin(it.consumer));
      for (const ConsumedRecord& record : std::exchange(it.batch, {}))
        producer.send({"two", {}, record.value, {}, 0});
      if (round > 0 && producer.commit()) continue;
      must(producer.abort());
      first.batch = {}, second.batch = {};
    }
    const Strings all = copies();
    for (const std::string& it : numbers_below(6)) CHECK(std::ranges::count(all, it) == 2);
  });
}

TEST_CASE_METHOD(FailureScene, "A consumer that is bound after another's abort skips nothing",
                 "[failed batch]") {
  play([&] {
    write(numbers_below(6));
    LoopInstance it(loop_options());
    Consumer other(loop_options({"group.id=other"}));
    must(it.producer.init(other));
    must(it.consumer.assign({one_0}));
    it.poll();
    must(it.abort());
    CHECK(copies_after(it) == numbers_below(6));
  });
}

}  // namespace fencepost::client
