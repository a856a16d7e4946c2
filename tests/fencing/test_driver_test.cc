// The rules of event time, and the examples, without a broker.
#include "fencing/test_driver.h"

#include "fencing/example/orders.h"
#include "fencing/example/sessions.h"
#include "fencing/topology.h"

#include "tests/catch.h"

namespace fencepost::fencing {

namespace {

constexpr std::int64_t noon_ms = 1'767'268'800'000;
constexpr std::int64_t minute_ms = 60'000;
using Results = std::vector<std::string>;

ProcessorOptions order_options_with(const Results& settings) {
  ProcessorOptions options = example::order_options();
  options.settings.insert(options.settings.end(), settings.begin(), settings.end());
  return options;
}

// The order example. Times are milliseconds after noon.
struct Shop : TestDriver {
  explicit Shop(const ProcessorOptions& options = example::order_options())
      : TestDriver(options, example::fold_order, example::expire_order) {}

  void send(const std::string& key, const std::string& value, std::int64_t after_ms) {
    REQUIRE(feed({key, value, noon_ms + after_ms}).ok());
  }
  // Orders of other customers.
  void traffic(int count, std::int64_t after_ms) {
    for (int i = 0; i < count; ++i) send("other", "order", after_ms);
  }
  // Of the order "a".
  Results results() {
    Results values;
    for (const TestOutput& it : take_output())
      if (it.key == "a") values.push_back(it.value.value());
    return values;
  }
};

std::int64_t confirmed_after(const std::vector<std::int64_t>& times) {
  const TimePolicy policy{.is_event_time = true, .confirming_records = 3};
  PartitionTime time;
  for (const std::int64_t it : times) {
    const std::int64_t predicted = time.confirmed_with(it, policy);
    time.observe(it, policy);
    CHECK(time.confirmed_ms() == predicted);
    CHECK(PartitionTime::parse(time.text()) == time);
  }
  return time.confirmed_ms();
}

}  // namespace

TEST_CASE("The timeline of TIME.md happens as it says", "[driver][time]") {
  std::string calls;
  TestDriver driver(
      {"in", "state", {"time.mode=event", "time.grace.ms=5", "time.confirm.records=3"}},
      [&calls](KeyState, const InputRecord& record, Context& context) {
        calls += std::to_string(record.timestamp) + (record.is_late ? " late " : " ");
        if (record.value) context.set_timer(std::stoll(std::string(*record.value)));
        return NewState("");
      },
      [&calls](KeyState, const Timer& timer, Context&) {
        calls.append(timer.key).append(" ");
        return NewState();
      });
  REQUIRE(driver.feed({"a", "110", 100}).ok());
  REQUIRE(driver.feed({"b", "130", 100}).ok());
  for (const int time_ms : {100, 900, 98, 116, 20, 118, 120, 140})
    REQUIRE(driver.feed({time_ms == 140 ? "b" : "x", std::nullopt, time_ms}).ok());
  CHECK(calls == "100 100 100 900 98 116 20 late 118 a 120 b 140 ");
}

TEST_CASE("An order is paid in time, or expires at its deadline", "[driver][orders]") {
  TestDriver orders(example::order_options(), example::fold_order, example::expire_order);
  REQUIRE(orders.feed({"a", "order", noon_ms}).ok());
  REQUIRE(orders.feed({"b", "order", noon_ms}).ok());
  REQUIRE(orders.feed({"b", "pay", noon_ms + minute_ms}).ok());
  CHECK(orders.states() == std::map<std::string, std::string>{{"a", "open"}});
  CHECK(orders.timer("a") == noon_ms + 15 * minute_ms);
  REQUIRE(orders.advance_time(noon_ms + 15 * minute_ms + 4'999).ok());
  CHECK(orders.state("a") == "open");
  REQUIRE(orders.advance_time(noon_ms + 15 * minute_ms + 5'000).ok());
  CHECK(orders.take_output() ==
        std::vector<TestOutput>{{"order-results", "b", "paid", noon_ms + minute_ms},
                                {"order-results", "a", "expired", noon_ms + 15 * minute_ms}});
  CHECK_FALSE(orders.state("a").has_value());
}

TEST_CASE("A payment after the deadline is refunded, also within the grace", "[driver][orders]") {
  Shop shop;
  shop.send("a", "order", 0);
  shop.send("a", "pay", 15 * minute_ms);
  shop.traffic(5, 16 * minute_ms);
  CHECK(shop.results() == Results{"refund", "expired"});
}

TEST_CASE("A time counts once enough records in a row have reached it", "[driver][time]") {
  CHECK(confirmed_after({100, 101}) == 0);
  CHECK(confirmed_after({100, 102, 101, 103, 104}) == 101);
  CHECK(confirmed_after({100, 100, 100, 900, 900, 900}) == 900);
  // Wild times: first, in a short row, and scattered.
  CHECK(confirmed_after({9000, 100, 100}) == 100);
  CHECK(confirmed_after({100, 100, 100, 9000, 9000, 101, 102}) == 101);
  CHECK(confirmed_after({100, 100, 100, 9000, 100, 9000, 99, 9000, 9000}) == 100);
  CHECK(confirmed_after({100, 100, 100, INT64_MAX, INT64_MIN, -1, 0}) == 100);
  // Neither a slow clock nor missing times hold the others back.
  CHECK(confirmed_after({100, 100, 100, 101, 5, 102, 5, 103, -1, 104}) == 102);
}

TEST_CASE("Wild and missing timestamps fire no timer of another key", "[driver][time]") {
  Shop shop;
  shop.traffic(5, 0);
  shop.send("a", "order", 0);
  shop.traffic(4, 50 * minute_ms);
  REQUIRE(shop.feed({"timeless", "order"}).ok());
  shop.send("a", "pay", 1'000);
  CHECK(shop.results() == Results{"paid"});
  CHECK(shop.timer("timeless") == noon_ms + 15 * minute_ms);
}

TEST_CASE("A key's timer fires before its own record that is past it by the grace",
          "[driver][time]") {
  Shop shop;
  shop.send("0", "order", 0);
  shop.send("a", "order", 0);
  shop.send("a", "pay", 15 * minute_ms + 5'000);
  CHECK(shop.results() == Results{"expired", "refund"});
  CHECK(shop.state("0") == "open");
}

TEST_CASE("The application's function gives the time, and the fold sees what is late",
          "[driver][time]") {
  ProcessorOptions options = order_options_with({"time.confirm.records=1", "time.grace.ms=10"});
  options.event_time = [](const InputRecord& it) { return std::stoll(std::string(*it.value)); };
  const auto fold = [](KeyState state, const InputRecord& record, Context& context) {
    CHECK(context.now() == record.timestamp);
    return std::string(state.value_or("")) + std::to_string(record.timestamp) +
           (record.is_late ? " late," : ",");
  };
  TestDriver driver(options, fold, nullptr);
  for (const char* time : {"100", "90", "89", "-1"}) REQUIRE(driver.feed({"a", time, 7}).ok());
  CHECK(driver.feed({"a", "soon", 7}).error().text ==
        "event_time failed at offset 4, key 'a': stoll");
  REQUIRE(driver.feed({"a", "101", 7}).ok());
  CHECK(driver.state("a") == "100,90,89 late,100,101,");
}

TEST_CASE("Without event time, the driver's wall clock follows the records", "[driver][time]") {
  Shop shop(order_options_with({"time.mode=wall-clock", "time.grace.ms="}));
  shop.send("a", "order", 0);
  shop.traffic(1, 15 * minute_ms);
  CHECK(shop.results() == Results{"expired"});
  REQUIRE(shop.advance_time(noon_ms + 30 * minute_ms).ok());
  CHECK(shop.states().empty());
}

TEST_CASE("A record from a fast clock fires no timer before the driver's wall clock",
          "[driver][time]") {
  Shop shop(order_options_with({"time.mode=wall-clock", "time.grace.ms="}));
  shop.send("a", "order", 0);
  REQUIRE(shop.feed({"b", "order", noon_ms + 60 * minute_ms, {}, noon_ms + minute_ms}).ok());
  shop.send("a", "pay", 2 * minute_ms);
  CHECK(shop.results() == Results{"paid"});
}

TEST_CASE("The driver refuses a dead-letter topic that cannot be written", "[driver][bad]") {
  ProcessorOptions options = example::order_options();
  options.on_bad_record = BadRecordPolicy::dead_letter;
  options.dead_letters = GENERATE("dead letters", "__consumer_offsets");
  CHECK(Shop(options).advance_time(1).error().text ==
        "dead letters cannot go to a topic named '" + options.dead_letters + "'");
}

TEST_CASE("The driver applies the policy for bad records", "[driver][bad]") {
  ProcessorOptions options = example::order_options();
  options.on_bad_record = BadRecordPolicy::dead_letter;
  options.dead_letters = "dead";
  Shop shop(options);
  shop.send("a", "cancel", 3);
  const TestOutput letter = shop.take_output().at(0);
  CHECK(std::tuple(letter.topic, letter.value, letter.timestamp) ==
        std::tuple("dead", "cancel", noon_ms + 3));
  CHECK(shop.counters().bad_records == 1);
}

TEST_CASE("A repeating timer that chases a wild time stalls the driver, unless event_time drops it",
          "[driver][time]") {
  const auto fold = [](KeyState, const InputRecord& record, Context& context) -> NewState {
    context.set_timer(record.timestamp + minute_ms);
    return "seen";
  };
  const auto repeat = [](KeyState state, const Timer& timer, Context& context) {
    context.set_timer(timer.time_ms + minute_ms);
    return NewState(state);
  };
  ProcessorOptions options = example::order_options();
  TestDriver unguarded(options, fold, repeat);
  REQUIRE(unguarded.feed({"a", "", noon_ms}).ok());
  const Result<void> fed = unguarded.feed({"a", "", noon_ms * 1'000});
  REQUIRE_FALSE(fed.ok());
  CHECK(fed.error().kind == ErrorKind::stalled);
  CHECK(fed.error().text.starts_with("the input waits behind timers"));

  options.event_time = [](const InputRecord& it) {
    return it.timestamp > 2 * noon_ms ? 0 : it.timestamp;
  };
  TestDriver guarded(options, fold, repeat);
  REQUIRE(guarded.feed({"a", "", noon_ms}).ok());
  CHECK(guarded.feed({"a", "", noon_ms * 1'000}).ok());
  CHECK(guarded.counters().timers == 0);
}

TEST_CASE("Output with a negative timestamp makes its record bad", "[driver][bad]") {
  const auto fold = [](KeyState, const InputRecord& record, Context& context) -> NewState {
    context.emit({"out", record.key, record.value, {}, std::nullopt, record.timestamp - 10});
    return std::nullopt;
  };
  TestDriver driver(example::order_options(), fold, nullptr);
  CHECK(driver.feed({"a", "early", 3}).error().text ==
        "the fold failed at offset 0, key 'a': output cannot have the negative timestamp -7");
  REQUIRE(driver.feed({"a", "first", 10}).ok());
  CHECK(driver.take_output() == std::vector<TestOutput>{{"out", "a", "first", 0}});
}

TEST_CASE("A wrong time setting is named", "[driver][time]") {
  const auto [setting, text] = GENERATE(table<std::string, std::string>({
      {"time.mode=events", "time.mode has to be wall-clock or event, not 'events'"},
      {"time.mode=wall-clock", "time.mode has to be event to use the other time settings"},
      {"time.grace.ms=-1", "time.grace.ms has to be a number from 0 to"},
      {"time.idle.ms=5s", "time.idle.ms has to be a number from 0 to"},
      {"time.confirm.records=0", "time.confirm.records has to be a number from 1 to 100"},
  }));
  CHECK(Shop(order_options_with({setting})).advance_time(1).error().text.starts_with(text));
}

TEST_CASE("Timers need a time mode in a Processor, a driver and a topology", "[driver][time]") {
  const ProcessorOptions options{"in", "state", {"bootstrap.servers=127.0.0.1:1", "group.id=g"}};
  const Topology topology{"t",
                          {{.name = "s",
                            .input = "in",
                            .fold = example::fold_order,
                            .on_timer = example::expire_order}},
                          {"time.mode="}};
  for (const Error& error :
       {Processor(options, example::fold_order, example::expire_order).run().error(),
        TestDriver(options, example::fold_order, example::expire_order).feed({"a", "pay"}).error(),
        stages_of(topology).error()}) {
    CHECK(error.kind == ErrorKind::invalid_argument);
    CHECK(error.text.contains("a timer callback needs the setting time.mode"));
  }
  CHECK(TestDriver(options, example::fold_order, nullptr).feed({"a", "pay"}).ok());
}

TEST_CASE("The driver fires timers in a pause that is longer than time.idle.ms", "[driver]") {
  Shop shop(order_options_with({"time.idle.ms=60000"}));
  const bool is_backlog = GENERATE(false, true);
  const std::int64_t later_ms = noon_ms + 20 * minute_ms;
  REQUIRE(shop.feed({"a", "order", noon_ms, {}, is_backlog ? later_ms : noon_ms}).ok());
  REQUIRE(shop.feed({"a", "pay", noon_ms + minute_ms, {}, later_ms}).ok());
  CHECK(shop.results() == (is_backlog ? Results{"paid"} : Results{"expired", "refund"}));
}

TEST_CASE("The sessions example joins only purchases within the gap, in any order", "[driver]") {
  using Seconds = std::vector<std::int64_t>;
  const auto [times, summaries] = GENERATE(table<Seconds, Results>({
      {Seconds{100, 114}, Results{R"({"count":1,"sum":5,"first_ms":100000,"last_ms":100000})",
                                  R"({"count":1,"sum":5,"first_ms":114000,"last_ms":114000})"}},
      {Seconds{100, 90}, Results{R"({"count":1,"sum":5,"first_ms":90000,"last_ms":90000})",
                                 R"({"count":1,"sum":5,"first_ms":100000,"last_ms":100000})"}},
      {Seconds{100, 114, 109},
       Results{R"({"count":3,"sum":15,"first_ms":100000,"last_ms":114000})"}},
  }));
  TestDriver sessions(
      {.input = "in", .snapshots = "state", .settings = {"time.mode=event", "time.grace.ms=5000"}},
      example::add_purchase, example::close_session_to("out"));
  for (const std::int64_t it : times) REQUIRE(sessions.feed({"a", "5", it * 1'000}).ok());
  REQUIRE(sessions.advance_time(200'000).ok());
  Results values;
  for (const TestOutput& it : sessions.take_output()) values.push_back(it.value.value());
  CHECK(values == summaries);
  CHECK(sessions.states().empty());
}

}  // namespace fencepost::fencing
