// The control API without its HTTP: what it shows, what it does, and how it refuses.
#include "minibroker/server/control/api.h"

#include <asio/ip/tcp.hpp>

#include <future>
#include <mutex>
#include <nlohmann/json.hpp>

#include "minibroker/server/control/http.h"
#include "protocol/base/text.h"
#include "protocol/messages/init_producer_id.h"
#include "protocol/messages/produce.h"
#include "tests/minibroker/cluster_fixture.h"

#include "tests/catch.h"

namespace fencepost::minibroker::server {

using namespace protocol;

namespace {

ClusterSettings three_brokers() {
  ClusterSettings settings;
  settings.broker_count = 3;
  settings.topics = {{"orders", 2, 3, {}}};
  return settings;
}

class Controlled : public ControlledCluster {
 public:
  Cluster& cluster() override { return clients.cluster; }
  Instant now() const override { return clients.now; }
  bool has_manual_clock() const override { return is_manual; }
  void advance(Duration duration) override { clients.advance(duration); }

  ControlAnswer ask(std::string method, std::string path, std::string body = "",
                    std::map<std::string, std::string> query = {}) {
    return answer_control(*this,
                          {std::move(method), std::move(path), std::move(query), std::move(body)});
  }
  nlohmann::json get(std::string path) {
    const ControlAnswer answer = ask("GET", std::move(path));
    REQUIRE(answer.status == 200);
    return nlohmann::json::parse(answer.body);
  }
  std::string error_of(const ControlAnswer& answer) {
    const auto json = nlohmann::json::parse(answer.body);
    return json.value("field", "") + ": " + json.at("error").get<std::string>();
  }

