// Prints client/SETTINGS.md from the table of settings.
#include <iostream>
#include <map>

#include "client/settings/keys.h"
#include "protocol/base/text.h"

using namespace fencepost;
using namespace fencepost::client;

namespace {

constexpr const char* introduction = R"(# Client settings

<!-- Generated from settings/key_table.cc; see CONTRIBUTING.md. -->

Settings have the names of Java's client and of librdkafka. Of the names in one row, the one set last wins.
With one of librdkafka's names that are in *`italics`*, a producer or session [needs `partitioner`](LIBRDKAFKA.md) for records with a key.
[REFERENCE.md](REFERENCE.md) describes settings files, key stores and OAuth.

| Role | Who | An [unsupported](#unsupported) setting | Any other Kafka setting that the role does not use |
|---|---|---|---|
| producer, consumer, session, admin | `Producer`, `Consumer`, `ExactlyOnceSession`, `Admin` | Refused; one error names them all | Ignored, so they can share a file. One warning names those [without effect](#without-effect) |
| processor | `Processor`, `fencepost worker` | Named in a warning | Named in a warning |
| command | The other commands, `Configuration` | Ignored | Ignored |

An invalid value is an error. The exception is a Processor's fetch or metadata setting under librdkafka's name, such as `fetch.wait.max.ms`.
There the Processor warns and uses the default, because librdkafka accepts some values that Java does not.

If a row has a `processor:` default but no `processor` under Roles, that value is fixed. For example, a Processor always uses
`allow.auto.create.topics=false`, and warns about any other value.
)";

constexpr const char* unsupported_heading = R"(
## Unsupported

A value is accepted only if it asks for what the client does anyway. Case and the package of a class do not matter.

| Settings | Accepted | Roles | Reason |
|---|---|---|---|
)";

constexpr const char* ignored_heading = R"(
## Without effect

Whatever `check.crcs`, `partitioner.adaptive.partitioning.enable` and `ssl.protocol=TLSv1.2` say, the client checks every CRC, spreads
records without a key evenly, and uses the newest version in `ssl.enabled.protocols`. Every
address of a name is tried. No role reads these settings:

)";

std::string as_code(std::string_view words) {
  return words.empty() ? "" : "`" + join(split_at(words, ' '), "`, `") + "`";
}

std::string names_of(const SettingKey& key) {
  std::vector<std::string> names = split_at(key.names, ' ');
  for (std::string& name : names)
    name = is_librdkafka_name(name) ? "*" + as_code(name) + "*" : as_code(name);
  return join(names, ", ");
}

std::string defaults_of(const SettingKey& key) {
  std::vector<std::string> parts;
  for (const std::string& it : split_at(key.defaults, ' ')) {
    const std::vector<std::string> sides = split_at(it, '=');
    parts.push_back((sides.size() > 1 ? sides.front() + ": " : "") + as_code(sides.back()));
  }
  return join(parts, "; ");
}

std::string roles_of(const SettingKey& key) {
  const auto roles = {ClientRole::producer,  ClientRole::consumer, ClientRole::session,
                      ClientRole::processor, ClientRole::command,  ClientRole::admin};
  std::vector<std::string_view> names;
  for (const ClientRole role : roles)
    if (key.has(role)) names.push_back(to_string(role));
  return names.size() == roles.size() ? "all" : join(names, ", ");
}

std::string row_of(std::initializer_list<std::string_view> cells) {
  return "| " + join(cells, " | ") + " |\n";
}

}  // namespace

int main() {
  const std::map<std::string_view, std::string_view> headings_by_first_key{
      {"bootstrap.servers", "Connections"}, {"transactional.id", "Producing"},
      {"group.id", "Groups and fetching"},  {"transactional.id.prefix", "Processor"},
      {"ssl.truststore.location", "TLS"},   {"sasl.mechanism", "SASL"},
  };
  std::string unsupported;
  std::string ignored;
  std::cout << introduction;
  for (const SettingKey& key : setting_keys()) {
    if (headings_by_first_key.contains(key.name()))
      std::cout << "\n## " << headings_by_first_key.at(key.name())
                << "\n\n| Setting | Values | Default | Roles | Notes |\n|---|---|---|---|---|\n";
    const std::string names = names_of(key);
    if (key.type.kind == SettingType::Kind::ignored)
      ignored += "* " + names + "\n";
    else if (key.type.kind == SettingType::Kind::unsupported)
      unsupported += row_of({names, as_code(key.type.words), roles_of(key), key.meaning});
    else
      std::cout << row_of(
          {names, to_string(key.type), defaults_of(key), roles_of(key), key.meaning});
  }
  std::cout << unsupported_heading << unsupported << ignored_heading << ignored;
}
