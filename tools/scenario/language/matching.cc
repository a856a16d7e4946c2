#include "tools/scenario/language/matching.h"

#include <algorithm>
#include <map>

#include "protocol/base/text.h"
#include "protocol/base/utf8.h"
#include "tools/scenario/language/answer.h"
#include "tools/scenario/language/values.h"
#include "tools/scenario/language/words.h"

namespace fencepost::scenario {

namespace {

Match holds_if(bool is_true) {
  return {is_true ? Match::Kind::holds : Match::Kind::differs};
}

Match incomparable(const Node& value, const std::string& wanted) {
  return {Match::Kind::incomparable, "", in_quotes(to_string(value)) + " is not " + wanted};
}

// Makes `all` the result of "all and part". Returns false once no further part can change it.
bool conjoin(Match& all, Match part, const std::string& field = "") {
  if (part.kind < all.kind) {
    all = std::move(part);
    all.field.insert(0, field + (field.empty() || all.field.empty() ? "" : "."));
  }
  return all.kind != Match::Kind::differs;
}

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

Match match_headers(const Node& expected, const Node& actual) {
  const Result<std::vector<Header>> headers = parse_headers(expected);
  if (!headers) return incomparable(expected, "a list of headers");
  return holds_if(std::equal(headers->begin(), headers->end(), actual.entries.begin(),
                             actual.entries.end(), [](const Header& one, const Node::Entry& other) {
                               return one.key == other.key && text_matches(one.value, other.value);
                             }));
}

Match match_condition(const Node::Entry& condition, const Node& actual, Matching matching) {
  if (condition.key == "not") {
    const Match inner = match_value(condition.value, actual, matching);
    return inner.kind == Match::Kind::incomparable ? inner : holds_if(!inner.holds());
  }
  const auto bound = parse_number<std::int64_t>(condition.value.text);
  if (!bound) return incomparable(condition.value, "a whole number");
  if (actual.is_null()) return holds_if(false);
  std::optional<std::int64_t> number = parse_number<std::int64_t>(actual.text);
  if (actual.is_list()) number = std::ssize(actual.items);
  if (!number)
    return incomparable(actual, "a whole number or a list, which " + condition.key + " needs");
  return holds_if(condition.key == "at_least" ? *number >= *bound : *number <= *bound);
}

// Gives each expected structure an element of its own. One that names few fields may have to give
// way to a later one, so this searches for augmenting paths.
class AnyOrder {
 public:
  AnyOrder(const Node& expected, const Node& actual)
      : expected_(expected.items), actual_(actual.items) {}

  Match match() {
    if (place_all(Match::Kind::holds)) return {};
    return !doubt_.holds() && place_all(Match::Kind::incomparable) ? doubt_ : holds_if(false);
  }

 private:
  bool place_all(Match::Kind least) {
    least_ = least;
    owners_.assign(actual_.size(), nullptr);
    return std::ranges::all_of(expected_, [this](const Node& it) {
      is_tried_.assign(actual_.size(), false);
      return place(it);
    });
  }

  bool fits(const Node& wanted, const Node& element) {
    const Match result = match_value(wanted, element, Matching::in_part);
    if (result.kind == Match::Kind::incomparable) doubt_ = result;
    return result.kind >= least_;
  }

  bool place(const Node& wanted) {
    for (const bool is_taken : {false, true})
      for (std::size_t i = 0; i < actual_.size(); ++i) {
        if (is_tried_[i] || (owners_[i] != nullptr) != is_taken || !fits(wanted, actual_[i]))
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
  Match::Kind least_ = Match::Kind::holds;  // that lets an element fit
  Match doubt_;
};

Match match_some_element(const Node& expected, const Node& list) {
  Match best = holds_if(false);
  for (auto it = list.items.begin(); it != list.items.end() && !best.holds(); ++it)
    if (Match own = match_value(expected, *it, Matching::in_part); own.kind > best.kind)
      best = std::move(own);
  return best;
}

Match match_list(const Node& expected, const Node& actual, Matching matching) {
  const bool is_in_part = matching == Matching::in_part;
  if (!expected.is_list())
    return is_in_part ? match_some_element(expected, actual) : incomparable(expected, "a list");
  if (expected.items.size() != actual.items.size()) return holds_if(false);
  Match all;
  for (std::size_t i = 0; i < actual.items.size(); ++i)
    if (!conjoin(all, match_value(expected.items[i], actual.items[i], matching))) break;
  if (all.holds() || !is_in_part || !actual.items.front().is_map()) return all;
  return AnyOrder(expected, actual).match();
}

Match match_whole_map(const Node& expected, const Node& actual) {
  if (!expected.is_map()) return incomparable(expected, "a map");
  if (actual.entries.size() != expected.entries.size()) return holds_if(false);
  std::map<std::string_view, const Node*> values;
  for (const Node::Entry& entry : actual.entries) values.emplace(entry.key, &entry.value);
  Match all;
  for (const Node::Entry& entry : expected.entries) {
    auto at = values.find(entry.key);
    if (at == values.end()) at = values.find(readable(as_bytes(entry.key)));
    if (at == values.end()) return holds_if(false);
    if (!conjoin(all, match_value(entry.value, *at->second, Matching::whole), entry.key)) break;
  }
  return all;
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

Match match_value(const Node& expected, const Node& actual, Matching matching) {
  // The keys of such a map are the user's own, and one may be called "not".
  if (matching == Matching::whole && actual.is_map()) return match_whole_map(expected, actual);
  if (is_condition(expected)) {
    Match all;
    for (const Node::Entry& it : expected.entries)
      conjoin(all, match_condition(it, actual, matching));
    return all;
  }
  if (expected.is_null() || actual.is_null()) return holds_if(expected.kind == actual.kind);
  // A member without an assignment has no bytes in place of that structure.
  const auto is_blank = [](const Node& it) { return it.is_scalar() && it.text.empty(); };
  if ((expected.is_map() && is_blank(actual)) || (actual.is_map() && is_blank(expected)))
    return holds_if(false);
  if (actual.is_list()) return match_list(expected, actual, matching);
  if (expected.is_list()) return incomparable(actual, "a list");
  if (expected.is_map())
    return actual.is_map() || is_record_node(actual) ? match_fields(expected, actual, matching)
                                                     : incomparable(actual, "a map of fields");
  return actual.is_map() ? incomparable(expected, "a map of fields")
                         : holds_if(scalar_matches(expected, actual));
}

Match match_fields(const Node& expected, const Node& actual, Matching matching) {
  Match all;
  for (const Node::Entry& entry : expected.entries) {
    const Node* value = find_field(actual, entry.key);
    if (value == nullptr)
      return {Match::Kind::incomparable, entry.key, "the result has no such field"};
    const bool is_headers = is_record_node(actual) && value->is_map();
    conjoin(all,
            is_headers ? match_headers(entry.value, *value)
                       : match_value(entry.value, *value, matching),
            entry.key);
  }
  return all;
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
