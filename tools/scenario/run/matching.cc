#include "tools/scenario/run/matching.h"

#include <algorithm>
#include <map>

#include "protocol/base/text.h"
#include "protocol/base/utf8.h"
#include "tools/scenario/parse/values.h"
#include "tools/scenario/run/answer.h"

namespace fencepost::scenario {

namespace {

bool is_record_node(const Node& node) {
  return node.is_scalar() && node.find("headers") != nullptr;
}

// A result has a binary key or value in hexadecimal. An expectation may have the bytes instead.
bool text_matches(const std::optional<std::string>& expected, const Node& actual) {
  if (!expected) return actual.is_null();
  return actual.is_scalar() &&
         (*expected == actual.text || readable(as_bytes(*expected)) == actual.text);
}

bool scalar_matches(const Node& expected, const Node& actual) {
  if (const Node* id = actual.find("id")) {
    const Node* saved = expected.find("id");
    if (saved != nullptr) return saved->text == id->text;
    if (expected.text == id->text) return true;
  }
  if (text_matches(expected.text, actual)) return true;
  if (!is_record_node(actual)) return false;
  const KeyValue record = parse_record(expected.text);
  return text_matches(record.key, *actual.find("key")) &&
         text_matches(record.value, *actual.find("value"));
}

bool headers_match(const Node& expected, const Node& actual) {
  const Result<std::vector<Header>> headers = parse_headers(expected);
  return headers.ok() &&
         std::equal(headers->begin(), headers->end(), actual.entries.begin(), actual.entries.end(),
                    [](const Header& one, const Node::Entry& other) {
                      return one.key == other.key && text_matches(one.value, other.value);
                    });
}

bool condition_holds(const Node::Entry& condition, const Node& actual, Matching matching) {
  if (condition.key == "not") return !value_matches(condition.value, actual, matching);
  const auto bound = parse_number<std::int64_t>(condition.value.text);
  std::optional<std::int64_t> number = parse_number<std::int64_t>(actual.text);
  if (actual.is_list()) number = std::ssize(actual.items);
  return bound && number && (condition.key == "at_least" ? *number >= *bound : *number <= *bound);
}

// Gives each expected structure an element of its own. One that names few fields may have to give
// way to a later one, so this searches for augmenting paths.
class AnyOrder {
 public:
  AnyOrder(const Node& expected, const Node& actual)
      : expected_(expected.items), actual_(actual.items), owners_(actual_.size()) {}

  bool matches() {
    return std::ranges::all_of(expected_, [this](const Node& it) {
      is_tried_.assign(actual_.size(), false);
      return place(it);
    });
  }

 private:
  bool place(const Node& wanted) {
    for (const bool is_taken : {false, true})
      for (std::size_t i = 0; i < actual_.size(); ++i) {
        if (is_tried_[i] || (owners_[i] != nullptr) != is_taken ||
            !value_matches(wanted, actual_[i], Matching::in_part))
          continue;
        is_tried_[i] = true;
        if (is_taken && !place(*owners_[i])) continue;
        owners_[i] = &wanted;
        return true;
      }
    return false;
  }

  const std::vector<Node>& expected_;
  const std::vector<Node>& actual_;
  std::vector<const Node*> owners_;
  std::vector<bool> is_tried_;
};

bool list_matches(const Node& expected, const Node& actual, Matching matching) {
  if (!expected.is_list())
    return matching == Matching::in_part && std::ranges::any_of(actual.items, [&](const Node& it) {
             return value_matches(expected, it, matching);
           });
  if (expected.items.size() != actual.items.size()) return false;
  for (std::size_t i = 0; i < actual.items.size(); ++i)
    if (!value_matches(expected.items[i], actual.items[i], matching))
      return matching == Matching::in_part && actual.items[i].is_map() &&
             AnyOrder(expected, actual).matches();
  return true;
}

bool whole_map_matches(const Node& expected, const Node& actual) {
  if (actual.entries.size() != expected.entries.size()) return false;
  std::map<std::string_view, const Node*> values;
  for (const Node::Entry& entry : actual.entries) values.emplace(entry.key, &entry.value);
  return std::ranges::all_of(expected.entries, [&](const Node::Entry& entry) {
    auto at = values.find(entry.key);
    if (at == values.end()) at = values.find(readable(as_bytes(entry.key)));
    return at != values.end() && value_matches(entry.value, *at->second, Matching::whole);
  });
}

// The fields that any element of an expected list, or a negation, names.
void collect_named_fields(const Node& expected, Node& named) {
  for (const Node& item : expected.items) collect_named_fields(item, named);
  if (!expected.is_map()) return;
  for (const Node::Entry& entry : expected.entries) {
    if (is_condition(expected)) {
      collect_named_fields(entry.value, named);
      continue;
    }
    auto at = std::ranges::find(named.entries, entry.key, &Node::Entry::key);
    if (at == named.entries.end()) at = named.entries.insert(at, {entry.key, {}, list_node({})});
    at->value.items.push_back(entry.value);
  }
}

}  // namespace

bool is_same_field(std::string_view one, std::string_view other) {
  const auto plain = [](std::string_view name) {
    std::string text = lower_case(name);
    std::erase(text, '_');
    return text;
  };
  return one == other || plain(one) == plain(other);
}

const Node* find_field(const Node& node, std::string_view name) {
  if (const Node* exact = node.find(name)) return exact;
  for (const Node::Entry& entry : node.entries)
    if (is_same_field(entry.key, name)) return &entry.value;
  return nullptr;
}

bool is_condition(const Node& node) {
  return !node.entries.empty() && std::ranges::all_of(node.entries, [](const Node::Entry& it) {
    return it.key == "not" || it.key == "at_least" || it.key == "at_most";
  });
}

bool value_matches(const Node& expected, const Node& actual, Matching matching) {
  // The keys of such a map are the user's own, and one may be called "not".
  if (matching == Matching::whole && actual.is_map())
    return expected.is_map() && whole_map_matches(expected, actual);
  if (is_condition(expected))
    return std::ranges::all_of(expected.entries, [&](const Node::Entry& it) {
      return condition_holds(it, actual, matching);
    });
  if (actual.is_list()) return list_matches(expected, actual, matching);
  if (expected.is_map())
    return (actual.is_map() || is_record_node(actual)) && has_values(expected, actual, matching);
  return expected.kind == actual.kind && (expected.is_null() || scalar_matches(expected, actual));
}

bool has_values(const Node& expected, const Node& actual, Matching matching) {
  return std::ranges::all_of(expected.entries, [&](const Node::Entry& entry) {
    const Node* value = find_field(actual, entry.key);
    if (value == nullptr) return false;
    return is_record_node(actual) && value->is_map() ? headers_match(entry.value, *value)
                                                     : value_matches(entry.value, *value, matching);
  });
}

Node named_values(const Node& expected, const Node& actual, Matching matching) {
  Node shown = map_node({});
  collect_named_fields(expected, shown);
  if (shown.entries.empty() || (actual.entries.empty() && !actual.is_map() && !actual.is_list()))
    return actual;
  if (actual.is_list()) {
    Node list = list_node({});
    for (const Node& item : actual.items) list.items.push_back(named_values(shown, item, matching));
    return list;
  }
  for (Node::Entry& entry : shown.entries) {
    const Node* value = find_field(actual, entry.key);
    if (value == nullptr)
      entry.value = text_node("nothing");
    else if (matching == Matching::whole || is_record_node(actual))
      entry.value = *value;
    else
      entry.value = named_values(entry.value, *value, matching);
  }
  return shown;
}

}  // namespace fencepost::scenario
