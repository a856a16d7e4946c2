// Encodings, JAAS, providers and the table of keys. tests/interop/client_files.py covers the
// stores.
#include <array>

#include "client/producer/transactional_producer.h"
#include "client/settings/configuration.h"
#include "client/settings/jaas.h"
#include "client/settings/readers.h"
#include "client/text/text_file.h"
#include "protocol/base/by_duration.h"
#include "protocol/base/text.h"

#include "tests/catch.h"

using namespace fencepost;
using namespace fencepost::client;

namespace {

Configuration configured_by(std::string_view text) {
  Configuration configuration;
  REQUIRE(configuration.read_properties(text).ok());
  return configuration;
}

// A YAML file is read only if it has one of our keys.
Configuration with_client_id(const std::string& text) {
  return configured_by(text + "\nclient.id=a");
}

}  // namespace

TEST_CASE("Text is decoded from every encoding and line end that editors save", "[settings]") {
  using namespace std::string_view_literals;
  CHECK(decode_text("\xef\xbb\xbfx\ry\r\nz\r\r\n") == "x\ny\nz\n");
  CHECK(decode_text("gr\xfcn\ngrün") == "grün\ngrün");
  CHECK(decode_text("\xff\xfex\0\x3d\xd8\x00\xde"sv) == "x\U0001f600");
  CHECK(decode_text("\xfe\xff\0x\0\r\0\n"sv) == "x\n");
  CHECK(decode_text("x\0y\0"sv) == "xy");
  CHECK_FALSE(Configuration().read_properties("\xfe\xed\xfe\xed\0\0\0\2"sv).ok());
}

TEST_CASE("JAAS has Java's comments and escapes", "[settings]") {
  const JaasEntry entry =
      parse_jaas("M required /* a=1 */ b=\"\\t\\101\\\\//\" // c=2\n d=http://x;").value();
  CHECK(entry.login_module == "M");
  CHECK(entry.options == std::map<std::string, std::string>{{"b", "\tA\\//"}, {"d", "http://x"}});
  CHECK(parse_jaas("M required password=\"secret;").error().text ==
        "a quoted value has no closing quote");
  CHECK(parse_jaas_file("Client { M required a=1; }; KafkaClient{M required a=2;};")->option("a") ==
        "2");
  CHECK(parse_jaas_file("Client { M required; };").error().text ==
        "there is no KafkaClient section");
}

TEST_CASE("A wrong value stops only what uses it, and names its line", "[settings]") {
  const Configuration configuration = configured_by(
      "sasl.mechanism=GSSAPI\nbatch.size=many\nbootstrap.servers=a:b\nssl.key.password=${env:X}\n"
      "security.protocol=PLAINTEXT");
  CHECK(configuration.connection().ok());
  CHECK(configuration.tls().ok());
  CHECK(configuration.producer().error().text ==
        "line 2: batch.size has to be a number of bytes, not 'many'");
  CHECK(configuration.bootstrap_servers().error().text.starts_with("line 3: 'a:b'"));
}

TEST_CASE("Each name has one row, whose defaults are valid", "[settings]") {
  for (const SettingKey& key : setting_keys()) {
    CAPTURE(key.names);
    for (const std::string& name : split_at(key.names, ' ')) CHECK(find_key(name) == &key);
    for (const std::string& it : split_at(key.defaults, ' '))
      CHECK(check_setting(key.name(), it.substr(it.find('=') + 1)).ok());
  }
}

TEST_CASE("A command ignores Kafka's keys of other roles, and refuses our own", "[settings]") {
  Configuration configuration;
  for (const char* setting : {"linger.ms=50", "max.in.flight=1000000", "acks=1"})
    REQUIRE(configuration.set(setting).ok());
  CHECK(configuration.producer()->pipeline.linger == Duration());
  for (const char* setting : {"socks5.proxy=a:1", "time.mode=event", "topic.acks=1"})
    CHECK_FALSE(configuration.set(setting).ok());
}

TEST_CASE("A file may hold near misses that Kafka's tools ignore", "[settings]") {
  const std::string file = "security.protocol=SSL\nssl.enabled.protocol=TLSv1\ndb.client.id=a";
  CHECK(configured_by(file).connection()->client_id == "fencepost");
}

