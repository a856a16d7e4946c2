// What becomes of a batch: it is acknowledged, retried, split, renumbered or given up. A batch that
// may be in the log never gets another sequence, or the leader could not recognize the duplicate.
#include <algorithm>

#include "client/producer/produce_pipeline.h"
#include "protocol/base/check.h"

namespace fencepost::client {

using protocol::ErrorCode;

bool is_too_large(ErrorCode code) {
  return code == ErrorCode::message_too_large || code == ErrorCode::record_list_too_large;
}

void ProducePipeline::take_response(const Request& request,
                                    const Result<protocol::ProduceResponse>& response) {
  std::map<std::pair<std::string_view, std::int32_t>, const ProduceAnswer*> answers;
  if (response.ok())
    for (const auto& topic : response->responses)
      for (const ProduceAnswer& it : topic.partition_responses)
        answers[{topic.name, it.index}] = &it;
  if (!response && may_have_taken_effect(response.error())) {
    constexpr int first_with_verification = 4;
    const bool verifies =
        request.leader->versions_of(protocol::ApiKey::add_partitions_to_txn).last >=
        first_with_verification;
    late_write_ = std::max(late_write_, verifies ? LateWrite::verified : LateWrite::unverified);
  }
  for (const auto& [queue, batch] : request.parts) {
    const TopicPartition& id = queue->partition;
    CHECK(batch->is_in_flight && queue->in_flight > 0);
    batch->is_in_flight = false;
    --queue->in_flight;
    if (!response)
      settle(*queue, batch, response.error());
    else if (options_.acks == 0)
      settle(*queue, batch, {.base_offset = -1}, false);
    else if (const ProduceAnswer* answer = answers[{id.topic, id.partition}])
      settle(*queue, batch, *answer,
             cluster_.metadata().follow_hint(id, *response, *answer, queue->leader_epoch));
    else
      settle(*queue, batch, malformed("the Produce response does not include " + to_string(id)));
  }
}

void ProducePipeline::settle(Queue& queue, const std::shared_ptr<Batch>& batch,
                             const ProduceAnswer& answer, bool knows_new_leader) {
  const ErrorCode code = answer.error_code;
  if (code == ErrorCode::none || code == ErrorCode::duplicate_sequence_number) {
    queue.has_begun = true;
    acknowledged_at_ = cluster_.clock().now();
    queue.acknowledged_serial = std::max(queue.acknowledged_serial, batch->serial);
    if (code == ErrorCode::none) queue.acknowledged_offset = answer.base_offset;
    remove(queue, batch, code == ErrorCode::none ? answer.base_offset : -1, nullptr);
    const auto is_repeated = [](const auto& it) { return it->is_numbered && !it->is_in_flight; };
    queue.is_repeating = std::ranges::any_of(queue.batches, is_repeated);
    return;
  }
  // A leader may append a batch and then fail to replicate it.
  if (is_worth_retrying(code) && !is_missing(code) && code != ErrorCode::not_enough_replicas)
    batch->is_in_doubt = true;
  if (is_halted()) return drop_what_waits(failure_);
  queue.is_repeating = true;
  const Instant now = cluster_.clock().now();
  // The first batch decides. This one has expired, or follows one that has to be retried.
  if (queue.batches.empty() || queue.batches.front() != batch) return;
  const std::int32_t count = batch->records.record_count();
  // How much the topic takes (its max.message.bytes) is only known from what it refuses.
  if (is_too_large(code) && count > 1 && !split(queue, batch, {count / 2}).empty()) {
    queue.batch_bytes_max = std::min(queue.batch_bytes_max, batch->bytes / 2);
    return;
  }
  std::optional<Instant> again = batch->backoff->after(code, now);
  // The leader may only be behind. When the batch expires, the metadata decides whether its topic
  // is gone.
  if (!again && is_missing(code) && options_.batch_age_max) again = batch->backoff->next(now);
  if (!again.has_value()) return refuse(queue, batch, answer);
  warn_of_retry(*batch->backoff, "Produce", to_string(queue.partition), explained(code));
  repeat(queue, batch->backoff->needs_fresh_lookup() && !knows_new_leader,
         knows_new_leader ? now : *again);
  // The next batch needs the pause and the new leader too.
  if (batch->attempts - batch->unsent > options_.retries_max) refuse(queue, batch, answer);
}

void ProducePipeline::settle(Queue& queue, const std::shared_ptr<Batch>& batch,
                             const Error& error) {
  // A copy may still be on its way, and with the same epoch it would fit into a later transaction.
  if (may_have_taken_effect(error))
    needs_new_epoch_ = batch->is_in_doubt = true;
  else
    ++batch->unsent;
  queue.needs_fresh_lookup = queue.is_repeating = true;
  if (is_halted()) return drop_what_waits(failure_);
  if (queue.batches.empty() || queue.batches.front() != batch) return;
  const std::optional<Instant> again = batch->backoff->after(error, cluster_.clock().now());
  if (!again.has_value() || batch->attempts - batch->unsent > options_.retries_max)
    return give_up(queue, batch, outcome_of(name_of(queue), error, !is_transactional()));
  warn_of_retry(*batch->backoff, "Produce", to_string(queue.partition), error.text);
  repeat(queue, true, *again);
}

void ProducePipeline::note_missing_leader(Queue& queue, const Error& error) {
  const std::shared_ptr<Batch> first = queue.batches.front();
  if (!first->backoff.has_value()) first->backoff = new_backoff();
  const Instant now = cluster_.clock().now();
  // With batch_age_max, each batch expires in its own time.
  const bool waits = options_.batch_age_max && is_retriable(error);
  if (const auto again = waits ? first->backoff->next(now) : first->backoff->after(error, now)) {
    warn_of_retry(*first->backoff, "Produce", to_string(queue.partition), error.text);
    return repeat(queue, true, *again);
  }
  const ProducerOutcome outcome = outcome_of(name_of(queue), error, false);
  for (const std::shared_ptr<Batch>& batch : std::deque(queue.batches))
    give_up(queue, batch, outcome);
}

void ProducePipeline::repeat(Queue& queue, bool with_fresh_lookup, Instant again) {
  queue.is_repeating = true;
  queue.not_before = std::max(queue.not_before, again);
  queue.leader = nullptr;
  queue.needs_fresh_lookup = queue.needs_fresh_lookup || with_fresh_lookup;
  run(pump_at(shared_from_this(), queue.not_before));
}

void ProducePipeline::refuse(Queue& queue, const std::shared_ptr<Batch>& batch,
                             const ProduceAnswer& answer) {
  const ErrorCode code = answer.error_code;
  ProducerOutcome outcome = outcome_of(name_of(queue), code);
  outcome.refused_records = refused_records_of(*batch, queue.partition, answer);
  if (is_transactional()) return fail(outcome);
  Gap& gap = queue.numbering.gap;
  // The leader lacks this batch and the one before it. Only late copies of both could change that.
  const bool is_after_gap =
      code == ErrorCode::out_of_order_sequence_number || code == ErrorCode::unknown_producer_id;
  if (is_after_gap && (!batch->is_in_doubt || gap == Gap::certain) &&
      (queue.has_begun || gap != Gap::none)) {
    batch->is_in_doubt = false;
    gap = Gap::certain;
    return;
  }
  std::set<std::int64_t> cuts;
  for (const RefusedRecord& it : outcome.refused_records)
    cuts.insert({it.index - batch->first_index, it.index - batch->first_index + 1});
  if (cuts.empty() || batch->is_in_doubt) return give_up(queue, batch, outcome);
  if (!failure_.has_value()) failure_ = outcome;
  const std::vector<std::shared_ptr<Batch>> pieces = split(queue, batch, cuts);
  for (RefusedRecord& it : std::exchange(outcome.refused_records, {})) {
    const auto piece = std::ranges::lower_bound(pieces, it.index, {}, &Batch::first_index);
    outcome.refused_records = {std::move(it)};
    give_up(queue, *piece, outcome);
  }
}

std::vector<std::shared_ptr<ProduceBatch>> ProducePipeline::split(
    Queue& queue, const std::shared_ptr<Batch>& batch, const std::set<std::int64_t>& cuts) {
  CHECK(queue.batches.front() == batch && !batch->is_in_flight);
  std::vector<std::shared_ptr<Batch>> pieces;
  for (Batch& it : pieces_of(*batch, cuts, &codecs())) {
    if (!pieces.empty()) unsettled_.emplace(batch->serial, &queue);
    pieces.push_back(std::make_shared<Batch>(std::move(it)));
  }
  if (pieces.empty()) return pieces;
  queue.batches.pop_front();
  queue.batches.insert(queue.batches.begin(), pieces.begin(), pieces.end());
  return pieces;
}

// A first batch that may be in the log is sent again as it is, so that the leader says whether it
// is. Once it is known not to be, neither are those behind it, and a new epoch fences their copies.
void ProducePipeline::close_gap(Queue& queue) {
  if (queue.in_flight > 0) return;
  // A leader that does not know the producer takes any sequence, so a later batch may have passed.
  while (!queue.batches.empty() && queue.batches.front()->serial < queue.acknowledged_serial)
    give_up(queue, std::shared_ptr(queue.batches.front()),
            {Verdict::abort, ErrorCode::none, name_of(queue) + " was overtaken by a later batch"});
  if (queue.batches.empty() || queue.batches.front()->is_in_doubt) return;
  for (const std::shared_ptr<Batch>& it : queue.batches) it->is_numbered = it->is_in_doubt = false;
  ProducerIdentity next = queue.numbering.identity;
  if (++next.epoch == std::numeric_limits<std::int16_t>::max()) {
    if (session_->identity().id == next.id) session_->set_identity({});
    next = {};
  }
  queue.numbering = {next};
  queue.has_begun = false;
}

asio::awaitable<void> ProducePipeline::expire(std::shared_ptr<ProducePipeline> self) {
  ClusterClient& cluster = self->cluster_;
  while (!self->unsettled_.empty() && !self->shutting_down_.is_set()) {
    Queue& queue = *self->unsettled_.begin()->second;
    const Instant begun_at = queue.batches.front()->begun_at;
    const Instant end = begun_at + *self->options_.batch_age_max;
    if (cluster.clock().now() < end) {
      co_await wait_until(self->shutting_down_, cluster.clock(), end);
      continue;
    }
    ProducerOutcome outcome{Verdict::abort, ErrorCode::none,
                            self->name_of(queue) + " did not succeed within delivery.timeout.ms" +
                                cluster.last_failure(begun_at)};
    if (const ErrorCode code = cluster.metadata().why_leaderless(queue.partition); is_missing(code))
      outcome = outcome_of(self->name_of(queue), code);
    self->give_up(queue, std::shared_ptr(queue.batches.front()), outcome);
    self->post_pump();
  }
  self->is_expiring_ = false;
}

void ProducePipeline::give_up(Queue& queue, const std::shared_ptr<Batch>& batch,
                              const ProducerOutcome& outcome) {
  remove(queue, batch, -1, std::make_shared<const ProducerOutcome>(outcome));
  if (is_transactional()) return fail(outcome);
  if (!failure_.has_value()) failure_ = outcome;
  changed_.set();
}

void ProducePipeline::fail(const ProducerOutcome& outcome) {
  if (!failure_.has_value()) failure_ = outcome;
  drop_what_waits(is_transactional() ? failure_ : outcome);
  changed_.set();
}

void ProducePipeline::drop_what_waits(const std::optional<ProducerOutcome>& reason) {
  end_linger();
  const auto shared = std::make_shared<const ProducerOutcome>(reason.value_or(
      ProducerOutcome{Verdict::abort, ErrorCode::none, "the transaction was aborted"}));
  for (auto& [partition, queue] : queues_)
    for (const std::shared_ptr<Batch>& batch : std::deque(queue->batches))
      if (!batch->is_in_flight) remove(*queue, batch, -1, shared);
}

void ProducePipeline::remove(Queue& queue, const std::shared_ptr<Batch>& batch,
                             std::int64_t base_offset,
                             const std::shared_ptr<const ProducerOutcome>& failure) {
  const auto place = std::ranges::find(queue.batches, batch);
  if (place == queue.batches.end()) return;
  queue.batches.erase(place);
  CHECK(unsettled_.contains(batch->serial) && buffered_bytes_ >= batch->bytes);
  CHECK(failure != nullptr || batch->attempts > 0);
  unsettled_.erase(unsettled_.find(batch->serial));
  buffered_bytes_ -= batch->bytes;
  buffered_records_ -= static_cast<std::size_t>(batch->records.record_count());
  CHECK(unsettled_.empty() == (buffered_records_ == 0) &&
        unsettled_.empty() == (buffered_bytes_ == 0));
  const bool may_be_written = batch->is_in_doubt || batch->is_in_flight;
  if (batch->receipt != nullptr)
    batch->receipt->parts[batch->first_index] = {batch->records.record_count(), base_offset,
                                                 failure, may_be_written};
  if (batch->receipt != nullptr && batch->receipt->on_part)
    batch->receipt->on_part(batch->first_index);
  if (failure == nullptr || !batch->is_numbered || !options_.is_idempotent) return;
  needs_new_epoch_ = true;
  if (!is_transactional())
    queue.numbering.gap =
        std::max(queue.numbering.gap, may_be_written ? Gap::possible : Gap::certain);
}

}  // namespace fencepost::client
