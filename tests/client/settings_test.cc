// Encodings, JAAS, providers and the table of keys. tests/interop/client_files.py covers the
// stores.
#include <format>
#include <map>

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

// Empty if the file is accepted.
std::string refusal_of(std::string_view text) {
  Configuration configuration;
  if (const Result<void> read = configuration.read_properties(text); !read)
    return read.error().text;
  const Result<ConnectionOptions> connection = configuration.connection();
  return connection ? "" : connection.error().text;
}

}  // namespace

TEST_CASE("Line ends and byte order marks do not change a text", "[settings]") {
  CHECK(plain_lines("\xef\xbb\xbfx\ry\r\nz\r\r\n\xef\xbb\xbfü") == "x\ny\nz\nü");
}

TEST_CASE("A file has to be UTF-8, except in its comments", "[settings]") {
  using namespace std::string_view_literals;
  CHECK(configured_by("# gr\xfcn\n ! \xff\nclient.id=grün").connection()->client_id == "grün");
  for (const std::string_view text :
       {"#\nclient.id=gr\xfcn"sv, "#\nclient.id=a\\\n#\xfc"sv, "#\0\n\0a\0=\0b\0"sv})
    CHECK(refusal_of(text) == "line 2 is not text in UTF-8; save the file as UTF-8");
  CHECK_THAT(refusal_of("\xff\xfe#\0"sv), Catch::StartsWith("line 1 is not text in UTF-8"));
  CHECK(parse_jaas_file("/* \xfc */ KafkaClient { M required a=ü; };")->option("a") == "ü");
  for (const std::string_view text :
       {"KafkaClient { M required a=\xfc; };"sv, "\xff\xfeK\0 \0{\0a\0=\0b\0;\0"sv})
    CHECK_THAT(parse_jaas_file(text).error().text, Catch::EndsWith("save it as UTF-8"));
}

