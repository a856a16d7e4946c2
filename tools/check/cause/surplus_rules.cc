// The rules for a record whose work was done twice.
#include <fmt/format.h>

#include "protocol/base/terminal_text.h"
#include "protocol/base/text.h"
#include "tools/check/cause/rules.h"
#include "tools/check/wire/exchange_names.h"
#include "tools/check/wire/http_session.h"

namespace fencepost::check {

using protocol::ApiKey;

namespace {

bool has_one_delivery(const Journey& it, const Repetition& twice) {
  return twice.first->entry->process == twice.second->entry->process &&
         it.fetch_before(twice.first->entry) == it.fetch_before(twice.second->entry);
}

// Whether a process made that handoff after the record had gone to the other instance.
bool is_from_zombie(const Journey& it, const Handoff& handoff) {
  const SharedEntry own = it.fetch_before(handoff.entry);
  return own && handoff.took_effect() &&
         std::ranges::any_of(it.fetches, [&](const SharedEntry& other) {
           return other->slot != own->slot && own->at < other->at &&
                  other->at < handoff.decider()->at;
         });
}

// Both are in committed Kafka transactions.
Repetition committed_twice(const Journey& it) {
  const Repetition twice = repetition_in(it);
  return twice.first != nullptr && twice.first->is_transactional() &&
                 twice.second->is_transactional()
             ? twice
             : Repetition();
}

// The last OffsetFetch for the record's partition before the delivery that led to this handoff.
SharedEntry position_for(const Journey& it, const Handoff& handoff) {
  SharedEntry last;
  const SharedEntry fetch = it.fetch_before(handoff.entry);
  for (const SharedEntry& entry : it.run->history)
    if (const auto& response = entry->response;
        response && fetch && entry->at < fetch->at && entry->process == fetch->process &&
        entry->is(ApiKey::offset_fetch) && it.offset_in(*response))
      last = entry;
  return last;
}

// The group had no offset at `read`, and expelled the consumer before its first Fetch. The consumer
// noticed that, and still finished its offset reset and fetched, without asking for offsets again.
Cause reset_after_expulsion(const Journey& it, const SharedEntry& read, const SharedEntry& fetch) {
  const auto in_group = [&](const SharedEntry& after, ApiKey api, protocol::ErrorCode error) {
    return it.find(after, fetch, [&](const Entry& entry) {
      return entry.process == read->process && entry.is(api) && entry.response &&
             entry.response->error == error && entry.request.group_id == read->request.group_id;
    });
  };
  const SharedEntry expelled =
      in_group(read, ApiKey::heartbeat, protocol::ErrorCode::unknown_member_id);
  if (!expelled) return std::nullopt;
  const SharedEntry rejoin =
      in_group(expelled, ApiKey::join_group, protocol::ErrorCode::member_id_required);
  const SharedEntry lookup = it.find(expelled, fetch, read->process, ApiKey::list_offsets);
  if (!rejoin || !lookup || it.find(read, rejoin, [&](const Entry& entry) {
        return entry.process == read->process && entry.is(ApiKey::fetch) &&
               it.offset_in(entry.request);
      }))
    return std::nullopt;
  return Explanation{
      "The consumer lost the partition while it was applying auto.offset.reset, and then fetched "
      "it from the start of the log, although another instance had taken over. If the program does "
      "not seek there, the fault is in its client. Skip records below the committed offset.",
      {read, expelled, lookup},
      true};
}

// Only the names of the headers are shown.
std::string changed_headers(const Repetition& twice) {
  if (twice.first == nullptr || twice.first->entry->call.protocol != Protocol::http) return "";
  std::map<std::string, std::string> before = http_headers(twice.first->entry->call.head);
  std::vector<std::string> names;
  for (const auto& [name, value] : http_headers(twice.second->entry->call.head))
    if (before[name] != value && name != "host" && name != "content-length") names.push_back(name);
  return names.empty() ? "" : " The two requests differ in the header " + join(names, ", ") + ".";
}

}  // namespace

// Calls of one name may be different steps for one record, so a pair with the same data is
// preferred.
Repetition repetition_in(const Journey& it) {
  Repetition found;
  if (it.symptom != Symptom::surplus && it.symptom != Symptom::changed) return found;
  std::vector<const Handoff*> earlier;
  for (const Handoff& second : it.handoffs) {
    if (!second.took_effect() || !may_write(second.entry->exchange) ||
        (second.is_call() && !it.is_outside_kafka()))
      continue;
    for (const Handoff* first : earlier) {
      if (first->target != second.target ||
          (it.are_counts_right && (first->is_presumed || second.is_presumed)))
        continue;
      const Call& call = first->entry->call;
      if (call.data == second.entry->call.data &&
          (!is_sql(call.protocol) || call.head == second.entry->call.head))
        return {first, &second};
      if (found.first == nullptr &&
          (first->fate == Fate::unconfirmed || !has_one_delivery(it, {first, &second})))
        found = {first, &second};
    }
    earlier.push_back(&second);
  }
  return found;
}

std::string advice_on_duplicates(const Journey& it) {
  const Options& options = it.run->options;
  if (std::ranges::any_of(it.run->findings,
                          [](const Finding& other) { return other.harm != Harm::duplicated; }))
    return "";
  const bool has_several = options.outputs.size() + (options.observe_command.empty() ? 0 : 1) > 1;
  return " To accept duplicates, add --compare " +
         shell_quoted((has_several ? it.finding->record.partition.topic + "=" : "") +
                      "at-least-once") +
         ".";
}

Cause rules::source_resends(const Journey& it) {
  const Repetition twice = repetition_in(it);
  if (!it.run->options.is_source() || twice.first == nullptr || has_one_delivery(it, twice))
    return std::nullopt;
  return Explanation{
      "The program sent records again that the broker had already accepted. It cannot write to "
      "Kafka and mark its work as done in one step. Store its position in a Kafka transaction." +
      advice_on_duplicates(it)};
}

Cause rules::response_lost(const Journey& it) {
  const Repetition twice = repetition_in(it);
  if (it.fetches.size() != 1 || it.symptom >= Symptom::reordered) return std::nullopt;
  const std::vector<Handoff>& calls = it.handoffs.empty() ? it.nearby_failures : it.handoffs;
  const auto lost = std::ranges::find(calls, Fate::unconfirmed, &Handoff::fate);
  if (lost == calls.end() || !lost->is_call() || (it.commit && it.commit->at < lost->entry->at))
    return std::nullopt;
  const Entry& call = *lost->decider();
  const std::string opening = fmt::format(
      "The response to {} was {} after {} had handled it", exchange_text(call.shown_exchange()),
      call.is_closed ? "lost" : "replaced with an error", call.dependency);
  if (it.symptom == Symptom::missing && it.commit)
    return Explanation{
        opening +
            ", and the program committed past the record without the rest of its work. It must "
            "retry, and go on also if the retry finds that step already done.",
        {lost->decider()}};
  if (!it.is_outside_kafka() || it.symptom == Symptom::missing ||
      (it.is_visible && twice.first == nullptr))
    return std::nullopt;
  return Explanation{
      opening +
          (twice.first != nullptr ? ", and the program's retry did the work again."
                                  : ". The program's retry may have done the work again.") +
          changed_headers(twice) +
          " A retry must be right for both outcomes: repeat the whole transaction with its test "
          "for duplicates, or send the same idempotency key each time.",
      {lost->decider()}};
}

Cause rules::send_repeated(const Journey& it) {
  const Repetition twice = repetition_in(it);
  if (twice.first == nullptr || twice.first->is_call() || twice.first->fate != Fate::unconfirmed ||
      !has_one_delivery(it, twice))
    return std::nullopt;
  if (is_idempotent(*twice.first))
    return Explanation{
        "The broker stored the record, and its acknowledgement was lost. The producer is "
        "idempotent, but that covers only its own retries, and the record came again as a new one. "
        "Let the producer retry for longer (delivery.timeout.ms), or use a transaction."};
  return Explanation{
      "The broker stored the record, its acknowledgement was lost, and the record was sent again. "
      "Leave retries to a producer with enable.idempotence=true." +
      advice_on_duplicates(it)};
}

Cause rules::batch_repeated(const Journey& it) {
  const Repetition twice = repetition_in(it);
  if (twice.first == nullptr || twice.first->is_transactional() || !has_one_delivery(it, twice))
    return std::nullopt;
  const SharedEntry failure =
      it.find(twice.first->entry, twice.second->entry, [&](const Entry& entry) {
        return entry.process == twice.first->entry->process &&
               (entry.is(ApiKey::produce)
                    ? !entry.succeeded()
                    : entry.kind == EntryKind::exchange && (entry.delivery != Delivery::answered ||
                                                            entry.call.effect == Effect::refused));
      });
  if (!failure) return std::nullopt;
  return Explanation{
      fmt::format(
          "After another request had failed, the program sent the record to {} again, although "
          "that had succeeded. Retry only what has failed, or make each step idempotent.",
          twice.first->target) +
          changed_headers(twice),
      {failure}};
}

Cause rules::unfenced_writer(const Journey& it) {
  if (it.symptom == Symptom::missing || it.is_outside_kafka()) return std::nullopt;
  for (const Handoff& write : it.handoffs)
    if (!write.is_call() && !write.is_transactional() && is_from_zombie(it, write))
      return Explanation{
          "An instance wrote the record after its partition had gone to another. Outside a "
          "transaction, nothing stops that. Write the output in a transaction that also commits "
          "the offsets."};
  return std::nullopt;
}

Cause rules::unfenced_effect(const Journey& it) {
  const Repetition twice = repetition_in(it);
  if (twice.first == nullptr || !twice.first->is_call() || !is_from_zombie(it, *twice.second))
    return std::nullopt;
  return Explanation{
      fmt::format(
          "An instance went on with the record after a successor had done the same work. Kafka "
          "cannot fence {}, so the write itself must refuse a repetition or a stale value: with a "
          "unique key, or an offset that is compared and stored in the same transaction.",
          twice.second->target) +
      changed_headers(twice)};
}

Cause rules::no_transaction(const Journey& it) {
  const Repetition twice = repetition_in(it);
  if (twice.first == nullptr || twice.first->is_call() || twice.first->is_transactional() ||
      has_one_delivery(it, twice))
    return std::nullopt;
  if (it.run->fault_free.sends(ApiKey::txn_offset_commit))
    return Explanation{
        fmt::format("The program has transactions, but writes to {} outside them, so that output "
                    "stays when its "
                    "input is processed again. Send it with the transactional producer.",
                    twice.first->target)};
  return Explanation{
      "Output is written outside a transaction, so it stays when its input is processed again. "
      "Commit output and offsets in one transaction." +
      advice_on_duplicates(it)};
}

Cause rules::effect_repeated(const Journey& it) {
  const Repetition twice = repetition_in(it);
  if (!it.is_outside_kafka() || it.fetches.size() < 2) return std::nullopt;
  const bool is_seen =
      twice.first != nullptr && twice.first->is_call() && !has_one_delivery(it, twice);
  if (!is_seen &&
      (it.is_visible || (it.symptom != Symptom::surplus && it.symptom != Symptom::changed)))
    return std::nullopt;
  const SharedEntry& again = it.fetches.back();
  if (it.commit && it.commit->process != again->process &&
      !it.find({}, it.commit, [&](const Entry& entry) { return entry.process == again->process; }))
    return Explanation{fmt::format(
        "{} fetched the record again, although offset {} had been committed before it started. If "
        "the "
        "program keeps offsets of its own, store the last record's offset plus one, in the same "
        "database transaction as its effect. Counting records falls behind at gaps.",
        again->process, it.offset_in(it.commit->request).value_or(0))};
  return Explanation{fmt::format(
      "The program got the record a second time, and {}.{} Make the write idempotent, for example "
      "with partition and offset as a unique key, or store the offsets in the same database "
      "transaction.",
      is_seen                          ? "sent it to " + twice.first->entry->dependency + " again"
      : it.symptom == Symptom::surplus ? "its result outside Kafka appears more than once"
                                       : "the result outside Kafka is not that of one delivery",
      changed_headers(twice))};
}

Cause rules::checkpoint_mismatch(const Journey& it) {
  const Repetition twice = committed_twice(it);
  if (twice.first == nullptr || !it.run->fault_free.commits_from_checkpoint() ||
      has_one_delivery(it, twice))
    return std::nullopt;
  return Explanation{
      "The program's transactions have no offsets, and it resumed before a record whose output "
      "was committed. If it keeps its position in a checkpoint, it must find the latest one, and "
      "commit a transaction only after its checkpoint is stored."};
}

Cause rules::offsets_read_before_init(const Journey& it) {
  const auto [first, second] = committed_twice(it);
  const SharedEntry read = first != nullptr ? position_for(it, *second) : nullptr;
  if (!read || read->at > first->decider()->at || first->entry->process == read->process ||
      first->entry->request.transactional_id != second->entry->request.transactional_id)
    return std::nullopt;
  const SharedEntry init =
      it.find(first->decider(), second->entry, read->process, ApiKey::init_producer_id);
  if (!init) return std::nullopt;
  return Explanation{
      "The program read its offsets before InitProducerId had fenced the other instance, which "
      "committed in between. Call initTransactions first, and read the offsets afterwards.",
      {read, init}};
}

Cause rules::output_without_offsets(const Journey& it) {
  const auto [first, second] = committed_twice(it);
  if (first == nullptr || it.fetches.size() < 2 ||
      (first->transaction.offsets && second->transaction.offsets))
    return std::nullopt;
  return Explanation{
      "A transaction committed output without offsets. Commit both together, and abort if sending "
      "the offsets fails."};
}

Cause rules::offsets_incomplete(const Journey& it) {
  const Handoff* first = committed_twice(it).first;
  if (first == nullptr || !first->transaction.offsets || it.fetches.size() < 2 ||
      it.offset_in(first->transaction.offsets->request) > it.record.offset ||
      (it.commit && it.commit->at < first->decider()->at))
    return std::nullopt;
  return Explanation{
      "The transaction with the record's output committed offsets that do not cover the record. "
      "Each transaction must commit the next offset of every partition that it read."};
}

Cause rules::no_generation(const Journey& it) {
  const auto [first, second] = committed_twice(it);
  if (first == nullptr) return std::nullopt;
  for (const Handoff* write : {first, second})
    if (const SharedEntry& offsets = write->transaction.offsets;
        offsets && offsets->request.generation.value_or(-1) < 0 && is_from_zombie(it, *write))
      return Explanation{
          "TxnOffsetCommit has generation -1, so the group cannot fence an instance that has lost "
          "its partitions. Pass the consumer's current group metadata; without a group, give a "
          "successor the same transactional.id."};
  return std::nullopt;
}

Cause rules::reset_despite_offset(const Journey& it) {
  const Handoff* second = committed_twice(it).second;
  const SharedEntry read = second != nullptr ? position_for(it, *second) : nullptr;
  if (!read) return std::nullopt;
  const auto committed = it.offset_in(read->response.value_or(minibroker::sim::ResponseSummary()));
  if (committed == -1) return reset_after_expulsion(it, read, it.fetch_before(second->entry));
  if (committed <= it.record.offset) return std::nullopt;
  const SharedEntry lookup = it.find(read, second->entry, read->process, ApiKey::list_offsets);
  if (!lookup) return std::nullopt;
  // A reset is pending from an assignment without a committed offset until the next Fetch.
  bool was_reset_pending = false;
  for (const SharedEntry& entry : it.run->history) {
    if (entry == read) break;
    if (entry->process != read->process) continue;
    if (entry->is(ApiKey::fetch) && it.offset_in(entry->request)) was_reset_pending = false;
    if (entry->is(ApiKey::offset_fetch) && entry->response && it.offset_in(*entry->response) == -1)
      was_reset_pending = true;
  }
  return Explanation{
      "The consumer got a committed offset, but then went back to the start of the log. If the "
      "program does not seek there, its client has applied auto.offset.reset by mistake. Skip "
      "records below the committed offset.",
      {read, lookup},
      was_reset_pending};
}

Cause rules::commit_across_rebalance(const Journey& it) {
  const auto [first, second] = committed_twice(it);
  if (first == nullptr || (!first->transaction.rebalance && !second->transaction.rebalance))
    return std::nullopt;
  return Explanation{
      "A transaction stayed open across a rebalance, and committed with the new generation. When "
      "partitions are revoked or lost, end the transaction and drop their buffered records.",
      {first->transaction.rebalance, second->transaction.rebalance}};
}

Cause rules::commit_outcome_unknown(const Journey& it) {
  const auto [first, second] = committed_twice(it);
  if (first == nullptr || !first->transaction.unanswered ||
      first->entry->process != second->entry->process)
    return std::nullopt;
  return Explanation{
      "The program repeated work after a commit that got no response in time, but had taken "
      "effect. Retry the commit, or start again from the committed offsets.",
      {first->transaction.unanswered}};
}

Cause rules::unstable_offsets(const Journey& it) {
  const auto [first, second] = committed_twice(it);
  const SharedEntry read = first != nullptr ? position_for(it, *second) : nullptr;
  if (!read || read->request.requires_stable == true || !first->transaction.offsets ||
      read->at < first->transaction.offsets->at || read->at > first->decider()->at)
    return std::nullopt;
  return Explanation{
      "The successor sent OffsetFetch without require_stable, so it did not wait for offsets in an "
      "open transaction. Configure the consumer to fetch stable offsets.",
      {read}};
}

Cause rules::reprocessed(const Journey& it) {
  if (committed_twice(it).first == nullptr || it.fetches.size() < 2) return std::nullopt;
  return Explanation{
      "The record was fetched twice, and both results were committed. After a start, a rebalance "
      "or an abort, drop buffered records and continue from the committed offsets."};
}

}  // namespace fencepost::check
