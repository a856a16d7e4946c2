// One table of keys; to add one, add its line, and read it where it takes effect.
#include "client/configuration.h"

#include <algorithm>
#include <array>
#include <fstream>
#include <sstream>

#include "client/properties.h"
#include "client/transactional_producer.h"
#include "protocol/base/nearest.h"
#include "protocol/base/text.h"

namespace fencepost::client {

namespace {

enum class Kind {
  text,
  addresses,
  milliseconds,
  bytes,
  compression,
  security_protocol,
  mechanism,
  pem_type,
  identification,
  jaas
};

struct Key {
  std::string_view name;
  Kind kind = Kind::text;
};

// clang-format off
constexpr std::array keys{
    Key{"batch.size", Kind::bytes},
    Key{"bootstrap.servers", Kind::addresses},
    Key{"buffer.memory", Kind::bytes},
    Key{"client.id"},
    Key{"compression.codec", Kind::compression},
    Key{"compression.type", Kind::compression},
    Key{"delivery.timeout.ms", Kind::milliseconds},
    Key{"message.timeout.ms", Kind::milliseconds},
    Key{"metadata.broker.list", Kind::addresses},
    Key{"request.timeout.ms", Kind::milliseconds},
    Key{"sasl.jaas.config", Kind::jaas},
    Key{"sasl.mechanism", Kind::mechanism},
    Key{"sasl.mechanisms", Kind::mechanism},
    Key{"sasl.password"},
    Key{"sasl.username"},
    Key{"security.protocol", Kind::security_protocol},
    Key{"socket.timeout.ms", Kind::milliseconds},
    Key{"ssl.ca.location"},
    Key{"ssl.ca.pem"},
    Key{"ssl.certificate.location"},
    Key{"ssl.certificate.pem"},
    Key{"ssl.endpoint.identification.algorithm", Kind::identification},
    Key{"ssl.key.location"},
    Key{"ssl.key.password"},
    Key{"ssl.key.pem"},
    Key{"ssl.keystore.certificate.chain"},
    Key{"ssl.keystore.key"},
    Key{"ssl.keystore.location"},
    Key{"ssl.keystore.type", Kind::pem_type},
    Key{"ssl.truststore.certificates"},
    Key{"ssl.truststore.location"},
    Key{"ssl.truststore.type", Kind::pem_type},
    Key{"transaction.timeout.ms", Kind::milliseconds},
    Key{"transactional.id"},
};
// clang-format on

bool is_one_of(const std::string& value, std::initializer_list<std::string_view> words) {
  return std::ranges::find(words, value) != words.end();
}

// What a value of the key can be, if it is not one of these.
std::optional<std::string> problem_of(const Key& key, std::string_view value) {
  const std::string upper = upper_case(value);
  switch (key.kind) {
    case Kind::security_protocol:
      if (is_one_of(upper, {"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"})) return std::nullopt;
      return "PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL";
    case Kind::mechanism:
      if (is_one_of(upper, {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"})) return std::nullopt;
      return "PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512";
    case Kind::pem_type:
      if (upper == "PEM") return std::nullopt;
      return "PEM (convert Java's key stores with keytool and openssl)";
    case Kind::identification:
      if (is_one_of(upper, {"", "HTTPS", "NONE"})) return std::nullopt;
      return "https, or empty for none";
    case Kind::milliseconds:
    case Kind::bytes:
      if (parse_number<int>(value).value_or(0) > 0) return std::nullopt;
      return key.kind == Kind::bytes ? "a positive number of bytes"
                                     : "a positive number of milliseconds";
    case Kind::compression:
      if (protocol::parse_compression(value).has_value()) return std::nullopt;
      return "none, gzip, snappy, lz4 or zstd";
    case Kind::text:
    case Kind::addresses:
    case Kind::jaas:
      return std::nullopt;
  }
  return std::nullopt;
}

// Takes off a JAAS line what stands in quotes, or else a word, which one of the letters ends.
std::string take_jaas_word(std::string_view& line, std::string_view ends) {
  line = trimmed(line);
  if (line.empty() || (line.front() != '"' && line.front() != '\'')) {
    const std::string word(line.substr(0, line.find_first_of(ends)));
    line.remove_prefix(word.size());
    return word;
  }
  const char quote = line.front();
  std::string out;
  std::size_t i = 1;
  for (; i < line.size() && line[i] != quote; ++i) {
    if (line[i] == '\\' && i + 1 < line.size()) ++i;
    out += line[i];
  }
  line.remove_prefix(std::min(i + 1, line.size()));
  return out;
}

// The value of an option of Kafka's JAAS line: MODULE required username="alice" password = "...";
std::string jaas_value(std::string_view line, std::string_view name) {
  while (!line.empty()) {
    const std::string option = take_jaas_word(line, " \t\r\n=;");
    line = trimmed(line);
    if (line.starts_with(';')) line.remove_prefix(1);
    if (!line.starts_with('=')) continue;
    line.remove_prefix(1);
    std::string value = take_jaas_word(line, " \t\r\n;");
    if (option == name) return value;
  }
  return {};
}

Result<std::string> read_text(const std::string& path, std::string_view name) {
  std::ifstream file(path, std::ios::binary);
  std::ostringstream text;
  text << file.rdbuf();
  if (!file)
    return Error{ErrorKind::io, std::string(name) + ": cannot read the file '" + path + "'"};
  return text.str();
}

// Java takes key stores for granted; OpenSSL would not even say which file it cannot read.
Result<std::string> require_pem(std::string text, const std::string& where) {
  if (text.find("-----BEGIN ") != std::string::npos) return text;
  return invalid_argument(where +
                          " is not in PEM form; convert Java's key stores (JKS, PKCS#12) with "
                          "keytool and openssl");
}

// OpenSSL wants PEM in lines; in a property it may stand with any white space, or none, between its
// markers, as Java takes it. What has headers of its own has its lines, too.
std::string in_lines(std::string_view pem) {
  constexpr std::string_view dashes = "-----";
  constexpr std::string_view white_space = " \t\r\n\f";
  constexpr std::size_t line_max = 64;
  std::string out;
  for (bool is_marker = false; !pem.empty(); is_marker = !is_marker) {
    const std::size_t end = std::min(pem.find(dashes), pem.size());
    const std::string_view part = trimmed(pem.substr(0, end));
    pem.remove_prefix(std::min(end + dashes.size(), pem.size()));
    if (is_marker || part.find(':') != std::string_view::npos) {
      const std::string_view around = is_marker ? dashes : std::string_view();
      out.append(around).append(part).append(around).append("\n");
      continue;
    }
    std::size_t count = 0;
    for (const char letter : part) {
      if (white_space.find(letter) != std::string_view::npos) continue;
      out += letter;
      if (++count % line_max == 0) out += '\n';
    }
    if (count % line_max != 0) out += '\n';
  }
  return out;
}

std::vector<std::string_view> key_names() {
  std::vector<std::string_view> names;
  for (const Key& key : keys) names.push_back(key.name);
  return names;
}

// A property file is for everything that reads it, serializers and interceptors included. Only what
// looks like a slip in writing one of our keys is none of theirs: other settings of Kafka's clients
// differ in more letters.
bool is_for_others(std::string_view name) {
  constexpr std::size_t slip_letters_max = 3;
  return std::ranges::none_of(
      keys, [name](const Key& key) { return edit_distance(name, key.name) <= slip_letters_max; });
}

}  // namespace

Result<void> Configuration::set(std::string_view name, std::string_view value) {
  const auto key = std::ranges::find(keys, name, &Key::name);
  if (key == keys.end())
    return invalid_argument("unknown setting '" + std::string(name) + "'" +
                            did_you_mean(name, key_names()));
  if (const std::optional<std::string> wanted = problem_of(*key, value))
    return invalid_argument(std::string(name) + " has to be " + *wanted + ", not '" +
                            std::string(value) + "'");
  if (key->kind == Kind::addresses) {
    Result<std::vector<Address>> addresses = parse_bootstrap_servers(value);
    if (!addresses) return addresses.error();
    bootstrap_ = std::move(*addresses);
  }
  if (key->kind == Kind::jaas) {
    if (lower_case(jaas_value(value, "tokenauth")) == "true")
      return invalid_argument(std::string(name) +
                              ": a delegation token (tokenauth) cannot be used");
    put("sasl.username", jaas_value(value, "username"));
    put("sasl.password", jaas_value(value, "password"));
  }
  put(name, std::string(value));
  return {};
}

Result<void> Configuration::set(std::string_view assignment) {
  const std::size_t equals = assignment.find('=');
  if (equals == std::string_view::npos)
    return invalid_argument("'" + std::string(assignment) + "' is not of the form name=value");
  return set(trimmed(assignment.substr(0, equals)), trimmed(assignment.substr(equals + 1)));
}

Result<void> Configuration::read_properties(std::string_view text) {
  Result<std::vector<Property>> properties = parse_properties(text);
  if (!properties) return properties.error();
  for (const Property& property : *properties) {
    if (is_for_others(property.name)) continue;
    if (Result<void> done = set(property.name, property.value); !done.ok())
      return invalid_argument("line " + std::to_string(property.line) + ": " + done.error().text);
  }
  return {};
}

Result<void> Configuration::read_file(const std::string& path) {
  Result<std::string> text = read_text(path, "property file");
  if (!text) return text.error();
  Result<void> read = read_properties(*text);
  if (!read.ok()) return invalid_argument(path + ", " + read.error().text);
  return {};
}

void Configuration::put(std::string_view name, std::string value) {
  std::erase_if(settings_, [name](const Setting& it) { return it.name == name; });
  settings_.push_back({std::string(name), std::move(value)});
}

const Configuration::Setting* Configuration::find(std::string_view name) const {
  const auto found = std::ranges::find(settings_, name, &Setting::name);
  return found == settings_.end() ? nullptr : &*found;
}

const Configuration::Setting* Configuration::last_of(
    std::initializer_list<std::string_view> names) const {
  const Setting* last = nullptr;
  for (const Setting& setting : settings_)
    if (!setting.value.empty() && is_one_of(setting.name, names)) last = &setting;
  return last;
}

std::string Configuration::text_of(std::string_view name) const {
  const Setting* setting = find(name);
  return setting == nullptr ? std::string() : setting->value;
}

bool Configuration::uses_tls() const {
  return upper_case(text_of("security.protocol")).ends_with("SSL");
}
bool Configuration::uses_sasl() const {
  return upper_case(text_of("security.protocol")).starts_with("SASL");
}

Result<ConnectionOptions> Configuration::connection() const {
  ConnectionOptions options;
  if (const std::string id = text_of("client.id"); !id.empty()) options.client_id = id;
  if (const Setting* timeout = last_of({"request.timeout.ms", "socket.timeout.ms"}))
    options.request_timeout = milliseconds(std::stoll(timeout->value));
  if (!uses_sasl()) return options;
  SaslOptions sasl;
  if (const Setting* mechanism = last_of({"sasl.mechanisms", "sasl.mechanism"}))
    sasl.mechanism = upper_case(mechanism->value);
  sasl.username = text_of("sasl.username");
  sasl.password = text_of("sasl.password");
  if (sasl.username.empty() || sasl.password.empty())
    return invalid_argument("security.protocol " + upper_case(text_of("security.protocol")) +
                            " needs sasl.username and sasl.password, or sasl.jaas.config");
  options.sasl = std::move(sasl);
  return options;
}

Result<TransactionalProducerOptions> Configuration::producer() const {
  TransactionalProducerOptions producer;
  // Checked when they were set.
  const auto number_of = [this](std::string_view name) { return std::stoll(text_of(name)); };
  const auto has = [this](std::string_view name) { return find(name) != nullptr; };
  if (const Setting* codec = last_of({"compression.codec", "compression.type"}))
    producer.pipeline.compression = *protocol::parse_compression(codec->value);
  if (has("batch.size"))
    producer.pipeline.batch_bytes_max = static_cast<std::size_t>(number_of("batch.size"));
  if (has("buffer.memory"))
    producer.buffered_bytes_max = static_cast<std::size_t>(number_of("buffer.memory"));
  if (const Setting* timeout = last_of({"delivery.timeout.ms", "message.timeout.ms"}))
    producer.pipeline.delivery_timeout = milliseconds(std::stoll(timeout->value));
  if (has("transaction.timeout.ms"))
    producer.transaction_timeout = milliseconds(number_of("transaction.timeout.ms"));
  if (has("transactional.id")) producer.transactional_id = text_of("transactional.id");
  if (producer.pipeline.batch_bytes_max > producer.buffered_bytes_max)
    return invalid_argument("batch.size is above buffer.memory");
  return producer;
}

Result<std::string> Configuration::pem_of(std::initializer_list<std::string_view> names) const {
  const Setting* last = last_of(names);
  if (last == nullptr) return std::string();
  const auto& [name, value] = *last;
  if (!name.ends_with(".location")) return require_pem(in_lines(value), name);
  Result<std::string> text = read_text(value, name);
  if (!text) return text;
  return require_pem(std::move(*text), name + ": the file '" + value + "'");
}

Result<std::optional<TlsOptions>> Configuration::tls() const {
  if (!uses_tls()) return std::optional<TlsOptions>();
  Result<std::string> authorities = pem_of(
      {"ssl.ca.pem", "ssl.truststore.certificates", "ssl.ca.location", "ssl.truststore.location"});
  if (!authorities) return authorities.error();
  Result<std::string> chain = pem_of({"ssl.certificate.pem", "ssl.keystore.certificate.chain",
                                      "ssl.certificate.location", "ssl.keystore.location"});
  if (!chain) return chain.error();
  Result<std::string> key =
      pem_of({"ssl.key.pem", "ssl.keystore.key", "ssl.key.location", "ssl.keystore.location"});
  if (!key) return key.error();
  protocol::tls::ContextSettings settings;
  settings.authorities = std::move(*authorities);
  settings.certificate_chain = std::move(*chain);
  settings.private_key = std::move(*key);
  settings.key_password = text_of("ssl.key.password");
  Result<protocol::tls::Context> context =
      protocol::tls::Context::make(protocol::tls::Context::Side::client, settings);
  if (!context) return context.error();
  const Setting* identification = find("ssl.endpoint.identification.algorithm");
  const bool verifies_host =
      identification == nullptr || upper_case(identification->value) == "HTTPS";
  return std::optional(TlsOptions{std::move(*context), verifies_host});
}

}  // namespace fencepost::client