TEST_CASE("JAAS has Java's comments and escapes", "[settings]") {
  const JaasEntry entry =
      parse_jaas("M required /* a=1 */ b=\"\\t\\101\\\\//\" // c=2\n d=http://x;").value();
  CHECK(entry.login_module == "M");
  CHECK(entry.options == std::map<std::string, std::string>{{"b", "\tA\\//"}, {"d", "http://x"}});
  CHECK(parse_jaas("M required password=\"secret;").error().text ==
        "a quoted value has no closing quote");
  CHECK(parse_jaas("M required\u00a0a=1;").error().text.starts_with("a space is non-breaking"));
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

TEST_CASE("A key is misspelt if it differs from ours in case, separators or one letter",
          "[settings]") {
  for (const auto& [name, key] :
       std::map<std::string, std::string>{{"SECURITY_PROTOCOL", "security.protocol"},
                                          {"bootstrap-servers", "bootstrap.servers"},
                                          {"enableAutoCommit", "enable.auto.commit"},
                                          {"isolation.levels", "isolation.level"},
                                          {"sasl.pasword", "sasl.password"},
                                          {"linger.mz", "linger.ms"},
                                          {"gorup.id", "group.id"},
                                          {"Compression_Codek", "compression.codec"},
                                          {"\u00a0\u00a0acks", "acks"}})
    CHECK_THAT(refusal_of("security.protocol=PLAINTEXT\n" + name + "=1"),
               Catch::StartsWith("line 2: unknown setting") && Catch::EndsWith("you mean " + key));
}

TEST_CASE("Any other unknown key is listed by its line", "[settings]") {
  const Configuration configuration = configured_by(
      "cache.size=1\nmail.username=a\nsecurity.protocol=PLAINTEXT\nsql.password=b\n"
      "db.client.id=c\nlog.level=INFO\ns3cret\n");
  CHECK(configuration.connection()->client_id == "fencepost");
  CHECK(configuration.settings().warnings() ==
        std::vector<std::string>{"lines 1, 2, 4, 5, 6, 7: unused, because the key is unknown"});
  CHECK(configured_by("acks=all\nlog_level=3").settings().warnings().empty());
}

TEST_CASE("A key with two values is refused with both lines, and without their text",
          "[settings]") {
  for (const std::string key : {"sasl.password", "security.protocol"})
    CHECK(refusal_of(std::format("[staging]\n{0}=a\n[production]\n{0} : b", key)) ==
          "lines 2 and 4 give one key different values; keep only one of them");
  CHECK(Settings().read_properties("; a cluster\n; its owner\nexport A=1\nexport B=2").ok());
  Configuration configuration = configured_by("client.id=a\nclient.id = a ");
  REQUIRE(configuration.set("client.id=b").ok());
  CHECK(configuration.connection()->client_id == "b");
}

TEST_CASE("An empty value is refused for every switch", "[settings]") {
  REQUIRE(setenv("FENCEPOST_TEST_EMPTY", "", 1) == 0);
  int switches = 0;
  for (const SettingKey& key : setting_keys()) {
    if (to_string(key.type) != "true or false") continue;
    ++switches;
    for (const char* value : {"", "${env:FENCEPOST_TEST_EMPTY}"}) {
      CAPTURE(key.name(), value);
      Settings settings;
      settings.put("config.providers", "env");
      settings.put("config.providers.env.class", "a.EnvVarConfigProvider");
      settings.put(std::string(key.name()), value);
      const bool is_for_sessions = (key.roles & role_bit(ClientRole::session)) != 0;
      SettingReader reader(settings, is_for_sessions ? ClientRole::session : ClientRole::processor);
      reader.boolean(key.name());
      CHECK_THAT(reader.error().value().text, Catch::EndsWith("true or false, not ''"));
    }
  }
  CHECK(switches > 0);
}

TEST_CASE("A wrong or empty security protocol never falls back to plaintext", "[settings]") {
  for (const std::string value : {"", "TLS", "${PROTOCOL}"}) {
    CHECK_FALSE(configured_by("security.protocol=" + value).tls().ok());
    CHECK_FALSE(configured_by("security.protocol=" + value).connection().ok());
  }
}

TEST_CASE("A file with an unknown line needs security.protocol, and the line is not shown",
          "[settings]") {
  const std::string line =
      GENERATE("KAFKA_USER_PASSWORD=s3cret", "s3cret", "s3cret==", "API secret: s3cret", "[s3cret]",
               R"({"ssl": true, "s3cret": 1})", "  - --s3cret",
               "spring.kafka.security.protocol=PLAINTEXT", "cache.size=");
  const std::string file = "client.id=a\n" + line + "\nother=b";
  CHECK_THAT(refusal_of(file),
             Catch::Contains("plaintext in spite of the unknown key in line 2;") &&
                 !Catch::Contains("s3cret"));
  CHECK(configured_by(file).tls().error().text == refusal_of(file));
  CHECK(refusal_of(file + "\nsecurity.protocol=PLAINTEXT").empty());
}

TEST_CASE("Exactly the keys for TLS and SASL need security.protocol", "[settings]") {
  for (const SettingKey& key : setting_keys())
    for (const std::string& name : split_at(key.names, ' ')) {
      // KAFKA_OPTS supplies the one with -D, which may be meant for a broker.
      if (name == "security.protocol" || name.starts_with("-D")) continue;
      CAPTURE(name);
      const bool is_for_security = name.contains("ssl") || name.contains("sasl") ||
                                   name.contains("https") || name.contains("login");
      const std::string request = "in spite of " + name;
      CHECK(refusal_of(name + "=").contains(request + " in line 1;") == is_for_security);
      Settings settings;
      settings.put(name, "1");
      SettingReader reader(settings);
      reader.security_protocol();
      CHECK(reader.error().value_or(Error{}).text.contains(request) == is_for_security);
    }
  CHECK(refusal_of("bootstrap.servers=PLAINTEXT://ssl:1\nacks=all\nkey.serializer=a").empty());
  for (const std::string prefix : {"SSL", "sasl_ssl", "SASL_PLAINTEXT"}) {
    Configuration configuration;
    REQUIRE(configuration.set("bootstrap.servers=a:1," + prefix + "://b:1").ok());
    CHECK(configuration.tls().error().text.contains("prefix " + upper_case(prefix)));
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

TEST_CASE("A setting inside the value of another is refused, and not shown", "[settings]") {
  for (const std::string start : {"client.id=ops", "group.id=g;", "acks=all ", "client.id=a\\n",
                                  "bootstrap.servers=a:1", "ssl.ca.location=/certs ", "export "})
    for (const std::string key : {"security.protocol", "sasl.password", "partitioner"})
      CHECK(refusal_of(start + key + "=s3cret") ==
            "line 1: " + key + " is part of another value; give it a line of its own");
  CHECK_FALSE(Configuration().set("client.id=a sasl.password=s3cret").ok());
  for (const char* sound : {"sasl.password=acks=1", "options=-Xmx1g -Dclient.id=a",
                            "consumer.sasl.jaas.config=a.B required oauth.client.id=\"c\";"})
    CHECK(Settings().read_properties(sound).ok());
}

TEST_CASE("A backslash at the end of a line does not swallow a setting", "[settings]") {
  for (const std::string first : {"group.id=app", "sasl.jaas.config=a.B required;", "data.dir=C:"})
    for (const char* next :
         {"sasl.password = s3cret", "enable.auto.commit: false", "security.protocol SSL"})
      CHECK_THAT(refusal_of(first + "\\\n" + next),
                 Catch::StartsWith("line 1: the backslash") && !Catch::Contains("s3cret"));
  for (const char* sound : {"bootstrap.servers=a.example:1,\\\n  b.example:1",
                            "sasl.jaas.config=a.B required \\\n ssl.truststore.location=\"c\";",
                            "sasl.oauthbearer.token.command=a \\\n -Db.c=d"})
    CHECK(Settings().read_properties(sound).ok());
}

TEST_CASE("A login has a hint for its refusal if a file has a backslash in it", "[settings]") {
  const auto hint = [](const std::string& login) {
    return configured_by("security.protocol=SASL_SSL\nsasl.username=a\n" + login)
        .connection()
        ->sasl->refusal_hint;
  };
  for (const char* password : {"s3cret\\b", "s3cret\\", "s3cret\\\n# a comment"})
    CHECK_THAT(
        hint(std::string("sasl.password=") + password),
        Catch::StartsWith("; line 3: sasl.password has a backslash") && !Catch::Contains("s3cret"));
  CHECK(hint("sasl.jaas.config=M required password=\"a\\b\";").contains(R"(write \\\\ for)"));
  CHECK(hint("sasl.jaas.config=M required \\\n password=b;").empty());
  CHECK(hint("sasl.password=b\nclient.id=a\\b").empty());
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