TEST_CASE("A wrong or empty security protocol never falls back to plaintext", "[settings]") {
  for (const std::string value : {"", "TLS", "${PROTOCOL}"}) {
    CHECK_FALSE(configured_by("security.protocol=" + value).tls().ok());
    CHECK_FALSE(configured_by("security.protocol=" + value).connection().ok());
  }
}

namespace {

constexpr std::array requests_for_security{
    "ssl.ca.location=a",
    "ssl.truststore.password=s3cret",
    "ssl.protocol=TLS",
    "enable.ssl.certificate.verification=true",
    "sasl.mechanisms=PLAIN",
    "sasl.password=s3cret",
    "sasl.jaas.config=s3cret",
    "java.security.auth.login.config=a",
    "https.ca.pem=a",
    "SECURITY_PROTOCOL=SSL",
    "producer.security.protocol=SSL",
    "ssl_cafile=a",
    "camel.component.kafka.securityProtocol=SSL",
    "CONNECT_SSL_TRUSTSTORE_LOCATION=a",
    "spring.kafka.ssl.trust-store-location=a",
    "spring.kafka.consumer.properties.sasl.mechanism=PLAIN",
    "camel.component.kafka.sasl-jaas-config=s3cret",
    "mp.messaging.connector.smallrye-kafka.sasl.jaas.config=s3cret",
    "consumer.override.sasl.jaas.config=s3cret",
    "MAIL_KAFKA_SECURITY_PROTOCOL=SSL",
    "mail.consumer.security.protocol=SSL",
    "mp.messaging.incoming.a.sasl.mechanism=PLAIN",
    "app.kafka.consumer.ssl.truststore.location=a",
    "KAFKA_TLS_ENABLED=true",
    "spring.kafka.properties[security.protocol]=SASL_SSL",
    "KAFKA_PROTOCOL=SASL_SSL",
    "kafka.useSsl=true",
    "tls.ca.file=a",
    "USE_SSL=true",
    "KAFKA_DISABLE_TLS=false",
    "schema.history.internal.producer.ssl.truststore.location=a",
    "KAFKA_URL=kafka+ssl://a:1",
    "KAFKA_BROKER=a KAFKA_SECURITY_PROTOCOL=SSL",
    "BOOTSTRAP_SERVERS=SASL_SSL://a:1",
    "KAFKA_SECURITY_ENABLED=true",
    "KAFKA_SECURITY_PROTOCOL_CONFIG=SASL_SSL",
    "KAFKA_API_SECRET=s3cret",
    "KAFKA_PASSWORD=s3cret",
    "KAFKA_AUTH_TYPE=iam",
    "KAFKA_CA_CERT=a",
    "spring.kafka.jaas.enabled=true",
    "REDPANDA_SASL_USERNAME=a",
    "registry.kafka.common.ssl.truststore.location=a",
    "CLUSTER_API_SECRET=s3cret",
    "KAFKA_PWD=s3cret",
    "KAFKA_PRODUCER_PASSWORD=s3cret",
    "KAFKA_CLIENT_TRUSTSTORE_LOCATION=a",
    "KAFKA_MTLS_ENABLED=true",
    "kafka.authentication.type=scram-sha-512",
    "database.history.producer.ssl.truststore.location=a",
    "KAFKA_APIKEY=s3cret",
    "KAFKA_OAUTH_CLIENT_SECRET=s3cret",
    "KAFKA_HOST=SASL_SSL://a:1",
    "mysql.history.producer.sasl.mechanism=PLAIN",
    "dst.sasl.password=s3cret",
    "KAFKA_CONFIG={\"id\":\"${A:b}\",\"ssl\":true}",
    "APP={kafka: {sasl: {password: 'a,s3cret:b'}}}",
    "CLIENT={\"brokers\":[\"a:1\",\"b:1\"],\"ssl\":true}",
    "KAFKA_SSL=1",
};

}  // namespace

