#include "tools/scenario/language/request/expected_fields.h"

#include "protocol/base/text.h"
#include "tools/scenario/language/matching.h"
#include "tools/scenario/language/records.h"
#include "tools/scenario/language/request/request_fields.h"
#include "tools/scenario/language/request/response_fields.h"
#include "tools/scenario/language/saved_values.h"
#include "tools/scenario/language/values.h"
#include "tools/scenario/language/words.h"

namespace fencepost::scenario {

namespace {

// The values of a text field that the protocol uses as an enumeration. Other fields have none.
std::vector<std::string> enumerated_values(const MessageField& field) {
  if (field.name == "marker") return {"COMMIT", "ABORT"};
  if (field.name == "groupType") return {"classic", "consumer", "share", "streams"};
  if (field.name == "groupState" || (field.name == "state" && field.parent == "describe_groups"))
    return {"Empty",
            "PreparingRebalance",
            "CompletingRebalance",
            "Assigning",
            "Reconciling",
            "NotReady",
            "Stable",
            "Dead"};
  if (field.name == "transactionState" || field.parent == "list_transactions" ||
      (field.name == "state" && field.parent == "describe_transactions"))
    return {"Empty",          "Ongoing",       "PrepareCommit",     "PrepareAbort",
            "CompleteCommit", "CompleteAbort", "PrepareEpochFence", "Dead"};
  return {};
}

// A verb's result as a field. For a map, this is the field of each of its values.
MessageField field_of_result(const VerbSpec& verb, const ReturnSpec& result) {
  const std::string name(result.name);
  const bool is_text = result.shape == Shape::text || name == "partitions" || name == "state" ||
                       name == "transactions";
  MessageField field = plain_field(name, is_text ? "string" : "int64");
  if (result.shape == Shape::boolean) field = plain_field(name, "bool");
  if (result.shape == Shape::list && name == "records") {
    field = record_fields();
    field.fields.resize(3);  // key, value and headers
  }
  field.is_list = result.shape == Shape::list;
  field.parent = verb.name;
  return field;
}

class ExpectationChecker {
 public:
  ExpectationChecker(const std::set<std::string>& pending, Mistakes& mistakes)
      : pending_(pending), mistakes_(mistakes) {}

  void check_entry(const MessageField& owner, Node::Entry& entry, protocol::Versions versions) {
    if (const MessageField* field = find(owner, entry.key, entry.place, versions))
      check_value(*field, entry.value, versions, field->is_list);
  }

  void check_result(const VerbSpec& verb, const ReturnSpec& result, Node& node) {
    const MessageField field = field_of_result(verb, result);
    if (result.shape != Shape::map)
      return check_value(field, node, protocol::since(0), field.is_list);
    for (Node::Entry& it : node.entries) check_value(field, it.value, protocol::since(0), false);
  }

  void check_path(const MessageField* field, const Node& path, protocol::Versions versions) {
    for (const std::string& segment : path_segments(path.text)) {
      if (field == nullptr || field->name == "headers") return;
      const std::size_t sign = segment.find('=');
      if (field->is_list && sign != std::string::npos)
        field->find(segment.substr(0, sign), path.place, mistakes_);
      else if (!field->is_list ||
               !(segment.starts_with('$') || parse_number<std::int64_t>(segment)))
        field = find(*field, segment, path.place, versions);
    }
  }

 private:
  // An embedded message has versions of its own, so `versions` becomes any there.
  const MessageField* find(const MessageField& owner, const std::string& name, Place place,
                           protocol::Versions& versions) {
    const MessageField* field = owner.find(name, place, mistakes_);
    if (field == nullptr) return nullptr;
    if (common_versions(field->description.versions, versions).is_empty())
      mistakes_.add(place, field->versions_text() + ", and this request has version " +
                               std::to_string(versions.last));
    if (field->embedded != nullptr) versions = protocol::since(0);
    return field->kind == FieldKind::records ? &record_ : field;
  }

