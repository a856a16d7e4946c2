// Values are compared as the texts they are written in: 10 is 10 wherever it comes from.
#include "tools/scenario/language/answer.h"

#include <algorithm>

#include "tools/scenario/language/matching.h"
#include "tools/scenario/language/request/expected_fields.h"
#include "tools/scenario/language/words.h"

namespace fencepost::scenario {

namespace {

std::string outcome_of(ErrorKind kind) {
  switch (kind) {
    case ErrorKind::malformed:
      return "MALFORMED_ANSWER";
    case ErrorKind::unsupported_version:
      return "UNSUPPORTED_VERSION";
    case ErrorKind::not_encodable:
    case ErrorKind::invalid_argument:
      return "REFUSED_LOCALLY";
    case ErrorKind::cannot_connect:
    case ErrorKind::closed:
      return "CANNOT_CONNECT";
    case ErrorKind::unknown_outcome:
      return "UNKNOWN_OUTCOME";
    case ErrorKind::stalled:
      return "STALLED";
    case ErrorKind::refused:
    case ErrorKind::untrusted:
      return "REFUSED";
    case ErrorKind::io:
      return "IO_ERROR";
    case ErrorKind::truncated:
      return "TRUNCATED";
  }
  return {};
}

std::string joined_names(const std::vector<std::string>& names) {
  std::string text;
  for (const std::string& name : names) text += (text.empty() ? "" : " or ") + name;
  return text;
}

}  // namespace

void Answer::set(std::string name, Node value) {
  values.kind = NodeKind::map;
  values.entries.push_back({std::move(name), {}, std::move(value)});
}

Node Answer::all_values() const {
  Node all = values;
  all.kind = NodeKind::map;
  all.entries.insert(all.entries.end(), unprinted.entries.begin(), unprinted.entries.end());
  return all;
}

Node text_node(std::string text) {
  Node node;
  node.kind = NodeKind::scalar;
  node.text = std::move(text);
  return node;
}

Node nullable_node(const std::optional<std::string>& text) {
  return text ? text_node(*text) : Node{};
}

Node number_node(std::int64_t number) {
  return text_node(std::to_string(number));
}

Node list_node(const std::vector<std::string>& items) {
  Node node;
  node.kind = NodeKind::list;
  for (const std::string& item : items) node.items.push_back(text_node(item));
  return node;
}

Node map_node(const std::vector<std::pair<std::string, std::string>>& entries) {
  Node node;
  node.kind = NodeKind::map;
  for (const auto& [key, value] : entries) node.entries.push_back({key, {}, text_node(value)});
  return node;
}

Answer answer_of(protocol::ErrorCode code) {
  Answer answer;
  answer.outcome = to_string(code);
  return answer;
}

Answer answer_of(const Error& error) {
  Answer answer;
  answer.outcome = outcome_of(error.kind);
  answer.detail = to_string(error);
  return answer;
}

std::optional<Mismatch> compare(const Outcome* expected, const Answer& answer,
                                const VerbSpec& verb) {
  const std::string detail = answer.detail.empty() ? "" : " (" + answer.detail + ")";
  std::vector<std::string> names{"NONE"};
  if (expected != nullptr && !expected->errors.empty()) names = expected->errors;
  if (std::find(names.begin(), names.end(), answer.outcome) == names.end())
    return Mismatch{joined_names(names), answer.outcome + detail};
  if (expected == nullptr || expected->values.is_null()) return std::nullopt;
  Node wanted = expected->values;
  wanted.entries.erase(
      std::remove_if(wanted.entries.begin(), wanted.entries.end(),
                     [](const Node::Entry& entry) { return entry.key == "error"; }),
      wanted.entries.end());
  // Only now are the version and the saved values known.
  Mistakes mistakes;
  const std::optional<int> version = answer.response_version;
  resolve_expected(wanted.entries, verb, version ? protocol::only(*version) : protocol::since(0),
                   {}, mistakes);
  const Node actual = answer.all_values();
  const Matching matching = version ? Matching::in_part : Matching::whole;
  const Match match = match_fields(wanted, actual, matching);
  if (match.kind == Match::Kind::incomparable)
    mistakes.add({}, "at " + in_quotes(match.field) + ", " + match.reason);
  if (match.holds() && mistakes.empty()) return std::nullopt;
  std::string shown = to_string(named_values(wanted, actual, matching));
  if (!mistakes.empty()) shown += " (cannot be compared: " + mistakes.list().front().text + ")";
  return Mismatch{to_string(wanted), shown, mistakes.empty()};
}

std::string to_string(const Answer& answer) {
  std::string text = answer.outcome;
  if (!answer.values.is_null()) text += " " + to_string(answer.values);
  if (!answer.detail.empty()) text += " (" + answer.detail + ")";
  return text;
}

}  // namespace fencepost::scenario
