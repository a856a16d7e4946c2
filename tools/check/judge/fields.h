// The fields of a value: members of JSON by their dotted path, or the words of any other text. An
// array adds nothing to a path, so "items.at" is that member of every item.
#pragma once

#include "tools/check/records.h"

namespace fencepost::check {

// Whether the whole text is one JSON object or array.
bool is_json_structure(std::string_view text);

// Removes the members whose paths match a glob pattern, sorts the others and drops blanks. Numbers
// stay as they are written. A value stays whole if it is no JSON object or array, or if there is no
// pattern.
Nullable without_fields(const Nullable& value, const std::vector<std::string>& patterns);
RecordList without_fields(RecordList records, const std::vector<std::string>& patterns);

// The parts between blanks, quotes, brackets and the separators of tables.
std::vector<std::string_view> words_in(std::string_view text);

// The fields whose values, over all records, are not the same in both lists.
struct FieldDifferences {
  std::vector<std::string> paths;
  std::vector<std::string> word_numbers;  // from 1, in values that are not JSON
  bool has_stable_field = false;
};
FieldDifferences differing_fields(const RecordList& first, const RecordList& second);

}  // namespace fencepost::check
