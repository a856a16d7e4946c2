// For a consumer in transactions, only replay() goes behind the committed offset.
#include "tests/client/loop_scene.h"

namespace fencepost::client {

namespace {

class SeekScene : public LoopScene {
 protected:
  // The group is at offset 4 of eight records.
  LoopInstance assigned(bool is_bound, const Strings& settings = {}) {
    write(numbers_below(8));
    LoopInstance it(loop_options(settings), is_bound);
    must(it.consumer.commit({{one_0, 4}}));
    must(it.consumer.assign({one_0}));
    return it;
  }
  static Status transact(LoopInstance& it) {
    must(it.begin());
    const Status sent = it.send();
    return sent ? it.producer.commit() : sent;
  }
  static void check_refusal(const Status& status) {
    CHECK(status.next == NextStep::fix);
    CHECK_THAT(status.text, Catch::Contains("replay()") && Catch::Contains("second consumer"));
  }
};

}  // namespace

TEST_CASE_METHOD(SeekScene, "A seek behind the committed offset is refused", "[seek]") {
  const bool is_bound = GENERATE(true, false);
  const int target = GENERATE(-1, 0, 5);
  play([&] {
    LoopInstance it = assigned(is_bound);
    it.poll();
    must(transact(it));
    check_refusal(target < 0 ? it.consumer.seek_to_beginning(one_0)
                             : it.consumer.seek(one_0, target));
    must(it.consumer.seek(one_0, 6));
    check_refusal(it.consumer.poll(it.batch, 1s));
    it.poll();
    CHECK(it.batch[0].offset == 6);
  });
}

TEST_CASE_METHOD(SeekScene, "A seek before the lookup cannot move the group back", "[seek]") {
  const bool is_bound = GENERATE(true, false);
  const std::string then =
      GENERATE("waits", "reads", "seeks back", "reads on", "seeks back and aborts");
  CAPTURE(is_bound, then);
  play([&] {
    LoopInstance it = assigned(is_bound);
    must(it.consumer.seek(one_0, 0));
    if (then != "waits") it.poll();
    if (then.starts_with("seeks back")) must(it.consumer.seek(one_0, 4)), it.poll();
    if (then == "reads on") it.poll(), it.poll();
    if (then.ends_with("aborts")) must(it.begin()), must(it.abort()), it.poll();
    const Status status = transact(it);
    // Nothing has claimed that seek, so the rewind has undone it.
    if (!is_bound && then.ends_with("aborts")) {
      CHECK(copies() == Strings{"4", "5"});
      return;
    }
    check_refusal(status);
    CHECK(it.producer.commit().next == NextStep::fix);
    must(it.abort());
    CHECK(group_offset() == 4);
    CHECK(copies().empty());
  });
}

TEST_CASE_METHOD(SeekScene, "A replay survives an abort, and moves the group back", "[seek]") {
  const bool is_bound = GENERATE(true, false);
  const int calls = GENERATE(0, 1, 2, 3);
  const bool is_first = GENERATE(true, false);
  CAPTURE(is_bound, calls, is_first);
  play([&] {
    LoopInstance it = assigned(is_bound);
    if (is_bound) must(it.producer.init(it.consumer));
    if (!is_first) it.open(), must(it.abort()), check_refusal(it.consumer.seek(one_0, 1));
    must(it.consumer.replay(one_0, 1));
    for (int i = 0; i < calls; ++i) it.step();
    must(it.abort());
    it.poll();
    must(transact(it));
    CHECK(group_offset() == 3);
    CHECK(copies() == Strings{"1", "2"});
    check_refusal(it.consumer.seek(one_0, 1));
  });
}

TEST_CASE_METHOD(SeekScene, "A replay of deleted records starts at the oldest one", "[seek]") {
  script.faults.push_back(
      {.kind = simulation::FaultKind::delete_records, .start = 10s, .topic = "one"});
  play([&] {
    LoopInstance it = assigned(true, {"auto.offset.reset=latest"});
    self->sleep(12s);
    write({"8"});
    const std::int64_t start = cluster().partition("one", 0, 0)->log_start_offset;
    REQUIRE(start > 0);
    must(it.consumer.replay(one_0, 0));
    it.poll();
    CHECK(it.batch[0].offset == start);
  });
}

TEST_CASE_METHOD(SeekScene, "After a reset from beyond the end, a batch may be cut", "[seek]") {
  play([&] {
    LoopInstance it = assigned(true);
    must(it.consumer.commit({{one_0, 100}}));
    must(it.consumer.assign({one_0}));
    it.poll();
    must(it.begin());
    must(it.consumer.seek(one_0, 1));
    must(it.producer.commit());
    CHECK(group_offset() == 1);
  });
}

TEST_CASE_METHOD(SeekScene, "The start of a new group with latest counts as committed", "[seek]") {
  play([&] {
    write(numbers_below(4));
    LoopInstance it(loop_options({"auto.offset.reset=latest"}));
    must(it.producer.init(it.consumer));
    must(it.consumer.assign({one_0}));
    poll_for(2s, {&it.consumer});
    check_refusal(it.consumer.seek(one_0, 0));
  });
}

TEST_CASE_METHOD(SeekScene, "A start that a seek has chosen counts as committed", "[seek]") {
  const bool is_bound = GENERATE(true, false);
  const bool polls = GENERATE(true, false);
  play([&] {
    LoopInstance it = assigned(is_bound);
    if (is_bound) must(it.producer.init(it.consumer));
    must(it.consumer.seek(one_0, 6));
    if (polls) it.poll();
    if (is_bound) return check_refusal(it.consumer.seek(one_0, 5));
    must(it.consumer.seek(one_0, 5));
    it.poll();
    check_refusal(transact(it));
  });
}

TEST_CASE_METHOD(SeekScene, "An abort does not skip the records before a look ahead", "[seek]") {
  play([&] {
    LoopInstance it = assigned(true);
    must(it.producer.init(it.consumer));
    self->sleep(1s);
    must(it.consumer.seek(one_0, 6));
    it.poll();
    must(it.consumer.seek(one_0, 4));
    must(it.abort());
    it.poll();
    CHECK(it.batch[0].offset == 4);
  });
}

TEST_CASE_METHOD(SeekScene, "A rewind undoes a seek that no transaction has taken", "[seek]") {
  const bool is_taken = GENERATE(false, true);
  const bool aborts = GENERATE(false, true);
  play([&] {
    LoopInstance it = assigned(true);
    must(it.consumer.seek(one_0, 6));
    it.poll();
    if (is_taken) must(it.begin()), must(it.abort());
    must(it.consumer.rewind());
    must(aborts ? it.abort() : it.begin());
    it.poll();
    CHECK(it.batch[0].offset == (is_taken ? 6 : 4));
  });
}

TEST_CASE_METHOD(SeekScene, "A consumer without transactions may seek anywhere", "[seek]") {
  play([&] {
    LoopInstance it = assigned(false);
    it.poll();
    must(it.consumer.seek(one_0, 0));
    it.poll();
    must(it.consumer.commit());
    CHECK(group_offset() == 2);
  });
}

}  // namespace fencepost::client
