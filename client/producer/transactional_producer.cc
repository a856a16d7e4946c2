// The steps of a transaction. Each repeats its request while that helps; what is left over becomes
// an outcome.
#include "client/producer/transactional_producer.h"
#include "client/group/offset_topics.h"
#include "protocol/base/check.h"

namespace fencepost::client {

namespace {

using protocol::ErrorCode;

enum class Phase {
  new_born,    // without a producer id, or not knowing how its last transaction ended
  ready,       // between transactions
  open,        // in a transaction
  committing,  // in one that takes no more records
  must_abort,  // in one that cannot be committed any more
  over,        // fenced, or refused
};

constexpr const char* stray_record =
    "append() was called outside of a transaction, so the record was not sent; call begin() first";

ProducerOutcome misuse(const char* text) {
  ProducerOutcome outcome;
  outcome.verdict = Verdict::refused;
  outcome.text = text;
  return outcome;
}

}  // namespace

struct TransactionalProducer::State {
  State(asio::any_io_executor executor, ClusterClient& used, TransactionalProducerOptions chosen)
      : cluster(used),
        lease(used.lease()),
        options(std::move(chosen)),
        session(std::make_shared<TransactionalSession>(used, options.transactional_id)),
        pipeline(std::make_shared<ProducePipeline>(std::move(executor), used, session,
                                                   options.pipeline)) {
    session->limit_transaction_version(options.transaction_version_max);
    session->cut_off_when(options.pipeline.is_cut_off);
  }

  ClusterClient& cluster;
  ClusterClient::Lease lease;
  TransactionalProducerOptions options;
  std::shared_ptr<TransactionalSession> session;
  std::shared_ptr<ProducePipeline> pipeline;
  Phase phase = Phase::new_born;
  bool markers_are_pending = false;
  bool has_offsets = false;       // AddOffsetsToTxn of this transaction was sent
  std::string offsets_group;      // whose __consumer_offsets partition was added
  bool needs_new_epoch = false;   // a copy of a request may still be on its way
  bool is_uncertain = false;      // an EndTxn of this decision may have taken effect untold
  bool has_stray_record = false;  // append() outside of a transaction, not told yet
  int late_offset_commits = 0;

