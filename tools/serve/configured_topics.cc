#include "tools/serve/configured_topics.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string_view>

#include "minibroker/config/config_keys.h"
#include "minibroker/controller/topic_configuration.h"
#include "protocol/base/text.h"

namespace fencepost::tools {

namespace {

using minibroker::ClusterSettings;
using minibroker::TopicSettings;

// A piece without '=' continues the value before it, as in "cleanup.policy=compact,delete".
bool parse_topic_settings(std::string_view text, const ClusterSettings& settings,
                          TopicSettings& topic) {
  std::string key;
  char separator = ':';
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t end = std::min(text.find_first_of(":,", begin), text.size());
    const std::string_view piece = trimmed(text.substr(begin, end - begin));
    if (const std::size_t equals = piece.find('='); equals != std::string_view::npos) {
      key = trimmed(piece.substr(0, equals));
      topic.config[key] = piece.substr(equals + 1);
    } else if (!key.empty()) {
      topic.config[key].append(1, separator).append(piece);
    } else if (piece == "compact" || piece == "delete") {
      key = "cleanup.policy";
      topic.config[key] = piece;
    } else {
      return false;
    }
    if (end < text.size()) separator = text[end];
    begin = end + 1;
  }
  for (auto& [name, value] : topic.config)
    if (const auto* known = find_config_key(minibroker::topic_config_keys(), name, settings.era))
      value = minibroker::canonical_config_value(*known, value);
  return true;
}

Result<TopicSettings> parse_topic(const std::string& text, const ClusterSettings& settings) {
  std::vector<std::string> parts = split_at(text, ':');
  TopicSettings topic{parts.front(), settings.num_partitions, settings.default_replication_factor};
  parts.erase(parts.begin());
  for (int* count : {&topic.partition_count, &topic.replication_factor}) {
    const std::optional<int> number = parts.empty() ? std::nullopt : parse_number<int>(parts[0]);
    if (!number) break;
    *count = *number;
    parts.erase(parts.begin());
  }
  if (topic.name.empty() || topic.partition_count <= 0 || topic.replication_factor <= 0 ||
      (!parts.empty() && !parse_topic_settings(join(parts, ":"), settings, topic)))
    return invalid_argument(fmt::format(
        "'{}' is not a topic; write name[:partitions[:replicas]][:key=value,...]", text));
  return topic;
}

// The image passes the fields to a shell. So blanks around a colon do no harm, and people append
// options of kafka-topics.sh.
std::string without_shell_words(std::string_view text) {
  if (text.size() > 1 && text.front() == text.back() && (text[0] == '"' || text[0] == '\''))
    text = text.substr(1, text.size() - 2);
  std::string rewritten(text);
  constexpr std::string_view option = " --config";
  for (std::size_t at = 0; (at = rewritten.find(option, at)) != std::string::npos;)
    rewritten.replace(at, option.size() + 1, ":");
  std::vector<std::string> fields = split_at(rewritten, ':');
  for (std::string& field : fields) field = std::string(trimmed(field));
  return join(fields, ":");
}

}  // namespace

Result<void> add_option_topics(const std::vector<std::string>& options, ClusterSettings& settings) {
  for (const std::string& text : options) {
    Result<TopicSettings> topic = parse_topic(text, settings);
    if (!topic) return topic.error();
    settings.topics.push_back(std::move(*topic));
  }
  for (const auto& [index, problem] : minibroker::topic_problems(settings))
    return invalid_argument("--topic " + options[index] + ": " + problem);
  return {};
}

std::vector<std::string> use_variable_topics(BrokerProperties& properties) {
  std::string separators = properties.use("create.topics.separator");
  if (separators.empty()) separators = ",";
  separators += " \t\r\n";
  const std::string text = without_shell_words(properties.use("create.topics"));
  std::vector<std::string> entries;
  for (std::size_t begin = 0; begin < text.size();) {
    const std::size_t end = std::min(text.find_first_of(separators, begin), text.size());
    if (end > begin) entries.push_back(text.substr(begin, end - begin));
    begin = end + 1;
  }
  return entries;
}

void add_variable_topics(const std::vector<std::string>& entries, ClusterSettings& settings,
                         std::vector<std::string>& warnings) {
  if (entries.empty()) return;
  const auto warn = [&warnings](const std::string& text) {
    warnings.push_back("KAFKA_CREATE_TOPICS: " + text);
  };
  std::set<std::string> names;
  for (const TopicSettings& it : settings.topics) names.insert(it.name);
  for (std::string entry : entries) {
    while (entry.ends_with(':')) entry.pop_back();
    Result<TopicSettings> topic = parse_topic(entry, settings);
    if (!topic) warn(topic.error().text);
    if (!topic || !names.insert(topic->name).second) continue;
    if (settings.lowers_internal_replication && topic->replication_factor > settings.broker_count) {
      warn(fmt::format("{} gets replication factor {}, not {}; --brokers adds brokers", topic->name,
                       settings.broker_count, topic->replication_factor));
      topic->replication_factor = settings.broker_count;
    }
    settings.topics.push_back(std::move(*topic));
  }
  const auto problems = minibroker::topic_problems(settings);
  for (auto it = problems.rbegin(); it != problems.rend(); ++it) {
    warn(settings.topics[it->first].name + " is not created: " + it->second);
    settings.topics.erase(settings.topics.begin() + static_cast<std::ptrdiff_t>(it->first));
  }
}

}  // namespace fencepost::tools