TEST_CASE("A setting for TLS or SASL needs security.protocol, and is named", "[settings]") {
  for (const std::string setting : requests_for_security) {
    const std::string name = setting.substr(0, setting.find('='));
    const std::string text = configured_by(setting).connection().error().text;
    CAPTURE(setting, text);
    CHECK(text.find("in spite of " + name + ";") != std::string::npos);
    CHECK(text.find("s3cret") == std::string::npos);
    CHECK(configured_by(setting).tls().error().text == text);
    CHECK(configured_by(setting + "\nsecurity.protocol=PLAINTEXT").connection().ok());
    CHECK(configured_by(name + "=").connection().ok());
    CHECK(configured_by("export " + setting + "\nexport A=b").connection().error().text == text);
  }
  for (const char* prefix : {"SSL", "sasl_ssl", "SASL_PLAINTEXT"})
    CHECK_FALSE(
        configured_by("bootstrap.servers=a:1," + std::string(prefix) + "://b:1").tls().ok());
}

TEST_CASE("A setting that turns security off, or is not for Kafka, is no request", "[settings]") {
  for (const char* harmless :
       {"bootstrap.servers=PLAINTEXT://ssl:1",
        "-Djava.security.auth.login.config=a",
        "schema.registry.ssl.truststore.location=a",
        "server.ssl.key-store=a",
        "kafka.ssl.enabled=false",
        "sasl.enable=false",
        "mail.securityProtocol=TLS",
        "KAFKA_SSL=false # local\nKAFKA_SASL=none",
        "KAFKA_ENABLE_SASL=false",
        "SSL_CERT_FILE=a",
        "KAFKA_TLS_ENABLED=false\nKAFKA_TLS_SKIP_VERIFY=false",
        "KAFKA_DISABLE_TLS=true",
        "spring.kafka.security.protocol=PLAINTEXT\nspring.kafka.properties.sasl.mechanism=PLAIN",
        "APP_KAFKA_SSL_ENABLED=0",
        "KAFKA_USE_TLS=no",
        "KAFKA_SASL_MECHANISM=none",
        "export KAFKA_SECURITY_PROTOCOL=\"PLAINTEXT\"",
        "spring.kafka.properties.schema.registry.ssl.truststore.location=a",
        "spring.ldap.base-environment.java.naming.security.protocol=ssl",
        "java.naming.security.protocol=ssl",
        "KAFKA_SASL_USERNAME=\"\"",
        "KAFKA_TLS_INSECURE_SKIP_VERIFY=false",
        "KAFKA_AUTH_ENABLED=false\nKAFKA_USERNAME=a",
        "kafka.security.enabled=false\nkafka.ssl.truststore.location=a",
        "KAFKA_UI_PASSWORD=a",
        "KAFKA_AUTH_TOPIC=a\nkafka.topic.ssl-expiry=b",
        "KAFKA_TLS_MODE=disable\nKAFKA_SASL=false\t# local",
        "kafka:\n  sasl: null",
        "kafka = {\n  \"ssl\": false,\n}",
        "app: {kafka: {brokers: [a:1], ssl: false}, database: {ssl: true}}",
        "kafka.topic=${TOPIC_FOR_SSL:a}",
        "kafka:\n  ssl: {enabled: false, ca: a}",
        "postgres:\n  ssl_mode: require",
        "[database]\nssl=true\n[smtp]\nuse_tls=true",
        "server:\n  ssl_certfile: a",
        "config.providers.vault.param.ssl.verify=true",
        "admin.listeners.https.ssl.keystore.location=a\nconnect.cassandra.ssl.enabled=true",
        "kafka.auth.events.topic.name=a",
        "args:\n  - --tls.enabled=false",
        "[kafka]\nbrokers=a:1\n[mysql]\nssl_ca=a\npassword=a",
        "MQTT_BROKERS=ssl://a:1\nMQTT_PASSWORD=a\nRABBITMQ_CONSUMER_SSL=true",
        "{# a template #}\nbootstrap.servers=a:1",
        "env:\n  - name: KAFKA_SSL\n    value: \"false\"",
        "mail.smtp.sasl.mechanisms=PLAIN",
        "dst.brokers=a:1\ndst.database.ssl=true\nweb.tls=true\ndst.tls=false\ndst.tls.ca=a",
        "bootstrap.servers=a:1\npassword=a",
        "kafka:\n  brokers: a:1\ndatabase:\n  ssl: true",
        "producer.security.protocol=PLAINTEXT"})
    CHECK(with_client_id(harmless).connection().ok());
  for (const char* other : {"KAFKA_SASL_MECHANISM=PLAIN", "ssl.ca.location=a", "KAFKA_TLS=on"})
    CHECK_FALSE(configured_by(std::string("KAFKA_SSL=false\n") + other).connection().ok());
}

