// The verbs of a producer. Below transaction version 2, produce and txn_offset_commit first send
// what a client of that age sends first, once in a transaction.
#include <array>

#include "fencing/generation_fence.h"
#include "tools/scenario/language/default_timeouts.h"
#include "tools/scenario/language/records.h"
#include "tools/scenario/verbs/attempts.h"
#include "tools/scenario/verbs/offset_calls.h"

namespace fencepost::scenario {

namespace {

using client::CallOptions;
using client::ProducerOverrides;
using client::TransactionalSession;
using namespace protocol;  // the messages

// The versions from which the brokers add partitions and offsets to the transaction (KIP-890).
constexpr std::int64_t produce_adds_partitions_since = 12;
constexpr std::int64_t commit_adds_offsets_since = 5;
// The version from which an offset commit shows the member (KIP-447).
constexpr std::int64_t commit_shows_member_since = 3;

ProducerOverrides overrides_of(const StepRun& run, CallOptions options) {
  ProducerOverrides overrides;
  overrides.producer_id = run.arguments().integer("producer_id");
  if (const auto epoch = run.arguments().integer("producer_epoch"))
    overrides.producer_epoch = static_cast<std::int16_t>(*epoch);
  overrides.call = options;
  return overrides;
}

CallOptions without_version(CallOptions options) {
  options.version_max.reset();
  options.own_connection = false;
  options.timeout.reset();
  return options;
}

// The actor's session, or one with the transactional id that the step gives.
TransactionalSession& session_of(StepRun& run) {
  Actor& actor = *run.actor;
  const Arguments& arguments = run.arguments();
  if (actor.sessions.empty() || arguments.has("transactional_id")) {
    std::optional<std::string> id;
    if (const auto given = arguments.text("transactional_id")) id = run.naming->real(*given);
    constexpr std::string_view unique = "$unique";
    if (id && run.step->in_worker && id->find(unique) != std::string::npos)
      id->replace(id->find(unique), unique.size(),
                  actor.name + "." + std::to_string(++actor.newest_number));
    const bool is_same = !actor.sessions.empty() && actor.sessions.back()->transactional_id() == id;
    if (!is_same) {
      auto session = std::make_unique<TransactionalSession>(actor.client, id);
      session->limit_transaction_version(run.transaction_protocol);
      if (!actor.sessions.empty()) session->set_identity(actor.sessions.back()->identity());
      actor.sessions.push_back(std::move(session));
    }
  }
  return *actor.sessions.back();
}

client::ProducerIdentity identity_of(const StepRun& run, const TransactionalSession& session) {
  client::ProducerIdentity identity = session.identity();
  identity.id = run.arguments().integer("producer_id").value_or(identity.id);
  identity.epoch =
      static_cast<std::int16_t>(run.arguments().integer("producer_epoch").value_or(identity.epoch));
  return identity;
}

asio::awaitable<void> init_producer_id(StepRun& run) {
  TransactionalSession& session = session_of(run);
  const Duration timeout =
      run.arguments()
          .duration("transaction_timeout")
          .value_or(run.limits().transaction_timeout.nearest(default_transaction_timeout));
  run.actor->added_partitions.clear();
  run.actor->added_groups.clear();
  const Call<InitProducerIdResponse> call = [&run, &session, timeout](CallOptions options) {
    const client::TwoPhaseCommit two_phase{
        run.arguments().boolean("enable_2pc").value_or(false),
        run.arguments().boolean("keep_prepared_txn").value_or(false)};
    return session.init_producer_id(timeout, overrides_of(run, options), two_phase);
  };
  const auto response = co_await attempt<InitProducerIdResponse>(run, call);
  if (!response) co_return;
  if (run.answer.outcome == "NONE") run.actor->leave_transaction();
  run.answer.set("producer_id", number_node(response->producer_id));
  run.answer.set("producer_epoch", number_node(response->producer_epoch));
}

asio::awaitable<void> add_partitions(StepRun& run, TransactionalSession& session,
                                     const std::vector<TopicPartition>& partitions, bool is_step) {
  std::vector<TopicPartition> real;
  for (const TopicPartition& it : partitions) real.push_back(run.naming->real(it));
  const Call<AddPartitionsToTxnResponse> call = [&run, &session, real,
                                                 is_step](CallOptions options) {
    return session.add_partitions_to_txn(
        real, overrides_of(run, is_step ? options : without_version(options)));
  };
  co_await attempt<AddPartitionsToTxnResponse>(run, call);
  if (run.answer.outcome != "NONE") co_return;
  run.actor->added_partitions.insert(partitions.begin(), partitions.end());
}

asio::awaitable<void> add_offsets(StepRun& run, TransactionalSession& session,
                                  const std::string& group, bool is_step) {
  const Call<AddOffsetsToTxnResponse> call = [&run, &session, group, is_step](CallOptions options) {
    return session.add_offsets_to_txn(
        run.naming->real(group), overrides_of(run, is_step ? options : without_version(options)));
  };
  co_await attempt<AddOffsetsToTxnResponse>(run, call);
  if (run.answer.outcome == "NONE") run.actor->added_groups.insert(group);
}

// Whether the client has to send the Add request itself, by version and by what the file says.
bool must_add(const StepRun& run, const TransactionalSession& session, const char* argument,
              std::int64_t brokers_add_since) {
  const auto version = run.arguments().integer("version");
  const bool is_old = session.needs_add_partitions() || (version && *version < brokers_add_since);
  return is_old && session.transactional_id().has_value() &&
         run.arguments().boolean(argument).value_or(true);
}

NewRecord record_of(const StepRun& run, const KeyValue& it) {
  const auto age = run.arguments().duration("age");
  return new_record(it, age ? to_timestamp(run.world->clock().wall_time() - *age) : no_timestamp);
}

std::vector<KeyValue> written_records(const StepRun& run) {
  if (run.step->verb->id == Verb::snapshot) return snapshot_records(*run.step, *run.actor);
  if (run.step->verb->id == Verb::transform) {
    std::vector<KeyValue> outputs = run.actor->consumed->records;
    for (KeyValue& it : outputs)
      if (it.value) *it.value += run.arguments().text("append").value_or("");
    return outputs;
  }
  std::vector<KeyValue> records = run.arguments().records("records");
  if (records.empty())
    records.push_back({run.arguments().text("key"), run.arguments().text("value")});
  if (run.arguments().has("headers")) {
    const std::vector<Header> headers = parse_headers(run.arguments().tree("headers")).value();
    for (KeyValue& it : records)
      it.headers.insert(it.headers.end(), headers.begin(), headers.end());
  }
  return records;
}

client::ProduceCall produce_call(const StepRun& run, const std::vector<KeyValue>& records,
                                 CallOptions options) {
  const Arguments& arguments = run.arguments();
  client::ProduceCall call;
  call.partition = run.naming->real(arguments.partitions("to").front());
  for (const KeyValue& it : records) call.records.push_back(record_of(run, it));
  if (const auto sequence = arguments.integer("base_sequence"))
    call.base_sequence = static_cast<std::int32_t>(*sequence);
  call.is_transactional = arguments.boolean("transactional").value_or(true);
  call.acks = static_cast<std::int16_t>(arguments.integer("acks").value_or(-1));
  call.overrides = overrides_of(run, options);
  return call;
}

asio::awaitable<void> produce(StepRun& run) {
  const std::vector<KeyValue> records = written_records(run);
  TransactionalSession& session = session_of(run);
  const TopicPartition partition = run.arguments().partitions("to").front();
  const bool is_transactional = run.arguments().boolean("transactional").value_or(true);
  if (is_transactional && run.actor->added_partitions.count(partition) == 0 &&
      must_add(run, session, "add_partitions", produce_adds_partitions_since)) {
    const std::vector<TopicPartition> added{partition};
    co_await add_partitions(run, session, added, false);
    if (run.answer.outcome != "NONE") co_return;
  }
  const client::ProducerIdentity identity = identity_of(run, session);
  const int transaction = run.actor->use_transaction();
  // What may be in the log is sent again as the same batch.
  std::optional<std::int32_t> sequence = std::exchange(run.actor->instance.sequence, {});
  const Call<ProduceResponse> call = [&run, &session, &records, &sequence](CallOptions options) {
    client::ProduceCall attempted = produce_call(run, records, options);
    if (sequence.has_value()) attempted.base_sequence = sequence;
    attempted.sequence_in_doubt = &sequence;
    return session.produce(std::move(attempted));
  };
  const auto response = co_await attempt<ProduceResponse>(run, call);
  if (run.step->in_worker) run.actor->instance.sequence = sequence;
  if (run.answer.outcome != "NONE") co_return;
  if (run.step->verb->id == Verb::snapshot)
    run.actor->states[partition.partition].note_written(state_store_of(*run.step)->topic);
  std::int64_t offset = -1;
  for (const auto& topic : response->responses)
    for (const auto& it : topic.partition_responses) offset = it.base_offset;
  run.answer.set("offset", number_node(offset));
  run.deeds.writes.push_back({run.actor->name, identity.id, identity.epoch, partition, offset,
                              transaction, records, run.is_in_background(),
                              is_transactional && session.transactional_id()});
}

// What the commit shows of the member.
client::GroupMetadata shown_member(const StepRun& run, const std::string& group) {
  const Arguments& arguments = run.arguments();
  client::GroupMetadata metadata;
  const auto member = run.actor->members.find(group);
  if (member != run.actor->members.end()) metadata = member->second->metadata();
  const auto consumer = run.actor->consumers.find(group);
  if (consumer != run.actor->consumers.end()) {
    metadata.generation = consumer->second.epoch;
    metadata.member_id = consumer->second.member_id;
    metadata.group_instance_id = consumer->second.instance_id;
  }
  metadata.generation = run.actor->instance.outdated_generation.value_or(metadata.generation);
  if (arguments.text("member") == "assigned")
    metadata.generation = run.actor->instance.assigned_generation;
  metadata.group_id = run.naming->real(group);
  if (const auto generation = arguments.integer("generation"))
    metadata.generation = static_cast<std::int32_t>(*generation);
  if (const auto member_id = arguments.text("member_id")) metadata.member_id = *member_id;
  if (arguments.has("group_instance_id"))
    metadata.group_instance_id = arguments.text("group_instance_id");
  const auto version = arguments.integer("version");
  if ((version && *version < commit_shows_member_since) || arguments.text("member") == "none")
    metadata = {metadata.group_id, client::unknown_generation, "", std::nullopt};
  return metadata;
}

asio::awaitable<void> txn_offset_commit(StepRun& run) {
  TransactionalSession& session = session_of(run);
  const Arguments& arguments = run.arguments();
  const std::string group = arguments.text("group").value_or(run.actor->group);
  run.actor->group = group;
  const client::GroupMetadata metadata = shown_member(run, group);
  const fencing::GenerationFence fence([metadata] { return metadata; });
  const bool is_fenced = arguments.boolean("fence").value_or(run.fence == Fence::generation);
  if (is_fenced && fence.check().outcome == fencing::FenceOutcome::unknown_generation) {
    run.answer.outcome = "REFUSED_LOCALLY";
    run.answer.detail = "the generation is unknown; nothing was sent";
    co_return;
  }
  if (run.actor->added_groups.count(group) == 0 &&
      must_add(run, session, "add_offsets", commit_adds_offsets_since)) {
    co_await add_offsets(run, session, group, false);
    if (run.answer.outcome != "NONE") co_return;
  }
  run.actor->use_transaction();
  std::vector<client::CommittedOffset> offsets;
  for (const auto& [partition, offset] : offsets_to_commit(*run.step, *run.actor))
    offsets.push_back({run.naming->real(partition), offset});
  const Call<TxnOffsetCommitResponse> call = [&run, &session, metadata,
                                              offsets](CallOptions options) {
    return send_txn_offset_commit(run.actor->client, session, metadata, offsets,
                                  overrides_of(run, options));
  };
  const auto response = co_await attempt<TxnOffsetCommitResponse>(run, call);
  if (response) note_member_commit(run, group);
}

asio::awaitable<void> end_txn(StepRun& run) {
  TransactionalSession& session = session_of(run);
  const bool decides = run.arguments().text("result") == "commit_or_abort";
  const bool is_commit =
      decides ? !run.actor->has_transaction_failed : run.arguments().text("result") == "commit";
  const int transaction = run.actor->use_transaction();
  const Call<EndTxnResponse> call = [&run, &session, is_commit](CallOptions options) {
    return session.end_txn(is_commit, overrides_of(run, options));
  };
  const auto response = co_await attempt<EndTxnResponse>(run, call);
  if (run.answer.outcome != "NONE") co_return;
  run.actor->added_partitions.clear();
  run.actor->added_groups.clear();
  if (decides)
    run.answer.detail = is_commit ? "commits, because no step of the transaction failed"
                                  : "aborts, because a step of the transaction failed";
  run.deeds.ends.push_back({run.actor->name, transaction, is_commit});
  if (transaction == run.actor->transaction) run.actor->leave_transaction();
  // Before version 5 the response has no identity: it stays the one that was sent.
  client::ProducerIdentity identity = identity_of(run, session);
  if (response->producer_id >= 0) identity = {response->producer_id, response->producer_epoch};
  run.answer.set("producer_id", number_node(identity.id));
  run.answer.set("producer_epoch", number_node(identity.epoch));
}

asio::awaitable<void> add_partitions_to_txn(StepRun& run) {
  const std::vector<TopicPartition> partitions = run.arguments().partitions("partitions");
  co_await add_partitions(run, session_of(run), partitions, true);
}

asio::awaitable<void> add_offsets_to_txn(StepRun& run) {
  const std::string group = run.arguments().text("group").value_or(run.actor->group);
  run.actor->group = group;
  co_await add_offsets(run, session_of(run), group, true);
}

// Remembers a failure for commit_or_abort. A held step may fail after its transaction has ended.
asio::awaitable<void> note_failure_of(asio::awaitable<void> (*action)(StepRun&), StepRun& run) {
  const int transaction = run.actor->transaction;
  co_await action(run);
  if (run.answer.outcome != "NONE" && transaction == run.actor->transaction &&
      run.arguments().boolean("transactional").value_or(true))
    run.actor->has_transaction_failed = true;
}

template <auto Action>
asio::awaitable<void> within_transaction(StepRun& run) {
  return note_failure_of(Action, run);
}

}  // namespace

std::span<const VerbAction> producer_actions() {
  static constexpr std::array actions{
      VerbAction{Verb::init_producer_id, init_producer_id},
      VerbAction{Verb::add_partitions_to_txn, within_transaction<add_partitions_to_txn>},
      VerbAction{Verb::produce, within_transaction<produce>},
      VerbAction{Verb::snapshot, within_transaction<produce>},
      VerbAction{Verb::transform, within_transaction<produce>},
      VerbAction{Verb::add_offsets_to_txn, within_transaction<add_offsets_to_txn>},
      VerbAction{Verb::txn_offset_commit, within_transaction<txn_offset_commit>},
      VerbAction{Verb::end_txn, end_txn},
  };
  return actions;
}

}  // namespace fencepost::scenario
