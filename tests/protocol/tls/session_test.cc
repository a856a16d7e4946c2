// Two TLS sessions that hand each other their bytes.
#include "protocol/tls/session.h"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509.h>

#include <array>

#include "protocol/tls/context.h"
#include "protocol/tls/distinguished_name.h"
#include "tests/certificates.h"

#include "tests/catch.h"

namespace fencepost::protocol::tls {
namespace {

using tests::Certificate;

struct World {
  Certificate authority = tests::make_authority("authority");
  Certificate broker = tests::make_certificate(authority, "broker", "DNS:localhost,IP:127.0.0.1");
  ContextSettings server{broker.certificate, broker.private_key, {}, {}, ClientAuth::none};
  ContextSettings client{{}, {}, {}, authority.certificate, ClientAuth::none};

  // Hands bytes on until nobody has any more; the first error.
  static Result<void> settle(Session& one, Session& other) {
    while (true) {
      const ByteVector there = one.take_output();
      const ByteVector back = other.take_output();
      if (there.empty() && back.empty()) return {};
      if (!there.empty())
        if (Result<void> received = other.receive(there); !received.ok()) return received;
      if (!back.empty())
        if (Result<void> received = one.receive(back); !received.ok()) return received;
    }
  }
  // What a client that wants `host` is told.
  std::string problem_for(const std::string& host, bool verifies_host = true) const {
    Session at_client(*Context::make(Context::Side::client, client), host, verifies_host);
    Session at_server(*Context::make(Context::Side::server, server));
    const Result<void> settled = settle(at_client, at_server);
    return settled.ok() ? "" : settled.error().text;
  }
};

TEST_CASE("bytes arrive on the other side, whoever sends", "[protocol][tls]") {
  const World world;
  Session client(*Context::make(Context::Side::client, world.client), "localhost");
  Session server(*Context::make(Context::Side::server, world.server));
  REQUIRE(World::settle(client, server).ok());
  REQUIRE(client.is_established());
  REQUIRE(server.is_established());
  CHECK(server.peer_name().empty());
  CHECK(client.peer_name() == "CN=broker");
  const std::string text(100'000, 'x');
  REQUIRE(server.write(as_bytes(text)).ok());
  REQUIRE(World::settle(client, server).ok());
  std::string received;
  std::array<std::uint8_t, 4096> space{};
  while (const std::size_t count = *client.read(space))
    received += as_text(std::span(space).first(count));
  CHECK(received == text);
}

TEST_CASE("a certificate has to be for the host that is meant", "[protocol][tls]") {
  const World world;
  CHECK(world.problem_for("localhost").empty());
  CHECK(world.problem_for("127.0.0.1").empty());
  CHECK(world.problem_for("127.0.0.2").find("for another host name") != std::string::npos);
  CHECK(world.problem_for("example.org").find("for another host name") != std::string::npos);
  CHECK(world.problem_for("example.org", false).empty());
}

TEST_CASE("a host name that OpenSSL refuses does not turn the check off", "[protocol][tls]") {
  CHECK_FALSE(World().problem_for(std::string("example\0org", 11)).empty());
}

TEST_CASE("a damaged PEM block is not taken for the end of its file", "[protocol][tls]") {
  const std::string content = GENERATE(
      "AAAA\n", "!\n", "Proc-Type: 4,ENCRYPTED\nDEK-Info: DES-EDE3-CBC,0011223344556677\n\nAAAA\n");
  const auto block = [&](const std::string& label) {
    return "-----BEGIN " + label + "-----\n" + content + "-----END " + label + "-----\n";
  };
  World world;
  world.client.authorities = tests::make_authority("other").certificate + block("CERTIFICATE") +
                             world.authority.certificate + "a comment";
  CHECK(world.problem_for("localhost").empty());
  world.client.revocation_lists = block("X509 CRL");
  CHECK(Context::make(Context::Side::client, world.client).error().text.find("damaged") !=
        std::string::npos);
}

TEST_CASE("a client verifies the server even if its context's owner turns that off",
          "[protocol][tls]") {
  World world;
  // Whether a client of another library completes its handshake.
  const auto connects = [&world](const char* host) {
    const std::unique_ptr<SSL_CTX, decltype(&SSL_CTX_free)> context(SSL_CTX_new(TLS_method()),
                                                                    &SSL_CTX_free);
    REQUIRE(configure(context.get(), Context::Side::client, world.client).ok());
    always_verify_peer(context.get());
    SSL_CTX_set_verify(context.get(), SSL_VERIFY_NONE, [](int, X509_STORE_CTX*) { return 1; });
    const std::unique_ptr<SSL, decltype(&SSL_free)> client(SSL_new(context.get()), &SSL_free);
    X509_VERIFY_PARAM_set1_host(SSL_get0_param(client.get()), host, 0);
    SSL_set_bio(client.get(), BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
    SSL_connect(client.get());
    ByteVector hello(BIO_ctrl_pending(SSL_get_wbio(client.get())));
    BIO_read(SSL_get_wbio(client.get()), hello.data(), static_cast<int>(hello.size()));
    Session server(*Context::make(Context::Side::server, world.server));
    REQUIRE(server.receive(hello).ok());
    const ByteVector response = server.take_output();
    BIO_write(SSL_get_rbio(client.get()), response.data(), static_cast<int>(response.size()));
    const bool is_established = SSL_connect(client.get()) == 1;
    ERR_clear_error();
    return is_established;
  };
  CHECK(connects("localhost"));
  CHECK_FALSE(connects("example.org"));
  world.client.authorities = tests::make_authority("other").certificate;
  CHECK_FALSE(connects("localhost"));
}

TEST_CASE("a context that OpenSSL could not create is an error", "[protocol][tls]") {
  CHECK_FALSE(configure(nullptr, Context::Side::client, {}).ok());
}

TEST_CASE("a name keeps a long attribute number and a value that is no string", "[protocol][tls]") {
  std::string number = "1.2";
  while (number.size() < 200) number += ".345";
  const std::unique_ptr<X509_NAME, decltype(&X509_NAME_free)> name(X509_NAME_new(),
                                                                   &X509_NAME_free);
  for (const char* attribute : {number.c_str(), "CN"})
    X509_NAME_add_entry_by_txt(name.get(), attribute, V_ASN1_BIT_STRING, as_bytes("a").data(), 1,
                               -1, 0);
  CHECK(to_string(*name) == "CN=#03020061," + number + "=#03020061");
}

TEST_CASE("a certificate of an unknown authority is refused", "[protocol][tls]") {
  World world;
  world.client.authorities = tests::make_authority("other").certificate;
  CHECK(world.problem_for("localhost").find("check ssl.ca.location") != std::string::npos);
  CHECK(world.problem_for("localhost", false).find("check ssl.ca.location") != std::string::npos);
}

TEST_CASE("a client that has to show a certificate and has none is refused", "[protocol][tls]") {
  World world;
  world.server.client_auth = ClientAuth::required;
  world.server.authorities = world.authority.certificate;
  CHECK_FALSE(world.problem_for("localhost").empty());
  world.server.client_auth = ClientAuth::requested;
  CHECK(world.problem_for("localhost").empty());
}

// What a broker calls the owner of such a certificate.
std::string name_of_client(const std::string& name, const std::string& mail = {}) {
  World world;
  const Certificate owner = tests::make_certificate(world.authority, name, "", mail);
  world.server.client_auth = ClientAuth::required;
  world.server.authorities = world.authority.certificate;
  world.client.certificate_chain = owner.certificate;
  world.client.private_key = owner.private_key;
  Session client(*Context::make(Context::Side::client, world.client), "localhost");
  Session server(*Context::make(Context::Side::server, world.server));
  REQUIRE(World::settle(client, server).ok());
  return server.peer_name();
}

TEST_CASE("a client's certificate names him", "[protocol][tls]") {
  CHECK(name_of_client("alice, of ours") == "CN=alice\\, of ours");
  CHECK(name_of_client("jürgen") == "CN=jürgen");
}

TEST_CASE("a client is not named otherwise than Java names him", "[protocol][tls]") {
  CHECK(name_of_client("alice", "a@b") == "1.2.840.113549.1.9.1=#1603614062,CN=alice");
  CHECK(name_of_client(" a=b #1 ") == "CN=\\ a\\=b \\#1\\ ");
}

TEST_CASE("a client whose certificate has expired is told that it is his", "[protocol][tls]") {
  World world;
  const Certificate alice = tests::make_expired_certificate(world.authority, "alice");
  world.server.client_auth = ClientAuth::required;
  world.server.authorities = world.authority.certificate;
  world.client.certificate_chain = alice.certificate;
  world.client.private_key = alice.private_key;
  Session client(*Context::make(Context::Side::client, world.client), "localhost");
  Session server(*Context::make(Context::Side::server, world.server));
  REQUIRE_FALSE(World::settle(client, server).ok());
  REQUIRE(client.receive(server.take_output()).ok());
  std::array<std::uint8_t, 64> space{};
  const Result<std::size_t> read = client.read(space);
  REQUIRE_FALSE(read.ok());
  CHECK(read.error().text.find("does not accept our certificate") != std::string::npos);
  CHECK(read.error().text.find("has expired") != std::string::npos);
}

TEST_CASE("a refused ClientHello is not blamed on a certificate", "[protocol][tls]") {
  const World world;
  Session client(*Context::make(Context::Side::client, world.client), "localhost");
  const ByteVector handshake_failure{21, 3, 3, 0, 2, 2, 40};
  const Result<void> received = client.receive(handshake_failure);
  REQUIRE_FALSE(received.ok());
  CHECK(received.error().text.find("ssl.cipher.suites") != std::string::npos);
}

TEST_CASE("what does not speak TLS is told from what does", "[protocol][tls]") {
  const World world;
  Session client(*Context::make(Context::Side::client, world.client), "localhost");
  const Result<void> received = client.receive(as_bytes("HTTP/1.1 400 Bad Request\r\n\r\n"));
  REQUIRE_FALSE(received.ok());
  CHECK(received.error().text.find("does not speak TLS") != std::string::npos);
}

TEST_CASE("a context says which part of it cannot be used, and shows nothing of it",
          "[protocol][tls]") {
  const World world;
  const auto problem = [](Context::Side side, const ContextSettings& settings) {
    const Result<Context> context = Context::make(side, settings);
    REQUIRE_FALSE(context.ok());
    CHECK(context.error().text.find("secret") == std::string::npos);
    return context.error().text;
  };
  ContextSettings settings = world.server;
  settings.certificate_chain = "secret";
  CHECK(problem(Context::Side::server, settings).find("the certificate") == 0);
  settings = world.server;
  settings.private_key = "secret";
  CHECK(problem(Context::Side::server, settings).find("the private key") == 0);
  settings.private_key = world.authority.private_key;
  CHECK(problem(Context::Side::server, settings).find("does not belong") != std::string::npos);
  CHECK(problem(Context::Side::server, {}).find("needs a certificate") != std::string::npos);
  settings = world.server;
  settings.client_auth = ClientAuth::required;
  CHECK(problem(Context::Side::server, settings).find("needs a CA certificate") !=
        std::string::npos);
  CHECK(problem(Context::Side::client, {{}, {}, {}, "secret", ClientAuth::none}).find("trusted") !=
        std::string::npos);
}

}  // namespace
}  // namespace fencepost::protocol::tls
