// The rules for a record whose work was never done.
#include <fmt/format.h>

#include "tools/check/cause/rules.h"
#include "tools/check/wire/exchange_names.h"

namespace fencepost::check {

using minibroker::sim::MessageSummary;
using minibroker::sim::PartitionSummary;
using protocol::ApiKey;

namespace {

// Whether the record's work is known to be missing, or nothing else can explain a changed value.
bool may_be_lost(const Journey& it) {
  return it.symptom == Symptom::missing ||
         (it.symptom == Symptom::changed && !it.are_counts_right &&
          repetition_in(it).first == nullptr);
}

// The last handoff that failed, unless another to the same place worked.
const Handoff* final_failure(const Journey& it) {
  if (!may_be_lost(it)) return nullptr;
  std::set<std::string> reached;
  const Handoff* failure = nullptr;
  for (const Handoff& handoff : it.handoffs)
    if (handoff.took_effect() && !handoff.is_call()) reached.insert(handoff.target);
  // Calls of one name may be different steps, so only a later one makes up for a failure.
  for (auto at = it.handoffs.rbegin(); at != it.handoffs.rend() && failure == nullptr; ++at)
    if (at->took_effect())
      reached.insert(at->target);
    else if (!reached.contains(at->target))
      failure = &*at;
  if (!it.handoffs.empty() || (it.symptom != Symptom::missing && !it.is_visible)) return failure;
  for (const Handoff& call : it.nearby_failures)
    if (!call.took_effect() &&
        (failure == nullptr || (it.commit && call.entry->at < it.commit->at)))
      failure = &call;
  return failure;
}

bool is_redelivered_after(const Journey& it, const Handoff& handoff) {
  return !it.fetches.empty() && it.fetches.back() != it.fetch_before(handoff.entry);
}

// A final failure in the process that then committed past the record, without a redelivery.
const Handoff* passed_failure(const Journey& it) {
  const Handoff* failure = final_failure(it);
  return failure != nullptr && it.commit && it.commit->process == failure->entry->process &&
                 !is_redelivered_after(it, *failure)
             ? failure
             : nullptr;
}

// The same for a call whose failure the program saw before that commit.
SharedEntry ignored_call(const Journey& it) {
  const Handoff* failure = passed_failure(it);
  if (failure == nullptr || !failure->is_call()) return nullptr;
  const SharedEntry& call = failure->decider();
  return call->abandoned_at.value_or(call->at) < it.commit->at ? call : nullptr;
}

// Whether another process of the same instance has started since.
bool has_ended_after(const Journey& it, const SharedEntry& commit) {
  return nullptr != it.find(commit, {}, [&](const Entry& entry) {
    return entry.kind == EntryKind::request && entry.slot == commit->slot &&
           entry.process != commit->process;
  });
}

const PartitionSummary* part_for(const TopicPartition& partition, const MessageSummary& message) {
  const auto found = std::ranges::find(message.partitions, partition, &PartitionSummary::partition);
  return found == message.partitions.end() ? nullptr : &*found;
}

// Whether the entry stored a later batch of the same producer, in the partition of a write.
bool stores_later_batch(const Entry& entry, const Handoff& write) {
  const auto& own = write.entry->request;
  if (!entry.is(ApiKey::produce) || own.producer_id.value_or(-1) < 0 ||
      entry.request.producer_id != own.producer_id ||
      entry.request.producer_epoch != own.producer_epoch)
    return false;
  const PartitionSummary* first = part_for(write.record.partition, own);
  const PartitionSummary* later = part_for(write.record.partition, entry.request);
  if (first == nullptr || later == nullptr || later->base_sequence <= first->base_sequence)
    return false;
  // A program that exits at the refusal gets no response. If the refused batch was the producer's
  // first, the partition had no sequence to check the later one against.
  if (!entry.response)
    return entry.delivery == Delivery::unanswered && first->base_sequence == 0 &&
           own.producer_epoch == 0;
  const PartitionSummary* result = part_for(write.record.partition, *entry.response);
  return result != nullptr && result->error == protocol::ErrorCode::none;
}

// For a record that was fetched and passed, and never seen to leave the program.
Cause early_commit(const Journey& it) {
  if (it.symptom != Symptom::missing || !it.is_certain || !it.commit) return std::nullopt;
  const SharedEntry fetch = it.fetch_before(it.commit);
  const bool has_left = std::ranges::any_of(it.handoffs, [&](const Handoff& handoff) {
    if (handoff.fate == Fate::never_arrived && handoff.entry->at > it.commit->at) return false;
    return !handoff.is_call() ||
           (it.is_outside_kafka() && !is_safe_request(handoff.entry->exchange));
  });
  if (!fetch || fetch != it.fetches.back() || has_left) return std::nullopt;
  const std::string& process = it.commit->process;
  if (const SharedEntry sigterm = it.find({}, it.commit, [&](const Entry& entry) {
        return entry.is_sigterm && entry.process == process;
      }))
    return Explanation{
        "After SIGTERM, the program committed past a record that it had fetched but not yet "
        "written. At shutdown, finish the waiting records first, or commit only the offsets of "
        "finished ones. With enable.auto.commit=true, closing the consumer commits too.",
        {sigterm}};
  const SharedEntry next_commit = it.find(it.commit, {}, [&](const Entry& entry) {
    return entry.is(it.commit->request.api_key) &&
           it.offset_in(entry.request) > it.offset_in(it.commit->request);
  });
  for (const ApiKey api : {ApiKey::sync_group, ApiKey::consumer_group_heartbeat})
    if (const SharedEntry rebalance = it.find(fetch, next_commit, process, api))
      return Explanation{
          "The group rebalanced while the program held the record, and the program committed past "
          "it without writing it. When partitions are revoked, finish their waiting records before "
          "the commit, or commit only the offsets of finished ones.",
          {rebalance}};
  // After a redelivery, a mark that the record is done explains the loss as well.
  if (!has_ended_after(it, it.commit) || (it.fetches.size() > 1 && !it.is_visible))
    return std::nullopt;
  return Explanation{fmt::format(
      "{} committed past a record that it had fetched but not yet written, and then ended. Commit "
      "an offset only after the work for that record and all earlier ones is stored. A timer, as "
      "with enable.auto.commit=true, does not wait for that.",
      process)};
}

// Whether a backlog may have overflowed a queue with the record, or a crash, a shutdown or a
// rebalance may have emptied one. The record must have been fetched, and a commit must pass it.
bool may_have_left_a_queue(const Journey& it) {
  const SharedEntry& fetch = it.fetches.back();
  const std::string& process = it.commit->process;
  const bool had_backlog =
      has_action(it.run->faults, Action::burst) || has_trait(it.run->faults, Trait::is_held);
  if (had_backlog && !it.is_neighbor_lost) return true;
  const auto is_exit = [&](const Entry& entry) {
    return entry.process == process && entry.mark == Mark::ended;
  };
  const bool has_exited_at_failure =
      it.failed_neighbor && !had_backlog && it.find(fetch, {}, is_exit);
  if (has_ended_after(it, it.commit) && !has_exited_at_failure) return true;
  const auto is_shutdown = [&](const Entry& entry) {
    return entry.process == process && entry.is_sigterm;
  };
  return it.find(fetch, {}, process, ApiKey::sync_group) || it.find({}, it.commit, is_shutdown);
}

}  // namespace

SharedEntry batch_past_refusal(const Journey& it, const Handoff& write) {
  if (write.is_call() || write.fate != Fate::refused) return nullptr;
  const auto retry = std::ranges::find_if(it.handoffs, [&](const Handoff& other) {
    return other.entry->process == write.entry->process && other.target == write.target &&
           other.entry->at > write.entry->at;
  });
  return it.find(write.entry, retry == it.handoffs.end() ? nullptr : retry->entry,
                 [&](const Entry& entry) { return stores_later_batch(entry, write); });
}

Cause rules::set_aside(const Journey& it) {
  // A program that goes on retrying has only reported the failure there.
  if (!it.handoffs.empty() && it.handoffs.back().is_call() && !it.handoffs.back().took_effect())
    return std::nullopt;
  for (const std::string& topic : it.finding->found_in)
    if (!it.run->fault_free.read_topics.contains(topic))
      return Explanation{
          fmt::format("The program moved the record to topic {0}, which it does not read. If that "
                      "is its dead-letter topic, name it with --dead-letter {0}.",
                      topic)};
  return std::nullopt;
}

Cause rules::unreplicated_write(const Journey& it) {
  const Handoff* failure = final_failure(it);
  if (failure == nullptr || failure->entry->acks < 0 ||
      (failure->fate != Fate::truncated && failure->entry->acks != 0))
    return std::nullopt;
  return Explanation{failure->entry->acks == 0
                         ? "The record was sent with acks=0, so the program could not learn that "
                           "it was not stored. Set acks=all."
                         : "The record was sent with acks=1. The leader acknowledged it, and "
                           "failed before a follower had it. Set acks=all."};
}

Cause rules::batch_overtaken(const Journey& it) {
  const Handoff* failure = final_failure(it);
  const SharedEntry later = failure == nullptr ? nullptr : batch_past_refusal(it, *failure);
  if (!later || !later->response || !is_retriable(failure->entry->response->error))
    return std::nullopt;
  return Explanation{
      "The producer's first batch for the partition got a retriable error while a later one was in "
      "flight. Kafka accepts any sequence from a producer that the partition does not know, so it "
      "stored the later batch. A client may then report both as delivered. Set "
      "max.in.flight.requests.per.connection=1.",
      {later}};
}

Cause rules::commit_after_failed_send(const Journey& it) {
  const Handoff* failure = final_failure(it);
  if (failure == nullptr || failure->fate == Fate::rolled_back ||
      !failure->transaction.is_committed())
    return std::nullopt;
  return Explanation{
      "A send failed, and the transaction was committed without its records. Wait for the result "
      "of every send before the commit, and abort if one has failed."};
}

Cause rules::checkpoint_commit_refused(const Journey& it) {
  const Handoff* failure = final_failure(it);
  if (!it.run->fault_free.commits_from_checkpoint() || failure == nullptr ||
      is_redelivered_after(it, *failure))
    return std::nullopt;
  const SharedEntry refused = it.find(failure->entry, {}, [&](const Entry& entry) {
    return entry.request.is_commit == true &&
           entry.request.transactional_id == failure->entry->request.transactional_id &&
           entry.response && !entry.succeeded() && !is_retriable(entry.response->error);
  });
  if (!refused) return std::nullopt;
  return Explanation{
      "The program's transactions have no offsets, so it may keep its position in a checkpoint. "
      "Kafka refused a commit, and the program went on without those records. If a checkpoint "
      "covers them, only an older one can bring them back. Set transaction.timeout.ms above the "
      "checkpoint interval plus the longest outage, and treat a refused commit as a loss.",
      {refused}};
}

// Offsets that a program with checkpoints commits are only for monitoring.
Cause rules::offsets_outside_transaction(const Journey& it) {
  if (it.run->fault_free.commits_from_checkpoint()) return std::nullopt;
  const Handoff* write = may_be_lost(it) ? passed_failure(it) : repetition_in(it).first;
  if (write == nullptr || !write->is_transactional()) return std::nullopt;
  const SharedEntry commit = may_be_lost(it) ? it.commit : it.find({}, {}, [&](const Entry& entry) {
    return entry.is(ApiKey::offset_commit) && it.offset_in(entry.request);
  });
  if (!commit || !commit->is(ApiKey::offset_commit) ||
      (write->took_effect() && write->transaction.offsets))
    return std::nullopt;
  if (it.run->fault_free.sends(ApiKey::txn_offset_commit))
    return Explanation{
        "The transaction has the offsets, but the consumer also commits them by itself, with "
        "OffsetCommit. That commit stays when the transaction aborts. Remove the consumer's commit "
        "calls, and set enable.auto.commit=false."};
  return Explanation{
      "Offsets are committed with OffsetCommit, outside the transaction, so one can succeed "
      "without the other. Send them with sendOffsetsToTransaction, and set "
      "enable.auto.commit=false."};
}

Cause rules::no_rewind(const Journey& it) {
  const Handoff* failure = passed_failure(it);
  const bool is_unsent =
      it.symptom == Symptom::missing && it.handoffs.empty() && it.commit && it.fetches.size() == 1;
  if (failure != nullptr ? !failure->is_transactional() : !is_unsent) return std::nullopt;
  const SharedEntry abort = it.find(it.fetch_before(it.commit), it.commit, [&](const Entry& entry) {
    if (entry.process != it.commit->process || entry.request.transactional_id.empty() ||
        !entry.response)
      return false;
    return entry.request.is_commit == false ||
           (!entry.succeeded() && !is_retriable(entry.response->error));
  });
  if (!abort) return std::nullopt;
  return Explanation{
      "After a failed transaction, the program did not fetch its input again and committed later "
      "offsets. An abort does not move the consumer: seek back to the committed offsets, or to the "
      "beginning where there is none.",
      {abort}};
}

Cause rules::dropped_rest_of_poll(const Journey& it) {
  if (it.symptom != Symptom::missing || !it.is_certain || !it.is_visible || !it.commit ||
      !it.handoffs.empty() || it.fetches.empty())
    return std::nullopt;
  const SharedEntry& fetch = it.fetches.back();
  const std::string& process = it.commit->process;
  const SharedEntry failed_commit = it.find(fetch, it.commit, [&](const Entry& entry) {
    return entry.process == process && entry.is(ApiKey::offset_commit) && entry.response &&
           !entry.succeeded();
  });
  const SharedEntry failure = it.failed_neighbor ? it.failed_neighbor->entry : failed_commit;
  if (!failure || it.fetch_before(failure) != fetch || may_have_left_a_queue(it))
    return std::nullopt;
  return Explanation{
      fmt::format(
          "The program may have dropped the rest of the poll. After {}, it never sent or fetched "
          "this record, and later committed past it. Retry every unwritten record in place, or "
          "seek "
          "back to the first one of every partition, also where no offset is committed yet{}. Or "
          "exit without committing; with enable.auto.commit=true, closing the consumer commits.",
          it.failed_neighbor
              ? "a failed write of another record (" + it.failed_neighbor->target + ")"
              : "a failed commit",
          failed_commit ? ", and also if a commit fails" : ""),
      {failure, failed_commit}};
}

Cause rules::unacknowledged_output(const Journey& it) {
  const Handoff* failure = it.run->options.is_source() ? final_failure(it) : passed_failure(it);
  if (failure == nullptr || failure->is_call() || failure->is_transactional()) return std::nullopt;
  if (!it.commit)
    return Explanation{
        "The broker never acknowledged the record, and the program did not send it again. Mark "
        "work as done only after its acknowledgement."};
  if (it.commit->issued_at() < failure->entry->issued_at())
    return Explanation{
        fmt::format("The program committed the offset before it sent the record to {}. Commit only "
                    "after every delivery has succeeded; enable.auto.commit=true does not wait.",
                    failure->target)};
  if (it.commit->at < failure->entry->at)
    return Explanation{
        fmt::format("The offset was committed while the write to {} was still unacknowledged. "
                    "Commit only after every delivery has succeeded; a flush or wait that times "
                    "out has not delivered, and enable.auto.commit=true does not wait.",
                    failure->target)};
  return Explanation{fmt::format(
      "The write to {} failed, and the program committed past the record all the same. Check every "
      "delivery result before the commit; after an error, send again or exit.",
      failure->target)};
}

Cause rules::offsets_before_effect(const Journey& it) {
  const Handoff* failure = passed_failure(it);
  if (failure == nullptr || !failure->is_call() || ignored_call(it)) return std::nullopt;
  return Explanation{
      fmt::format("The offset was committed before {} had succeeded. The program may have given up "
                  "at its own timeout, or another thread or the timer of enable.auto.commit=true "
                  "may have committed. "
                  "Commit an offset only after the writes of that record and all earlier ones.",
                  failure->target),
      {failure->entry}};
}

Cause rules::gave_up(const Journey& it) {
  const SharedEntry call = ignored_call(it);
  if (!call) return std::nullopt;
  const bool is_at_shutdown = nullptr != it.find({}, call, [&](const Entry& entry) {
    return entry.is_sigterm && entry.process == call->process;
  });
  const auto attempts = std::ranges::count_if(
      it.handoffs.empty() ? it.nearby_failures : it.handoffs, [&](const Handoff& other) {
        return !other.took_effect() && other.target == call_text(*call) &&
               other.entry->process == call->process && other.entry->at <= call->at &&
               other.entry->call.status == call->call.status;
      });
  // A client that is refused early may not send its body, so that attempt is not recognised.
  if (attempts < 2) return std::nullopt;
  return Explanation{
      fmt::format(
          "{} failed {} times or more, and the program committed past the record. It may have "
          "given up, or a timer may have committed during its retries. Retry until the call "
          "succeeds{}, exit without committing the offset, or "
          "move the record to a --dead-letter topic.{}",
          call_text(*call), attempts,
          call->call.status == rate_limit.code ? ", as late as Retry-After asks" : "",
          is_at_shutdown
              ? " If SIGTERM ends the retries, commit no later offset of that partition either."
              : ""),
      {call}};
}

Cause rules::error_ignored(const Journey& it) {
  const SharedEntry call = ignored_call(it);
  if (!call || call->call.effect != Effect::refused) return std::nullopt;
  return Explanation{
      fmt::format("The response to {} was the error {}, and the program committed past the record "
                  "without a successful retry. {}, or exit without committing the offset.",
                  call_text(*call), call->call.status,
                  is_sql(call->call.protocol) && call->call.status != lock_wait_timeout.code
                      ? "An error undoes the whole transaction, so repeat all of it"
                      : "Check the status of every response and retry"),
      {call}};
}

Cause rules::request_lost(const Journey& it) {
  const SharedEntry call = ignored_call(it);
  if (!call || !call->is_closed) return std::nullopt;
  return Explanation{
      fmt::format("The connection closed at {}, before the record's work was stored, and the "
                  "program committed past the record without a successful retry. Repeat all of the "
                  "unfinished work, or exit without committing the offset.",
                  call_text(*call)),
      {call}};
}

Cause rules::separate_writes(const Journey& it) {
  if (it.fetches.size() < 2 || !it.is_outside_kafka() || it.symptom >= Symptom::reordered)
    return std::nullopt;
  const auto is_lone_write = [&](const Entry& entry) {
    return entry.process == it.fetches.front()->process && is_sql(entry.call.protocol) &&
           entry.call.effect == Effect::done && entry.exchange.find(',') == std::string::npos &&
           can_conflict(entry.exchange) && !is_commit_statement(entry.exchange) &&
           !entry.exchange.starts_with("SELECT");
  };
  const SharedEntry stored = it.find(it.fetches.front(), it.fetches.back(), is_lone_write);
  if (!stored) return std::nullopt;
  const SharedEntry other = it.find({}, {}, [&](const Entry& entry) {
    return is_lone_write(entry) && entry.exchange != stored->exchange;
  });
  // A record that made all its writes twice was not cut off between them.
  const auto is_repeated = [&](const Entry& write) {
    return std::ranges::count_if(it.handoffs, [&](const Handoff& handoff) {
             return handoff.took_effect() && handoff.target == call_text(write);
           }) > 1;
  };
  if (!other || (is_repeated(*stored) && is_repeated(*other))) return std::nullopt;
  return Explanation{
      fmt::format("The program sends {} and {} without a transaction around them. "
                  "It got the record again, and may have stopped between them. Write the "
                  "effect and its mark or offset in one database transaction.",
                  exchange_text(stored->exchange), call_text(*other)),
      {stored}};
}

Cause rules::skipped_on_redelivery(const Journey& it) {
  if (!may_be_lost(it) || it.fetches.size() < 2 || !it.commit ||
      it.fetch_before(it.commit) != it.fetches.back())
    return std::nullopt;
  const Handoff* failure = final_failure(it);
  if (failure != nullptr ? !is_redelivered_after(it, *failure)
                         : it.symptom != Symptom::missing || !it.is_certain)
    return std::nullopt;
  // In a burst, a full queue may have dropped a record that was never seen to leave the program.
  if (it.handoffs.empty() && has_action(it.run->faults, Action::burst)) return std::nullopt;
  // If the second process was disturbed too, it may only have committed early.
  const SharedEntry disturbance = it.find(it.fetches.back(), {}, [&](const Entry& entry) {
    return entry.kind == EntryKind::fault && entry.process == it.commit->process;
  });
  if (disturbance || has_ended_after(it, it.commit) || (failure == nullptr && early_commit(it)))
    return std::nullopt;
  // A call that was made for the first time may well be the missing work.
  for (const Handoff& later : it.handoffs)
    if (failure == nullptr && !is_redelivered_after(it, later) &&
        std::ranges::count(it.handoffs, later.target, &Handoff::target) == 1)
      return std::nullopt;
  return Explanation{
      "The program got the record again, and committed past it without the missing work. The "
      "requests do not show why. It may drop records after a seek or from a full queue, or it may "
      "note a record as done before the work is stored."};
}

Cause rules::offsets_ahead_of_output(const Journey& it) {
  return it.is_outside_kafka() ? std::nullopt : early_commit(it);
}

Cause rules::effect_missing(const Journey& it) {
  return it.is_outside_kafka() ? early_commit(it) : std::nullopt;
}

}  // namespace fencepost::check
