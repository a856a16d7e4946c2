// The table of known causes. A rule is a pure function of one record's journey, and says nothing
// unless that journey shows its condition. The first rule that speaks wins.
#pragma once

#include "tools/check/cause/journey.h"

namespace fencepost::check {

struct Explanation {
  std::string text;
  History evidence = {};  // beyond the journey itself; may have nulls
};
using Cause = std::optional<Explanation>;

// Two handoffs of a record that both took effect in one place. Both are null if there are none.
struct Repetition {
  const Handoff* first = nullptr;
  const Handoff* second = nullptr;
};
Repetition repetition_in(const Journey& it);

namespace rules {

// input_rules.cc
Cause late_end_txn(const Journey& it);
Cause read_uncommitted(const Journey& it);
Cause aborted_list_order(const Journey& it);
Cause aborted_records_delivered(const Journey& it);
Cause reset_skips_input(const Journey& it);
Cause starts_at_latest(const Journey& it);
Cause offset_gaps(const Journey& it);
Cause offset_off_by_one(const Journey& it);
Cause reordered(const Journey& it);
Cause stale_write(const Journey& it);

// state_rules.cc
Cause lookup_failed(const Journey& it);
Cause restored_aborted(const Journey& it);
Cause restore_ended_early(const Journey& it);
Cause restored_other_partition(const Journey& it);
Cause state_not_restored(const Journey& it);

// loss_rules.cc
Cause set_aside(const Journey& it);
Cause unreplicated_write(const Journey& it);
Cause batch_overtaken(const Journey& it);
Cause commit_after_failed_send(const Journey& it);
Cause checkpoint_commit_refused(const Journey& it);
Cause offsets_outside_transaction(const Journey& it);
Cause no_rewind(const Journey& it);
Cause unacknowledged_output(const Journey& it);
Cause offsets_before_effect(const Journey& it);
Cause gave_up(const Journey& it);
Cause error_ignored(const Journey& it);
Cause request_lost(const Journey& it);
Cause separate_writes(const Journey& it);
Cause skipped_on_redelivery(const Journey& it);
Cause offsets_ahead_of_output(const Journey& it);
Cause effect_missing(const Journey& it);

// share_rules.cc
Cause acknowledged_before_work(const Journey& it);
Cause record_rejected(const Journey& it);
Cause delivery_limit(const Journey& it);
Cause share_redelivery(const Journey& it);

// surplus_rules.cc
Cause source_resends(const Journey& it);
Cause response_lost(const Journey& it);
Cause send_repeated(const Journey& it);
Cause batch_repeated(const Journey& it);
Cause unfenced_writer(const Journey& it);
Cause unfenced_effect(const Journey& it);
Cause no_transaction(const Journey& it);
Cause effect_repeated(const Journey& it);
Cause checkpoint_mismatch(const Journey& it);
Cause offsets_read_before_init(const Journey& it);
Cause output_without_offsets(const Journey& it);
Cause offsets_incomplete(const Journey& it);
Cause no_generation(const Journey& it);
Cause reset_despite_offset(const Journey& it);
Cause commit_across_rebalance(const Journey& it);
Cause commit_outcome_unknown(const Journey& it);
Cause unstable_offsets(const Journey& it);
Cause reprocessed(const Journey& it);

}  // namespace rules

struct CauseRule {
  std::string_view id;  // stable, for scripts
  std::string_view lab;
  Cause (*explain)(const Journey&);
};

inline constexpr auto cause_rules = std::to_array<CauseRule>({
    {"late-end-txn", "08-late-end", rules::late_end_txn},
    {"read-uncommitted", "01-visibility", rules::read_uncommitted},
    {"aborted-list-order", "01-visibility", rules::aborted_list_order},
    {"aborted-records-delivered", "01-visibility", rules::aborted_records_delivered},
    {"reset-skips-input", "10-unstable-offsets", rules::reset_skips_input},
    {"starts-at-latest", "10-unstable-offsets", rules::starts_at_latest},
    {"offset-gaps", "01-visibility", rules::offset_gaps},
    {"offset-off-by-one", "10-unstable-offsets", rules::offset_off_by_one},
    {"set-aside", "", rules::set_aside},
    {"unreplicated-write", "", rules::unreplicated_write},
    {"batch-overtaken", "", rules::batch_overtaken},
    {"acknowledged-before-work", "", rules::acknowledged_before_work},
    {"record-rejected", "", rules::record_rejected},
    {"delivery-limit", "", rules::delivery_limit},
    {"share-redelivery", "", rules::share_redelivery},
    {"commit-after-failed-send", "11-crash-in-a-commit", rules::commit_after_failed_send},
    {"checkpoint-commit-refused", "11-crash-in-a-commit", rules::checkpoint_commit_refused},
    {"offsets-outside-transaction", "11-crash-in-a-commit", rules::offsets_outside_transaction},
    {"no-rewind", "10-unstable-offsets", rules::no_rewind},
    {"unacknowledged-output", "11-crash-in-a-commit", rules::unacknowledged_output},
    {"offsets-before-effect", "11-crash-in-a-commit", rules::offsets_before_effect},
    {"gave-up", "", rules::gave_up},
    {"error-ignored", "", rules::error_ignored},
    {"request-lost", "", rules::request_lost},
    {"lookup-failed", "", rules::lookup_failed},
    {"separate-writes", "11-crash-in-a-commit", rules::separate_writes},
    {"skipped-on-redelivery", "11-crash-in-a-commit", rules::skipped_on_redelivery},
    {"stale-write", "02-two-owners", rules::stale_write},
    {"source-resends", "11-crash-in-a-commit", rules::source_resends},
    {"response-lost", "11-crash-in-a-commit", rules::response_lost},
    {"send-repeated", "07-late-produce", rules::send_repeated},
    {"batch-repeated", "", rules::batch_repeated},
    {"unfenced-writer", "02-two-owners", rules::unfenced_writer},
    {"unfenced-effect", "02-two-owners", rules::unfenced_effect},
    {"no-transaction", "01-visibility", rules::no_transaction},
    {"effect-repeated", "11-crash-in-a-commit", rules::effect_repeated},
    {"checkpoint-mismatch", "11-crash-in-a-commit", rules::checkpoint_mismatch},
    {"offsets-read-before-init", "04-takeover", rules::offsets_read_before_init},
    {"output-without-offsets", "11-crash-in-a-commit", rules::output_without_offsets},
    {"offsets-incomplete", "10-unstable-offsets", rules::offsets_incomplete},
    {"no-generation", "06-unknown-generation", rules::no_generation},
    {"reset-despite-offset", "10-unstable-offsets", rules::reset_despite_offset},
    {"commit-across-rebalance", "09-partitions-change-hands", rules::commit_across_rebalance},
    {"commit-outcome-unknown", "11-crash-in-a-commit", rules::commit_outcome_unknown},
    {"unstable-offsets", "10-unstable-offsets", rules::unstable_offsets},
    {"reprocessed", "09-partitions-change-hands", rules::reprocessed},
    {"offsets-ahead-of-output", "10-unstable-offsets", rules::offsets_ahead_of_output},
    {"effect-missing", "11-crash-in-a-commit", rules::effect_missing},
    {"reordered", "07-late-produce", rules::reordered},
    {"restored-aborted", "01-visibility", rules::restored_aborted},
    {"restore-ended-early", "03-recovery-bound", rules::restore_ended_early},
    {"restored-other-partition", "", rules::restored_other_partition},
    {"state-not-restored", "03-recovery-bound", rules::state_not_restored},
});

}  // namespace fencepost::check