TEST_CASE("Only a client's own switch cancels its request for security", "[settings]") {
  for (const std::string other :
       {"KAFKA_VERIFY_SSL=false", "KAFKA_MUTUAL_TLS=false", "SSL=false", "CONSUMER_DB_SSL=false",
        "%dev.kafka.security.protocol=PLAINTEXT", "SOURCE_KAFKA_SECURITY_PROTOCOL=PLAINTEXT"}) {
    CAPTURE(other);
    CHECK_FALSE(configured_by("KAFKA_SSL_CA=a\n" + other).connection().ok());
  }
}

TEST_CASE("A request for security counts in YAML, and in any profile", "[settings]") {
  for (const auto& [file, name] : std::map<std::string, std::string>{
           {"kafka:\n  tls: # on\n    enabled: true\n  topic: a", "kafka.tls.enabled"},
           {"kafka:\n  ssl: true\ndatabase:\n  ssl: false", "kafka.ssl"},
           {"a:\n  security:\n    protocol: SSL\n  mail:\n    protocol: smtp",
            "a.security.protocol"},
           {"kafka.security.protocol=SSL\n#---\nkafka.security.protocol=PLAINTEXT",
            "kafka.security.protocol"},
           {"kafka:\n  properties: {security.protocol: SSL}", "kafka.properties"},
           {"kafka: {\"security\": {\"protocol\": \"SASL_SSL\"}}", "kafka"},
           {"app:\n  ssl_cafile: b", "ssl_cafile"},
           {"env:\n  - KAFKA_PASS=a\n  - LOG=b", "env.KAFKA_PASS"},
           {"kafka: {tls: {enabled: true}}", "kafka"},
           {"kafka:\n  ssl: {rejectUnauthorized: false}", "kafka.ssl"},
           {"kafka.ssl.enabled: false\n---\nkafka.ssl.truststore: a", "kafka.ssl.truststore"},
           {"[kafka]\npassword=a", "[kafka]password"},
           {"env:\n  - name: KAFKA_SSL\n    value: \"true\"", "env.KAFKA_SSL"},
           {"- name: KAFKA_PASSWORD\n  valueFrom:\n    secretKeyRef:", "KAFKA_PASSWORD"},
           {"KafkaClient {\norg.apache.kafka.common.security.a required;\n};",
            "org.apache.kafka.common.security.a"},
           // The name ends before a secret that contains "=".
           {"kafka:\n  sasl:\n    - password: s3cret==", "kafka.sasl.password"},
           {"- kcat -L -X sasl.password=s3cret", "kcat"},
           {"kafka:\n  sasl:\n    password: |\n      s3cret phrase", "kafka.sasl.password"},
           {"kafka:\n  sasl:\n    password:\n      s3cret:a", "kafka.sasl.password"},
           {"kafka:\n  sasl:\n    password:\n      s3cret", "kafka.sasl.password"},
           {"kafka:\n  sasl:\n    login: >-\n      s3cret phrase", "kafka.sasl.login"},
           {"kafka:\n  sasl:\n    passwords:\n      - s3cret:a", "kafka.sasl.passwords"},
           {"args:\n  - --tls.enabled", "--tls.enabled"},
           {"args:\n  - --sasl.enabled=true", "--sasl.enabled"},
           {"ENV KAFKA_PASSWORD s3cret==", "KAFKA_PASSWORD"},
           {"set -x KAFKA_PASSWORD s3cret==", "KAFKA_PASSWORD"},
           {"kafka:\n  tls:\n    key: |\n      s3cret==", "kafka.tls.key"},
           {"dst.bootstrap.servers=a:1\ndst.ssl.ca.location=a", "dst.ssl.ca.location"},
           {"sink:\n  brokers: a:1\n  tls:\n    enabled: true", "sink.tls.enabled"},
           {"BOOTSTRAP_SERVERS=a:1\nAPI_SECRET=a", "API_SECRET"},
           {"a=\n  ssl_cafile=b", "ssl_cafile"}}) {
    CAPTURE(file);
    CHECK(with_client_id(file).connection().error().text.find("in spite of " + name + ";") !=
          std::string::npos);
  }
}

