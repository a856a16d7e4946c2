// Changes one expectation of a shipped scenario at a time. The file must turn red or be refused.
#include <fstream>
#include <sstream>

#include "protocol/base/text.h"
#include "protocol/error_code.h"
#include "tests/effort.h"
#include "tests/tools/scenario/scenario_text.h"
#include "tools/scenario/language/matching.h"
#include "tools/scenario/parse/parser.h"

#include "tests/catch.h"

namespace fencepost::scenario {
namespace {

Node negated(Node node) {
  Node map = map_node({});
  map.entries.push_back({"not", node.place, std::move(node)});
  return map;
}

bool names_outcomes(const Node& node) {
  if (node.is_list()) return !node.items.empty() && names_outcomes(node.items.front());
  return protocol::parse_error_code(node.text) ||
         std::ranges::count(local_outcome_names(), node.text) != 0;
}

Node another_value(const Node& node, const std::string& key) {
  if (const auto flag = parse_boolean(node.text)) return text_node(*flag ? "false" : "true");
  if (key == "at_least") return number_node(std::int64_t{1} << 60);
  if (parse_number<std::int64_t>(node.text) || key == "at_most") return number_node(-77);
  return text_node(names_outcomes(node) ? "DELEGATION_TOKEN_EXPIRED" : "x" + node.text);
}

class ExpectationMutator {
 public:
  explicit ExpectationMutator(const std::filesystem::path& file) {
    std::stringstream text;
    text << std::ifstream(file).rdbuf();
    std::vector<Mistake> mistakes;
    root_ = parse_document(text.str(), mistakes);
    REQUIRE(passes());
    visit_steps(root_);
  }

  [[nodiscard]] int count() const { return count_; }

 private:
  [[nodiscard]] bool passes() const {
    const ParsedScenario file = parse_scenario_tree("x.yaml", root_);
    if (!file.mistakes.empty()) return false;
    return std::ranges::all_of(file.scenario.variants, [&](const Variant& variant) {
      Scenario one = file.scenario;
      one.variants = {variant};
      return run(one, {}, ReportMode::quiet).ok;
    });
  }

  void try_instead(Node& node, Node wrong) {
    if (++count_ % 40 != 0 && !tests::is_exhaustive()) return;
    INFO("line " << node.place.line << ": " << to_string(wrong) << " for " << to_string(node));
    std::swap(node, wrong);
    CHECK_FALSE(passes());
    std::swap(node, wrong);
  }

  void visit_steps(Node& node) {
    for (Node& item : node.items) visit_steps(item);
    for (Node::Entry& it : node.entries) {
      if (it.key == "steps") visit_steps(it.value);
      if (it.key == "expect" || it.key == "require") mutate(it.value, it.key, true);
    }
  }

  [[nodiscard]] bool is_variant(const std::string& key) const {
    const Node* variants = root_.find("variants");
    const auto has_name = [&key](const Node& it) { return it.find("name")->text == key; };
    return key == "otherwise" ||
           (variants != nullptr && std::ranges::any_of(variants->items, has_name));
  }

  // Below a result's own fields, a negation may hold for another element of a list.
  void mutate(Node& node, const std::string& key, bool may_negate) {
    if (may_negate) try_instead(node, negated(node));
    if (node.is_scalar() || node.is_null() || names_outcomes(node))
      return try_instead(node, another_value(node, key));
    if (node.is_list()) {
      Node longer = node;
      longer.items.push_back(node.items.empty() || key == "broken" ? text_node("7")
                                                                   : node.items.back());
      try_instead(node, longer);
    }
    for (Node& item : node.items) mutate(item, key, false);
    for (std::size_t i = 0; i < node.entries.size(); ++i) {
      Node misspelt = node;
      misspelt.entries[i].key += "x";
      try_instead(node, misspelt);
      try_instead(node, negated(misspelt));
      Node::Entry& entry = node.entries[i];
      if (entry.key != "not")
        mutate(entry.value, entry.key, key == "expect" || key == "require" || is_variant(key));
    }
  }

  Node root_;
  int count_ = 0;
};

TEST_CASE("A shipped scenario with one wrong expectation is never green", "[tools][mutation]") {
  const std::filesystem::path root(FENCEPOST_SOURCE_ROOT);
  std::set<std::filesystem::path> files{root / "tests/tools/kafka/requests.yaml"};
  for (const char* folder : {"scenarios", "scenarios/cases"})
    for (const auto& it : std::filesystem::directory_iterator(root / folder))
      if (it.path().extension() == ".yaml") files.insert(it.path());
  int count = 0;
  for (const std::filesystem::path& file : files) {
    INFO(file);
    count += ExpectationMutator(file).count();
  }
  CHECK(count > 2000);
}

}  // namespace
}  // namespace fencepost::scenario
