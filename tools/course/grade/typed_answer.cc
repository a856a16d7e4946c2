#include "tools/course/grade/typed_answer.h"

#include <re2/re2.h>

#include <algorithm>

#include "protocol/base/text.h"
#include "protocol/error_code.h"
#include "tools/scenario/language/answer.h"

namespace fencepost::grade {

namespace {

// "[“A = 1”; b: 2.]" gives a=1 and b=2.
std::vector<std::string> typed_items(const Node& answer) {
  static const RE2 quotes(R"(["'`“”„‘’‚«»´]|\.\s*$)");
  static const RE2 dash("[−–‑]");
  static const RE2 pair(R"(\s*(?:=>|->|→|[=:])\s*)");
  static const RE2 item(R"(([^\s,;\[\]{}()]+))");
  std::string text = lower_case(answer.is_scalar() ? answer.text : scenario::to_string(answer));
  RE2::GlobalReplace(&text, quotes, "");
  RE2::GlobalReplace(&text, dash, "-");
  RE2::GlobalReplace(&text, pair, "=");
  std::vector<std::string> items;
  re2::StringPiece rest(text);
  for (std::string it; RE2::FindAndConsume(&rest, item, &it);)
    if (it != "and" && it != "then") items.push_back(it);
  return items;
}

bool says_nothing(const Node& given) {
  static const RE2 nothing(
      "(nothing|none|no (records?|messages?|offsets?|data))( at all)?|"
      "(an? )?empty( list| map)?|-|—|∅");
  const std::vector<std::string> items = typed_items(given);
  if (items.empty())
    return !given.is_scalar() || given.text.find_first_of("[{(") != std::string::npos;
  return RE2::FullMatch(join(items, " "), nothing);
}

// "Producer fenced" is PRODUCER_FENCED, and "offset 3" is 3.
std::string typed_value(const Node& answer) {
  static const RE2 labelled(R"((?:offset|epoch|generation)[ =](-?\d+))");
  static const RE2 gap(R"((\pL)[ _-](\pL))");
  std::string text = join(typed_items(answer), " ");
  if (std::string number; RE2::FullMatch(text, labelled, &number)) return number;
  RE2::GlobalReplace(&text, gap, R"(\1\2)");
  return text;
}

}  // namespace

bool says_the_same(const Node& given, const Node& actual) {
  if (actual.is_scalar()) return given.is_scalar() && typed_value(given) == typed_value(actual);
  if (actual.items.empty() && actual.entries.empty()) return says_nothing(given);
  std::vector<std::string> typed = typed_items(given), right = typed_items(actual);
  if (actual.is_map()) {
    std::ranges::sort(typed);
    std::ranges::sort(right);
  }
  return typed == right;
}

std::optional<std::string> spelling_advice(const Question& question, const Node& given) {
  const std::string start = "write ";
  if (!question.choices.empty()) {
    const auto is_it = [&given](const std::string& it) {
      const Node choice = scenario::text_node(it);
      return typed_value(given) == typed_value(choice) ||
             (says_nothing(given) && says_nothing(choice));
    };
    if (std::ranges::any_of(question.choices, is_it)) return std::nullopt;
    return start + "one of: " + join(question.choices, " | ");
  }
  // A step that fails answers with the name of its error.
  const std::vector<std::string> items = typed_items(given);
  if (protocol::parse_error_code(upper_case(join(items, "_")))) return std::nullopt;
  if (question.value.empty()) return start + "the name of an error, or NONE for success";
  if (question.shape == scenario::Shape::number && !parse_number<std::int64_t>(typed_value(given)))
    return start + "a whole number in digits";
  const bool has_pairs = question.shape == scenario::Shape::map ||
                         (question.shape == scenario::Shape::list && question.value == "records");
  const auto is_pair = [](const std::string& it) { return std::ranges::count(it, '=') == 1; };
  if (has_pairs && !says_nothing(given) && (items.empty() || !std::ranges::all_of(items, is_pair)))
    return start + "only keys and values, as in k1=v1, k2=v2, or [] for nothing";
  return std::nullopt;
}

}  // namespace fencepost::grade