TEST_CASE("A request for security counts in a file inside a YAML file", "[settings]") {
  for (const std::string line :
       {"export KAFKA_SASL_PASSWORD=s3cret", "rdkafka.security.protocol SASL_SSL",
        "ssl_ca_cert /ca.pem", "--kafka-sasl-password s3cret", "--tls.enabled",
        "KAFKA_PASSWORD s3cret", "sasl_over_ssl true"}) {
    CAPTURE(line);
    for (const std::string above : {"", "data:\n  a: |\n    ", "data:\n  a: >-\n    b c\n    "}) {
      CAPTURE(above);
      const std::string refusal = with_client_id(above + line).connection().error().text;
      CHECK(refusal.contains("in spite of "));
      CHECK_FALSE(refusal.contains("s3cret"));
    }
  }
  for (const char* line : {"export KAFKA_SSL=false", "--tls.enabled false", "We do not use TLS.",
                           "rdkafka.security.protocol PLAINTEXT", "ssl_s3cret"}) {
    CAPTURE(line);
    CHECK(with_client_id(std::string("data:\n  a: |\n    ") + line).connection().ok());
  }
}

TEST_CASE("The name of another service does not hide a client with bootstrap servers",
          "[settings]") {
  for (const std::string service : {"connect-cassandra", "debezium-postgres", "db"}) {
    CAPTURE(service);
    const std::string file = service + ":\n  environment:\n    BOOTSTRAP_SERVERS: a:1\n    ";
    CHECK_FALSE(with_client_id(file + "SSL_TRUSTSTORE_LOCATION: a").connection().ok());
    CHECK(with_client_id(file + "POSTGRES_SSL: true").connection().ok());
    CHECK(with_client_id(file + "USE_REDIS_SSL: true").connection().ok());
  }
}

TEST_CASE("The prefix of an address in a file counts after another address replaces it",
          "[settings]") {
  Configuration configuration = configured_by("bootstrap.servers=SSL://a:9093");
  REQUIRE(configuration.set("bootstrap.servers", "a:9093").ok());
  CHECK(configuration.connection().error().text.contains("the address prefix SSL://"));
  REQUIRE(configuration.set("security.protocol", "PLAINTEXT").ok());
  CHECK(configuration.connection().ok());
}

TEST_CASE("A file in JSON, XML or YAML is refused if none of its settings would apply",
          "[settings]") {
  Configuration configuration;
  const auto read = configuration.read_properties(
      GENERATE(R"({"clientId":"a","ssl":true})", "  {\n  \"enable.auto.commit\": false\n}\n",
               R"([{"ssl":true}])", "<?xml version=\"1.0\"?>\n<properties/>",
               "exporter:\n  command: [\"--tls.enabled\"]", "command:\n  - \"--tls.enabled\"",
               "data:\n  client.properties: \"acks=all\\nsasl.mechanism=PLAIN\"",
               "spring:\n  kafka:\n    bootstrap-servers: a:1"));
  REQUIRE_FALSE(read.ok());
  CHECK(read.error().text.starts_with("line 1: settings in "));
  CHECK(read.error().text.contains("security.protocol"));
}

TEST_CASE("Indented lines and colons alone do not make a file YAML", "[settings]") {
  CHECK(configured_by(GENERATE("kafka:\n  acks: all", "metric.reporters: a\n  b: c",
                               "metric.reporters=\n  b=c", "client.id:\n  b: c"))
            .connection()
            .ok());
}

