// An abort voids what the bound consumer has polled, also outside a transaction.
#include "tests/client/loop_scene.h"

namespace fencepost::client {

namespace {

class AbortScene : public LoopScene {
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

TEST_CASE_METHOD(AbortScene, "A transaction after an abort needs a poll first", "[abort]") {
  const bool was_open = GENERATE(false, true);
  const std::string next =
      GENERATE("nothing", "a dead letter", "the batch", "a seek", "output, then a poll");
  CAPTURE(was_open, next);
  play([&] {
    LoopInstance it = holding_second_batch();
    if (was_open) must(it.begin());
    must(it.abort());
    CHECK(it.consumer.position(one_0) == 2);
    if (next == "a seek") must(it.consumer.seek(one_0, 2));
    must(it.begin());
    if (next != "nothing") it.producer.send({"two", {}, "2", {}, 0});
    if (next == "the batch") it.producer.send({"two", {}, "3", {}, 0});
    if (next == "output, then a poll") it.poll();
    const Status status = it.producer.commit();
    CHECK(status.next == NextStep::fix);
    CHECK_THAT(status.text, Catch::Contains("poll before you send"));
    must(it.abort());
    CHECK(copies_after(it) == numbers_below(6));
  });
}

TEST_CASE_METHOD(AbortScene, "Named offsets do not commit void records either", "[abort]") {
  const bool has_offsets_first = GENERATE(false, true);
  play([&] {
    LoopInstance it = holding_second_batch();
    must(it.abort());
    must(it.producer.begin());
    if (!has_offsets_first) must(it.send());
    CHECK(it.producer.send_offsets({{one_0, 4}}, it.consumer.group_metadata()).next ==
          NextStep::fix);
    CHECK(it.producer.commit().next == NextStep::fix);
    must(it.abort());
    CHECK(copies_after(it) == numbers_below(6));
  });
}

TEST_CASE_METHOD(AbortScene, "Nothing skips a batch that an abort has voided", "[abort]") {
  const std::string next =
      GENERATE("poll", "poll in a transaction", "plain commit", "new producer");
  CAPTURE(next);
  play([&] {
    LoopInstance it = holding_second_batch();
    must(it.abort());
    if (next == "poll in a transaction")
      must(it.begin()), it.poll(), must(it.send()), must(it.producer.commit());
    if (next == "plain commit") must(it.consumer.commit());
    if (next == "new producer") it.producer = Producer(loop_options());
    CHECK(copies_after(it) == numbers_below(6));
    CHECK_THAT(warnings, Catch::Contains("polled records were in no transaction"));
  });
}

TEST_CASE_METHOD(AbortScene, "A second abort undoes a seek past void records", "[abort]") {
  const bool polls = GENERATE(false, true);
  play([&] {
    LoopInstance it = holding_second_batch();
    must(it.abort());
    must(it.consumer.seek(one_0, 4));
    must(it.begin());
    must(it.send());
    if (polls) it.poll();
    must(it.abort());
    CHECK_THAT(warnings, Catch::Contains("another abort before the next commit"));
    CHECK(copies_after(it) == numbers_below(6));
  });
}

TEST_CASE_METHOD(AbortScene, "A scope guard's abort after each commit costs nothing", "[abort]") {
  play([&] {
    LoopInstance it = holding_second_batch();
    answered.clear();
    for (int round = 0; round < 2; ++round) {
      if (round > 0) it.poll();
      must(it.begin());
      must(it.send());
      must(it.producer.commit());
      must(it.abort());
    }
    CHECK(answered[ApiKey::offset_fetch].empty());
    CHECK(copies() == numbers_below(6));
    CHECK(warnings.empty());
  });
}

TEST_CASE_METHOD(AbortScene, "An abort before the first begin loses nothing", "[abort]") {
  const std::string way = GENERATE("bound by init", "polls next", "commits next");
  CAPTURE(way);
  play([&] {
    write(numbers_below(6));
    LoopInstance it(loop_options());
    if (way == "bound by init") must(it.producer.init(it.consumer));
    must(it.consumer.assign({one_0}));
    it.poll();
    must(it.abort());
    CHECK(it.consumer.position(one_0) == (way == "bound by init" ? 0 : 2));
    if (way != "commits next") it.poll();
    must(it.begin());
    must(it.send());
    const NextStep refusal = way == "polls next" ? NextStep::abort : NextStep::fix;
    CHECK(it.producer.commit().next == (way == "bound by init" ? NextStep::none : refusal));
    must(it.abort());
    CHECK(copies_after(it) == numbers_below(6));
  });
}

TEST_CASE_METHOD(AbortScene, "A producer binds one consumer at a time", "[abort]") {
  const std::string release = GENERATE("plain begin", "close", "destructor");
  CAPTURE(release);
  play([&] {
    LoopInstance it = holding_second_batch();
    Consumer other(loop_options({"group.id=other"}));
    CHECK(it.producer.init(other).next == NextStep::fix);
    CHECK_THAT(it.producer.begin(other).text, Catch::Contains("bound to another consumer"));
    must(it.begin());
    must(it.send());
    must(it.producer.commit());
    CHECK(group_offset() == 4);
    if (release == "plain begin") must(it.producer.begin()), must(it.producer.commit());
    if (release == "close") must(it.consumer.close());
    if (release == "destructor") it.consumer = Consumer(loop_options());
    must(it.producer.begin(other));
  });
}

TEST_CASE_METHOD(AbortScene, "A loop that keeps aborting follows a reset of its group", "[abort]") {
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

}  // namespace fencepost::client
