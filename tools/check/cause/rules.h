// The table of known causes. A rule is a pure function of one record's journey, and says nothing
// unless that journey shows its condition. The first rule that speaks wins. A sentence states as a
// fact only what the requests show, and words anything inside the program as a possibility.
#pragma once

#include "tools/check/cause/journey.h"

namespace fencepost::check {

struct Explanation {
  std::string text;
  History evidence = {};  // beyond the journey itself; may have nulls
  bool fits_client_race = false;
};
using Cause = std::optional<Explanation>;
using Rule = Cause(const Journey& it);

// Two handoffs of a record that both took effect in one place. Both are null if there are none.
struct Repetition {
  const Handoff* first = nullptr;
  const Handoff* second = nullptr;
};
Repetition repetition_in(const Journey& it);

// A later batch of the same producer that the broker stored after it had refused this write, and
// before any retry. Only a partition that does not know the producer accepts such a gap.
SharedEntry batch_past_refusal(const Journey& it, const Handoff& write);

// " To accept duplicates, add --compare ...", or nothing if the output has another fault too.
std::string advice_on_duplicates(const Journey& it);

inline bool is_idempotent(const Handoff& write) {
  return write.entry->request.producer_id.value_or(-1) >= 0;
}

namespace rules {

// input_rules.cc
Rule late_end_txn, read_uncommitted, aborted_list_order, aborted_records_delivered,
    reset_skips_input, starts_at_latest, offset_gaps, offset_off_by_one, reordered, stale_write;

// state_rules.cc
Rule lookup_failed, restored_aborted, restore_ended_early, restored_other_partition,
    state_not_restored;

// loss_rules.cc
Rule set_aside, unreplicated_write, batch_overtaken, commit_after_failed_send,
    checkpoint_commit_refused, offsets_outside_transaction, no_rewind, dropped_rest_of_poll,
    unacknowledged_output, offsets_before_effect, gave_up, error_ignored, request_lost,
    separate_writes, skipped_on_redelivery, offsets_ahead_of_output, effect_missing;

// share_rules.cc
Rule acknowledged_before_work, record_rejected, delivery_limit, share_redelivery;

// surplus_rules.cc
Rule source_resends, response_lost, send_repeated, batch_repeated, unfenced_writer, unfenced_effect,
    no_transaction, effect_repeated, checkpoint_mismatch, offsets_read_before_init,
    output_without_offsets, offsets_incomplete, no_generation, reset_despite_offset,
    commit_across_rebalance, commit_outcome_unknown, unstable_offsets, reprocessed;

}  // namespace rules

struct CauseRule {
  std::string_view id;   // stable, for scripts
  std::string_view lab;  // only one that shows this very cause
  Rule* explain;
};

inline constexpr auto cause_rules = std::to_array<CauseRule>({
    {"late-end-txn", "08-late-end", rules::late_end_txn},
    {"read-uncommitted", "01-visibility", rules::read_uncommitted},
    {"aborted-list-order", "", rules::aborted_list_order},
    {"aborted-records-delivered", "01-visibility", rules::aborted_records_delivered},
    {"reset-skips-input", "", rules::reset_skips_input},
    {"starts-at-latest", "", rules::starts_at_latest},
    {"offset-gaps", "", rules::offset_gaps},
    {"offset-off-by-one", "", rules::offset_off_by_one},
    {"set-aside", "", rules::set_aside},
    {"unreplicated-write", "", rules::unreplicated_write},
    {"batch-overtaken", "", rules::batch_overtaken},
    {"acknowledged-before-work", "", rules::acknowledged_before_work},
    {"record-rejected", "", rules::record_rejected},
    {"delivery-limit", "", rules::delivery_limit},
    {"share-redelivery", "", rules::share_redelivery},
    {"commit-after-failed-send", "", rules::commit_after_failed_send},
    {"checkpoint-commit-refused", "", rules::checkpoint_commit_refused},
    {"offsets-outside-transaction", "", rules::offsets_outside_transaction},
    {"no-rewind", "", rules::no_rewind},
    {"dropped-rest-of-poll", "", rules::dropped_rest_of_poll},
    {"unacknowledged-output", "", rules::unacknowledged_output},
    {"offsets-before-effect", "", rules::offsets_before_effect},
    {"gave-up", "", rules::gave_up},
    {"error-ignored", "", rules::error_ignored},
    {"request-lost", "", rules::request_lost},
    {"lookup-failed", "", rules::lookup_failed},
    {"separate-writes", "", rules::separate_writes},
    {"skipped-on-redelivery", "", rules::skipped_on_redelivery},
    {"stale-write", "", rules::stale_write},
    {"source-resends", "", rules::source_resends},
    {"response-lost", "", rules::response_lost},
    {"send-repeated", "00-idempotent-retry", rules::send_repeated},
    {"batch-repeated", "", rules::batch_repeated},
    {"unfenced-writer", "02-two-owners", rules::unfenced_writer},
    {"unfenced-effect", "", rules::unfenced_effect},
    {"no-transaction", "", rules::no_transaction},
    {"effect-repeated", "", rules::effect_repeated},
    {"checkpoint-mismatch", "", rules::checkpoint_mismatch},
    {"offsets-read-before-init", "04-takeover", rules::offsets_read_before_init},
    {"output-without-offsets", "", rules::output_without_offsets},
    {"offsets-incomplete", "", rules::offsets_incomplete},
    {"no-generation", "06-unknown-generation", rules::no_generation},
    {"reset-despite-offset", "", rules::reset_despite_offset},
    {"commit-across-rebalance", "", rules::commit_across_rebalance},
    {"commit-outcome-unknown", "11-crash-in-a-commit", rules::commit_outcome_unknown},
    {"unstable-offsets", "10-unstable-offsets", rules::unstable_offsets},
    {"reprocessed", "", rules::reprocessed},
    {"offsets-ahead-of-output", "", rules::offsets_ahead_of_output},
    {"effect-missing", "", rules::effect_missing},
    {"reordered", "", rules::reordered},
    {"restored-aborted", "01-visibility", rules::restored_aborted},
    {"restore-ended-early", "03-recovery-bound", rules::restore_ended_early},
    {"restored-other-partition", "", rules::restored_other_partition},
    {"state-not-restored", "", rules::state_not_restored},
});

}  // namespace fencepost::check
