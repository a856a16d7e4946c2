// Faults and the clock as C++ calls, observed by a client on a real socket.
#include "minibroker/server/cluster_control.h"

#include <asio/ip/tcp.hpp>
#include <stdexcept>

#include "tests/minibroker/cluster_fixture.h"
#include "tests/minibroker/server/running_server.h"

#include "tests/catch.h"

namespace fencepost::minibroker::server {
namespace {

using protocol::ErrorCode;
using sim::FaultAction;

ClusterSettings one_topic() {
  ClusterSettings settings;
  settings.topics = {{"orders", 1, 1, {}}};
  return settings;
}

struct EmbeddedBench {
  void send_produce() {
    const SharedBytes frame =
        protocol::encode_request(produce_request("orders", "v"), 9, 1, "test").flatten();
    ByteVector size(4);
    store_big_endian(size.data(), static_cast<std::int32_t>(frame.size()));
    client << as_text(size) << frame.text() << std::flush;
  }
  SharedBytes receive(std::int32_t size) {
    std::string bytes(static_cast<std::size_t>(size), '\0');
    REQUIRE(client.read(bytes.data(), size).good());
    return SharedBytes::copy_of(bytes);
  }
  ErrorCode produce_error() {
    const SharedBytes frame = receive(protocol::Reader(receive(4)).int32());
    return error_of(protocol::decode_response<protocol::ProduceResponse>(frame, 9).value());
  }
  void produce_into(const sim::FaultRule& rule) {
    const std::uint64_t id = *control.add_fault(rule);
    send_produce();
    while (*control.fault_hits(id) == 0) std::this_thread::yield();
  }
  Cluster snapshot() {
    std::optional<Cluster> copy;
    REQUIRE(control.with_cluster([&](Cluster& cluster, Instant) { copy = cluster; }).ok());
    return std::move(*copy);
  }
  std::int64_t record_count() { return snapshot().partition("orders", 0)->log_end_offset; }

  RunningServer running{{.port = 0, .has_manual_clock = true}, one_topic()};
  ClusterControl control{running.server};
  asio::ip::tcp::iostream client{"127.0.0.1",
                                 std::to_string(running.server.listeners().at(0).port)};
};

TEST_CASE_METHOD(EmbeddedBench, "C++ calls read the history and clear the data", "[embedded]") {
  send_produce();
  CHECK(produce_error() == ErrorCode::none);
  CHECK(control.requests(protocol::ApiKey::produce)->at(0).outcome == sim::RequestOutcome::ok);
  CHECK(control.requests(protocol::ApiKey::fetch)->empty());
  CHECK(control.expire_transaction("t").error().field == "transactional_id");
  CHECK(control.expire_members("g").error().field == "group_id");
  REQUIRE(control.reset_with_data().ok());
  CHECK(record_count() == 0);
  CHECK(control.history()->empty());
  CHECK(client.get() == EOF);
  CHECK(control.bootstrap_servers() ==
        "127.0.0.1:" + std::to_string(running.server.listeners().at(0).port));
}

TEST_CASE_METHOD(EmbeddedBench, "A C++ call injects an error until it is removed", "[embedded]") {
  const auto id = control.add_fault({.action = FaultAction::error,
                                     .api_key = protocol::ApiKey::produce,
                                     .count = -1,
                                     .error = ErrorCode::not_enough_replicas});
  send_produce();
  CHECK(produce_error() == ErrorCode::not_enough_replicas);
  REQUIRE(control.remove_fault(*id).ok());
  send_produce();
  CHECK(produce_error() == ErrorCode::none);
}

TEST_CASE_METHOD(EmbeddedBench, "A C++ call releases a held request", "[embedded]") {
  produce_into({.action = FaultAction::hold, .name = "late"});
  CHECK(record_count() == 0);
  REQUIRE((GENERATE(true, false) ? control.release("late") : control.reset()).ok());
  CHECK(produce_error() == ErrorCode::none);
}

TEST_CASE_METHOD(EmbeddedBench, "A delayed request waits for the manual clock", "[embedded]") {
  const Instant start = *control.now();
  produce_into({.action = FaultAction::delay, .delay = milliseconds(5000)});
  REQUIRE(control.advance_clock(milliseconds(4999)).ok());
  CHECK(record_count() == 0);
  REQUIRE(control.advance_clock(milliseconds(1)).ok());
  CHECK(record_count() == 1);
  CHECK(produce_error() == ErrorCode::none);
  CHECK(to_milliseconds(*control.now() - start) == 5000);
}

TEST_CASE_METHOD(EmbeddedBench, "C++ calls crash and restart a broker", "[embedded]") {
  REQUIRE(control.crash(1).ok());
  CHECK(snapshot().brokers().at(0).state == NodeState::down);
  REQUIRE(control.restart(1).ok());
  REQUIRE(control.advance_clock(std::chrono::seconds(10)).ok());
  CHECK(snapshot().brokers().at(0).state == NodeState::up);
}

TEST_CASE_METHOD(EmbeddedBench, "A wrong C++ call is an error, not a hang", "[embedded]") {
  CHECK(control.add_fault({.action = FaultAction::error}).error().field == "api");
  CHECK_FALSE(control.add_fault({.action = FaultAction::drop, .to_broker = 2}).ok());
  CHECK_FALSE(control.advance_clock(milliseconds(-1)).ok());
  CHECK_FALSE(control.restart(1).ok());
  send_produce();
  CHECK(produce_error() == ErrorCode::none);  // the loop is running now
  CHECK_THROWS_AS(control.with_cluster([](Cluster&, Instant) { throw std::logic_error("mine"); }),
                  std::logic_error);
  bool is_nested_ok = true;
  CHECK(control.with_cluster([&](Cluster&, Instant) { is_nested_ok = control.now().ok(); }).ok());
  CHECK_FALSE(is_nested_ok);
  running.stop();
  CHECK(control.reset().error().kind == ErrorKind::closed);
}

TEST_CASE("C++ calls work before the server runs, but move no real clock", "[embedded]") {
  Result<Server> server = Server::listen({}, {.port = 0});
  ClusterControl control(*server);
  CHECK(*control.fault_hits(*control.add_fault({.action = FaultAction::drop})) == 0);
  CHECK_FALSE(control.advance_clock(milliseconds(1)).ok());
}

}  // namespace
}  // namespace fencepost::minibroker::server
