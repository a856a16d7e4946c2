// Time: the sweep that aborts transactions past their timeout, the sweep that forgets ids nobody
// has used for a week, and when either or a retry is due. A sweep runs on its own beat: a
// transaction lives up to its timeout plus one interval.
#include <algorithm>

#include "minibroker/base/internal_topics.h"
#include "minibroker/transaction/coordinator.h"
#include "minibroker/transaction/transaction_log.h"

namespace fencepost::minibroker::transaction {

namespace {

bool may_expire(const TransactionMetadata& metadata) {
  switch (metadata.values().status) {
    case TransactionStatus::empty:
    case TransactionStatus::complete_commit:
    case TransactionStatus::complete_abort:
      return true;
    case TransactionStatus::ongoing:
    case TransactionStatus::prepare_commit:
    case TransactionStatus::prepare_abort:
    case TransactionStatus::dead:
    case TransactionStatus::prepare_epoch_fence:
      return false;
  }
  return false;
}

}  // namespace

Instant TransactionCoordinator::timed_out_at(const TransactionValues& values) {
  CHECK(values.started.has_value());
  return *values.started + values.timeout + milliseconds(1);
}

void TransactionCoordinator::note_timeout(const std::string& transactional_id,
                                          std::optional<Instant> timeout) {
  if (const auto known = ongoing_.extract(transactional_id))
    timeouts_.erase(timeouts_.find(known.mapped()));
  if (timeout) ongoing_.emplace(transactional_id, *timeouts_.insert(*timeout));
}

std::optional<Instant> TransactionCoordinator::next_deadline() const {
  std::optional<Instant> next;
  if (!timeouts_.empty())
    take_earlier(next,
                 beat_after(*timeouts_.begin(), next_abort_sweep_, settings_.abort_sweep_interval));
  if (earliest_expiry_)
    take_earlier(next, beat_after(*earliest_expiry_, next_expiration_sweep_,
                                  settings_.expiration_sweep_interval));
  for (const auto& [transactional_id, round] : rounds_) {
    for (const auto& [partition, at] : round.retries) take_earlier(next, at);
    take_earlier(next, round.completion_retry);
  }
  return next;
}

void TransactionCoordinator::advance_to(Instant now) {
  retry_markers(now);
  // A sweep that nothing was due for is made up for by whatever comes next, and takes no more than
  // it would have taken then.
  if (next_abort_sweep_ <= now) {
    next_abort_sweep_ =
        beat_after(now + Duration(1), next_abort_sweep_, settings_.abort_sweep_interval);
    abort_timed_out(next_abort_sweep_ - settings_.abort_sweep_interval, now);
  }
  if (next_expiration_sweep_ <= now) {
    next_expiration_sweep_ =
        beat_after(now + Duration(1), next_expiration_sweep_, settings_.expiration_sweep_interval);
    const Instant beat = next_expiration_sweep_ - settings_.expiration_sweep_interval;
    if (earliest_expiry_ && *earliest_expiry_ <= beat) expire_ids(beat, now);
  }
}

void TransactionCoordinator::abort_timed_out(Instant beat, Instant now) {
  if (era_.has(Defect::timeout_ignored)) return;
  const std::map<std::string, Instant> ongoing = ongoing_;
  for (const auto& [transactional_id, since] : ongoing) {
    Found found = find(transactional_id);
    CHECK(found.metadata != nullptr);
    if (timed_out_at(found.metadata->values()) <= beat) expire_transaction(transactional_id, now);
  }
}

bool TransactionCoordinator::expire_transaction(const std::string& transactional_id, Instant now) {
  if (!ongoing_.contains(transactional_id)) return false;
  const Found found = find(transactional_id);
  // What is being decided anyway is left to that decision, or to the next sweep.
  if (found.metadata == nullptr || found.metadata->pending()) return false;
  if (era_.has(Defect::fence_on_timeout_off))
    write_decision(transactional_id, found, TransactionStatus::prepare_abort, transaction_version_0,
                   Waiter{}, now);
  else
    fence_and_abort(transactional_id, found, Waiter{}, now);
  return true;
}

void TransactionCoordinator::expire_ids(Instant beat, Instant now) {
  earliest_expiry_.reset();
  for (auto& [partition, owned] : partitions_) {
    LogWrite write;
    PendingWrite pending;
    for (auto& [transactional_id, metadata] : owned.transactions) {
      note_status(transactional_id, metadata);
      if (!may_expire(metadata) || metadata.pending()) continue;
      if (metadata.values().last_update + settings_.expiration > beat) continue;
      metadata.prepare_dead();
      write.records.push_back(make_tombstone(transactional_id, now));
      pending.forgotten.push_back(transactional_id);
    }
    if (pending.forgotten.empty()) continue;
    write.id = next_number_++;
    write.partition = {transaction_state_topic, partition};
    write.timeout = settings_.request_timeout;
    write.step = "tombstones";
    write.subject = to_string(write.partition);
    pending.partition = partition;
    pending.coordinator_epoch = owned.coordinator_epoch;
    writes_.emplace(write.id, std::move(pending));
    log_writes_.push_back(std::move(write));
  }
}

}  // namespace fencepost::minibroker::transaction
