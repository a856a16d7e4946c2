#include "tools/scenario/request/expected_fields.h"

#include "protocol/base/text.h"
#include "tools/scenario/parse/records.h"
#include "tools/scenario/parse/saved_values.h"
#include "tools/scenario/request/request_fields.h"
#include "tools/scenario/request/response_fields.h"
#include "tools/scenario/run/matching.h"

namespace fencepost::scenario {

namespace {

class ExpectationChecker {
 public:
  ExpectationChecker(const Step& step, Mistakes& mistakes) : step_(step), mistakes_(mistakes) {}

  void check_entry(const MessageField& owner, const Node::Entry& entry,
                   protocol::Versions versions) {
    if (const MessageField* field = find(owner, entry.key, entry.place, versions))
      check_value(*field, entry.value, versions, field->is_list);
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

  void check_value(const MessageField& field, const Node& node, protocol::Versions versions,
                   bool may_be_list) {
    if (node.is_null() || (node.is_scalar() && refers_to(node, step_.uses))) return;
    if (field.name == "headers") {
      if (const auto headers = parse_headers(node); !headers)
        mistakes_.add(node.place, headers.error().text);
    } else if (is_condition(node)) {
      for (const Node::Entry& it : node.entries)
        if (it.key == "not")
          check_value(field, it.value, versions, may_be_list);
        else
          check_value(plain_field(it.key, "int64"), it.value, versions, false);
    } else if (node.is_list() && may_be_list) {
      for (const Node& item : node.items) check_value(field, item, versions, false);
    } else if (node.is_map() && !field.fields.empty()) {
      for (const Node::Entry& entry : node.entries) check_entry(field, entry, versions);
    } else {
      field.check_scalar(node, mistakes_);
    }
  }

  const Step& step_;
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

void check_expected_fields(const Step& step, const std::vector<Node::Entry>& expected,
                           const Step& request, Mistakes& mistakes) {
  if (!request.verb->api) return;  // Its unknown API has been reported.
  const MessageField response = message_fields(requested_api(request).response);
  ExpectationChecker checker(step, mistakes);
  for (const Node::Entry& entry : expected)
    checker.check_entry(response, entry, request.request.versions);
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
