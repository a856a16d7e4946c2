// A consumer with default settings skips no record, and a client sends no plaintext by mistake.
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "client/blocking/client_settings.h"
#include "client/exactly_once_session.h"
#include "tests/client/scene.h"

namespace fencepost::client {

namespace {

class DefaultScene : public Scene {
 protected:
  std::int64_t committed() {
    std::int64_t offset = -1;
    must(Consumer(options({"group.id=g"})).committed(one_0, offset));
    return offset;
  }
  static void poll_batch(Consumer& consumer) {
    for (Batch batch; batch.empty();) must(consumer.poll(batch, 1s));
  }
  // Each value is the record's age in hours.
  void write_aged(const std::vector<int>& hours) {
    Producer producer(options());
    for (const int age : hours)
      producer.send({.topic = "one",
                     .value = std::to_string(age),
                     .timestamp = to_timestamp(now() - age * 1h)});
    must(producer.close());
  }
};

}  // namespace

TEST_CASE_METHOD(DefaultScene, "A new group reads old records, and those of an added partition",
                 "[defaults]") {
  grow_one_at(5s);
  play([&] {
    write({"old"});
    Consumer consumer = member({"one"}, {"metadata.max.age.ms=10000"});
    CHECK(read(consumer) == Strings{"old"});
    self->sleep(6s);
    write({"added"}, {"one", 1});
    REQUIRE(consumer.assignment().size() == 1);
    Strings values;
    for (int i = 0; i < 40 && values.empty(); ++i) values = read(consumer);
    CHECK(values == Strings{"added"});
  });
}

TEST_CASE_METHOD(DefaultScene, "Only the next poll or close() lets a batch be committed",
                 "[defaults]") {
  const auto [ending, expected] = GENERATE(table<std::string, std::int64_t>({
      {"destructor", 2},
      {"assignment", 2},
      {"subscribe", 2},
      {"assign", 2},
      {"seek forward", 2},
      {"seek back", 1},
      {"commit of a part", 3},
      {"commit", 4},
      {"poll", 4},
      {"close", 4},
  }));
  const std::string kind = GENERATE("automatic", "assigned", "on_revoked");
  CAPTURE(ending, kind);
  play([&, &ending = ending, &expected = expected] {
    write({"a", "b", "c", "d"});
    {
      Consumer consumer(
          options({"group.id=g", "max.poll.records=2", "auto.commit.interval.ms=60000",
                   kind == "on_revoked" ? "enable.auto.commit=false" : "enable.auto.commit=true"}));
      RebalanceListener listener;
      if (kind == "on_revoked") listener.on_revoked = [&](auto&) { must(consumer.commit()); };
      must(kind == "assigned" ? consumer.assign({one_0}) : consumer.subscribe({"one"}, listener));
      poll_batch(consumer);
      poll_batch(consumer);
      REQUIRE(consumer.position(one_0) == 4);
      if (ending == "assignment") consumer = Consumer(options());
      if (ending == "subscribe") must(consumer.subscribe({}));
      if (ending == "assign")
        must(kind == "assigned" ? consumer.incremental_unassign({one_0}) : consumer.assign({}));
      if (ending == "seek forward") must(consumer.seek(one_0, 3));
      if (ending == "seek back") must(consumer.seek(one_0, 1));
      if (ending == "commit of a part") must(consumer.commit({{one_0, 3}}));
      if (ending == "commit") must(consumer.commit());
      if (ending == "poll") CHECK(read(consumer).empty());
      if (ending == "close") must(consumer.close());
    }
    CHECK(committed() == expected);
    if (ending == "destructor" || ending == "commit" || ending == "close")
      CHECK((warnings.find("destroyed without close()") != std::string::npos) ==
            (ending == "destructor" && kind != "on_revoked"));
  });
}

TEST_CASE_METHOD(DefaultScene, "on_revoked cannot commit an unfinished batch", "[defaults]") {
  const std::string way =
      GENERATE("positions", "send_offsets", "bound", "sent before", "unsent", "committed later");
  const std::string ending = GENERATE("destructor", "subscribe", "close");
  const std::string stores = GENERATE("true", "false");
  if (stores == "false" && way != "bound") return;
  CAPTURE(way, ending, stores);
  play([&] {
    write({"a", "b"});
    Producer producer(options({"transactional.id=t"}));
    must(producer.init());
    {
      Consumer consumer(options(
          {"group.id=g", "enable.auto.commit=false", "enable.auto.offset.store=" + stores}));
      const auto send_offsets = [&] {
        return producer.send_offsets(consumer.positions(), consumer.group_metadata());
      };
      const auto commit = [&](auto&) {
        if (way == "positions") return must(consumer.commit(consumer.positions()));
        if (way == "send_offsets" || way == "committed later") (void)send_offsets();
        if (way == "committed later") return;
        CHECK(producer.commit().next == (ending == "close" ? NextStep::none : NextStep::abort));
      };
      must(consumer.subscribe({"one"}, {.on_revoked = commit}));
      poll_batch(consumer);
      if (way != "positions") must(way == "bound" ? producer.begin(consumer) : producer.begin());
      if (way == "sent before") must(send_offsets());
      if (ending == "subscribe") must(consumer.subscribe({}));
      if (ending == "close") must(consumer.close());
    }
    if (way == "committed later" && ending != "close")
      CHECK(producer.commit().next == NextStep::abort);
    (void)producer.close();
    CHECK((committed() > 0) == (ending == "close" && way != "unsent" && way != "committed later"));
  });
}

TEST_CASE_METHOD(DefaultScene, "on_revoked commits a batch only if all of it is stored",
                 "[defaults]") {
  const std::int64_t stored = GENERATE(1, 2);
  play([&] {
    write({"a", "b"});
    Producer producer(options({"transactional.id=t"}));
    must(producer.init());
    Consumer consumer(
        options({"group.id=g", "enable.auto.commit=false", "enable.auto.offset.store=false"}));
    must(consumer.subscribe({"one"}, {.on_revoked = [&](auto&) { (void)producer.commit(); }}));
    poll_batch(consumer);
    must(producer.begin(consumer));
    must(consumer.store_offset({"one", 0}, stored));
    must(consumer.subscribe({}));
    CHECK((committed() == 2) == (stored == 2));
    CHECK(committed() != 1);
  });
}

TEST_CASE_METHOD(DefaultScene, "After an exception, no consumer's on_revoked commits",
                 "[defaults]") {
  play([&] {
    Producer producer(options({"transactional.id=t"}));
    must(producer.init());
    NextStep next = NextStep::none;
    try {
      Consumer idle(options({"group.id=g", "enable.auto.commit=false"}));
      must(idle.subscribe({"one"}, {.on_revoked = [&](auto&) { next = producer.commit().next; }}));
      CHECK(read(idle).empty());
      must(producer.begin());
      throw std::runtime_error("a bad record of another consumer");
    } catch (const std::runtime_error&) {
      CHECK(next == NextStep::abort);
    }
  });
}

TEST_CASE_METHOD(DefaultScene, "An exception in the first batch keeps the start of latest",
                 "[defaults]") {
  play([&] {
    write({"old"});
    try {
      Consumer consumer = member({"one"}, {"auto.offset.reset=latest"});
      CHECK(read(consumer).empty());
      write({"a", "b"});
      poll_batch(consumer);
      throw std::runtime_error("a bad record");
    } catch (const std::runtime_error&) {
      CHECK(committed() == 1);
    }
  });
}

TEST_CASE_METHOD(DefaultScene, "A scope guard's close() does not commit a batch that has thrown",
                 "[defaults]") {
  play([&] {
    write({"a", "b"});
    Consumer consumer = member({"one"}, {"max.poll.records=1", "auto.commit.interval.ms=60000"});
    poll_batch(consumer);
    poll_batch(consumer);
    try {
      const std::shared_ptr<void> guard(nullptr, [&](void*) { (void)consumer.close(); });
      throw std::runtime_error("a bad record");
    } catch (const std::runtime_error&) {
      CHECK(committed() == 1);
    }
  });
}

TEST_CASE_METHOD(DefaultScene, "by_duration starts at the first record of that age, or at the end",
                 "[defaults]") {
  const auto [age, expected] = GENERATE(table<std::string, Strings>({
      {"P9999999999D", {"30", "3", "1"}},
      {"P1D", {"3", "1"}},
      {"pt1h30m", {"1"}},
      {"PT0S", {}},
  }));
  const bool subscribes = GENERATE(false, true);
  CAPTURE(age, subscribes);
  play([&, &age = age, &expected = expected] {
    write_aged({30, 3, 1});
    Consumer consumer(options({"group.id=g", "auto.offset.reset=by_duration:" + age}));
    must(subscribes ? consumer.subscribe({"one"}) : consumer.assign({one_0}));
    CHECK(read(consumer) == expected);
    write_aged({50});
    CHECK(read(consumer) == Strings{"50"});
    must(consumer.seek_to_end(one_0));
    CHECK(read(consumer).empty());
    must(consumer.seek(one_0, 99));
    CHECK(read(consumer).size() == (expected.empty() ? 0 : expected.size() + 1));
  });
}

TEST_CASE_METHOD(DefaultScene, "A session starts by_duration too", "[defaults]") {
  play([&] {
    write_aged({3, 1});
    ExactlyOnceSession session({"one"},
                               options({"group.id=g", "auto.offset.reset=by_duration:PT2H"}));
    must(session.run([&](const Batch& batch, Transaction&) {
      CHECK(batch.begin()->offset == 1);
      session.stop();
    }));
    CHECK(committed() == 2);
  });
}

TEST_CASE("A line that does not turn auto-commit off is refused or listed", "[defaults]") {
  ClientOptions options{{"bootstrap.servers=a:1", "group.id=g", "security.protocol=PLAINTEXT"}};
  options.settings_file =
      std::filesystem::temp_directory_path() / ("fencepost-spelling-" + std::to_string(getpid()));
  const auto with_line = [&options](const std::string& line) {
    std::ofstream(options.settings_file) << line << "\n";
    return resolve_settings(options, ClientRole::consumer);
  };
  CHECK_THAT(with_line("EnableAutoCommit=false").failure.value().detail,
             Catch::EndsWith("did you mean enable.auto.commit"));
  CHECK_THAT(with_line("enable.auto.commit=").failure.value().detail,
             Catch::EndsWith("enable.auto.commit has to be true or false, not ''"));
  CHECK(with_line("spring.kafka.consumer.enable-auto-commit=false").warnings ==
        Strings{options.settings_file + ", line 1: unused, because the key is unknown"});
  std::filesystem::remove(options.settings_file);
}

TEST_CASE("Every client refuses a token callback without security.protocol", "[defaults]") {
  const ClientRole role =
      GENERATE(ClientRole::producer, ClientRole::consumer, ClientRole::session, ClientRole::admin);
  ClientOptions options{{"bootstrap.servers=a:1", "group.id=g"}};
  options.fetch_token = [] { return OAuthToken{"secret"}; };
  CHECK_THAT(resolve_settings(options, role).failure.value().detail,
             Catch::Matchers::StartsWith("security.protocol is not set"));
  options.settings.emplace_back("security.protocol=PLAINTEXT");
  CHECK_FALSE(resolve_settings(options, role).failure);
}

}  // namespace fencepost::client
