// Everything of a scenario file but its steps: titles, topics, settings, variants, properties.
#include <algorithm>
#include <limits>

#include "minibroker/controller/topic_configuration.h"
#include "minibroker/era.h"
#include "protocol/base/text.h"
#include "tools/scenario/language/cluster_settings.h"
#include "tools/scenario/language/feature_levels.h"
#include "tools/scenario/language/settings.h"
#include "tools/scenario/language/values.h"
#include "tools/scenario/language/words.h"
#include "tools/scenario/parse/parser.h"
#include "tools/scenario/parse/parser_parts.h"
#include "tools/scenario/properties/property.h"
#include "tools/scenario/properties/snapshots.h"

namespace fencepost::scenario {

namespace {

constexpr int brokers_max = 9;
constexpr int partitions_max = 1000;

class HeaderParser {
 public:
  HeaderParser(const Node& root, Scenario& scenario, Mistakes& mistakes)
      : root_(root), scenario_(scenario), mistakes_(mistakes) {}

  void parse() {
    mistakes_.check_keys(root_, scenario_keys(), "a scenario");
    parse_texts();
    if (const Node* node = root_.find("seed"))
      if (const auto seed = mistakes_.integer_of(*node, "seed", 0, seed_max))
        scenario_.seed = static_cast<std::uint64_t>(*seed);
    if (const Node* node = root_.find("brokers")) parse_brokers(*node, scenario_.brokers);
    if (const Node* node = root_.find("as_version")) scenario_.as_version = parse_era(*node);
    if (const Node* node = root_.find("defect")) scenario_.defect = parse_defect(*node);
    if (const Node* node = root_.find("settings")) scenario_.settings = parse_settings(*node);
    parse_features(root_, scenario_.settings);
    if (const Node* node = root_.find("topics")) parse_topics(*node);
    parse_variants();
    for (Variant& variant : scenario_.variants) parse_needs(root_, variant);
    if (const Node* node = root_.find("guarantee")) parse_guarantee(*node);
    if (mistakes_.empty())
      for (const Variant& variant : scenario_.variants) check_cluster(variant);
    if (const Node* node = root_.find("always")) scenario_.always = parse_properties(*node);
    if (const Node* node = root_.find("finally")) scenario_.finally = parse_properties(*node);
    parse_workers(root_, scenario_, mistakes_);
    if (const Node* node = root_.find("expect")) parse_broken(*node);
    if (const Node* node = root_.find("explore"))
      scenario_.explore = parse_explore(*node, scenario_, mistakes_);
  }

 private:
  static constexpr int level_max = std::numeric_limits<std::int16_t>::max();
  static constexpr std::int64_t seed_max = std::numeric_limits<std::int64_t>::max();

  void parse_texts() {
    if (const Node* title = root_.find("title"))
      scenario_.title = mistakes_.text_of(*title, "title").value_or("");
    else
      mistakes_.add(root_.place, "a scenario needs a 'title'");
    if (const Node* question = root_.find("question"))
      scenario_.question = mistakes_.text_of(*question, "question").value_or("");
    if (const Node* title = root_.find("predict_title"))
      scenario_.predict_title = mistakes_.text_of(*title, "predict_title").value_or("");
    if (const Node* look = root_.find("look")) scenario_.look = mistakes_.texts_of(*look, "look");
  }

  template <class Count>
  void parse_brokers(const Node& node, Count& count) {
    if (const auto number = mistakes_.integer_of(node, "brokers", 1, brokers_max))
      count = static_cast<int>(*number);
  }

  std::optional<std::string> parse_era(const Node& node) {
    const auto name = mistakes_.text_of(node, "as_version");
    if (!name) return name;
    const Result<minibroker::Era> era = era_named(*name);
    if (!era) mistakes_.add(node.place, era.error().text);
    return era ? std::optional(era->name) : std::nullopt;
  }

  std::optional<std::string> parse_defect(const Node& node) {
    const auto name = mistakes_.text_of(node, "defect");
    if (!name || minibroker::find_defect(*name)) return name;
    std::vector<std::string> names;
    for (const minibroker::DefectInfo& it : minibroker::defects()) names.emplace_back(it.name);
    mistakes_.add(node.place, "no defect '" + *name + "'" + suggestion(*name, names));
    return std::nullopt;
  }

