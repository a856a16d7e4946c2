// The rules about how the input is read, and about order.
#include <fmt/format.h>

#include "tools/check/cause/rules.h"
#include "tools/check/judge/commits.h"
#include "tools/check/plan/plan.h"

namespace fencepost::check {

using protocol::ApiKey;

namespace {

SharedEntry input_fetch(const Journey& it, bool is_read_committed) {
  const SharedEntry fault =
      it.find({}, {}, [](const Entry& entry) { return entry.kind == EntryKind::fault; });
  return it.find(fault, {}, [&](const Entry& entry) {
    return !entry.fetched.empty() &&
           it.run->options.is_input(entry.fetched.front().partition.topic) &&
           entry.request.is_read_committed.value_or(false) == is_read_committed;
  });
}

// The lookup of an offset beyond a record that nobody fetches afterwards.
SharedEntry jump_over(const Journey& it) {
  const SharedEntry last_fetch = it.fetches.empty() ? nullptr : it.fetches.back();
  if (it.symptom == Symptom::surplus || std::ranges::any_of(it.handoffs, &Handoff::took_effect))
    return nullptr;
  return it.find(last_fetch, it.commit, [&](const Entry& entry) {
    return entry.is(ApiKey::list_offsets) && entry.response &&
           it.offset_in(*entry.response) > it.record.offset;
  });
}

// Whether the producer sent a further request to that broker before this write had its outcome.
bool was_pipelined(const Journey& it, const Handoff& write) {
  const Entry& own = *write.entry;
  return nullptr != it.find(write.entry, {}, [&](const Entry& entry) {
    return entry.is(ApiKey::produce) && entry.process == own.process &&
           entry.broker == own.broker && entry.issued_at() < own.at;
  });
}

}  // namespace

Cause rules::late_end_txn(const Journey& it) {
  if (!is_kafka_hole(it.run->faults, it.run->options, it.run->fault_free)) return std::nullopt;
  return Explanation{
      "Without KIP-890, a producer keeps its epoch between transactions, so a late EndTxn can end "
      "the next one. The remedy is a client with EndTxn v5 and transaction.version=2."};
}

Cause rules::read_uncommitted(const Journey& it) {
  if (it.dirty_fetch)
    return Explanation{fmt::format(
        "The consumer of {} fetches with read_uncommitted, so it also got a copy of the record "
        "from "
        "a transaction that aborted. Set isolation.level=read_committed in every stage.",
        it.record.partition.topic)};
  const SharedEntry fetch = input_fetch(it, false);
  if (!fetch ||
      !(it.symptom == Symptom::aborted ||
        (it.symptom == Symptom::changed && has_trait(it.run->faults, Trait::writes_aborted_input))))
    return std::nullopt;
  if (fetch->is(ApiKey::share_fetch))
    return it.symptom != Symptom::aborted
               ? Cause()
               : Explanation{
                     "The share group delivers aborted input. Set "
                     "share.isolation.level=read_committed for the group.",
                     {fetch}};
  return Explanation{
      "The consumer fetches with read_uncommitted, so it processes aborted input. Set "
      "isolation.level=read_committed.",
      {fetch}};
}

Cause rules::aborted_list_order(const Journey& it) {
  if (it.symptom != Symptom::aborted || !has_action(it.run->faults, Action::unsorted_aborts))
    return std::nullopt;
  return Explanation{
      "Aborted records reached the output, and Fetch responses listed their transactions out "
      "of order. Apache Kafka keeps those of one producer in order, but the protocol does not "
      "require it. If the trial aborted-input passes, the client library has to sort that list.",
      {input_fetch(it, true)}};
}

Cause rules::aborted_records_delivered(const Journey& it) {
  const SharedEntry fetch = input_fetch(it, true);
  if (it.symptom != Symptom::aborted || !fetch) return std::nullopt;
  return Explanation{
      "The consumer fetches with read_committed, but aborted records reach the output. The broker "
      "only lists aborted transactions; the client library must drop their records, and this one "
      "may not do that.",
      {fetch}};
}

Cause rules::reset_skips_input(const Journey& it) {
  const SharedEntry jump = jump_over(it);
  const SharedEntry refused = it.find({}, jump, [](const Entry& entry) {
    return entry.response && entry.response->error == protocol::ErrorCode::offset_out_of_range;
  });
  if (!jump || !refused || !it.fetches.empty()) return std::nullopt;
  return Explanation{
      "After OFFSET_OUT_OF_RANGE, the consumer jumped past the record. It must continue at the log "
      "start offset. Set auto.offset.reset=earliest, also if the program stores its own offsets.",
      {refused, jump}};
}

Cause rules::starts_at_latest(const Journey& it) {
  const SharedEntry jump = jump_over(it);
  if (!jump || it.fetch_before(jump)) return std::nullopt;
  const SharedEntry position = it.find({}, jump, [&](const Entry& entry) {
    return entry.process == jump->process && entry.is(ApiKey::offset_fetch) && entry.response &&
           it.offset_in(*entry.response) >= 0;
  });
  const std::vector evidence{it.find({}, jump, jump->process, ApiKey::offset_fetch), jump};
  if (position && !it.run->fault_free.starts_at_log_end) return std::nullopt;
  if (position)
    return Explanation{
        "The consumer went to the end of the log although its group has an offset, and skipped the "
        "input that had come meanwhile. The program may seek there at its start. Remove that seek.",
        evidence};
  if (it.run->options.gives_offsets && !lacks_offsets(it.run->faults))
    return Explanation{
        "A new process found no committed offset, so it started at the end of the log and skipped "
        "the input that had come meanwhile. Commit offsets, and keep the group.id "
        "the same from one start to the next.",
        evidence};
  return Explanation{
      "Without a committed offset, the consumer starts at the end of the log and skips the input "
      "that is already there. That happens at a group's first start, after its offsets have "
      "expired, and in an added partition. Set auto.offset.reset=earliest, or accept this loss "
      "with --skip cold --skip add-partition --skip input-retention.",
      evidence};
}

Cause rules::offset_gaps(const Journey& it) {
  if (it.run->faults != Faults{{Action::compacted_input}} || !it.is_certain ||
      it.fetches.size() == 1)
    return std::nullopt;
  return Explanation{
      "The consumer may have lost its position in the compacted input, where offsets have gaps and "
      "a batch can be empty. Take each offset from its record, and continue after the last offset "
      "of the batch."};
}

Cause rules::offset_off_by_one(const Journey& it) {
  const SharedEntry position =
      it.find(it.fetches.empty() ? nullptr : it.fetches.back(), {}, [&](const Entry& entry) {
        return entry.is(ApiKey::offset_fetch) && entry.response &&
               it.offset_in(*entry.response) == it.record.offset;
      });
  if (position && it.commit && it.commit->at > position->at && !it.fetch_before(it.commit) &&
      it.symptom == Symptom::missing && it.run->fault_free.commits_all_offsets)
    return Explanation{
        "The committed offset was that of this record, but the program resumed after it. A "
        "committed offset is the next one to read, so add nothing to it.",
        {position}};
  if (!it.run->fault_free.commits_one_too_low || it.symptom == Symptom::missing ||
      it.fetches.size() < 2)
    return std::nullopt;
  const SharedEntry commit =
      it.find(it.fetches.front(), it.fetches.back(), [&](const Entry& entry) {
        return (entry.is(ApiKey::offset_commit) || entry.is(ApiKey::txn_offset_commit)) &&
               it.offset_in(entry.request) == it.record.offset;
      });
  if (!commit) return std::nullopt;
  return Explanation{
      "The committed offset is that of the last processed record, so a successor reads that record "
      "again. Commit its offset plus one.",
      {commit}};
}

Cause rules::reordered(const Journey& it) {
  if (it.symptom != Symptom::reordered) return std::nullopt;
  const bool has_gapless = it.run->fault_free.uses_librdkafka;
  for (const Handoff& write : it.handoffs)
    if (const SharedEntry later = batch_past_refusal(it, write))
      return Explanation{
          fmt::format(
              "The record was refused before its partition of {} knew the producer, so the "
              "broker stored a later batch despite the gap in the sequence. Wait for the "
              "first delivery to each partition before sending more records to it.{}",
              write.target,
              has_gapless
                  ? " In librdkafka, enable.gapless.guarantee=true protects only the later batches."
                  : ""),
          {later}};
  const auto failed = std::ranges::find_if_not(it.handoffs, &Handoff::took_effect);
  if (failed == it.handoffs.end()) return std::nullopt;
  const bool was_retried = std::any_of(failed + 1, it.handoffs.end(), [&](const Handoff& retry) {
    return retry.took_effect() && it.fetch_before(retry.entry) == it.fetch_before(failed->entry);
  });
  std::string advice = was_retried
                           ? "Hold back the later records of a key until the retry has succeeded."
                           : "Send nothing more to a partition once a write to it has failed.";
  if (was_retried && !failed->is_call() && !is_idempotent(*failed) && was_pipelined(it, *failed))
    advice = "Set enable.idempotence=true, or keep only one request in flight.";
  else if (!failed->is_call() && has_gapless)
    advice +=
        " In librdkafka, an idempotent producer with enable.gapless.guarantee=true stops at a "
        "failed batch.";
  return Explanation{fmt::format(
      "The record's first delivery to {} failed, and a later record of its key got there before "
      "{}. {}",
      failed->target,
      was_retried ? "the retry" : "the program had fetched this one again and resent it", advice)};
}

Cause rules::stale_write(const Journey& it) {
  if (!it.stale_write) return std::nullopt;
  return Explanation{fmt::format(
      "After the record was stored, {} sent an older record of its key in {}, and the row went "
      "back to that one. A retry, a redelivery or an instance that has lost its partition can do "
      "this. Store a version or offset with the row, and let the write refuse a lower one.",
      it.stale_write->entry->process, it.stale_write->target)};
}

}  // namespace fencepost::check
