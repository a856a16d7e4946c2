// The rules for a share consumer, which acknowledges records instead of committing offsets.
#include <fmt/format.h>

#include "tools/check/cause/rules.h"

namespace fencepost::check {

namespace {

bool is_lost_from_share_group(const Journey& it) {
  return it.symptom == Symptom::missing && it.is_certain && !it.fetches.empty() &&
         it.fetches.back()->is(protocol::ApiKey::share_fetch) &&
         (it.handoffs.empty() || !it.handoffs.back().took_effect());
}

bool is_lost_after(const Journey& it, protocol::AcknowledgeType type) {
  return is_lost_from_share_group(it) && it.commit &&
         it.commit->outcome_for(it.record.partition, it.record.offset) == type;
}

}  // namespace

Cause rules::acknowledged_before_work(const Journey& it) {
  if (!is_lost_after(it, protocol::AcknowledgeType::accept)) return std::nullopt;
  return Explanation{fmt::format(
      "{} accepted the record although its work was not stored, so the share group never delivered "
      "it again. Acknowledge a record only after its write has succeeded. With "
      "share.acknowledgement.mode=implicit, the next poll or commit accepts all polled records.",
      it.commit->process)};
}

Cause rules::record_rejected(const Journey& it) {
  if (!is_lost_after(it, protocol::AcknowledgeType::reject)) return std::nullopt;
  return Explanation{
      "The program rejected the record, so the share group never delivered it again. Reject only "
      "records that can never be processed. After a temporary error, retry the work."};
}

Cause rules::delivery_limit(const Journey& it) {
  if (!is_lost_from_share_group(it) || it.commit || it.fetches.size() < 2) return std::nullopt;
  return Explanation{fmt::format(
      "The program got the record {} times and never accepted it. A share group drops a record at "
      "group.share.delivery.count.limit. While an error lasts, retry the work and renew the "
      "record's lock instead of releasing it, or write it to a dead-letter topic.",
      it.fetches.size())};
}

Cause rules::share_redelivery(const Journey& it) {
  const bool is_repeated = it.symptom == Symptom::surplus || it.symptom == Symptom::reordered;
  if (!is_repeated || it.fetches.size() < 2 ||
      !it.fetches.back()->is(protocol::ApiKey::share_fetch))
    return std::nullopt;
  return Explanation{
      "A share group delivers at least once and in no fixed order, and an acknowledgement cannot "
      "be a part of a transaction. Make the work idempotent." +
      (it.symptom == Symptom::reordered ? " To accept any order, add --compare at-least-once."
                                        : advice_on_duplicates(it))};
}

}  // namespace fencepost::check