  RetryPolicy policy(const char* step) const {
    RetryPolicy policy;
    policy.time_max = options.pipeline.delivery_timeout;
    policy.repeat_unknown_outcome = true;
    policy.on_lasting_failure =
        warn_of_retries(cluster, step, options.transactional_id.value_or("a producer"));
    return policy;
  }
  std::uint64_t seed() const { return cluster.seed() + options.pipeline.seed; }
  const CommittedOffset* without_topic(const std::vector<CommittedOffset>& offsets) const {
    for (const CommittedOffset& it : offsets)
      if (topic_error_of(cluster.metadata(), it) != ErrorCode::none) return &it;
    return nullptr;
  }
  bool is_transactional() const { return options.transactional_id.has_value(); }
  bool is_in_transaction() const {
    return phase == Phase::open || phase == Phase::committing || phase == Phase::must_abort;
  }
  void note(const ProducerOutcome& outcome) {
    switch (outcome.verdict) {
      case Verdict::done:
        return;
      case Verdict::abort:
        if (is_in_transaction()) phase = Phase::must_abort;
        return;
      case Verdict::refused:
        phase = is_in_transaction() ? Phase::must_abort : Phase::over;
        return;
      case Verdict::fenced:
        phase = Phase::over;
        return;
      case Verdict::unknown_outcome:
        phase = Phase::new_born;
        return;
    }
  }
};

namespace {

// A final answer, or error, of one step.
template <class Response>
ProducerOutcome outcome_of_step(const std::string& step, const Result<Response>& result,
                                bool is_decision) {
  return result.ok() ? outcome_of(step, first_error(*result))
                     : outcome_of(step, result.error(), is_decision);
}

// " on in-0": the partition that was refused.
std::string refused_part(const Result<protocol::TxnOffsetCommitResponse>& result) {
  if (result.ok())
    for (const auto& topic : result->topics)
      for (const auto& it : topic.partitions)
        if (it.error_code != ErrorCode::none)
          return " on " + to_string(TopicPartition{topic.name, it.partition_index});
  return {};
}

// Whether a copy of the request may still be on its way. Before transaction version 2 it names
// nothing that changes between transactions, and would take effect in the next one.
template <class Response>
bool may_come_late(const Result<Response>& response) {
  return !response.ok() && may_have_taken_effect(response.error());
}

// The attempts are named coroutines that hold the state: whoever let go of the producer may still
// have them run.
template <class State>
Task<protocol::InitProducerIdResponse> init_once(std::shared_ptr<State> state,
                                                 ProducerOverrides overrides, bool fresh) {
  overrides.call.fresh_lookup = fresh;
  TwoPhaseCommit two_phase;
  two_phase.is_enabled = state->options.enables_two_phase_commit;
  co_return co_await state->session->init_producer_id(state->options.transaction_timeout, overrides,
                                                      two_phase);
}

template <class State>
Task<protocol::AddOffsetsToTxnResponse> add_offsets_once(std::shared_ptr<State> state,
                                                         std::string group_id, bool fresh) {
  ProducerOverrides overrides;
  overrides.call.fresh_lookup = fresh;
  co_return co_await state->session->add_offsets_to_txn(std::move(group_id), overrides);
}

template <class State>
Task<protocol::TxnOffsetCommitResponse> commit_offsets_once(std::shared_ptr<State> state,
                                                            GroupMetadata group,
                                                            std::vector<CommittedOffset> offsets,
                                                            bool fresh) {
  ProducerOverrides overrides;
  overrides.call.fresh_lookup = fresh;
  const Result<void> prepared =
      co_await prepare_commit(state->cluster, group.group_id, offsets, overrides.call);
  if (!prepared)
    co_return Error{is_retriable(prepared.error()) ? ErrorKind::stalled : prepared.error().kind,
                    prepared.error().text};
  if (const CommittedOffset* lost = state->without_topic(offsets))
    co_return Error{ErrorKind::stalled,
                    "the topic of " + to_string(lost->partition) + " is deleted or denied"};
  // A broker queues one verification for each transactional id, and a second one makes the first
  // fail. It serves a connection in order, so this request cannot meet a Produce that shares it.
  const Purpose connection =
      state->pipeline->expects_to_send() ? Purpose::data : Purpose::coordination;
  const std::int32_t generation = group.generation;
  Result<protocol::TxnOffsetCommitResponse> response =
      co_await state->session->txn_offset_commit_on(connection, std::move(group),
                                                    std::move(offsets));
  if (!may_come_late(response)) co_return response;
  state->needs_new_epoch = true;
  if (state->session->needs_add_partitions()) {
    ++state->late_offset_commits;
    if (state->options.on_late_offsets) state->options.on_late_offsets(generation);
  }
  co_return response;
}

template <class State>
Task<protocol::EndTxnResponse> end_once(std::shared_ptr<State> state, bool committed, bool fresh) {
  ProducerOverrides overrides;
  overrides.call.fresh_lookup = fresh;
  Result<protocol::EndTxnResponse> response =
      co_await state->session->end_txn(committed, overrides);
  if (may_come_late(response)) {
    state->needs_new_epoch = true;
    state->is_uncertain = true;
  }
  // A coordinator that has lost its place, or has it anew, or whose replicas are late may have the
  // decision in its log all the same. Only CONCURRENT_TRANSACTIONS comes before anything is
  // written.
  if (response.ok() && protocol::is_retriable(response->error_code) &&
      response->error_code != ErrorCode::concurrent_transactions)
    state->is_uncertain = true;
  co_return response;
}

template <class State>
asio::awaitable<ProducerOutcome> take_identity(std::shared_ptr<State> state,
                                               ProducerOverrides overrides,
                                               std::function<bool()> should_stop) {
  RetryPolicy policy = state->policy("InitProducerId");
  policy.should_stop = std::move(should_stop);
  Attempt<protocol::InitProducerIdResponse> attempt = [state, overrides](bool fresh) {
    return init_once(state, overrides, fresh);
  };
  Result<protocol::InitProducerIdResponse> response =
      co_await run_with_retries(state->cluster.clock(), policy, state->seed(), attempt);
  ProducerOutcome outcome =
      outcome_of_step(state->session->name_of("InitProducerId"), response, true);
  // There is nothing to abort yet: it may be asked for again.
  if (outcome.verdict == Verdict::abort) outcome.verdict = Verdict::unknown_outcome;
  if (outcome.ok()) {
    state->needs_new_epoch = false;
    state->pipeline->begin_epoch();
  }
  co_return outcome;
}

// The same producer with the next epoch (KIP-360). Brokers that do not know that give one as to a
// new producer.
template <class State>
asio::awaitable<ProducerOutcome> bump_epoch(std::shared_ptr<State> state) {
  ProducerOverrides overrides;
  overrides.producer_id = state->session->identity().id;
  overrides.producer_epoch = state->session->identity().epoch;
  std::string key = state->options.transactional_id.value_or("");
  Result<std::shared_ptr<Connection>> coordinator =
      co_await state->cluster.coordinator_of(CoordinatorType::transaction, std::move(key));
  const int version =
      coordinator.ok() ? coordinator.value()->versions_of(protocol::ApiKey::init_producer_id).last
                       : 0;
  if (coordinator.ok() && version < 3) overrides = ProducerOverrides();
  co_return co_await take_identity(state, overrides, nullptr);
}

template <class State>
asio::awaitable<ProducerOutcome> end(std::shared_ptr<State> state, bool committed) {
  // A batch that follows the markers would join the next transaction, or hang.
  CHECK(!state->is_transactional() || state->pipeline->buffered_records() == 0);
  CHECK(!committed || (state->phase == Phase::committing && !state->pipeline->failure()));
  state->is_uncertain = false;
  Attempt<protocol::EndTxnResponse> attempt = [state, committed](bool fresh) {
    return end_once(state, committed, fresh);
  };
  const RetryPolicy policy = state->policy("EndTxn");
  Result<protocol::EndTxnResponse> response =
      co_await run_with_retries(state->cluster.clock(), policy, state->seed(), attempt);
  state->markers_are_pending = true;
  // At transaction version 2 the answer has bumped the epoch.
  if (response.ok() && response->error_code == ErrorCode::none && response->producer_id >= 0) {
    state->needs_new_epoch = false;
    state->pipeline->begin_epoch();
  }
  ProducerOutcome outcome = outcome_of_step(state->session->name_of("EndTxn"), response, true);
  // Whatever the last attempt was told, refused as fenced included: an earlier one may have been
  // the decision. So may one that a coordinator answered with "not now", or stumbled over.
  const bool is_not_now =
      response.ok() && (protocol::is_retriable(response->error_code) ||
                        response->error_code == ErrorCode::unknown_server_error);
  if (committed && !outcome.ok() && (state->is_uncertain || is_not_now))
    outcome.verdict = Verdict::unknown_outcome;
  co_return outcome;
}

}  // namespace

TransactionalProducer::TransactionalProducer(asio::any_io_executor executor, ClusterClient& cluster,
                                             TransactionalProducerOptions options)
    : state_(std::make_shared<State>(std::move(executor), cluster, std::move(options))) {}

TransactionalProducer::~TransactionalProducer() = default;

bool TransactionalProducer::is_in_transaction() const {
  return state_->is_in_transaction();
}

int TransactionalProducer::late_offset_commits() const {
  return state_->late_offset_commits;
}

bool TransactionalProducer::may_commit_offsets_late() const {
  return state_->has_offsets && state_->needs_new_epoch;
}

std::int64_t TransactionalProducer::acknowledged_offset(const TopicPartition& partition) const {
  return state_->pipeline->acknowledged_offset(partition);
}

const TransactionalSession& TransactionalProducer::session() const {
  return *state_->session;
}

ProducePipeline& TransactionalProducer::pipeline() {
  return *state_->pipeline;
}

asio::awaitable<ProducerOutcome> TransactionalProducer::init(std::function<bool()> should_stop) {
  const auto state = state_;
  state->has_stray_record = false;
  co_await state->pipeline->drain();
  ProducerOutcome outcome =
      co_await take_identity(state, ProducerOverrides(), std::move(should_stop));
  state->phase = Phase::ready;
  state->note(outcome);
  state->markers_are_pending = false;
  state->pipeline->begin_transaction(false);
  co_return outcome;
}

asio::awaitable<ProducerOutcome> TransactionalProducer::begin() {
  const auto state = state_;
  if (state->phase != Phase::ready)
    co_return misuse(
        "begin() needs a producer that is initialized, has not failed, and has no open "
        "transaction");
  if (state->needs_new_epoch || state->pipeline->needs_new_epoch()) {
    ProducerOutcome bumped = co_await bump_epoch(state);
    // The same request may be repeated by the next begin(). An init() could fence a successor.
    if (bumped.verdict == Verdict::fenced) state->note(bumped);
    if (!bumped.ok()) co_return bumped;
  }
  if (std::exchange(state->has_stray_record, false)) co_return misuse(stray_record);
  // No request of the last transaction may be on its way under this epoch.
  CHECK(!state->needs_new_epoch && !state->pipeline->needs_new_epoch());
  state->session->begin_transaction();
  state->pipeline->begin_transaction(std::exchange(state->markers_are_pending, false));
  state->has_offsets = false;
  state->phase = Phase::open;
  co_return ProducerOutcome();
}

asio::awaitable<ProducerOutcome> TransactionalProducer::commit_offsets(
    GroupMetadata group, std::vector<CommittedOffset> offsets) {
  const auto state = state_;
  if (state->phase != Phase::open) co_return misuse("commit_offsets() outside of a transaction");
  // Nobody would be told of it, and there would be nothing to commit.
  if (offsets.empty()) co_return ProducerOutcome();
  const std::string group_id = group.group_id;
  const bool is_added = state->has_offsets && state->offsets_group == group_id;
  state->has_offsets = true;
  if (!is_added && state->session->needs_add_partitions()) {
    Attempt<protocol::AddOffsetsToTxnResponse> add = [state, group_id](bool fresh) {
      return add_offsets_once(state, group_id, fresh);
    };
    const RetryPolicy policy = state->policy("AddOffsetsToTxn");
    Result<protocol::AddOffsetsToTxnResponse> added =
        co_await run_with_retries(state->cluster.clock(), policy, state->seed(), add);
    ProducerOutcome outcome =
        outcome_of_step(state->session->name_of("AddOffsetsToTxn"), added, false);
    state->note(outcome);
    if (!outcome.ok()) co_return outcome;
    state->offsets_group = group_id;
  }
  Attempt<protocol::TxnOffsetCommitResponse> stage = [state, group, offsets](bool fresh) {
    return commit_offsets_once(state, group, offsets, fresh);
  };
  RetryPolicy policy = state->policy("TxnOffsetCommit");
  policy.should_stop = [&] { return state->without_topic(offsets) != nullptr; };
  Result<protocol::TxnOffsetCommitResponse> staged =
      co_await run_with_retries(state->cluster.clock(), policy, state->seed(), stage);
  const std::string step = "TxnOffsetCommit of group " + group_id + refused_part(staged);
  ProducerOutcome outcome = outcome_of_step(state->session->name_of(step), staged, false);
  state->note(outcome);
  if (outcome.ok()) state->pipeline->open_gate();
  co_return outcome;
}

void TransactionalProducer::append(const TopicPartition& partition, protocol::NewRecord record) {
  if (!state_->is_transactional() || state_->phase == Phase::open)
    state_->pipeline->append(partition, std::move(record));
  else if (state_->phase != Phase::must_abort)
    state_->has_stray_record = true;
}

bool TransactionalProducer::has_room() const {
  return state_->pipeline->has_room(state_->options.buffered_bytes_max);
}

asio::awaitable<ProducerOutcome> TransactionalProducer::wait_for_room() {
  const auto state = state_;
  co_return co_await state->pipeline->wait_for_room(state->options.buffered_bytes_max);
}

asio::awaitable<ProducerOutcome> TransactionalProducer::flush() {
  const auto state = state_;
  if (std::exchange(state->has_stray_record, false)) co_return misuse(stray_record);
  ProducerOutcome outcome = co_await state->pipeline->flush();
  if (state->is_transactional())
    state->note(outcome);
  else if (!outcome.ok())
    state->pipeline->begin_transaction(false);
  co_return outcome;
}

asio::awaitable<ProducerOutcome> TransactionalProducer::commit() {
  const auto state = state_;
  if (state->phase != Phase::open) co_return misuse("commit() outside of a transaction");
  ProducerOutcome outcome = co_await state->pipeline->flush();
  state->note(outcome);
  if (!outcome.ok()) co_return outcome;
  state->phase = Phase::committing;
  const bool is_empty = !state->has_offsets && !state->pipeline->has_sent();
  if (!is_empty) {
    outcome = co_await end(state, true);
    state->note(outcome);
    if (!outcome.ok()) co_return outcome;
  }
  state->phase = Phase::ready;
  co_return outcome;
}

asio::awaitable<ProducerOutcome> TransactionalProducer::abort() {
  return end_by_abort(OnLateWrite::end_transaction);
}

asio::awaitable<ProducerOutcome> TransactionalProducer::abort_or_defer() {
  return end_by_abort(OnLateWrite::defer);
}

asio::awaitable<ProducerOutcome> TransactionalProducer::abort_or_fence() {
  return end_by_abort(OnLateWrite::fence);
}

asio::awaitable<ProducerOutcome> TransactionalProducer::end_by_abort(OnLateWrite choice) {
  const auto state = state_;
  if (!state->is_in_transaction()) co_return misuse("abort() outside of a transaction");
  state->phase = Phase::must_abort;
  co_await state->pipeline->drain();
  ProducerOutcome outcome;
  if (choice == OnLateWrite::defer && state->pipeline->may_write_late() &&
      state->session->needs_add_partitions()) {
    outcome.verdict = Verdict::unknown_outcome;
    outcome.text = state->session->name_of("Produce") +
                   " may still arrive, so InitProducerId has to abort its transaction";
    state->note(outcome);
    co_return outcome;
  }
  const bool is_empty = !state->has_offsets && !state->pipeline->has_sent();
  // What has failed in the transaction is over with it.
  state->pipeline->begin_transaction(false);
  if (choice == OnLateWrite::fence && state->pipeline->may_write_unverified()) {
    // EndTxn would keep the epoch, so the late batch could join the next transaction (KIP-890).
    outcome = co_await bump_epoch(state);
  } else if (!is_empty) {
    outcome = co_await end(state, false);
    // The coordinator never heard of the transaction: there is nothing to end.
    if (outcome.error_code == ErrorCode::invalid_txn_state) {
      outcome = ProducerOutcome();
      state->needs_new_epoch = true;
    }
  }
  if (outcome.verdict == Verdict::abort) outcome.verdict = Verdict::unknown_outcome;
  state->phase = Phase::ready;
  state->note(outcome);
  co_return outcome;
}

asio::awaitable<void> TransactionalProducer::shut_down() {
  const auto state = state_;
  state->phase = Phase::over;
  co_await state->pipeline->shut_down();
  state->cluster.release(state->lease);
}

}  // namespace fencepost::client
