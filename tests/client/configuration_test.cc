// Settings by Kafka's and librdkafka's names.
#include "client/settings/configuration.h"

#include "client/producer/transactional_producer.h"
#include "tests/certificates.h"

#include "tests/catch.h"

using namespace fencepost;
using namespace fencepost::client;

namespace {

std::string problem(std::string_view assignment) {
  const Result<void> set = Configuration().set(assignment);
  REQUIRE_FALSE(set.ok());
  return set.error().text;
}

}  // namespace

TEST_CASE("A property file of Kafka's tools says whom to connect to and as whom", "[client]") {
  Configuration configuration;
  const Result<void> read = configuration.read_properties(
      "# ours\n"
      "bootstrap.servers = a:9092,b:9093\n"
      "security.protocol: SASL_PLAINTEXT\n"
      "sasl.mechanism=SCRAM-SHA-256\n"
      "sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required \\\n"
      "    username=\\\"alice\\\" \\\n"
      "    password=\"sec\\\\\"ret\";\n"
      "client.id=c1\n"
      "request.timeout.ms=5000\n"
      "key.serializer=org.apache.kafka.common.serialization.StringSerializer\n");
  REQUIRE(read.ok());
  CHECK(configuration.bootstrap() == std::vector<Address>{{"a", 9092}, {"b", 9093}});
  const auto options = configuration.connection();
  REQUIRE(options.ok());
  CHECK(options->client_id == "c1");
  CHECK(options->request_timeout == milliseconds(5000));
  REQUIRE(options->sasl.has_value());
  CHECK(options->sasl->mechanism == "SCRAM-SHA-256");
  CHECK(options->sasl->username == "alice");
  CHECK(options->sasl->password == "sec\"ret");
  const auto tls = configuration.tls();
  REQUIRE(tls.ok());
  CHECK_FALSE(tls->has_value());
}

TEST_CASE("A property file is read as java.util.Properties reads it", "[client]") {
  const auto value = [](std::string_view text) {
    Configuration configuration;
    const Result<void> read = configuration.read_properties(text);
    INFO(text);
    CHECK(read.ok());
    return configuration.connection()->client_id;
  };
  CHECK(value("client.id=a\\b") == "ab");
  CHECK(value("client.id a\\\\b") == "a\\b");
  CHECK(value("client\\.id:a\\u00e9\\ud83d\\ude00\\=") == "a\u00e9\U0001f600=");
  CHECK(value("# no client \\\nclient.id=a") == "a");
  CHECK(value("client.id=a\\\\\n!") == "a\\");
  CHECK(value("client.id=a\\\r\n   #b\\\n") == "a#b");
  CHECK(Configuration().read_properties("\nclient.id=\\u12").error().text ==
        R"(line 2: '\u' needs four digits; write \\ for a real backslash)");
}

TEST_CASE("Certificates can stand in a property file with any white space", "[client][tls]") {
  const std::string line_end = GENERATE("\\n", " ", "\\\n  ", "\\n\\\n");
  const tests::Certificate authority = tests::make_authority("authority");
  const tests::Certificate own = tests::make_certificate(authority, "alice", "");
  const auto in_property = [&line_end](const std::string& pem) {
    std::string out;
    for (const char letter : pem) out += letter == '\n' ? line_end : std::string(1, letter);
    return out + "\n";
  };
  Configuration configuration;
  const Result<void> read = configuration.read_properties(
      "security.protocol=SSL\nssl.truststore.certificates=" +
      in_property(authority.certificate + authority.certificate) +
      "\nssl.keystore.certificate.chain=" + in_property(own.certificate) +
      "\nssl.keystore.key=" + in_property(own.private_key));
  REQUIRE(read.ok());
  const auto tls = configuration.tls();
  INFO((tls.ok() ? "" : tls.error().text));
  CHECK(tls.ok());
}

TEST_CASE("librdkafka's names mean the same", "[client]") {
  Configuration configuration;
  for (const std::string_view assignment :
       {"metadata.broker.list=a:1", "security.protocol=sasl_plaintext", "sasl.mechanisms=PLAIN",
        "sasl.username=alice", "sasl.password=a=b"})
    REQUIRE(configuration.set(assignment).ok());
  CHECK(configuration.bootstrap().size() == 1);
  CHECK(configuration.connection()->sasl->password == "a=b");
}