  void check_value(const MessageField& field, Node& node, protocol::Versions versions,
                   bool may_be_list) {
    if (node.is_null() || (node.is_scalar() && refers_to(node, pending_))) return;
    if (field.name == "headers") {
      if (const auto headers = parse_headers(node); !headers)
        mistakes_.add(node.place, headers.error().text);
    } else if (is_condition(node)) {
      for (Node::Entry& it : node.entries) check_condition(field, it, versions, may_be_list);
    } else if (node.is_list() && may_be_list) {
      for (Node& item : node.items) check_value(field, item, versions, false);
    } else if (node.is_map() && !field.fields.empty()) {
      for (Node::Entry& entry : node.entries) check_entry(field, entry, versions);
    } else if (field.check_scalar(node, mistakes_)) {
      node.text = field.canonical_text(node.text);
      if (negations_ > 0) check_negated_text(field, node);
    }
  }

  void check_condition(const MessageField& field, Node::Entry& condition,
                       protocol::Versions versions, bool may_be_list) {
    if (condition.key != "not")
      return check_value(plain_field(condition.key, "int64"), condition.value, versions, false);
    ++negations_;
    check_value(field, condition.value, versions, may_be_list);
    --negations_;
  }

  // Without `not`, a misspelt value fails by itself, and a newer broker's value can match.
  void check_negated_text(const MessageField& field, const Node& node) {
    const auto refuse = [&](const std::string& hint) {
      mistakes_.add(node.place,
                    in_quotes(field.name) + " is never " + in_quotes(node.text) + "; " + hint);
    };
    const std::vector<std::string> values = enumerated_values(field);
    if (!values.empty() && !node.text.empty() && std::ranges::count(values, node.text) == 0)
      refuse("it is one of " + fencepost::join(values, ", "));
    if (field.name == "partitions" && field.kind == FieldKind::text && !parse_partition(node.text))
      refuse("write a partition as TOPIC-INDEX");
    const std::string upper = upper_case(node.text);
    if (&field == &record_ && node.text != upper && (upper == "COMMIT" || upper == "ABORT"))
      refuse("write " + upper + " for the marker, or " + node.text + "=null for a tombstone");
  }

  const std::set<std::string>& pending_;
  int negations_ = 0;  // around the value that is being checked
  Mistakes& mistakes_;
  MessageField record_ = record_fields();
};

void add_error_codes(const Node& node, std::set<std::string>& names) {
  for (const Node& item : node.items) add_error_codes(item, names);
  for (const Node::Entry& entry : node.entries) {
    if (entry.key != "not") add_error_codes(entry.value, names);
    if (!is_same_field(entry.key, "errorCode") && !is_same_field(entry.key, "partitionErrorCode"))
      continue;
    const auto number = parse_number<std::int16_t>(entry.value.text);
    const auto code = number ? static_cast<protocol::ErrorCode>(*number)
                             : protocol::parse_error_code(entry.value.text);
    if (code && code != protocol::ErrorCode::none) names.insert(to_string(*code));
  }
}

}  // namespace

void resolve_expected(std::vector<Node::Entry>& expected, const VerbSpec& verb,
                      protocol::Versions versions, const std::set<std::string>& pending,
                      Mistakes& mistakes) {
  if (expected.empty()) return;
  ExpectationChecker checker(pending, mistakes);
  if (verb.is_request() && verb.api) {
    const MessageField response = message_fields(protocol::find_api(*verb.api)->response);
    for (Node::Entry& entry : expected) checker.check_entry(response, entry, versions);
  }
  for (Node::Entry& entry : expected)
    if (const ReturnSpec* result = verb.find_return(entry.key))
      checker.check_result(verb, *result, entry.value);
}

void check_saved_paths(const Step& step, const Step& request, Mistakes& mistakes) {
  if (!request.verb->api || step.saves.is_null()) return;  // An unknown API has been reported.
  const MessageField response = message_fields(requested_api(request).response);
  ExpectationChecker checker(step.uses, mistakes);
  for (const Node::Entry& entry : step.saves.entries)
    checker.check_path(&response, entry.value, request.request.versions);
}

std::vector<std::string> expected_error_codes(const Node& expected) {
  std::set<std::string> names;
  // The keys of a `state` are the user's own.
  if (expected.find("state") == nullptr) add_error_codes(expected, names);
  return {names.begin(), names.end()};
}

}  // namespace fencepost::scenario