  ClusterFixture clients{three_brokers()};
  bool is_manual = true;
};

}  // namespace

TEST_CASE("The control API shows a partition with its batches and producers", "[control]") {
  Controlled world;
  const auto all = world.get("/v1/partitions");
  REQUIRE(all.at("partitions").size() == 2);
  const int leader = all["partitions"][0]["leader_id"];
  const ProduceResponse produced =
      world.clients.call(leader, produce_request("orders", "hello"), 9);
  CHECK(error_of(produced) == ErrorCode::none);

  const auto partition = world.get("/v1/partitions/orders/0");
  CHECK(partition.at("log_end_offset") == 1);
  CHECK(partition.at("high_watermark") == 1);
  CHECK(partition.at("batches").at(0).at("state") == "plain");
  CHECK(partition.at("producers").empty());
  const ControlAnswer end = world.ask("GET", "/v1/partitions/orders/0", "", {{"newest", "0"}});
  CHECK(nlohmann::json::parse(end.body).at("batches").empty());
  CHECK(world.ask("GET", "/v1/partitions/orders/7").status == 404);
}

TEST_CASE("Who waits for an offset is shown no log before it is there", "[control]") {
  Controlled world;
  const auto wait = [&](const char* offset) {
    return world.ask("GET", "/v1/partitions/orders/0", "", {{"until_last_stable_offset", offset}});
  };
  CHECK_FALSE(wait("0").is_waiting);
  CHECK(nlohmann::json::parse(wait("0").body).contains("batches"));
  CHECK(wait("1").is_waiting);
  CHECK_FALSE(nlohmann::json::parse(wait("1").body).contains("batches"));
}

TEST_CASE("A rule of the control API holds a request until it is released", "[control]") {
  Controlled world;
  const int coordinator = world.clients.coordinator("t");
  const ControlAnswer added = world.ask(
      "POST", "/v1/faults",
      R"({"action": "hold", "name": "late", "api": "InitProducerId", "transactional_id": "t"})");
  REQUIRE(added.status == 201);
  CHECK(nlohmann::json::parse(added.body).at("id") == 1);
  CHECK(world.ask("GET", "/v1/faults/1", "", {{"until_hits", "1"}}).is_waiting);

  world.clients.send(world.clients.to(coordinator), init_request("t"), 4);
  world.clients.settle();
  CHECK_FALSE(world.ask("GET", "/v1/faults/1", "", {{"until_hits", "1"}}).is_waiting);
  CHECK(world.get("/v1/faults/1").at("held") == 1);
  CHECK(world.ask("GET", "/v1/transactions/t").status == 404);

  CHECK(world.ask("POST", "/v1/held/late/release").status == 200);
  world.advance(milliseconds(10));
  CHECK(world.get("/v1/transactions/t").at("state") == "Empty");
  CHECK(world.ask("POST", "/v1/held/late/release").status == 409);
  CHECK(world.ask("DELETE", "/v1/faults/1").status == 200);
  CHECK(world.ask("DELETE", "/v1/faults/1").status == 404);
}

TEST_CASE("The control API crashes, restarts and pauses brokers as their state allows",
          "[control]") {
  Controlled world;
  CHECK(world.ask("POST", "/v1/brokers/2", R"({"action": "crash", "unsynced": "lost"})").status ==
        200);
  CHECK(world.get("/v1/cluster").at("brokers").at(1).at("state") == "down");
  CHECK(world.error_of(world.ask("POST", "/v1/brokers/2", R"({"action": "pause"})")) ==
        ": broker 2 is in the wrong state for pause");
  CHECK(world.ask("POST", "/v1/brokers/2", R"({"action": "restart"})").status == 200);
  CHECK(world.ask("POST", "/v1/brokers/9", R"({"action": "crash"})").status == 404);
}

TEST_CASE("One request ends all that was done to the cluster", "[control]") {
  Controlled world;
  const int coordinator = world.clients.coordinator("t");
  const auto done = [&](const char* path, const char* body) {
    CHECK(world.ask("POST", path, body).status < 300);
  };
  done("/v1/faults", R"({"action": "hold", "name": "late", "api": "InitProducerId", "count": -1})");
  done("/v1/crashes", R"({"point": "before_markers"})");
  const std::int32_t held = world.clients.send(world.clients.to(coordinator), init_request("t"), 4);
  const std::string other = std::to_string(coordinator % 3 + 1);
  done(("/v1/brokers/" + other).c_str(), R"({"action": "crash"})");
  done("/v1/links", R"({"one": "clients", "other": "controller", "action": "cut"})");

  done("/v1/reset", "");
  CHECK(world.get("/v1/faults").at("faults").empty());
  CHECK_FALSE(world.clients.cluster.has_planned_crashes());
  CHECK(world.clients.cluster.links().empty());
  const auto wait = [&] {
    return world.ask("GET", "/v1/brokers/" + other, "", {{"until_state", "up"}});
  };
  CHECK(wait().is_waiting);
  world.advance(std::chrono::seconds(10));
  CHECK_FALSE(wait().is_waiting);
  CHECK(world.clients.is_answered(held));
}

TEST_CASE("The control API moves a manual clock, and never a real one", "[control]") {
  Controlled world;
  const std::int64_t before = world.get("/v1/cluster").at("now_ms");
  CHECK(world.ask("POST", "/v1/clock", R"({"advance_ms": 1500})").status == 200);
  CHECK(world.get("/v1/cluster").at("now_ms") == before + 1500);
  world.is_manual = false;
  CHECK(world.ask("POST", "/v1/clock", R"({"advance_ms": 1500})").status == 409);
}

TEST_CASE("The control API says which value is wrong, and what would be right", "[control]") {
  Controlled world;
  const auto refused = [&](const char* path, const char* body) {
    const ControlAnswer answer = world.ask("POST", path, body);
    CHECK(answer.status == 400);
    return world.error_of(answer);
  };
  CHECK(refused("/v1/faults", R"({"action": "drop", "topik": "a"})") ==
        "topik: is not a known field; did you mean topic");
  CHECK(refused("/v1/faults", R"({"api": "EndTxn"})") == "action: is missing");
  CHECK(refused("/v1/faults", R"({"action": "drop", "api": "EndTxm"})") ==
        "api: unknown API 'EndTxm'; did you mean EndTxn");
  CHECK(refused("/v1/faults", R"({"action": "hold"})") ==
        "name: is missing: a hold rule needs a name, by which its messages are released");
  CHECK(refused("/v1/faults", R"({"action": "hold_reply", "name": "a", "delay_ms": 5})") ==
        "delay_ms: is for the action delay only");
  CHECK(refused("/v1/faults", R"({"action": "close", "error": "NOT_COORDINATOR"})") ==
        "error: is for the action error only");
  CHECK(refused("/v1/faults", R"({"action": "drop", "count": "two"})") ==
        "count: has to be a whole number, not \"two\"");
  CHECK(refused("/v1/clock", R"({"advance_ms": -1})") ==
        "advance_ms: has to be at least 0, not -1");
  CHECK(refused("/v1/clock", "advance_ms=1") == "body: has to be a JSON object");
  CHECK(refused("/v1/crashes", R"({"point": "before_marker_s"})") ==
        "point: unknown cut point 'before_marker_s'; did you mean before_markers");
  CHECK(world.ask("GET", "/v1/fault").status == 404);
  CHECK(world.ask("PUT", "/v1/faults").status == 405);
}

TEST_CASE("What is delayed for ever does not come at once", "[control]") {
  Controlled world;
  const ControlAnswer added =
      world.ask("POST", "/v1/faults", R"({"action": "delay", "delay_ms": 9223372036854775807})");
  const Duration delay = milliseconds(nlohmann::json::parse(added.body).at("delay_ms"));
  const Instant year_2030(std::chrono::hours(60 * 365 * 24));
  CHECK(delay < Instant::max() - year_2030);
}

TEST_CASE("Nothing is planned for a broker that there is not", "[control]") {
  Controlled world;
  const auto refused = [&](const char* path, const char* body) {
    return world.error_of(world.ask("POST", path, body));
  };
  CHECK(refused("/v1/links", R"({"one": "clients", "other": "broker-0", "action": "cut"})") ==
        "other: there is no broker 0; the broker ids are 1 to 3");
  CHECK(refused("/v1/faults", R"({"action": "drop", "to_broker": 4})") ==
        "to_broker: there is no broker 4; the broker ids are 1 to 3");
  CHECK(refused("/v1/crashes", R"({"point": "before_markers", "broker": 4})") ==
        "broker: there is no broker 4; the broker ids are 1 to 3");
}

TEST_CASE("Nobody waits for a state that there is not", "[control]") {
  Controlled world;
  const auto wait = [&](const char* path, const char* state) {
    return world.ask("GET", path, "", {{"until_state", state}});
  };
  CHECK(wait("/v1/transactions/t", "CompleteCommit").is_waiting);
  CHECK(wait("/v1/transactions/t", "completecommit").status == 400);
  CHECK(wait("/v1/groups/g", "Stable").is_waiting);
  CHECK(wait("/v1/groups/g", "Dead").status == 400);
}

TEST_CASE("A name that is not UTF-8 is answered like any other", "[control]") {
  Controlled world;
  const ControlAnswer answer = world.ask("GET", "/v1/groups/caf\xe9");
  CHECK(answer.status == 404);
  CHECK(world.error_of(answer) == ": no coordinator knows the group 'caf\xef\xbf\xbd'");
}

TEST_CASE("A transactional id with a slash in it is no other path", "[control]") {
  Controlled world;
  const int coordinator = world.clients.coordinator("pay/in 5%");
  world.clients.call(coordinator, init_request("pay/in 5%"), 4);
  CHECK(world.get("/v1/transactions/pay%2Fin%205%25").at("state") == "Empty");
  CHECK(world.get("/v1/transactions/pay%2fin%205%").at("state") == "Empty");
  CHECK(world.ask("GET", "/v1/transactions/pay/in%205%25").status == 404);
}

TEST_CASE("A POST without a body, and without a length of it, is not waited out and refused",
          "[control]") {
  Controlled world;
  const auto server = ControlServer::listen("127.0.0.1", 0, world,
                                            [](const std::function<void()>& work) { work(); });
  REQUIRE(server.ok());
  asio::ip::tcp::iostream connection("127.0.0.1", std::to_string((*server)->port()));
  connection << "POST /v1/reset HTTP/1.1\r\nHost: localhost\r\n\r\n" << std::flush;
  std::string version, status;
  connection >> version >> status;
  CHECK(status == "200");
}

TEST_CASE("A browser is given the page at once, not compressed", "[control]") {
  Controlled world;
  const auto server = ControlServer::listen(
      "127.0.0.1", 0, world, [](const std::function<void()>& work) { work(); }, "<!doctype html>");
  REQUIRE(server.ok());
  asio::ip::tcp::iostream connection("127.0.0.1", std::to_string((*server)->port()));
  connection << "GET / HTTP/1.1\r\nHost: localhost\r\nAccept-Encoding: br, gzip\r\n\r\n"
             << std::flush;
  const std::string answer(std::istreambuf_iterator<char>(connection), {});
  CHECK(answer.starts_with("HTTP/1.1 200"));
  CHECK(answer.find("text/html") != std::string::npos);
  CHECK(answer.ends_with("\r\n\r\n<!doctype html>"));
}

TEST_CASE("A request that waits is answered 503 when the server ends", "[control]") {
  Controlled world;
  std::promise<void> has_come;
  std::once_flag once;
  auto server =
      ControlServer::listen("127.0.0.1", 0, world, [&](const std::function<void()>& work) {
        work();
        std::call_once(once, [&has_come] { has_come.set_value(); });
      });
  REQUIRE(server.ok());
  asio::ip::tcp::iostream connection("127.0.0.1", std::to_string((*server)->port()));
  connection << "GET /v1/transactions/t?until_state=Ongoing HTTP/1.1\r\nHost: localhost\r\n\r\n"
             << std::flush;
  has_come.get_future().wait();
  server->reset();
  std::string version, status;
  connection >> version >> status;
  CHECK(status == "503");
}

TEST_CASE("The OpenAPI document says what every fault action does", "[control]") {
  const std::string document = open_api_document();
  for (const std::string_view action : sim::fault_action_names()) {
    INFO(action);
    CHECK(document.find(std::string(action) + ": the request") != std::string::npos);
  }
}

TEST_CASE("The OpenAPI document names every route and each of its fields", "[control]") {
  const auto document = nlohmann::json::parse(open_api_document());
  CHECK(document.at("openapi") == "3.0.3");
  for (const ControlRoute& route : control_routes()) {
    INFO(route.method << " " << route.path);
    const auto& operation =
        document.at("paths").at(std::string(route.path)).at(lower_case(route.method));
    for (const ControlField& field : route.fields) {
      INFO(field.name);
      if (field.place == FieldPlace::body) {
        CHECK(operation.at("requestBody")
                  .at("content")
                  .at("application/json")
                  .at("schema")
                  .at("properties")
                  .contains(std::string(field.name)));
      } else {
        bool is_named = false;
        for (const auto& it : operation.at("parameters"))
          is_named = is_named || it.at("name") == field.name;
        CHECK(is_named);
      }
    }
  }
  CHECK(document.at("paths").contains("/v1/events"));
}

}  // namespace fencepost::minibroker::server
