// The list of steps. Blocks, `repeat` and `relay` are flattened here, within a size limit, so that
// everything after the parser sees plain steps.
#include <algorithm>
#include <cctype>

#include "tools/scenario/language/words.h"
#include "tools/scenario/parse/parser_parts.h"

namespace fencepost::scenario {

namespace {

constexpr std::int64_t flattened_steps_max = 100'000;
constexpr std::size_t flattened_bytes_max = 192 << 20;

bool is_counter_letter(char letter) {
  return std::isalpha(static_cast<unsigned char>(letter)) != 0;
}

class BlockParser {
 public:
  // What the enclosing blocks say.
  struct Scope {
    std::vector<std::string> only;
    std::map<std::string, std::int64_t> counters;
    std::string rebound = {};
  };

  BlockParser(Scenario& scenario, Mistakes& mistakes) : scenario_(scenario), mistakes_(mistakes) {}

  void parse_list(const Node& list, const Scope& scope) {
    if (list.items.empty()) mistakes_.add(list.place, "'steps' has to be a list of steps");
    for (const Node& item : list.items)
      if (!is_too_large()) parse_item(item, scope);
  }

 private:
  [[nodiscard]] bool is_too_large() const {
    return std::ssize(scenario_.steps) > flattened_steps_max || bytes_ > flattened_bytes_max;
  }

  void parse_item(const Node& item, Scope scope) {
    const Node* block = item.find("steps");
    const Node* repeat = item.find("repeat");
    if (block != nullptr)
      mistakes_.check_keys(item, {"steps", "only", "repeat", "counter"}, "a block");
    if (const Node* only = item.find("only")) narrow(scope, *only);
    const std::string counter = counter_of(item);
    if (repeat != nullptr && scope.counters.contains(counter)) scope.rebound = "$" + counter;
    std::int64_t count = 1;
    if (repeat != nullptr)
      count = mistakes_.integer_of(*repeat, "repeat", 1, flattened_steps_max).value_or(1);
    // Further rounds would only repeat a mistake.
    const std::size_t earlier_mistakes = mistakes_.list().size();
    for (std::int64_t i = 0; i < count && mistakes_.list().size() == earlier_mistakes; ++i) {
      if (repeat != nullptr) scope.counters[counter] = i;
      if (block != nullptr)
        parse_list(*block, scope);
      else
        add_step(item, scope);
    }
  }

  std::string counter_of(const Node& item) {
    constexpr std::size_t letters_max = 32;
    const Node* name = item.find("counter");
    if (name == nullptr) return "i";
    if (item.find("repeat") == nullptr) mistakes_.add(name->place, "'counter' needs 'repeat'");
    if (name->text.empty() || name->text.size() > letters_max ||
        !std::ranges::all_of(name->text, is_counter_letter))
      mistakes_.add(name->place, "'counter' has to be a short word of letters, such as j");
    return name->text;
  }

  void narrow(Scope& scope, const Node& only) {
    const std::vector<std::string> names = mistakes_.texts_of(only, "only");
    if (names.empty()) return;
    std::vector<std::string> both;
    for (const std::string& name : names) {
      bytes_ += sizeof(std::string) + name.size();
      check_variant_name(only.place, name, scenario_, mistakes_);
      if (scope.only.empty() || std::ranges::count(scope.only, name) != 0) both.push_back(name);
    }
    if (both.empty())
      mistakes_.add(only.place, "this never runs: its block is only for other variants");
    if (is_too_large()) report_size(only.place);
    scope.only = std::move(both);
  }

  void add_step(Node node, const Scope& scope) {
    const bool has_rebound = std::ranges::any_of(node.entries, [&scope](const Node::Entry& it) {
      return it.key.find(scope.rebound) != std::string::npos;
    });
    fill_in(node, scope);
    for (const std::string& name : scope.only) bytes_ += sizeof(std::string) + name.size();
    if (std::optional<Step> step = parse_step(node, scenario_, mistakes_, saved_)) {
      for (const Node::Entry& entry : step->saves.entries) saved_.insert(entry.key);
      step->only = scope.only;
      if (has_rebound) step->rebound_counter = scope.rebound;
      parse_teaching_keys(node, scenario_, *step, mistakes_);
      if (step->verb->id == Verb::relay)
        std::ranges::move(expand_relay(*step), std::back_inserter(scenario_.steps));
      else
        scenario_.steps.push_back(std::move(*step));
    }
    if (is_too_large()) report_size(node.place);
  }

  void report_size(Place place) {
    mistakes_.add(
        place, "the scenario is too large: with its repeats it may have 100,000 steps and 192 MiB");
  }

  // Replaces the counters in keys and values, and counts the memory.
  void fill_in(Node& node, const Scope& scope) {
    bytes_ += sizeof(Node::Entry);
    fill_in(node.text, scope);
    for (Node& item : node.items) fill_in(item, scope);
    for (Node::Entry& entry : node.entries) {
      fill_in(entry.key, scope);
      fill_in(entry.value, scope);
    }
  }

  void fill_in(std::string& text, const Scope& scope) {
    bytes_ += text.size();
    if (scope.counters.empty() || text.find('$') == std::string::npos) return;
    std::string filled;
    for (auto at = text.begin(); at != text.end();) {
      const auto end = std::find_if_not(at + 1, text.end(), is_counter_letter);
      const auto counter = scope.counters.find(std::string(at + 1, end));
      const bool is_counter = *at == '$' && counter != scope.counters.end();
      filled += is_counter ? std::to_string(counter->second) : std::string(at, end);
      at = end;
    }
    text = std::move(filled);
  }

  Scenario& scenario_;
  Mistakes& mistakes_;
  std::size_t bytes_ = 0;
  std::set<std::string> saved_;
};

}  // namespace

void parse_steps(const Node& list, Scenario& scenario, Mistakes& mistakes) {
  BlockParser(scenario, mistakes).parse_list(list, {});
}

}  // namespace fencepost::scenario