  std::map<std::string, std::string> parse_settings(const Node& node) {
    std::map<std::string, std::string> settings;
    if (!node.is_map()) mistakes_.add(node.place, "'settings' has to be a map of Kafka's keys");
    for (const Node::Entry& entry : node.entries) {
      minibroker::ClusterSettings scratch;
      const auto value = mistakes_.text_of(entry.value, entry.key);
      if (!value) continue;
      const Result<void> applied = apply_setting(scratch, entry.key, *value);
      if (!applied) mistakes_.add(entry.place, applied.error().text);
      if (applied && entry.key.ends_with("num.partitions"))
        mistakes_.integer_of(entry.value, entry.key, 1, partitions_max);
      settings[entry.key] = *value;
    }
    return settings;
  }

  void parse_features(const Node& owner, std::map<std::string, std::string>& settings) {
    const Node* node = owner.find("features");
    if (node == nullptr) return;
    if (!node->is_map())
      mistakes_.add(node->place, "'features' has to be a map such as {transaction.version: 1}");
    for (const Node::Entry& entry : node->entries)
      if (const auto level = mistakes_.text_of(entry.value, entry.key))
        settings[std::string(feature_prefix) + entry.key] = *level;
  }

  void parse_needs(const Node& owner, Variant& variant) {
    const Node* node = owner.find("needs");
    if (node == nullptr) return;
    if (!node->is_map())
      mistakes_.add(node->place, "'needs' has to be a map such as {EndTxn: 3, group.version: 1}");
    std::vector<std::string> names;
    for (const protocol::Api& it : protocol::apis()) names.emplace_back(it.name);
    for (const minibroker::Feature& it : minibroker::Era().features()) names.emplace_back(it.name);
    mistakes_.check_keys(*node, names, "'needs'");
    for (const Node::Entry& entry : node->entries)
      if (const auto level = mistakes_.integer_of(entry.value, entry.key, 0, level_max))
        variant.needs[entry.key] = std::max(variant.needs[entry.key], static_cast<int>(*level));
  }

  void parse_transaction_protocol(const Node& node, Variant& variant) {
    variant.transaction_protocol =
        static_cast<int>(mistakes_.integer_of(node, "transaction_protocol", 1, 2).value_or(1));
    if (variant.transaction_protocol == 2) variant.needs["transaction.version"] = 2;
  }

  void parse_guarantee(const Node& node) {
    mistakes_.check_keys(node, {"source", "cost"}, "'guarantee'");
    const Node* source = node.find("source");
    const Node* cost = node.find("cost");
    if (source == nullptr || cost == nullptr)
      return mistakes_.add(node.place, "write guarantee: {source: KIP-98, cost: what goes wrong}");
    scenario_.guarantee = {mistakes_.text_of(*source, "source").value_or(""),
                           mistakes_.text_of(*cost, "cost").value_or("")};
  }

  void parse_topics(const Node& node) {
    if (!node.is_map()) mistakes_.add(node.place, "'topics' has to be a map: name: {settings}");
    for (const Node::Entry& entry : node.entries) parse_topic(entry);
  }

  void parse_topic(const Node::Entry& entry) {
    minibroker::TopicSettings topic;
    topic.name = entry.key;
    std::vector<std::string> keys = topic_setting_names();
    keys.insert(keys.begin(), {"partitions", "replication_factor"});
    if (!entry.value.is_map() && !entry.value.is_null())
      mistakes_.add(entry.value.place, "a topic's settings have to be a map, {} for none");
    mistakes_.check_keys(entry.value, keys, "a topic");
    for (const Node::Entry& setting : entry.value.entries) {
      if (setting.key == "partitions") {
        if (const auto number = mistakes_.integer_of(setting.value, setting.key, 1, partitions_max))
          topic.partition_count = static_cast<int>(*number);
      } else if (setting.key == "replication_factor") {
        scenario_.topics_with_replication_factor.insert(topic.name);
        if (const auto number = mistakes_.integer_of(setting.value, setting.key, 1, brokers_max))
          topic.replication_factor = static_cast<int>(*number);
      } else if (const auto text = mistakes_.text_of(setting.value, setting.key)) {
        topic.config[setting.key] = topic_setting_value(setting.key, *text);
      }
    }
    scenario_.topics.push_back(std::move(topic));
  }