TEST_CASE("A later setting is not overruled by an earlier one of another name", "[client][tls]") {
  Configuration configuration;
  for (const char* setting :
       {"socket.timeout.ms=1000", "request.timeout.ms=2000", "compression.type=zstd",
        "compression.codec=lz4", "delivery.timeout.ms=1000", "message.timeout.ms=2000",
        "security.protocol=SASL_SSL", "sasl.username=alice", "sasl.password=secret",
        "sasl.mechanism=PLAIN", "sasl.mechanisms=SCRAM-SHA-256", "ssl.ca.pem=old",
        "ssl.ca.location=/old", "ssl.truststore.location=/new"})
    REQUIRE(configuration.set(setting).ok());
  CHECK(configuration.connection()->request_timeout == milliseconds(2000));
  CHECK(configuration.connection()->sasl->mechanism == "SCRAM-SHA-256");
  CHECK(configuration.producer()->pipeline.compression == protocol::CompressionType::lz4);
  CHECK(configuration.producer()->pipeline.delivery_timeout == std::chrono::seconds(2));
  CHECK(configuration.tls().error().text == "ssl.truststore.location: cannot read the file '/new'");
  // As an empty line in a template: nothing is said there.
  REQUIRE(configuration.set("ssl.truststore.certificates=").ok());
  CHECK(configuration.tls().error().text.find("/new") != std::string::npos);
}

TEST_CASE("A JAAS line is taken apart at its options, not where their names stand", "[client]") {
  const auto user = [](const std::string& options) {
    Configuration configuration;
    REQUIRE(configuration.set("security.protocol=SASL_PLAINTEXT").ok());
    REQUIRE(configuration.set("sasl.jaas.config", "a.b.PlainLoginModule required " + options).ok());
    const Result<ConnectionOptions> connection = configuration.connection();
    return connection.ok() ? connection->sasl->username + "/" + connection->sasl->password : "";
  };
  CHECK(user("username=\"alice\" password='a\\'b';") == "alice/a'b");
  CHECK(user("username = \"alice\"\n password = \"a b\" ;") == "alice/a b");
  CHECK(user("password=\"username=bob;\" username=alice;") == "alice/username=bob;");
  CHECK(user("metadata.username=\"bob\" username=alice password=a==") == "alice/a==");
  CHECK(user("; = ;;").empty());
}

TEST_CASE("Without SASL nobody is named, whatever else is set", "[client]") {
  Configuration configuration;
  REQUIRE(configuration.set("sasl.username=alice").ok());
  REQUIRE(configuration.set("security.protocol=PLAINTEXT").ok());
  CHECK_FALSE(configuration.connection()->sasl.has_value());
}

TEST_CASE("A mistake names the nearest known setting, or what would be right", "[client]") {
  CHECK(problem("sasl.usrname=a").find("did you mean sasl.username") != std::string::npos);
  CHECK(problem("security.protocol=TLS").find("SASL_SSL, not 'TLS'") != std::string::npos);
  CHECK(problem("sasl.mechanism=SCRAM").find("SCRAM-SHA-512") != std::string::npos);
  CHECK(problem("request.timeout.ms=0").find("positive") != std::string::npos);
  CHECK(problem("bootstrap.servers=a:port").find("HOST:PORT") != std::string::npos);
  CHECK(problem("nothing").find("name=value") != std::string::npos);
}