TEST_CASE("The last profile of a file does not choose the security protocol", "[settings]") {
  Configuration configuration;
  const auto read = configuration.read_properties(
      GENERATE("prod:\n  security.protocol: SSL\nlocal:\n  security.protocol: PLAINTEXT",
               "local:\n  security.protocol: PLAINTEXT\nsecurity:\n  protocol: SSL",
               "# prod\nsecurity.protocol: SSL\n---\nsecurity.protocol: PLAINTEXT",
               "# dev\ndev:\n  security.protocol: PLAINTEXT\nprod: {security.protocol: SSL}",
               "[prod]\nsecurity.protocol=SSL\n[local]\nsecurity.protocol=PLAINTEXT"));
  REQUIRE_FALSE(read.ok());
  CHECK(read.error().text.starts_with("line 4: a second profile"));
  CHECK(configured_by("security.protocol=SSL\nsecurity.protocol=PLAINTEXT").connection().ok());
  CHECK(configured_by("[a]\nsecurity.protocol=plaintext\n[b]\nsecurity.protocol=PLAINTEXT")
            .connection()
            .ok());
}

TEST_CASE("Without TLS, a password is sent as PLAIN only on request", "[settings]") {
  const auto connects = [](const std::string& protocol, const std::string& login) {
    return configured_by("security.protocol=" + protocol + "\n" + login).connection().ok();
  };
  for (const std::string login :
       {"sasl.username=a\nsasl.password=b",
        "sasl.jaas.config=a.ScramLoginModule required username=a password=b;"}) {
    CHECK_FALSE(connects("SASL_PLAINTEXT", login));
    CHECK(connects("SASL_PLAINTEXT", login + "\nsasl.mechanism=PLAIN"));
    CHECK(connects("SASL_SSL", login));
    setenv("FENCEPOST_TEST_EMPTY", "", 1);
    CHECK_FALSE(connects("SASL_PLAINTEXT",
                         login + "\nsasl.mechanism=${e:FENCEPOST_TEST_EMPTY}\nconfig.providers=e\n"
                                 "config.providers.e.class=a.EnvVarConfigProvider"));
  }
}

TEST_CASE("A password that has run into the line before it is not shown", "[settings]") {
  const std::string text =
      configured_by("security.protocol=SSL\nssl.ca.location=/certs sasl.password=s3cret")
          .tls()
          .error()
          .text;
  CHECK(text.find("ssl.ca.location contains a password") != std::string::npos);
  CHECK(text.find("s3cret") == std::string::npos);
}

TEST_CASE("A backslash at the end of a line does not swallow a setting", "[settings]") {
  for (const std::string next : {"sasl.password = s3cret", "ssl.key.password: s3cret",
                                 "security.protocol SSL", "basic.auth.user.info=u:s3cret"}) {
    const std::string text = Settings().read_properties("group.id=app\\\n" + next).error().text;
    CHECK_THAT(text, Catch::StartsWith("line 1: the backslash") && !Catch::Contains("s3cret"));
  }
  for (const std::string first : {"sasl.jaas.config=a.B required;", "data.dir=C:"})
    for (const char* next : {"enable.auto.commit: false", "enable.auto.offset.store=false",
                             "spring.kafka.consumer.enable-auto-commit=false"})
      CHECK_FALSE(Settings().read_properties(first + "\\\n" + next).ok());
  for (const std::string next :
       {"security.protocol=SSL", "security.protocol: SSL", "ssl.ca.location=a",
        "spring.kafka.security.protocol=SSL", "isolation.level = read_committed",
        "transactional.id=x", "KAFKA_SSL=true", "export KAFKA_SECURITY_PROTOCOL=SSL"})
    CHECK_FALSE(Settings().read_properties("state.dir=C:\\state\\\n" + next).ok());
  for (const char* sound :
       {"bootstrap.servers=a.example:1,\\\n  b.example:1",
        "sasl.jaas.config=a.B required \\\n oauth.client.id=\"c\";",
        "query=a ON \\\n client.id = b", "query=a ON \\\n client.id=b",
        "query=SELECT \\\n group.id AS a", "sasl.oauthbearer.token.command=a \\\n -Db.c=d"})
    CHECK(Settings().read_properties(sound).ok());
}

