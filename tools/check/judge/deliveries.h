// The judgements that need to know which input record an output record stands for: the order of
// first deliveries, and records that went to another topic.
#pragma once

#include "tools/check/judge/overwrites.h"

namespace fencepost::check {

class DeliveryJudge {
 public:
  // All three must outlive it.
  DeliveryJudge(const Options& options, const RecordList& input, const Expectation& expected)
      : options_(options),
        provenance_(input),
        expected_(expected),
        overwrites_(provenance_, expected) {}
  DeliveryJudge(const DeliveryJudge&) = delete;
  DeliveryJudge& operator=(const DeliveryJudge&) = delete;

  // Does what compare() does, compares headers, and applies --ordered and --dead-letter. `topics`
  // is all that the run has left in Kafka.
  [[nodiscard]] Findings judge(const Output& compared, const Output& topics,
                               bool has_read_aborted) const;
  // Whether the input record of every record is known, as --ordered needs for rows.
  [[nodiscard]] bool can_trace(const RecordList& records) const;
  // How many distinct records the dead-letter topics have.
  [[nodiscard]] std::size_t count_dead_letters(const Output& topics) const;
  // Removes the wrong values that further dead letters may explain, as in an aggregate. True if
  // there were any.
  bool remove_uncertain(const Output& topics, Findings& findings) const;

  [[nodiscard]] bool has_overwrites() const { return !overwrites_.is_empty(); }
  // Whether only a fault-free run of the input so far can show a loss before it is overwritten.
  // Generated input does not need that, because each of its waves has keys that never recur.
  [[nodiscard]] bool needs_snapshot() const {
    return overwrites_.has_untraced() && !options_.records_file.empty();
  }
  // As Overwrites::first_to_hide().
  [[nodiscard]] std::optional<std::size_t> first_to_hide(std::size_t fed, const Output& compared,
                                                         const Output& topics) const;

 private:
  struct DeadLetters {
    std::map<const TopicRecord*, const TopicRecord*> by_source;
    std::set<Payload> untraced;
  };

  [[nodiscard]] DeadLetters dead_letters_in(const Output& topics) const;
  void apply_dead_letters(const Output& topics, Findings& findings) const;
  void name_overwritten(Findings& findings) const;
  void locate_losses(const Output& topics, Findings& findings) const;
  void check_order(const RecordList& expected, RecordList actual, Findings& findings) const;

  const Options& options_;
  Provenance provenance_;
  const Expectation& expected_;
  Overwrites overwrites_;
};

}  // namespace fencepost::check
