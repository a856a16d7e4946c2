// What has to come before a first batch. Without a transaction it is a producer id; of a
// transaction, its coordinator has written the last one down, and on older brokers knows the
// partitions.
#include "client/producer/produce_pipeline.h"
#include "protocol/messages/describe_transactions.h"

namespace fencepost::client {

namespace {

using protocol::ErrorCode;

// The error that says why, and the partition; that others were not attempted does not.
ErrorCode refusal_in(const protocol::AddPartitionsToTxnResponse& response,
                     TopicPartition* partition) {
  for (const auto& topic : response.results_by_topic_v3_and_below)
    for (const auto& it : topic.results_by_partition) {
      *partition = TopicPartition{topic.name, it.partition_index};
      if (it.partition_error_code != ErrorCode::none &&
          it.partition_error_code != ErrorCode::operation_not_attempted)
        return it.partition_error_code;
    }
  return first_error(response);
}

}  // namespace

bool ProducePipeline::passes_gate() {
  const bool needs_identity =
      options_.is_idempotent && !is_transactional() && session_->identity().id < 0;
  const bool waits_for_markers =
      is_gated_ && is_transactional() && !session_->needs_add_partitions();
  if (!needs_identity && !waits_for_markers) return true;
  if (std::exchange(is_asking_, true)) return false;
  if (needs_identity)
    run(take_identity(shared_from_this()));
  else
    run(await_markers(shared_from_this()));
  return false;
}

// Only by the id and its sequences does a leader know a batch that comes again.
asio::awaitable<void> ProducePipeline::take_identity(std::shared_ptr<ProducePipeline> self) {
  const Attempt<protocol::InitProducerIdResponse> attempt = [self](bool) {
    // The time of a transaction that there will not be.
    return self->session_->init_producer_id(std::chrono::minutes(1));
  };
  RetryPolicy policy = self->retry_policy();
  policy.should_stop = [self] { return self->unsettled_.empty(); };
  policy.on_lasting_failure = warn_of_retries(self->cluster_, "InitProducerId", "a producer");
  Result<protocol::InitProducerIdResponse> response =
      co_await run_with_retries(self->cluster_.clock(), policy, self->cluster_.seed(), attempt);
  const std::string step = "InitProducerId";
  ProducerOutcome outcome = response.ok() ? outcome_of(step, first_error(*response))
                                          : outcome_of(step, response.error(), false);
  const Instant again = self->new_backoff().next(self->cluster_.clock().now());
  if (outcome.verdict == Verdict::abort)
    co_await wait_until(self->shutting_down_, self->cluster_.clock(), again);
  self->is_asking_ = false;
  const bool is_final = outcome.verdict != Verdict::abort || !self->options_.batch_age_max;
  if (!outcome.ok() && is_final && !self->unsettled_.empty()) self->fail(outcome);
  self->pump();
}

// From transaction version 2 on a leader that meets the last transaction's pending markers holds
// the Produce for a while before it refuses it; asking the coordinator first is quicker.
asio::awaitable<void> ProducePipeline::await_markers(std::shared_ptr<ProducePipeline> self) {
  Backoff backoff = self->new_backoff();
  while (self->is_gated_ && !self->failure_.has_value()) {
    protocol::DescribeTransactionsRequest request;
    request.transactional_ids.push_back(*self->session_->transactional_id());
    std::string key = *self->session_->transactional_id();
    Result<protocol::DescribeTransactionsResponse> response =
        co_await self->cluster_.call_coordinator(CoordinatorType::transaction, std::move(key),
                                                 std::move(request));
    // Without an answer (or the right to ask) the leader will say when.
    const bool is_pending =
        response.ok() && !response->transaction_states.empty() &&
        response->transaction_states.front().transaction_state.starts_with("Prepare");
    if (!is_pending) break;
    const std::optional<Instant> again =
        backoff.after(ErrorCode::concurrent_transactions, self->cluster_.clock().now());
    if (!again.has_value()) break;
    self->warn_of_retry(backoff, "the next transaction", *self->session_->transactional_id(),
                        "the markers of the previous transaction are not written yet");
    co_await self->cluster_.clock().sleep_until(*again);
  }
  self->is_asking_ = false;
  self->is_gated_ = false;
  self->pump();
}

void ProducePipeline::add_missing_partitions() {
  if (is_adding_) return;
  std::vector<TopicPartition> missing;
  for (const auto& [partition, queue] : queues_)
    if (!queue->is_added && !queue->batches.empty()) missing.push_back(partition);
  if (missing.empty()) return;
  is_adding_ = true;
  has_sent_ = true;
  run(add_partitions(shared_from_this(), std::move(missing)));
}

asio::awaitable<void> ProducePipeline::add_partitions(std::shared_ptr<ProducePipeline> self,
                                                      std::vector<TopicPartition> partitions) {
  Backoff backoff = self->new_backoff();
  std::optional<ProducerOutcome> refusal;
  while (!self->failure_.has_value()) {
    ProducerOverrides overrides;
    overrides.call.fresh_lookup = backoff.needs_fresh_lookup();
    std::vector<TopicPartition> wanted = partitions;
    Result<protocol::AddPartitionsToTxnResponse> response =
        co_await self->session_->add_partitions_to_txn(std::move(wanted), overrides);
    TopicPartition refused = partitions.front();
    const ErrorCode code = response.ok() ? refusal_in(*response, &refused) : ErrorCode::none;
    if (response.ok() && code == ErrorCode::none) {
      for (const TopicPartition& partition : partitions) {
        Queue& queue = *self->queues_.at(partition);
        queue.is_added = true;
        queue.added_topic_id = self->cluster_.topic_id(partition.topic);
      }
      break;
    }
    // The topic may have been recreated with fewer partitions, which later records must not get.
    if (is_missing(code)) {
      std::vector<std::string> topics(1, refused.topic);
      (void)co_await self->cluster_.look_up(std::move(topics));
    }
    const Instant now = self->cluster_.clock().now();
    const std::optional<Instant> again =
        response.ok() ? backoff.after(code, now) : backoff.after(response.error(), now);
    if (!again.has_value()) {
      const std::string step =
          self->session_->name_of("AddPartitionsToTxn of " + to_string(refused));
      refusal = response.ok() ? outcome_of(step, code) : outcome_of(step, response.error(), false);
      break;
    }
    self->warn_of_retry(backoff, "AddPartitionsToTxn", to_string(refused),
                        response.ok() ? explained(code) : response.error().text);
    co_await self->cluster_.clock().sleep_until(*again);
  }
  self->is_adding_ = false;
  if (refusal.has_value()) self->fail(*refusal);
  self->changed_.set();
  self->pump();
}

}  // namespace fencepost::client