TEST_CASE("by_duration takes the durations of ISO 8601 that Kafka takes", "[settings]") {
  CHECK(parse_by_duration("by_duration:P1DT2H3M4.5S") == 93'784'500);
  CHECK(parse_by_duration("by_duration:+pt1m0,0019s") == 60'001);
  for (const std::string wrong : {"", "P", "PT", "P1DT", "1H", "P1H", "P1M", "P1W", "-PT1S",
                                  "PT-1S", "PT1S1M", "PT1.5M", "PT.5S", "PT1Sx", "P99999999999D"}) {
    CAPTURE(wrong);
    CHECK_FALSE(check_setting("auto.offset.reset", "by_duration:" + wrong).ok());
  }
  Settings settings;
  settings.put("auto.offset.reset", "by_duration:PT1H");
  SettingReader processor(settings, ClientRole::processor);
  read_offset_reset(processor);
  CHECK(processor.error().value().text ==
        "auto.offset.reset has to be earliest or latest, not 'by_duration:PT1H'");
}

TEST_CASE("A producer accepts the extreme values of Kafka's clients", "[settings]") {
  const auto producer =
      configured_by("batch.size=0\nbuffer.memory=4294967296\nmessage.timeout.ms=0").producer();
  CHECK(producer->pipeline.batch_bytes_max == 1);
  CHECK(producer->buffered_bytes_max == 4294967296);
  CHECK(producer->pipeline.delivery_timeout > std::chrono::days(24));
}

TEST_CASE("A provider may be declared after the setting that uses it", "[settings]") {
  REQUIRE(setenv("FENCEPOST_TEST_HOST", "broker", 1) == 0);
  Configuration configuration;
  for (const char* setting :
       {"bootstrap.servers=${e:FENCEPOST_TEST_HOST}:1", "client.id=a}${", "config.providers=f, e",
        "config.providers.e.class=a.EnvVarConfigProvider"})
    REQUIRE(configuration.set(setting).ok());
  CHECK(configuration.bootstrap() == std::vector<Address>{{"broker", 1}});
  CHECK(configuration.connection()->client_id == "a}${");
  REQUIRE(configuration.set("config.providers.e.param.allowlist.pattern=KAFKA_.*").ok());
  CHECK(configuration.bootstrap_servers().error().text.ends_with("match allowlist.pattern"));
}

TEST_CASE("Every role resolves a variable in each of its settings, or refuses it", "[settings]") {
  const ClientRole role = GENERATE(ClientRole::producer, ClientRole::consumer, ClientRole::session,
                                   ClientRole::processor, ClientRole::command, ClientRole::admin);
  REQUIRE(setenv("FENCEPOST_TEST_NUMBER", "1", 1) == 0);
  const auto read = [role](const std::string& name, const std::string& value) {
    Settings settings;
    settings.put("config.providers", "env");
    settings.put("config.providers.env.class", "a.EnvVarConfigProvider");
    settings.put(name, value);
    SettingReader reader(settings, role);
    const std::string text = reader.text({name});
    return reader.error() ? "refused" : text;
  };
  for (const SettingKey& key : setting_keys()) {
    if (!key.has(role) || key.type.kind == SettingType::Kind::unsupported) continue;
    for (const std::string& name : split_at(key.names, ' ')) {
      CAPTURE(to_string(role), name);
      if (name != "config.providers")
        CHECK(read(name, "${env:FENCEPOST_TEST_NUMBER}") == read(name, "1"));
      CHECK(read(name, "${env:FENCEPOST_TEST_UNSET}") == "refused");
      if (name.starts_with("ssl.") || name.starts_with("sasl.")) continue;
      CHECK(read(name, "a-${HOSTNAME}") == "refused");
      CHECK(read(name, "${vault:a:b}") == "refused");
    }
  }
  CHECK(read("sasl.password", "a${b}") == "a${b}");
  CHECK(read("sasl.oauthbearer.token.command", "cat ${A:-b}") == "cat ${A:-b}");
}

TEST_CASE("Settings of Kafka's clients are accepted one by one, and invented ones are not",
          "[settings]") {
  for (const char* name : {"acks", "linger.ms", "ssl.protocol", "sasl.kerberos.kinit.cmd"})
    CHECK(Configuration().set(name, "1").ok());
  for (const char* name : {"", "sasl.user", "session.timeout", "colour"})
    CHECK_FALSE(Configuration().set(name, "1").ok());
}
