// The rules for a wrong value whose record was neither lost nor repeated.
#include <fmt/format.h>

#include "tools/check/cause/rules.h"
#include "tools/check/wire/exchange_names.h"

namespace fencepost::check {

namespace {

Cause takeover_without_restore(const Journey& it) {
  for (const Restore& restore : it.restores) {
    const auto reads_state = [&](const Entry& entry) {
      return std::ranges::count(entry.fetched, restore.state.partition, &FetchedRange::partition) >
             0;
    };
    if (restore.is_takeover && !restore.read && it.find({}, {}, reads_state))
      return Explanation{
          fmt::format("{} wrote this key without reading the state that another instance had "
                      "committed at {}. Restore a partition's state each time that it is assigned.",
                      restore.write->process, place_text(restore.state)),
          {restore.write}};
  }
  return std::nullopt;
}

}  // namespace

Cause rules::lookup_failed(const Journey& it) {
  if (it.symptom != Symptom::changed || !it.is_certain || !it.commit) return std::nullopt;
  for (const Handoff& call : it.nearby_failures) {
    const auto is_retry = [&](const Entry& entry) {
      return entry.kind == EntryKind::exchange && entry.process == call.entry->process &&
             call_text(entry) == call.target;
    };
    if (is_safe_request(call.entry->exchange) && call.entry->process == it.commit->process &&
        call.entry->at < it.commit->at && !it.find(call.entry, it.commit, is_retry))
      return Explanation{
          fmt::format(
              "{} failed, and the program committed past the record without a retry. It may "
              "have used a default in place of the response. Retry the lookup or exit, and do not "
              "cache its failure.",
              call.target),
          {call.entry}};
  }
  return std::nullopt;
}

Cause rules::restored_aborted(const Journey& it) {
  for (const Restore& restore : it.restores)
    if (restore.dirty_read)
      return Explanation{
          fmt::format("{} read {} with read_uncommitted, and got a record of this key from a "
                      "transaction that never committed. Restore state with "
                      "isolation.level=read_committed.",
                      restore.write->process, to_string(restore.state.partition)),
          {restore.dirty_read, restore.write}};
  return std::nullopt;
}

Cause rules::restore_ended_early(const Journey& it) {
  for (const Restore& restore : it.restores)
    if (!restore.read && (restore.short_read || restore.short_end))
      return Explanation{
          fmt::format(
              "{} wrote this key before its restore had reached the key's last committed "
              "record, at {}. {} Look up the high watermark with read_uncommitted, and read "
              "with read_committed until the position reaches it.",
              restore.write->process, place_text(restore.state),
              restore.short_end ? "It had looked up the end with read_committed, which returns the "
                                  "last stable offset, and an open transaction held that back."
                                : "It may have stopped at an empty poll, which does not show that "
                                  "the log has ended."),
          {restore.short_end, restore.short_read, restore.write}};
  return std::nullopt;
}

// An instance that owns both partitions reads both. Then every other explanation must be ruled out.
Cause rules::restored_other_partition(const Journey& it) {
  const bool is_all_else_right =
      it.are_counts_right && std::ranges::all_of(it.restores, [](const Restore& restore) {
        return restore.read != nullptr;
      });
  for (const Restore& restore : it.restores)
    if ((!restore.read || is_all_else_right) && restore.other_read && restore.state.offset >= 0 &&
        it.record.offset >= 0 && restore.state.partition.partition != it.record.partition.partition)
      return Explanation{
          fmt::format(
              "The key's input is in {}, but its state is at {}. If the program restores by "
              "partition, it does not look there. Write state to the partition with the "
              "input's number; the default partitioners of clients differ.",
              to_string(it.record.partition), place_text(restore.state)),
          {restore.other_read, restore.write}};
  return std::nullopt;
}

// The record counts once, so what is wrong is the state that it was added to.
Cause rules::state_not_restored(const Journey& it) {
  if (Cause cause = takeover_without_restore(it)) return cause;
  if (it.symptom != Symptom::changed || it.is_outside_kafka() ||
      it.finding->harm == Harm::rejected ||
      std::ranges::count_if(it.handoffs, &Handoff::took_effect) != 1)
    return std::nullopt;
  const Handoff& write = it.handoffs.back();
  if (!write.took_effect() || (it.fetches.size() > 1 && !write.is_transactional()))
    return std::nullopt;
  const SharedEntry predecessor = it.find({}, write.entry, [&](const Entry& entry) {
    return entry.is(protocol::ApiKey::produce) && entry.process != write.entry->process;
  });
  if (!predecessor && it.handoffs.front().fate != Fate::rolled_back) return std::nullopt;
  return Explanation{fmt::format(
      "The record was processed once, after {}, and yet the value of its key is wrong. The "
      "program's state may not match its offsets. Store the state together with them, and reload "
      "all of it after a start, a rebalance or an abort.",
      predecessor ? write.entry->process + " had taken over from " + predecessor->process
                  : "an abort")};
}

}  // namespace fencepost::check
