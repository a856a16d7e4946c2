// How `fencepost check` reads, names and fails the exchanges with a dependency.
#include <fmt/format.h>

#include "protocol/base/random.h"
#include "tools/check/wire/bson.h"
#include "tools/check/wire/conversation.h"
#include "tools/check/wire/exchange_names.h"
// Last, because it replaces CHECK.
#include "tests/catch.h"

namespace fencepost::check {
namespace {

struct Peers {
  Conversation stream;

  // Returns the name of the exchange that the client's bytes begin.
  std::string take(std::string_view bytes) {
    stream.requests().clear();
    stream.take(true, bytes);
    return stream.requests().empty() ? "" : stream.requests().front().name;
  }
};

// The bytes, with a bar before each request or final response.
std::string with_bounds(const Pieces& pieces) {
  std::string bytes;
  for (const Piece& it : pieces) bytes += (it.role == Piece::Role::head ? "|" : "") + it.bytes;
  return bytes;
}

void take_in_parts(Conversation& stream, bool is_request, std::string bytes, Random& random) {
  std::erase(bytes, '|');
  for (std::size_t at = 0, size = 6 + random.below(90); at < bytes.size();
       at += std::exchange(size, 1 + random.below(40)))
    stream.take(is_request, bytes.substr(at, size));
}

// The last header and a body, which looks like another message.
std::string framed_body(const std::string& body, Random& random) {
  if (random.below(2) == 0) return fmt::format("content-LENGTH:  {}\r\n\r\n{}", body.size(), body);
  return fmt::format(
      "Transfer-Encoding: gzip, Chunked\r\n\r\n{0:x};a=b\r\n{1}\r\n{0:X}\r\n{1}\r\n0\r\n{2}\r\n",
      body.size(), body, random.below(2) == 0 ? "Sum: 1\r\n" : "");
}

// A PostgreSQL message of fewer than 128 bytes, in which "~" stands for a zero byte.
std::string postgres_message(const std::string& type, std::string body) {
  std::ranges::replace(body, '~', '\0');
  return type + std::string(3, '\0') + static_cast<char>(body.size() + 4) + body;
}

Peers postgres_session() {
  Peers peers;
  REQUIRE(peers.take(postgres_message("", "\x04\xd2\x16\x2f")) == session_exchange);
  REQUIRE(peers.take(postgres_message("", "~\3~~user~alice~~")) == session_exchange);
  REQUIRE(peers.take(postgres_message("p", "hunter~")) == session_exchange);
  return peers;
}

std::string query_name(const std::string& sql) {
  return postgres_session().take(postgres_message("Q", sql + "~"));
}

TEST_CASE("a statement is named by its verb and table, never by a value", "[check]") {
  CHECK(query_name("commit") == "COMMIT");
  CHECK(query_name("/* app */ insert into public.\"orders\" values ('hunter')") == "INSERT-orders");
  CHECK(query_name("-- why\nUPDATE balances SET amount = 1") == "UPDATE-balances");
  CHECK(query_name("select 1 from run_17.booked where id = $1") == "SELECT-booked");
  CHECK(query_name("select 'from hunter' from t") == "SELECT");
  CHECK(query_name("select $x$ from hunter $x$") == "SELECT");
  CHECK(query_name("alter user alice password 'hunter'") == "ALTER");
  CHECK(query_name("") == "query");
}

TEST_CASE("a prepared statement keeps its name, however the bytes are split", "[check]") {
  Peers peers = postgres_session();
  const std::string parse = postgres_message("P", "s1~insert into booked values ($1)~~~");
  const std::string bind = postgres_message("B", "~s1~hunter") + postgres_message("E", "~~~~~");
  CHECK(peers.take(parse.substr(0, 9)).empty());
  CHECK(peers.take(parse.substr(9)) == "PREPARE");
  CHECK(peers.take(bind + bind) == "INSERT-booked");
  CHECK(peers.take(postgres_message("Q", "BEGIN~") + bind) == "BEGIN,INSERT-booked");
  CHECK(peers.take(std::string("Q\0\0\0\1", 5)) == "5-bytes");
}

TEST_CASE("an HTTP request is named without its ids, query and headers", "[check]") {
  const auto name_for = [](const std::string& start) {
    return Peers().take(start + " HTTP/1.1\r\nAuthorization: Bearer hunter\r\n\r\n");
  };
  CHECK(name_for("POST /api/v1/charges?token=hunter") == "POST-/api/v1/charges");
  CHECK(name_for("PUT /hooks/hunter") == "PUT-/hooks");
  CHECK(name_for("GET /bot123:hunter/send") == "GET-/");
  CHECK(name_for("GET http://alice:hunter@host/x") == "GET-/");
  CHECK(exchange_text("POST-/new-orders") == "POST /new-orders");
}

TEST_CASE("another protocol, or TLS, is named by its size", "[check]") {
  CHECK(Peers().take("AUTH hunter\r\n") == "13-bytes");
  Peers peers;
  peers.take(postgres_message("", "\x04\xd2\x16\x2f"));
  CHECK(peers.take("\x16\x03\x01 client hello") == "16-bytes");
}

TEST_CASE("HTTP messages end where their framing says, however the bytes are split", "[check]") {
  Random random(1);
  for (int round = 0; round < 200; ++round) {
    std::string requests;
    std::string responses;
    for (int count = 0; count < 5; ++count) {
      const auto kind = random.below(4);
      requests += kind == 0
                      ? "|HEAD /a HTTP/1.1\r\n\r\n"
                      : "|POST /a HTTP/1.1\r\n" + framed_body("GET /b HTTP/1.1\r\n\r\n", random);
      if (random.below(2) == 0)
        responses += "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early Hints\r\nLink: x\r\n\r\n";
      responses += kind == 0 ? "|HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n"
                   : kind == 1
                       ? "|HTTP/1.1 204\n\n"
                       : "|HTTP/1.1 200 OK\r\n" + framed_body("HTTP/1.1 500 No\r\n\r\n", random);
    }
    Conversation stream;
    take_in_parts(stream, true, requests, random);
    take_in_parts(stream, false, responses, random);
    REQUIRE(with_bounds(stream.requests()) == requests);
    REQUIRE(with_bounds(stream.responses()) == responses);
  }
}

TEST_CASE("a damaged stream passes unchanged", "[check]") {
  Random random(2);
  for (int round = 0; round < 600; ++round) {
    const bool is_http = round % 2 == 0;
    Conversation stream = is_http ? Conversation() : postgres_session().stream;
    stream.requests().clear();
    std::string bytes =
        is_http ? "POST /api//a HTTP/1.1\r\n" + framed_body("x", random)
                : postgres_message("P", "s~commit~~~") + postgres_message("B", "~s~~~~\1~~~\2~7");
    bytes += bytes;
    bytes[random.below(bytes.size())] = static_cast<char>(random.below('|'));
    take_in_parts(stream, true, bytes, random);
    stream.take(true, "");
    std::string passed = with_bounds(stream.requests());
    std::erase(passed, '|');
    REQUIRE(passed == bytes);
  }
}

TEST_CASE("after an upgrade, bytes pass at once", "[check]") {
  Peers peers;
  peers.take("GET /socket HTTP/1.1\r\nUpgrade: websocket\r\n\r\n");
  peers.stream.take(false, "HTTP/1.1 101 Switching Protocols\r\n\r\n");
  CHECK(peers.take("abc") == "3-bytes");
}

TEST_CASE("a route ends with the last word of the path", "[check]") {
  CHECK(http_route("POST", "/v1/orders/17/charge/3?key=hunter") == "POST-/v1/orders/charge");
  CHECK(http_route("POST", "/orders/17") == "POST-/orders/");
  CHECK(http_route("POST", "/bot1:hunter/sendMessage") == "POST-/sendMessage");
}

TEST_CASE("a failed COMMIT rolls back, and the client sees only the error", "[check]") {
  Peers peers = postgres_session();
  peers.take(postgres_message("Q", "BEGIN~"));
  CHECK_FALSE(peers.stream.postgres().fail(peers.stream.requests().front(), "40001", "conflict"));
  peers.take(postgres_message("Q", "COMMIT~"));
  REQUIRE(peers.stream.postgres().fail(peers.stream.requests().front(), "40001", "conflict"));
  CHECK(with_bounds(peers.stream.requests()) ==
        postgres_message("Q", "ROLLBACK~") + postgres_message("Q", "fencepost_injected_error~"));
  const std::string ready = postgres_message("Z", "I");
  peers.stream.take(false, postgres_message("C", "ROLLBACK~") + ready +
                               postgres_message("E", "C42601~~") + ready);
  CHECK(with_bounds(peers.stream.responses()) ==
        postgres_message("E", "SERROR~VERROR~C40001~Mconflict~~") + ready);
  CHECK(peers.stream.responses().front().call.status == "40001");
}

std::string redis_command(const std::string& line) {
  const std::vector<std::string> words = split_at(line, ' ');
  std::string bytes = fmt::format("*{}\r\n", words.size());
  for (const std::string& it : words) bytes += fmt::format("${}\r\n{}\r\n", it.size(), it);
  return bytes;
}

std::string mysql_message(char sequence_number, std::string body) {
  std::ranges::replace(body, '~', '\0');
  return little_endian_bytes(body.size(), 3) + sequence_number + body;
}

// `capabilities` are those of both sides.
Peers mysql_session(std::uint32_t capabilities = 0x200) {
  const std::string flags = little_endian_bytes(capabilities, 4);
  Peers peers;
  peers.stream.take(false, mysql_message(0, "\n8.0~1234saltsalt~" + flags.substr(0, 2) + "!~~" +
                                                flags.substr(2)));
  peers.take(mysql_message(1, flags + "alice~hunter"));
  peers.stream.responses().clear();
  return peers;
}

std::string mongodb_message(int id, int response_to, const std::string& elements) {
  std::string rest;
  for (const int it : {id, response_to, 2013, 0})
    rest += little_endian_bytes(static_cast<std::uint32_t>(it), 4);
  rest += '\0' + bson::document(elements);
  return little_endian_bytes(rest.size() + 4, 4) + rest;
}

TEST_CASE("a Redis request is named by its commands, never by a key", "[check]") {
  CHECK(Peers().take(redis_command("AUTH hunter")) == session_exchange);
  CHECK(Peers().take(redis_command("PING") + redis_command("set hunter 1")) == "SET");
  CHECK(Peers().take(redis_command("MULTI") + redis_command("INCR a") + redis_command("INCR b") +
                     redis_command("EXEC")) == "MULTI,INCR,EXEC");
  CHECK(Peers().take(redis_command("hunter+2")) == "command");
}

TEST_CASE("Redis never sees a refused command, and the client sees only the error", "[check]") {
  Peers peers;
  peers.take(redis_command("GET a"));
  CHECK_FALSE(peers.stream.fail_request(out_of_memory));
  peers.take(redis_command("GET a") + redis_command("SET a 1"));
  REQUIRE(peers.stream.fail_request(out_of_memory));
  CHECK(with_bounds(peers.stream.requests()) ==
        redis_command("GET a") + redis_command("fencepost_injected_error"));
  const std::string value = "$27\r\n-\r\nfencepost_injected_error\r\n";
  peers.stream.take(false, value + "-ERR unknown command 'fencepost_injected_error'\r\n");
  CHECK(with_bounds(peers.stream.responses()) ==
        fmt::format("{}-OOM {}\r\n", value, out_of_memory.text));
  CHECK(peers.stream.responses().front().call.status == "OOM");
}

TEST_CASE("a MySQL statement is named like one of PostgreSQL, also when prepared", "[check]") {
  Peers peers = mysql_session();
  CHECK(peers.take(mysql_message(0, "\x16replace into `run_7`.`rows` values (?)")) == "PREPARE");
  peers.stream.take(false, mysql_message(1, "~\7~~~~~\1~"));
  CHECK(peers.take(mysql_message(0, "\x17\7~~~hunter")) == "REPLACE-rows");
  CHECK(peers.take(mysql_message(0, "\x19\7~~~")).empty());
  CHECK(peers.take(mysql_message(0, "\3start transaction")) == "BEGIN");
  CHECK(peers.take(mysql_message(0, "\3select \"x from hunter\"")) == "SELECT");
  CHECK(peers.take(mysql_message(0, "\x0e")) == session_exchange);
  CHECK(mysql_session(0x800).take("\x16\x03\x01 client hello") == "16-bytes");
  CHECK(mysql_session(0x8000000).take(mysql_message(0, "\3\1\1~\1\xfe~\1a\6hunterCOMMIT")) ==
        "query");
}

TEST_CASE("a MySQL deadlock rolls back, and a lock wait timeout does not", "[check]") {
  const bool is_deadlock = GENERATE(false, true);
  const std::string start = GENERATE("\3", "\3~\1");
  Peers peers = mysql_session(start.size() > 1 ? 0x8000000 : 0);
  const std::string begin = mysql_message(0, start + "BEGIN");
  REQUIRE(peers.take(begin + mysql_message(0, start + "delete from t")) == "BEGIN,DELETE-t");
  REQUIRE(peers.stream.fail_request(is_deadlock ? mysql_deadlock : lock_wait_timeout));
  CHECK(with_bounds(peers.stream.requests()) ==
        begin + mysql_message(0, start + (is_deadlock ? "ROLLBACK" : "DO 0")));
  const std::string ok = mysql_message(1, "~~~\1~~~");
  peers.stream.take(false, ok);
  peers.stream.take(false, ok);
  const Pieces& responses = peers.stream.responses();
  CHECK((responses.front().bytes == ok && responses.front().call.effect == Effect::uncommitted));
  CHECK(responses.back().call.status == (is_deadlock ? "1213" : "1205"));
}

TEST_CASE("a failed MongoDB command aborts its transaction, if it has one", "[check]") {
  const bool is_in_transaction = GENERATE(false, true);
  const std::string session = bson::encode_number("txnNumber", 3) +
                              (is_in_transaction ? bson::encode_number("autocommit", 0) : "");
  Peers peers;
  CHECK(peers.take(mongodb_message(1, 0, bson::encode_text("saslStart", "hunter"))) ==
        session_exchange);
  REQUIRE(peers.take(mongodb_message(2, 0,
                                     bson::encode_text("insert", "rows_7") +
                                         bson::encode_number("n", 100001) + session)) ==
          "insert-rows_");
  CHECK(peers.stream.requests().front().call.data.find("n 100001") != std::string::npos);
  REQUIRE(peers.stream.fail_request(not_primary));
  CHECK(with_bounds(peers.stream.requests()) ==
        mongodb_message(2, 0,
                        (is_in_transaction ? bson::encode_number("abortTransaction", 1) + session
                                           : bson::encode_number("ping", 1)) +
                            bson::encode_text("$db", "admin")));
  peers.stream.take(false, mongodb_message(9, 2, bson::encode_number("ok", 1)));
  const Piece& reply = peers.stream.responses().front();
  CHECK((reply.call.effect == Effect::refused && reply.call.status == "NotWritablePrimary"));
  CHECK(reply.bytes.find(is_in_transaction ? "TransientTransactionError" : "RetryableWriteError") !=
        std::string::npos);
}

TEST_CASE("a MongoDB write that fails for one document is reported with its code", "[check]") {
  const std::string error = bson::document(bson::encode_number("code", 11000));
  const std::string errors = bson::document(bson::encode({bson::object, "0", error}));
  Peers peers;
  peers.take(mongodb_message(1, 0, bson::encode_text("insert", "rows")));
  peers.stream.take(false, mongodb_message(9, 1,
                                           bson::encode({bson::array, "writeErrors", errors}) +
                                               bson::encode_number("ok", 1)));
  const Call& call = peers.stream.responses().front().call;
  CHECK((call.effect == Effect::refused && call.status == "E11000"));
}

TEST_CASE("a database's streams pass unchanged, however they are split or damaged", "[check]") {
  Random random(3);
  const std::string document =
      bson::encode({bson::object, "d", bson::document(bson::encode_text("k", "v"))});
  const std::array<std::array<std::string, 2>, 3> talks{{
      {redis_command("SET a 1"), "*2\r\n$1\r\na\r\n$-1\r\n-ERR no\r\n"},
      {mysql_message(0, "\x16select ?") + mysql_message(0, "\x17\1~~~x"),
       mysql_message(1, "~\1~~~")},
      {mongodb_message(1, 0, bson::encode_text("find", "a") + document),
       mongodb_message(2, 1, document)},
  }};
  for (std::size_t round = 0; round < 6000; ++round) {
    const auto& talk = talks.at(round % talks.size());
    Peers peers = &talk == &talks[1] ? mysql_session() : Peers();
    peers.take(talk[0]);
    peers.stream.requests().clear();
    for (const bool is_request : {true, false}) {
      std::string bytes = talk[is_request ? 0 : 1];
      bytes += bytes;
      for (auto count = random.below(3); count > 0; --count)
        bytes[random.below(bytes.size())] = static_cast<char>('|' + 1 + random.below(255));
      take_in_parts(peers.stream, is_request, bytes, random);
      peers.stream.take(is_request, "");
      REQUIRE(with_bounds(is_request ? peers.stream.requests() : peers.stream.responses()) ==
              bytes);
    }
  }
}

}  // namespace
}  // namespace fencepost::check