  // Before an existing cluster is asked, only what every release refuses is a mistake.
  std::map<std::size_t, std::string> refused_topics(minibroker::ClusterSettings settings) const {
    if (scenario_.target == TargetCluster::described) return minibroker::topic_problems(settings);
    settings.broker_count = brokers_max;
    std::map<std::size_t, std::string> problems = minibroker::topic_problems(settings);
    for (const minibroker::Era& era : minibroker::eras()) {
      if (problems.empty()) break;
      settings.era = era;
      const std::map<std::size_t, std::string> own = minibroker::topic_problems(settings);
      std::erase_if(problems, [&own](const auto& it) { return !own.contains(it.first); });
    }
    return problems;
  }

  // As the brokers of the variant would: they accept or reject each topic and feature level.
  void check_cluster(const Variant& variant) {
    const minibroker::ClusterSettings settings =
        cluster_settings(scenario_, variant, std::nullopt, std::nullopt);
    const std::string where = variant.name.empty() ? "" : " (variant '" + variant.name + "')";
    for (const auto& [index, problem] : refused_topics(settings))
      mistakes_.add(root_.find("topics")->entries.at(index).place, problem + where);
    std::map<std::string, std::string> given = variant.settings;
    given.insert(scenario_.settings.begin(), scenario_.settings.end());
    for (const auto& [key, level] : given) {
      minibroker::ClusterSettings scratch = settings;
      const Node* features = variant.settings.contains(key) ? nullptr : root_.find("features");
      if (const auto set = apply_feature_level(scratch, key, level); set && !set->ok())
        mistakes_.add(features != nullptr ? features->place : variant.place,
                      set->error().text + where);
    }
  }

  void parse_variants() {
    const Node* list = root_.find("variants");
    if (list != nullptr && !list->is_list())
      mistakes_.add(list->place, "'variants' has to be a list of {name: ..., ...}");
    if (list != nullptr)
      for (const Node& item : list->items) parse_variant(item);
    if (scenario_.variants.empty()) scenario_.variants.push_back({});
  }

  void parse_variant(const Node& node) {
    Variant variant;
    variant.place = node.place;
    if (!node.is_map() || node.find("name") == nullptr) {
      mistakes_.add(node.place, "a variant needs a 'name'");
      return;
    }
    mistakes_.check_keys(node, variant_keys(), "a variant");
    variant.name = mistakes_.text_of(*node.find("name"), "name").value_or("");
    if (const Node* era = node.find("as_version")) variant.as_version = parse_era(*era);
    if (const Node* defect = node.find("defect")) variant.defect = parse_defect(*defect);
    if (const Node* brokers = node.find("brokers")) parse_brokers(*brokers, variant.brokers);
    if (const Node* settings = node.find("settings")) variant.settings = parse_settings(*settings);
    if (const Node* premise = node.find("premise"))
      variant.premise = mistakes_.text_of(*premise, "premise").value_or("");
    parse_features(node, variant.settings);
    if (const Node* it = node.find("transaction_protocol"))
      parse_transaction_protocol(*it, variant);
    parse_needs(node, variant);
    if (const Node* fence = node.find("fence")) variant.fence = parse_fence(*fence);
    if (variant.name.empty() || is_word_of_expect(variant.name))
      mistakes_.add(node.place, "a variant cannot be called '" + variant.name +
                                    "', which means something else in 'expect'");
    for (const Variant& other : scenario_.variants)
      if (other.name == variant.name)
        mistakes_.add(node.place, "there are two variants '" + variant.name + "'");
    scenario_.variants.push_back(std::move(variant));
  }

  // What an expectation by variant could be taken for. The list never grows, so that a new verb
  // breaks no file: where a variant is called like a newer value, the name means the variant.
  static bool is_word_of_expect(const std::string& name) {
    static const std::set<std::string_view> reserved{"otherwise",
                                                     "error",
                                                     "broken",
                                                     "producer_id",
                                                     "producer_epoch",
                                                     "offset",
                                                     "node",
                                                     "generation",
                                                     "leader",
                                                     "partitions",
                                                     "offsets",
                                                     "state",
                                                     "members",
                                                     "records",
                                                     "aborted",
                                                     "high_watermark",
                                                     "last_stable_offset",
                                                     "open",
                                                     "producers",
                                                     "low_watermark",
                                                     "topics",
                                                     "brokers",
                                                     "transaction_version",
                                                     "target",
                                                     "fenced_commits"};
    return reserved.contains(name);
  }

