// Finds the input record behind an output record, a row or a request, by the words and numbers that
// they share. A program may transform its input beyond recognition, so every answer can be null.
#pragma once

#include <set>

#include "tools/check/records.h"

namespace fencepost::check {

// Runs of letters and digits; also such runs joined by "-" or "_", and long numbers within them.
std::set<std::string_view> tokens_in(std::string_view text);

class Provenance {
 public:
  struct Source {
    const TopicRecord* record = nullptr;
    bool is_firm = false;  // chance cannot explain the match
  };

  // The results point into `input`, which must outlive this object.
  explicit Provenance(const RecordList& input);

  [[nodiscard]] const RecordList& input() const { return input_; }
  [[nodiscard]] bool has_token(std::string_view token) const { return holders_.contains(token); }
  // The record whose value this one repeats, whole or as a number within it.
  [[nodiscard]] const TopicRecord* original_of(const Payload& payload) const;
  // The record that has more in common with it than any other.
  [[nodiscard]] Source source_of(const Payload& payload) const;
  // Whether the text has a long token that only one record has.
  [[nodiscard]] bool has_id(std::string_view text) const;
  // For a request, which may have a whole batch.
  [[nodiscard]] std::set<const TopicRecord*> sources_in(std::string_view data) const;

 private:
  [[nodiscard]] const TopicRecord* owner_of(std::string_view token) const;
  [[nodiscard]] Source best_match(std::string_view text) const;

  const RecordList& input_;
  std::map<std::string_view, const TopicRecord*> by_value_;  // null if the value is ambiguous
  std::map<std::string_view, std::set<const TopicRecord*>> holders_;  // by token
};

}  // namespace fencepost::check
