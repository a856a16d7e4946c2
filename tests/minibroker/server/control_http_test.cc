// Who may use the control API and how much it reads, tested over HTTP.
#include <asio/ip/tcp.hpp>
#include <sstream>
#include <string>

#include "minibroker/server/control/access.h"
#include "protocol/records/compression.h"
#include "tests/minibroker/server/running_server.h"

#include "tests/catch.h"

namespace fencepost::minibroker::server {
namespace {

constexpr const char* drop_rule = R"({"action": "drop"})";

struct HttpBench {
  explicit HttpBench(const std::string& token = {})
      : running({.port = 0, .control_port = 0, .has_manual_clock = true, .control_token = token}) {}

  // The status; 0 if there is no response. `head` is the request line and the headers.
  int send(const std::string& head, const std::string& body = {}) {
    asio::ip::tcp::iostream connection("127.0.0.1", std::to_string(*running.server.control_port()));
    connection << head + "\r\n\r\n" + body << std::flush;
    response.assign(std::istreambuf_iterator<char>(connection), {});
    return response.empty() ? 0 : std::stoi(response.substr(response.find(' ')));
  }
  int get(const std::string& headers, const std::string& path = "/v1/faults") {
    return send("GET " + path + " HTTP/1.1\r\n" + headers);
  }
  int post(const std::string& body, const std::string& headers = "Accept: */*",
           const std::string& path = "/v1/faults") {
    return send("POST " + path + " HTTP/1.1\r\nHost: localhost:1\r\n" + headers +
                    "\r\nContent-Length: " + std::to_string(body.size()),
                body);
  }
  int post_chunked(const std::string& body) {
    std::ostringstream chunks;
    chunks << std::hex << body.size() << "\r\n" << body << "\r\n0\r\n\r\n";
    return send("POST /v1/faults HTTP/1.1\r\nTransfer-Encoding: chunked", chunks.str());
  }
  int post_gzip(const std::string& body, const std::string& path) {
    const ByteVector packed = protocol::compress(protocol::CompressionType::gzip, as_bytes(body));
    return post(std::string(as_text(packed)), "Content-Encoding: gzip", path);
  }
  [[nodiscard]] bool says(const char* text) const {
    return response.find(text) != std::string::npos;
  }

  RunningServer running;
  std::string response;
};

TEST_CASE("A control request's body is JSON whatever its content type", "[control]") {
  HttpBench http;
  CHECK(http.post(drop_rule, "Content-Type: application/x-www-form-urlencoded") == 201);
  CHECK(http.post(drop_rule, "Content-Type: multipart/form-data; boundary=x") == 201);
}

TEST_CASE("A request with a foreign Origin is refused and changes nothing", "[control]") {
  HttpBench http;
  for (const std::string origin : {"http://other.example", "null", "http://localhost:2"})
    CHECK(http.post(drop_rule, "Origin: " + origin) == 403);
  CHECK(http.get("Host: localhost", "/v1/faults/1") == 404);
  CHECK(http.post(drop_rule, "Origin: http://localhost:1") == 201);
}

TEST_CASE("A foreign Host is refused on loopback only", "[control]") {
  HttpBench http;
  for (const char* path : {"/", "/openapi.json", "/v1/events", "/v1/partitions"})
    CHECK(http.get("Host: other.example", path) == 403);
  for (const std::string host : {"localhost.example", "127.0.0.1.example:80", "["})
    CHECK(http.get("Host: " + host) == 403);
  for (const std::string host : {"LocalHost", "127.0.0.1:9100", "[::1]:9100"})
    CHECK(http.get("Host: " + host) == 200);
  const AccessPolicy everywhere = access_policy("0.0.0.0", "");
  CHECK_FALSE(check_access(everywhere, {"kafka:9100", "", ""}));
  CHECK(check_access(everywhere, {"kafka:9100", "http://other.example", ""}));
}

TEST_CASE("The control token is accepted as a bearer token or a password", "[control]") {
  HttpBench http("secret");
  CHECK(http.post(drop_rule) == 401);
  CHECK(http.get("Host: localhost", "/v1/events") == 401);
  CHECK(http.says("WWW-Authenticate: Basic"));
  for (const std::string wrong : {"Bearer", "Bearer secre", "Bearer secreT", "secret", "Basic !"})
    CHECK(http.get("Authorization: " + wrong) == 401);
  CHECK(http.post(drop_rule, "Authorization: Bearer secret") == 201);
  CHECK(http.get("Authorization: Basic bWU6c2VjcmV0") == 200);  // me:secret
}

TEST_CASE("Deeply nested JSON is refused", "[control]") {
  HttpBench http;
  CHECK(http.post(R"({"action":)" + std::string(100000, '[') + std::string(100000, ']') + "}") ==
        400);
  CHECK(http.says("more than 64 JSON values"));
}

TEST_CASE("The body limit holds for plain, chunked and compressed bodies", "[control]") {
  HttpBench http;
  std::string body = drop_rule;
  for (const int status : {201, 413}) {
    body.resize((1 << 20) + (status == 413 ? 1 : 0), ' ');
    CHECK(http.post(body) == status);
    CHECK(http.post_chunked(body) == status);
    CHECK(http.post_gzip(body, "/v1/faults") == status);
  }
  CHECK(http.post_gzip(body, "/line%0Abreak") == 413);
  CHECK(http.post(drop_rule, "Content-Encoding: gzip") == 400);
}

#ifdef FENCEPOST_WRAPS_HTTP_STREAM
TEST_CASE("Headers are read up to 64 KiB", "[control]") {
  HttpBench http;
  std::string headers = "Host: localhost";
  while (headers.size() < 60000) headers += "\r\nX-Padding: " + std::string(1000, 'x');
  CHECK(http.get(headers) == 200);
  CHECK(http.get(headers + "\r\n" + headers) == 400);
}
#endif

TEST_CASE("Ranges do not multiply a response", "[control]") {
  HttpBench http;
  CHECK(http.get("Range: bytes=0-,0-,0-") == 200);
  CHECK_FALSE(http.says("multipart"));
}

TEST_CASE("Huge numbers overflow neither the clock nor a rule's count", "[control]") {
  HttpBench http;
  const std::string century = R"({"advance_ms": 3153600000000})";
  CHECK(http.post(century, "Accept: */*", "/v1/clock") == 200);
  CHECK(http.post(century, "Accept: */*", "/v1/clock") == 400);
  CHECK(http.post(R"({"action": "reorder", "count": 2147483647})") == 201);
  CHECK(http.says("2147483646"));
}

TEST_CASE("A control port is refused while in use, and free right afterwards", "[control]") {
  HttpBench http;
  CHECK(http.post(drop_rule) == 201);
  const ServerSettings same{.port = 0, .control_port = http.running.server.control_port()};
  const Result<Server> second = Server::listen({}, same);
  REQUIRE_FALSE(second.ok());
  CHECK(second.error().kind == ErrorKind::cannot_connect);
  http.running.stop();
  CHECK(Server::listen({}, same).ok());
}

}  // namespace
}  // namespace fencepost::minibroker::server
