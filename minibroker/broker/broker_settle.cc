// Carries out what the coordinators and replicas ask for, again and again until nobody wants
// anything more: one step of the broker is over only then.
#include <algorithm>

#include "minibroker/broker/broker.h"
#include "minibroker/broker/handler_calls.h"

namespace fencepost::minibroker {

using protocol::ErrorCode;

void Broker::settle(Turn& turn) {
  while (settle_coordinators(turn) || settle_waits(turn) || settle_shares(turn)) {
  }
  handlers::answer_deletions(*this, turn);
  wake_fetches(turn);
}

bool Broker::settle_coordinators(Turn& turn) {
  if (turn.controller.can_reach() && transactions_.needs_producer_ids())
    transactions_.add_producer_ids(*turn.controller.take_producer_id_block(),
                                   Controller::producer_id_block_size);
  if (!transactions_.has_output() && !groups_.has_output()) return false;
  for (const RequestContext& request : groups_.take_unanswered()) leave_unanswered(request);
  std::vector<LogWrite> transaction_writes = transactions_.take_log_writes();
  std::vector<LogWrite> group_writes = groups_.take_log_writes();
  std::vector<transaction::MarkerRequest> markers = transactions_.take_markers();
  std::vector<Reply> replies = transactions_.take_replies();
  std::ranges::move(groups_.take_replies(), std::back_inserter(replies));
  for (Reply& reply : replies) {
    handlers::finish_for_reader(turn, reply);
    send(std::move(reply));
  }
  for (LogWrite& write : transaction_writes) carry_out(turn, std::move(write), true);
  for (LogWrite& write : group_writes) carry_out(turn, std::move(write), false);
  if (!markers.empty()) send_markers(turn, std::move(markers));
  return true;
}

void Broker::carry_out(Turn& turn, LogWrite write, bool is_transaction_log) {
  const auto report = [&](const LogWriteOutcome& outcome) {
    if (is_transaction_log)
      transactions_.on_log_write(outcome, turn.now);
    else
      groups().on_log_write(outcome, turn.now);
  };
  const auto refuse = [&](ErrorCode error) { report({write.id, error, -1}); };
  ErrorCode error = ErrorCode::none;
  Replica* replica = replicas_.leader(write.partition, error);
  if (replica == nullptr) return refuse(error);
  const bool needs_replicas = write.awaits == LogWrite::Awaits::replicas;
  if (needs_replicas) error = Replicas::check_in_sync(*replica);
  if (error != ErrorCode::none) return refuse(error);
  reach(turn, "before", write.step, write.subject);
  protocol::RecordBatchOptions options;
  options.producer_id = write.producer_id;
  options.producer_epoch = write.producer_epoch;
  options.is_transactional = write.producer_id != protocol::no_producer_id;
  for (protocol::NewRecord& record : write.records)
    record.timestamp += to_milliseconds(settings_.time_of_day_offset);
  const AppendOutcome appended = replica->log.append_as_leader(
      protocol::build_batch(options, write.records), AppendOrigin::coordinator,
      replica->leader_epoch, write.guard, time_of_day(turn.now));
  if (appended.error != ErrorCode::none) return refuse(appended.error);
  replicas_.note_for_observers(write.partition);
  reach(turn, "after", write.step, write.subject);
  replicas_.on_appended(write.partition, *replica);
  // The coordinator has its answer then; whether the batch is replicated matters to cut points.
  if (write.awaits == LogWrite::Awaits::append)
    report({write.id, ErrorCode::none, appended.base_offset});
  ReplicationWait wait{std::move(write.partition), replica->leader_epoch, appended.base_offset,
                       appended.last_offset + 1,   std::nullopt,          {}};
  if (needs_replicas) wait.deadline = turn.now + write.timeout;
  if (is_transaction_log)
    wait.owner = TransactionLogWait{write.id, write.step, std::move(write.subject)};
  else
    wait.owner = GroupLogWait{write.id, write.step, std::move(write.subject)};
  replicas_.wait(std::move(wait), *replica);
}

bool Broker::settle_waits(Turn& turn) {
  std::vector<CompletedWait> completed = replicas_.take_completed();
  for (const CompletedWait& done : completed) {
    const LogWriteOutcome outcome{0, done.error, done.wait.base_offset};
    if (const auto* produce = std::get_if<ProduceWait>(&done.wait.owner)) {
      handlers::on_produce_replicated(*this, turn, *produce, done.error);
    } else if (const auto* marker = std::get_if<MarkerWait>(&done.wait.owner)) {
      handlers::on_marker_replicated(*this, *marker, done.error);
    } else if (const auto* share = std::get_if<ShareStateWait>(&done.wait.owner)) {
      handlers::on_share_replicated(*this, *share, done.error);
    } else if (const auto* decision = std::get_if<OffsetsDecisionWait>(&done.wait.owner)) {
      if (done.error == ErrorCode::none)
        handlers::on_offsets_decided(*this, turn, *decision, done.wait.partition);
    } else if (const auto* transaction = std::get_if<TransactionLogWait>(&done.wait.owner)) {
      if (done.error == ErrorCode::none)
        reach(turn, "replicated", transaction->step, transaction->subject);
      transactions_.on_log_write({transaction->write, outcome.error, outcome.base_offset},
                                 turn.now);
    } else if (const auto* group = std::get_if<GroupLogWait>(&done.wait.owner)) {
      if (done.error == ErrorCode::none) reach(turn, "replicated", group->step, group->subject);
      groups().on_log_write({group->write, outcome.error, outcome.base_offset}, turn.now);
    }
  }
  return !completed.empty();
}

// A replica appears or disappears only with new metadata, which wakes its partition itself.
void Broker::wake_sessions(const TopicPartition& partition) {
  if (!settings_.skips_idle_partitions || fetch_sessions_.size() == 0) return;
  if (const Replica* replica = replicas_.find(partition))
    for (const IdleFetches& it : fetch_sessions_.wake(partition, replica->topic_id))
      replicas_.on_idle_fetches(it);
}

void Broker::on_start_moved(const TopicPartition& partition, const PartitionLog& log, Instant now) {
  replicas_.on_start_moved(partition);
  wake_sessions(partition);
  maintenance_.on_changed(partition, log, now);
}

void Broker::wake_fetches(Turn& turn) {
  const std::set<TopicPartition> changed = replicas_.take_changed();
  for (const TopicPartition& partition : changed) wake_sessions(partition);
  for (const TopicPartition& partition : changed)
    if (const Replica* replica = replicas_.find(partition))
      maintenance_.on_changed(partition, replica->log, turn.now);
    else
      maintenance_.forget(partition);
  if (changed.empty()) return;
  for (OperationId id : fetches_.waiting_for(changed, fetch_sessions_))
    if (handlers::answer_fetch(*this, turn, fetches_.at(id), handlers::FetchMoment::on_change))
      fetches_.erase(id);
}

void Broker::answer_due_fetches(Turn& turn) {
  for (const TopicPartition& partition : replicas_.changed()) wake_sessions(partition);
  for (OperationId id : fetches_.due(turn.now)) {
    fetches_.add_woken(id, fetch_sessions_);
    handlers::answer_fetch(*this, turn, fetches_.at(id), handlers::FetchMoment::at_deadline);
    fetches_.erase(id);
  }
}

void Broker::maintain_logs(Turn& turn) {
  for (const TopicPartition& partition : maintenance_.take_due(turn.now)) {
    Replica* replica = replicas_.find(partition);
    if (replica == nullptr) continue;
    if (LogMaintenance::work_on(replica->log, time_of_day(turn.now))) {
      replicas_.on_follower_changed(partition);
      const auto session = follower_sessions_.find(replica->leader_id);
      if (session != follower_sessions_.end()) session->second.changed.insert(partition);
    }
    maintenance_.on_changed(partition, replica->log, turn.now);
  }
}

void Broker::resume(Turn& turn, OperationId operation) {
  if (produces_.contains(operation)) handlers::resume_produce(*this, turn, operation);
  if (offset_commits_.contains(operation)) handlers::resume_offset_commit(*this, turn, operation);
}

}  // namespace fencepost::minibroker