  Fence parse_fence(const Node& node) {
    const std::string name = mistakes_.text_of(node, "fence").value_or("none");
    if (name != "none" && name != "generation")
      mistakes_.add(node.place,
                    "no fence '" + name + "'" + suggestion(name, {"none", "generation"}));
    return name == "generation" ? Fence::generation : Fence::none;
  }

  std::vector<NamedProperty> parse_properties(const Node& node) {
    std::vector<NamedProperty> properties;
    for (const std::string& name : mistakes_.texts_of(node, "always and finally")) {
      check_property(node.place, name);
      if (looks_at_snapshots(name) && !has_snapshots())
        mistakes_.add(node.place, "'" + name +
                                      "' checks topics with cleanup.policy: compact, and there "
                                      "is none");
      properties.push_back({node.place, name});
    }
    return properties;
  }

  bool has_snapshots() const {
    return std::ranges::any_of(scenario_.topics, [this](const minibroker::TopicSettings& topic) {
      return is_snapshot_topic(scenario_, topic.name);
    });
  }

  void check_property(Place place, const std::string& name) {
    const std::vector<std::string> names = property_names();
    if (std::find(names.begin(), names.end(), name) != names.end()) return;
    const std::string hint = suggestion(name, names);
    mistakes_.add(place, "no property '" + name + "'" +
                             (hint.empty() ? "; one of " + fencepost::join(names, ", ") : hint));
  }

  // expect: {broken: name}, or by variant.
  void parse_broken(const Node& node) {
    if (node.find("broken") != nullptr) {
      for (const Variant& variant : scenario_.variants) parse_broken_in(node, variant.name);
      return;
    }
    if (!node.is_map()) mistakes_.add(node.place, "write expect: {broken: a_property}");
    for (const Node::Entry& entry : node.entries) {
      const bool is_variant =
          std::any_of(scenario_.variants.begin(), scenario_.variants.end(),
                      [&](const Variant& variant) { return variant.name == entry.key; });
      if (is_variant)
        parse_broken_in(entry.value, entry.key);
      else
        mistakes_.add(entry.place, "no variant '" + entry.key + "'");
    }
  }

  void parse_broken_in(const Node& node, const std::string& variant) {
    const Node* broken = node.find("broken");
    if (broken == nullptr) {
      mistakes_.add(node.place, "write expect: {broken: a_property}");
      return;
    }
    mistakes_.check_keys(node, {"broken"}, "the scenario's 'expect'");
    for (const std::string& name : mistakes_.texts_of(*broken, "broken")) {
      check_property(broken->place, name);
      if (!is_watched(name))
        mistakes_.add(broken->place, "'" + name + "' is in neither 'always' nor 'finally'");
      scenario_.broken[variant].push_back(name);
    }
  }

  bool is_watched(const std::string& name) const {
    const auto is_it = [&](const NamedProperty& property) { return property.name == name; };
    return std::any_of(scenario_.always.begin(), scenario_.always.end(), is_it) ||
           std::any_of(scenario_.finally.begin(), scenario_.finally.end(), is_it);
  }

  const Node& root_;
  Scenario& scenario_;
  Mistakes& mistakes_;
};

}  // namespace

std::vector<std::string> scenario_keys() {
  return {"title",  "question",  "look",      "topics",   "brokers",       "as_version",
          "defect", "settings",  "seed",      "variants", "always",        "finally",
          "expect", "explore",   "steps",     "relay",    "predict_title", "features",
          "needs",  "guarantee", "snapshots", "workers",  "tables",        "except"};
}

std::vector<std::string> variant_keys() {
  return {"name",     "as_version", "brokers",  "defect", "fence",
          "settings", "premise",    "features", "needs",  "transaction_protocol",
          "workers"};
}

void parse_header(const Node& root, Scenario& scenario, Mistakes& mistakes) {
  HeaderParser(root, scenario, mistakes).parse();
}

}  // namespace fencepost::scenario
