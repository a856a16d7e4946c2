// A batch that a loop has left early is not done, and every other use of a batch leaves it done.
#include <algorithm>
#include <numeric>
#include <ranges>
#include <stdexcept>

#include "client/exactly_once_session.h"
#include "tests/client/loop_scene.h"

namespace fencepost::client {

static_assert(std::ranges::contiguous_range<const Batch>);
static_assert(std::ranges::common_range<const Batch>);

namespace {

using Use = std::function<void(const Batch&)>;

bool is_two(const ConsumedRecord& record) {
  return record.value == "2";
}

void fail_at_two(const ConsumedRecord& record) {
  if (is_two(record)) throw std::runtime_error("a bad record");
}

void break_at_two(const Batch& batch) {
  for (const ConsumedRecord& it : batch)
    if (is_two(it)) break;
}

void loop_to_end(const Batch& batch) {
  for (const ConsumedRecord& it : batch) REQUIRE(it.value);
}

Use caught(const Use& use) {
  return [use](const Batch& batch) { CHECK_THROWS(use(batch)); };
}

// Each of these stops at the record "2".
const std::map<std::string, Use> ways_to_leave{
    {"break", break_at_two},
    {"exception", caught([](const Batch& batch) {
       for (const ConsumedRecord& it : batch) fail_at_two(it);
     })},
    {"second loop", [](const Batch& batch) { loop_to_end(batch), break_at_two(batch); }},
    {"exception, then a loop",
     [](const Batch& batch) {
       CHECK_THROWS(std::ranges::for_each(batch, fail_at_two));
       loop_to_end(batch), loop_to_end(batch);
     }},
    {"then an algorithm",
     [](const Batch& batch) {
       break_at_two(batch);
       CHECK(std::ranges::count_if(batch, is_two) == 1);
     }},
    {"std::for_each",
     caught([](const Batch& batch) { std::for_each(batch.begin(), batch.end(), fail_at_two); })},
    {"ranges::for_each",
     caught([](const Batch& batch) { std::ranges::for_each(batch, fail_at_two); })},
    {"view", caught([](const Batch& batch) {
       const auto has_value = [](const ConsumedRecord& it) { return it.value.has_value(); };
       for (const ConsumedRecord& it : batch | std::views::filter(has_value)) fail_at_two(it);
     })},
};

const std::map<std::string, Use> ways_to_finish{
    {"size", [](const Batch& batch) { CHECK(batch.size() == 4); }},
    {"indexes", [](const Batch& batch) { CHECK(batch[0].offset + batch.begin()[1].offset == 1); }},
    {"pointers",
     [](const Batch& batch) {
       const ConsumedRecord* first = batch.begin();
       CHECK((first == batch.begin() && &batch[2] - batch.begin() == 2));
       CHECK(batch.begin()->offset + (batch.end() - 1U)->offset == 3);
       CHECK(std::span(batch.begin(), batch.end()).size() == std::span(batch).size());
     }},
    {"std algorithms",
     [](const Batch& batch) {
       const auto is_same = [](auto& one, auto& other) { return one.offset == other.offset; };
       std::vector<ConsumedRecord> copy;
       std::unique_copy(batch.begin(), batch.end(), std::back_inserter(copy), is_same);
       CHECK(std::equal(batch.begin(), batch.end(), copy.begin(), is_same));
       CHECK(std::any_of(batch.begin(), batch.end(), is_two));
       CHECK(!std::all_of(batch.begin(), batch.end(), is_two));
       const auto found = std::find_if(batch.begin(), batch.end(), is_two);
       CHECK((found != batch.end()));
     }},
    {"range algorithms",
     [](const Batch& batch) {
       CHECK(std::ranges::any_of(batch, is_two));
       CHECK(!std::ranges::all_of(batch, is_two));
       CHECK(!std::ranges::none_of(batch, is_two));
       CHECK((std::ranges::find_if(batch, is_two) != batch.end()));
       CHECK(std::ranges::distance(batch | std::views::take_while(std::not_fn(is_two))) == 2);
     }},
    {"iterators",
     [](const Batch& batch) {
       const auto is_same = [](auto& one, auto& other) { return one.offset == other.offset; };
       const bool has_two = std::ranges::any_of(batch.begin(), batch.end(), is_two);
       CHECK((has_two && batch.begin() != batch.end()));
       CHECK(!std::equal(batch.begin(), batch.end(), batch.begin() + 1, batch.end(), is_same));
       for (auto it = batch.begin(); it != batch.end() && !is_two(*it);) it++;
     }},
    {"search, then loop", [](const Batch& batch) { break_at_two(batch), loop_to_end(batch); }},
    {"search inside a loop",
     [](const Batch& batch) {
       for ([[maybe_unused]] const ConsumedRecord& it : batch) break_at_two(batch);
     }},
    {"skip_rest before", [](const Batch& batch) { batch.skip_rest(), break_at_two(batch); }},
    {"skip_rest after", [](const Batch& batch) { break_at_two(batch), batch.skip_rest(); }},
};

class BatchScene : public LoopScene {
 protected:
  // Its batch has all records of these partitions.
  LoopInstance holding(const Strings& settings, bool is_bound = true,
                       const Partitions& inputs = {one_0}) {
    for (const TopicPartition& id : inputs) write(numbers_below(4), id);
    Strings all{"max.poll.records=100"};
    all.insert(all.end(), settings.begin(), settings.end());
    LoopInstance it(loop_options(all), is_bound);
    must(it.consumer.assign(inputs));
    self->sleep(3s);
    it.poll();
    REQUIRE(it.batch.size() == 4 * inputs.size());
    return it;
  }
  static void check_refusal(const Status& status) {
    CHECK(status.next == NextStep::fix);
    CHECK_THAT(status.text, Catch::Contains("skip_rest()"));
  }
};

}  // namespace

TEST_CASE_METHOD(BatchScene, "The records that a loop has not finished come again", "[batch]") {
  const auto [way, leave] = GENERATE(from_range(ways_to_leave));
  const std::string next = GENERATE("poll", "poll without a group", "commit", "close");
  CAPTURE(way, next);
  play([&] {
    LoopInstance it =
        holding({next == "commit" ? "enable.auto.commit=false" : "enable.auto.commit=true",
                 next == "poll without a group" ? "group.id=" : "group.id=g"});
    leave(std::exchange(it.batch, {}));
    if (next == "commit") must(it.consumer.commit());
    if (next == "close") must(it.consumer.close());
    if (!next.starts_with("poll")) CHECK(group_offset() == 2);
    if (next != "close") CHECK(read(it.consumer) == Strings{"2", "3"});
    CHECK_THAT(warnings, Catch::Contains("left its batch at offset 2 of one-0"));
  });
}

TEST_CASE_METHOD(BatchScene, "Other uses of a batch leave it done", "[batch]") {
  const auto [way, use] = GENERATE(from_range(ways_to_finish));
  const bool is_transactional = GENERATE(false, true);
  CAPTURE(way, is_transactional);
  play([&] {
    LoopInstance it = holding({});
    use(it.batch);
    if (is_transactional) must(it.begin());
    must(is_transactional ? it.producer.commit() : it.consumer.commit());
    CHECK(group_offset() == 4);
    CHECK(warnings.empty());
  });
}

TEST_CASE_METHOD(BatchScene, "A transaction does not commit an unfinished batch", "[batch]") {
  const std::string offsets = GENERATE("bound", "first", "last", "named");
  const bool polls_on = GENERATE(false, true);
  const int last = GENERATE(0, 2, 3);
  CAPTURE(offsets, polls_on, last);
  play([&] {
    LoopInstance it = holding({}, offsets == "bound");
    const auto send_offsets = [&](const std::vector<CommittedOffset>& chosen) {
      must(it.producer.send_offsets(chosen, it.consumer.group_metadata()));
    };
    must(it.begin());
    if (offsets == "first") send_offsets(it.consumer.positions());
    for (const ConsumedRecord& record : it.batch)
      if (record.offset == last) break;
    if (polls_on) it.poll();
    if (offsets == "last") send_offsets(it.consumer.positions());
    if (offsets == "named") send_offsets({{one_0, 4}});
    // The program has said that the record in hand is finished, and none follows it.
    if (offsets == "named" && last == 3 && !polls_on) return must(it.producer.commit());
    check_refusal(it.producer.commit());
    must(it.abort());
    it.open();
    must(it.producer.commit());
    CHECK(copies() == numbers_below(4));
  });
}

TEST_CASE_METHOD(BatchScene, "A loop may say where its work ends, and leave", "[batch]") {
  const std::string way = GENERATE("seek inside", "seek after", "seek before", "store", "name");
  CAPTURE(way);
  play([&] {
    LoopInstance it =
        holding(way == "store" ? Strings{"enable.auto.offset.store=false"} : Strings{},
                way.starts_with("seek"));
    must(it.begin());
    if (way == "seek before") must(it.consumer.seek(one_0, 2));
    for (const ConsumedRecord& record : it.batch) {
      if (is_two(record)) break;
      it.producer.send({"two", {}, record.value, {}, 0});
      if (way == "store") must(it.consumer.store_offset(record));
      if (record.offset == 1 && way == "seek inside") must(it.consumer.seek(one_0, 2));
      if (record.offset == 1 && way != "seek before") break;
    }
    if (way == "seek after") must(it.consumer.seek(one_0, 2));
    const std::vector<CommittedOffset> named{{one_0, 2}};
    if (!it.is_bound)
      must(it.producer.send_offsets(way == "name" ? named : it.consumer.positions(),
                                    it.consumer.group_metadata()));
    must(it.producer.commit());
    if (!it.is_bound) must(it.consumer.rewind());
    it.is_bound = way != "name";
    it.open();
    if (way == "store") must(it.consumer.store_offset(one_0, 4));
    must(it.producer.commit());
    CHECK(copies() == numbers_below(4));
    CHECK(warnings.empty());
  });
}

TEST_CASE_METHOD(BatchScene, "A commit inside a loop ends at the record in hand", "[batch]") {
  play([&] {
    LoopInstance it = holding({});
    for (const ConsumedRecord& record : it.batch) {
      must(it.consumer.commit());
      CHECK(group_offset() == record.offset + 1);
      if (is_two(record)) break;
    }
    CHECK(read(it.consumer) == Strings{"3"});
  });
}

TEST_CASE_METHOD(BatchScene, "Searches and iterators do not hold a commit back", "[batch]") {
  play([&] {
    LoopInstance it = holding({});
    const auto first = it.batch.begin();
    const auto last = it.batch.end();
    if (first != last) REQUIRE((*first).offset == 0);
    break_at_two(it.batch);
    for (const ConsumedRecord& record : it.batch) {
      break_at_two(it.batch);
      must(it.consumer.commit());
      CHECK(group_offset() == record.offset + 1);
    }
    CHECK(read(it.consumer).empty());
  });
}

TEST_CASE_METHOD(BatchScene, "A named offset cannot pass an unfinished record", "[batch]") {
  play([&] {
    LoopInstance it = holding({});
    for (const ConsumedRecord& record : it.batch) {
      check_refusal(it.consumer.commit(it.consumer.positions()));
      if (is_two(record)) break;
      must(it.consumer.commit({{one_0, record.offset + 1}}));
    }
    check_refusal(it.consumer.commit_async({{one_0, 4}}));
    CHECK(group_offset() == 2);
    must(it.consumer.commit({{one_0, 3}}));
    CHECK(read(it.consumer) == Strings{"3"});
  });
}

TEST_CASE_METHOD(BatchScene, "No automatic commit passes a running loop", "[batch]") {
  const bool closes = GENERATE(false, true);
  play([&] {
    LoopInstance it = holding({"enable.auto.commit=true", "auto.commit.interval.ms=0"});
    for (const ConsumedRecord& record : it.batch) {
      if (!is_two(record)) continue;
      closes ? must(it.consumer.close()) : poll_for(2s, {&it.consumer});
      CHECK(group_offset() == 2);
      break;
    }
    if (!closes) CHECK(read(it.consumer) == Strings{"2", "3"});
  });
}

TEST_CASE_METHOD(BatchScene, "A transaction inside a loop cannot take later records", "[batch]") {
  play([&] {
    LoopInstance it = holding({});
    for (const ConsumedRecord& record : it.batch) {
      if (record.offset < 2) continue;
      must(it.begin());
      check_refusal(it.producer.commit());
      break;
    }
    must(it.abort());
    CHECK(group_offset() == -1);
  });
}

TEST_CASE_METHOD(BatchScene, "A loop leaves the partitions that it has not reached", "[batch]") {
  play([&] {
    LoopInstance it = holding({"enable.auto.commit=true"}, true, {one_0, {"two", 1}});
    break_at_two(it.batch);
    Strings rest = read(it.consumer);
    std::ranges::sort(rest);
    CHECK(rest == Strings{"0", "1", "2", "2", "3", "3"});
  });
}

TEST_CASE_METHOD(BatchScene, "A record that always fails holds up only its partition", "[batch]") {
  play([&] {
    LoopInstance it = holding({"enable.auto.commit=true"}, true, {one_0, {"two", 1}});
    const std::string stuck(it.batch[0].topic);
    int others = 0;
    int attempts = 0;
    for (const Instant end = now() + 20s; now() < end; must(it.consumer.poll(it.batch, 100ms))) {
      try {
        for (const ConsumedRecord& record : it.batch)
          record.topic == stuck ? fail_at_two(record) : void(++others);
      } catch (const std::runtime_error&) {
        ++attempts;
      }
    }
    CHECK(others == 4);
    CHECK((attempts > 150 && attempts < 250));  // one in 100 ms
    CHECK(it.consumer.health().since_progress > 15s);
  });
}

TEST_CASE_METHOD(BatchScene, "A loop that leaves twice at one record has to say why", "[batch]") {
  const bool seeks = GENERATE(false, true);
  play([&] {
    LoopInstance it = holding({"enable.auto.commit=true"});
    break_at_two(it.batch);
    it.poll();
    break_at_two(it.batch);
    if (seeks) must(it.consumer.seek(one_0, 2));
    if (!seeks) check_refusal(it.consumer.poll(it.batch, 1s));
    CHECK(read(it.consumer) == Strings{"2", "3"});
  });
}

TEST_CASE_METHOD(BatchScene, "A late commit does not finish records after a seek", "[batch]") {
  play([&] {
    LoopInstance it = holding({});
    cluster().faults().add(
        {.action = FaultAction::delay, .api_key = ApiKey::offset_commit, .delay = 2s});
    must(it.consumer.commit_async());
    must(it.consumer.seek(one_0, 1));
    it.poll();
    REQUIRE(group_offset() == -1);
    self->sleep(5s);
    REQUIRE(group_offset() == 4);
    break_at_two(it.batch);
    CHECK(read(it.consumer) == Strings{"2", "3"});
  });
}

TEST_CASE_METHOD(BatchScene, "A search of a committed or void batch has no effect", "[batch]") {
  const bool commits = GENERATE(false, true);
  play([&] {
    LoopInstance it = holding({});
    must(it.begin());
    must(commits ? it.producer.commit() : it.abort());
    must(it.consumer.seek(one_0, 4));
    break_at_two(it.batch);
    CHECK(read(it.consumer).empty());
  });
}

TEST_CASE_METHOD(BatchScene, "One thread's loop does not finish another's", "[batch]") {
  play([&] {
    LoopInstance it = holding({});
    self->run_threads({[&] { break_at_two(it.batch); }});
    self->run_threads({[&] { loop_to_end(it.batch); }});
    CHECK(read(it.consumer) == Strings{"2", "3"});
  });
}

TEST_CASE_METHOD(BatchScene, "An earlier batch counts until it is committed", "[batch]") {
  const bool is_automatic = GENERATE(false, true);
  play([&] {
    LoopInstance it = holding(is_automatic ? Strings{"enable.auto.commit=true"} : Strings{});
    const Batch earlier = std::exchange(it.batch, {});
    must(it.consumer.poll(it.batch, 0s));
    break_at_two(earlier);
    must(it.consumer.commit());
    CHECK(group_offset() == (is_automatic ? 4 : 2));
  });
}

TEST_CASE_METHOD(BatchScene, "A session stops unless its handler settles the batch", "[batch]") {
  const std::string way = GENERATE("returns", "skips the rest", "aborts");
  CAPTURE(way);
  play([&] {
    write(numbers_below(4));
    ExactlyOnceSession session({"one"}, loop_options({"max.poll.records=100"}));
    bool has_left = false;
    const Status status = session.run([&](const Batch& batch, Transaction& transaction) {
      if (way != "aborts" || (has_left && batch[batch.size() - 1].offset == 3)) session.stop();
      for (const ConsumedRecord& it : batch) {
        if (is_two(it) && !std::exchange(has_left, true)) {
          if (way == "skips the rest") batch.skip_rest();
          if (way == "aborts") transaction.abort();
          return;
        }
        transaction.send({"two", {}, it.value, {}, 0});
      }
    });
    way == "returns" ? check_refusal(status) : must(status);
    CHECK(group_offset() == (way == "returns" ? -1 : 4));
    CHECK(copies() == numbers_below(way == "returns" ? 0 : way == "aborts" ? 4 : 2));
  });
}

}  // namespace fencepost::client