TEST_CASE("A property file may hold any setting of Kafka's clients, and of what they load",
          "[client]") {
  for (const std::string name :
       {"ssl.protocol", "ssl.enabled.protocols", "ssl.cipher.suites", "sasl.login.class",
        "socket.connection.setup.timeout.ms", "metadata.recovery.strategy", "security.providers",
        "partitioner.ignore.keys", "metrics.num.samples", "session.timeout.ms", "acks", "group.id",
        "sasl.login.callback.handler.class", "default.api.timeout.ms", "max.request.size",
        "retry.backoff.ms", "compression.zstd.level", "schema.registry.url"}) {
    INFO(name);
    CHECK(Configuration().read_properties(name + "=1").ok());
  }
  // Each of them resembles one of ours, or looks as if it had an effect.
  for (const std::string name :
       {"ssl.keystore.password", "ssl.truststore.password", "bootstrap.controllers",
        "metadata.max.age.ms", "compression.level", "task.timeout.ms"})
    CHECK(Configuration().read_properties(name + "=1").ok());
}

TEST_CASE("A mistake in a property file names its line", "[client]") {
  Configuration configuration;
  const Result<void> read =
      configuration.read_properties("client.id=\\\n  c\n\nsecurity.protocl=SSL\n");
  REQUIRE_FALSE(read.ok());
  CHECK(read.error().text.find("line 4: unknown setting 'security.protocl'") == 0);
  CHECK(configuration.read_file("/nowhere/client.properties")
            .error()
            .text.find("cannot read the file '/nowhere/client.properties'") != std::string::npos);
}

TEST_CASE("SASL without a user, and TLS without its files, say what is missing", "[client]") {
  Configuration configuration;
  REQUIRE(configuration.set("security.protocol=SASL_SSL").ok());
  CHECK(configuration.connection().error().text.find("needs sasl.username") != std::string::npos);
  REQUIRE(configuration.set("ssl.ca.location=/nowhere/ca.pem").ok());
  CHECK(configuration.tls().error().text ==
        "ssl.ca.location: cannot read the file '/nowhere/ca.pem'");
}

TEST_CASE("Certificates that are not in PEM form are refused by their key and file",
          "[client][tls]") {
  Configuration configuration;
  REQUIRE(configuration.set("security.protocol=SSL").ok());
  REQUIRE(configuration.set("ssl.truststore.location=/dev/null").ok());
  CHECK(configuration.tls().error().text ==
        "ssl.truststore.location: the file '/dev/null' is not in PEM form, and not JKS, PKCS12 or "
        "DER; save PEM as UTF-8");
  REQUIRE(configuration.set("ssl.ca.pem=secret").ok());
  const std::string text = configuration.tls().error().text;
  CHECK(text.find("ssl.ca.pem is not in PEM form") == 0);
  CHECK(text.find("secret") == std::string::npos);
}

TEST_CASE("A producer is configured by Kafka's names", "[client]") {
  Configuration configuration;
  for (const char* setting :
       {"compression.type=zstd", "batch.size=1000", "buffer.memory=5000",
        "delivery.timeout.ms=7000", "transaction.timeout.ms=9000", "transactional.id=t"})
    REQUIRE(configuration.set(setting).ok());
  const TransactionalProducerOptions producer = configuration.producer().value();
  CHECK(producer.pipeline.compression == protocol::CompressionType::zstd);
  CHECK(producer.pipeline.batch_bytes_max == 1000);
  CHECK(producer.buffered_bytes_max == 5000);
  CHECK(producer.pipeline.delivery_timeout == std::chrono::seconds(7));
  CHECK(producer.transaction_timeout == std::chrono::seconds(9));
  CHECK(producer.transactional_id == "t");
  CHECK(problem("compression.type=brotli") ==
        "compression.type has to be none, gzip, snappy, lz4 or zstd, not 'brotli'");
  REQUIRE(configuration.set("batch.size=6000").ok());
  CHECK(configuration.producer().error().text ==
        "batch.size must not be larger than buffer.memory");
}

TEST_CASE("Bootstrap servers are read in the forms of Java's client and librdkafka", "[client]") {
  CHECK(parse_bootstrap_servers("SASL_SSL://a:1, :2 PLAINTEXT://b,[::1],").value() ==
        std::vector<Address>{{"a", 1}, {"localhost", 2}, {"b", 9092}, {"::1", 9092}});
  for (const char* wrong : {"", ",", "9092", "a:", "a:0", "SSL://", "${env:BROKERS}", "\"a\""})
    CHECK_FALSE(parse_bootstrap_servers(wrong).ok());
}
