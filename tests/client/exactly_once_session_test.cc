// The session under one fault at a time. tests/long/client-relay runs `check` on the example.
#include "client/exactly_once_session.h"

#include <csignal>
#include <future>
#include <thread>

#include "tests/client/served_world.h"

using namespace fencepost;
using namespace fencepost::client;
using protocol::ApiKey;
using protocol::ErrorCode;

namespace {

const Lines session_input{"a", "b", "c", "d"};

// Relays "in" to "out" in batches of two. `meddle` runs after the sends of the second batch.
struct RelayWorld : ServedWorld {
  using Meddling = std::function<void(Transaction&)>;

  RelayWorld() { write({"in", 0}, session_input); }

  Status relay(const Meddling& meddle, const std::string& setting = "transactional.id=t") {
    ExactlyOnceSession session({"in"}, options({"group.id=g", "max.poll.records=2", setting}),
                               ExactlyOnceSession::Signals::ignore);
    std::future<Status> running = std::async(std::launch::async, [&] {
      return session.run([&](const Batch& batch, Transaction& transaction) {
        for (const ConsumedRecord& it : batch) transaction.send("out", it.key, it.value);
        if (++batches == 2) meddle(transaction);
      });
    });
    const std::shared_ptr<void> stops(nullptr, [&](void*) { session.stop(); });
    repeat_until([&] {
      return running.wait_for(std::chrono::milliseconds(20)) == std::future_status::ready ||
             committed_offset({"in", 0}) == 4;
    });
    session.stop();
    return running.get();
  }

  int batches = 0;
};

}  // namespace

TEST_CASE("A session gives SIGTERM back to the program's handler", "[session]") {
  RelayWorld world;
  const auto before = std::signal(SIGTERM, SIG_IGN);
  ExactlyOnceSession session({"in"}, world.options({"group.id=g"}));
  const Status ended = session.run([](const Batch&, Transaction&) { std::raise(SIGTERM); });
  CHECK(std::signal(SIGTERM, before) == SIG_IGN);
  CHECK(ended.text.empty());
}

TEST_CASE("A session copies each record once, whatever ends a transaction", "[session]") {
  RelayWorld world;
  const std::vector<RelayWorld::Meddling> faults{
      [](Transaction& transaction) { transaction.abort(); },
      [&](Transaction&) { world.refuse(ApiKey::end_txn, ErrorCode::unknown_server_error); },
      [&](Transaction&) { world.refuse(ApiKey::end_txn, ErrorCode::transaction_abortable); },
      [&](Transaction&) {
        // The handler starts before the coordinator has heard of its transaction.
        while (!world.control.expire_transaction("t").ok()) std::this_thread::yield();
      },
      [&](Transaction& transaction) {
        world.control.expire_members("g").value();
        transaction.abort();
      },
  };
  const std::size_t fault = GENERATE(0U, 1U, 2U, 3U, 4U);
  CAPTURE(fault);
  require_ok(world.relay(faults[fault]));
  CHECK(world.batches > 2);
  CHECK(world.committed("out") == session_input);
}

TEST_CASE("A commit that took effect without a response is not repeated", "[session]") {
  RelayWorld world;
  require_ok(world.relay([&](Transaction&) {
    world.control
        .add_fault({.action = minibroker::sim::FaultAction::lose_reply, .api_key = ApiKey::end_txn})
        .value();
    world.refuse(ApiKey::end_txn, ErrorCode::unknown_server_error);
  }));
  CHECK(world.batches == 2);
  CHECK(world.committed("out") == session_input);
}

TEST_CASE("A session needs no transactional.id, under any group protocol", "[session]") {
  RelayWorld world;
  const std::string setting =
      GENERATE("group.protocol=consumer", "partition.assignment.strategy=cooperative-sticky");
  require_ok(world.relay([](Transaction& transaction) { transaction.abort(); }, setting));
  CHECK(world.committed("out") == session_input);
}

TEST_CASE("A refused record or an exception ends the session without its batch", "[session]") {
  RelayWorld world;
  if (GENERATE(true, false)) {
    const Status status = world.relay([](Transaction& it) { it.send("compact", {}, "no key"); });
    CHECK(status.error_code == ErrorCode::invalid_record);
  } else {
    CHECK_THROWS_AS(world.relay([](Transaction&) { throw std::range_error("no"); }),
                    std::range_error);
  }
  CHECK(world.committed("out") == Lines{"a", "b"});
  CHECK(world.committed_offset({"in", 0}) == 2);
}

TEST_CASE("A session refuses settings and offsets that would break its promise", "[session]") {
  RelayWorld world;
  CHECK(mentions(world.relay({}, "enable.auto.commit=true"), "enable.auto.commit"));
  CHECK(mentions(world.relay({}, "isolation.level=read_uncommitted"), "isolation.level"));
  CHECK(mentions(world.relay({}, "group.id="), "group.id"));
  require_ok(Consumer(world.options({"group.id=g"})).commit({{{"in", 0}, 99}}));
  CHECK(mentions(world.relay({}), "beyond the end of the log"));
  CHECK(world.batches == 0);
}
