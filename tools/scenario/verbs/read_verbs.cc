// The verbs that read: offsets, single fetches, whole partitions, and a recovery.
#include <array>

#include "client/consumer/fetch_quota.h"
#include "client/consumer/fetch_session.h"
#include "client/consumer/reader.h"
#include "fencing/recover_snapshots.h"
#include "protocol/base/utf8.h"
#include "tools/scenario/language/records.h"
#include "tools/scenario/traffic/wire_text.h"
#include "tools/scenario/verbs/attempts.h"
#include "tools/scenario/verbs/reader_mistakes.h"
#include "tools/scenario/view/broker_links.h"

namespace fencepost::scenario {

namespace {

using client::CallOptions;
using client::IsolationLevel;
using protocol::ErrorCode;

IsolationLevel isolation_of(const StepRun& run, IsolationLevel otherwise) {
  const auto name = run.arguments().text("isolation");
  if (!name) return otherwise;
  return *name == "read_committed" ? IsolationLevel::read_committed
                                   : IsolationLevel::read_uncommitted;
}

// The offset, or nothing with the reason in the run's answer.
asio::awaitable<std::optional<std::int64_t>> list_offset(StepRun& run,
                                                         const TopicPartition& partition,
                                                         std::int64_t timestamp,
                                                         IsolationLevel isolation) {
  const TopicPartition real = run.naming->real(partition);
  const Call<client::ListedOffset> call = [&run, real, timestamp, isolation](CallOptions options) {
    return client::list_offset(run.actor->client, real, timestamp, isolation, options);
  };
  const auto listed = co_await attempt<client::ListedOffset>(run, call);
  if (run.answer.outcome != "NONE") co_return std::nullopt;
  co_return listed->offset;
}

asio::awaitable<void> list_offsets(StepRun& run) {
  const bool is_earliest = run.arguments().text("at") == "earliest";
  std::int64_t timestamp = is_earliest ? client::earliest_timestamp : client::latest_timestamp;
  if (const auto age = run.arguments().duration("at"))
    timestamp = std::max<std::int64_t>(to_timestamp(run.world->clock().wall_time() - *age), 0);
  const auto offset = co_await list_offset(run, run.arguments().partitions("of").front(), timestamp,
                                           isolation_of(run, IsolationLevel::read_uncommitted));
  if (offset) run.answer.set("offset", number_node(*offset));
}

asio::awaitable<void> watermarks(StepRun& run) {
  const TopicPartition partition = run.arguments().partitions("of").front();
  const auto high = co_await list_offset(run, partition, client::latest_timestamp,
                                         IsolationLevel::read_uncommitted);
  if (!high) co_return;
  const auto stable = co_await list_offset(run, partition, client::latest_timestamp,
                                           IsolationLevel::read_committed);
  if (!stable) co_return;
  run.answer.set("high_watermark", number_node(*high));
  run.answer.set("last_stable_offset", number_node(*stable));
}

// One Fetch, without a session.
struct FetchCall {
  TopicPartition partition;
  std::int64_t offset = 0;
  IsolationLevel isolation = IsolationLevel::read_uncommitted;
  Duration wait_max{};
  std::int32_t bytes_min = 0;
  std::int32_t bytes_max = 1 << 20;
};

client::Task<protocol::FetchResponse> send_fetch(client::ClusterClient& cluster, FetchCall call,
                                                 CallOptions options) {
  constexpr int before_topic_ids = 12;
  Result<std::shared_ptr<client::Connection>> leader =
      co_await cluster.leader_of(call.partition, options);
  if (!leader) co_return leader.error();
  const Uuid id = cluster.topic_id(call.partition.topic);
  if (id == Uuid{})
    options.version_max =
        std::min(options.version_max.value_or(before_topic_ids), before_topic_ids);
  const client::FetchSession::Wanted wanted{
      .topic_id = id, .fetch_offset = call.offset, .partition_max_bytes = call.bytes_max};
  protocol::FetchRequest request = client::sessionless_fetch({{call.partition, wanted}});
  request.isolation_level = static_cast<std::int8_t>(call.isolation);
  request.max_wait_ms = static_cast<std::int32_t>(to_milliseconds(call.wait_max));
  request.min_bytes = call.bytes_min;
  request.max_bytes = call.bytes_max;
  const client::FetchAttempt send = [&] { return (*leader)->call(request, options); };
  co_return co_await client::fetch_past_quota(cluster.clock(), step_retry_time, send);
}

// All data records, whatever became of their transaction.
Node record_list(const SharedBytes& bytes) {
  Node list = list_node({});
  const auto batches = protocol::open_batches(bytes);
  if (!batches) return list;
  for (const protocol::RecordBatchView& batch : *batches) {
    const auto records = batch.records();
    if (batch.header().is_control_batch() || !records) continue;
    for (const protocol::Record& record : *records)
      list.items.push_back(record_node(readable_record(record)));
  }
  return list;
}

FetchCall fetch_call(const StepRun& run, std::int64_t offset, IsolationLevel isolation) {
  FetchCall call;
  call.partition = run.naming->real(run.arguments().partitions("from").front());
  call.offset = offset;
  call.isolation = isolation;
  if (run.offer != nullptr) call.wait_max = milliseconds(prompt_fetch_wait_ms);
  if (const auto bytes = run.arguments().integer("fetch_bytes"))
    call.bytes_max = static_cast<std::int32_t>(*bytes);
  return call;
}

// The partition's part of the answer, or nothing with the reason in the run's answer.
asio::awaitable<std::optional<protocol::FetchResponse::PartitionData>> fetch_once(
    StepRun& run, FetchCall fetch_call) {
  const Call<protocol::FetchResponse> call = [&run, fetch_call](CallOptions options) {
    return send_fetch(run.actor->client, fetch_call, options);
  };
  const auto response = co_await attempt<protocol::FetchResponse>(run, call);
  if (run.answer.outcome != "NONE") co_return std::nullopt;
  for (const auto& topic : response->responses)
    for (const auto& it : topic.partitions) co_return it;
  run.answer = answer_of(Error{ErrorKind::malformed, "the response lists no partition"});
  co_return std::nullopt;
}

asio::awaitable<void> fetch(StepRun& run) {
  const FetchCall call = fetch_call(run, run.arguments().integer("offset").value_or(0),
                                    isolation_of(run, IsolationLevel::read_uncommitted));
  const auto it = co_await fetch_once(run, call);
  if (!it) co_return;
  const std::size_t aborted = it->aborted_transactions ? it->aborted_transactions->size() : 0;
  run.answer.set("records", record_list(it->records.value_or(protocol::Records{}).bytes));
  run.answer.set("aborted", number_node(static_cast<std::int64_t>(aborted)));
  run.answer.set("high_watermark", number_node(it->high_watermark));
  run.answer.set("last_stable_offset", number_node(it->last_stable_offset));
}

std::map<std::string, std::string> last_values_of(const std::vector<KeyValue>& records) {
  std::map<std::string, std::string> state;
  for (const KeyValue& it : records) {
    const std::string key = nullable_text_of(it.key);
    if (it.value)
      state[key] = *it.value;
    else
      state.erase(key);
  }
  return state;
}

// Records and the last value of each key.
void set_records(Answer& answer, const std::vector<KeyValue>& records) {
  Node list = list_node({});
  for (const KeyValue& it : records) list.items.push_back(record_node(it));
  const std::map<std::string, std::string> state = last_values_of(records);
  answer.set("records", std::move(list));
  answer.set("state", map_node({state.begin(), state.end()}));
}

// Polls until the reader thinks that it has everything in front of `end`; false with the reason in
// the run's answer.
asio::awaitable<bool> poll_to_end(StepRun& run, std::int64_t position, std::int64_t end,
                                  ReadFact& fact) {
  constexpr int polls_without_news_max = 10;
  const auto mistake = parse_reader_mistake(run.arguments().text("mistake").value_or(""));
  const IsolationLevel isolation = isolation_of(run, IsolationLevel::read_committed);
  int polls_without_news = 0;
  for (bool is_read = position >= end; !is_read;) {
    FetchCall call = fetch_call(run, position, isolation);
    call.wait_max = milliseconds(500);
    call.bytes_min = 1;
    const auto fetched = co_await fetch_once(run, call);
    if (!fetched) co_return false;
    const Result<Poll> poll = take_poll(*fetched, position, isolation, mistake);
    if (!poll) {
      run.answer = answer_of(poll.error());
      co_return false;
    }
    for (const protocol::Record& record : poll->records)
      if (record.offset < end) fact.records.push_back(readable_record(record));
    is_read = is_finished(*poll, end, mistake);
    const bool is_news = !poll->records.empty() || poll->position != position;
    polls_without_news = is_news ? 0 : polls_without_news + 1;
    position = poll->position;
    run.answer = Answer{};
    if (poll->has_fallen_over) run.answer.outcome = "FALLEN_OVER";
    if (!is_read && polls_without_news == polls_without_news_max) run.answer.outcome = "STALLED";
    if (run.answer.outcome == "STALLED")
      run.answer.detail = "the read makes no progress at offset " + std::to_string(position);
    if (run.answer.outcome != "NONE") co_return false;
  }
  co_return true;
}

asio::awaitable<void> read(StepRun& run) {
  const Arguments& arguments = run.arguments();
  const TopicPartition partition = arguments.partitions("from").front();
  const IsolationLevel isolation = isolation_of(run, IsolationLevel::read_committed);
  const auto start = co_await list_offset(run, partition, client::earliest_timestamp, isolation);
  if (!start) co_return;
  const auto end = co_await list_offset(run, partition, client::latest_timestamp, isolation);
  if (!end) co_return;
  ReadFact fact{.partition = partition,
                .is_committed = isolation == IsolationLevel::read_committed,
                .records = arguments.records("store")};
  const std::int64_t position = std::max(*start, arguments.integer("start").value_or(*start));
  const bool is_read = co_await poll_to_end(run, position, *end, fact);
  if (is_read) set_records(run.answer, fact.records);
  fact.is_whole =
      is_read && position == *start && !arguments.has("store") && !arguments.has("mistake");
  fact.actor = run.actor->name;
  fact.is_in_background = run.is_in_background();
  run.deeds.reads.push_back(std::move(fact));
}

// An actor that has not joined its group assigns partitions to itself.
bool may_consume(const Actor& actor, const TopicPartition& partition) {
  const auto consumer = actor.consumers.find(actor.group);
  if (consumer != actor.consumers.end())
    return std::ranges::count(consumer->second.assignment, partition) != 0;
  const auto member = actor.members.find(actor.group);
  return member == actor.members.end() || member->second->member_id().empty() ||
         std::ranges::count(member->second->assignment(), partition) != 0;
}

// Fetches into the actor's `consumed`, until the visible log ends or `max_records` are there.
asio::awaitable<void> consume_from(StepRun& run, std::int64_t position, ReadFact& fact) {
  const IsolationLevel isolation = isolation_of(run, IsolationLevel::read_committed);
  std::int64_t wanted = run.arguments().integer("max_records").value_or(500);
  wanted = std::min(wanted, run.actor->instance.poll_records.value_or(wanted));
  fact.is_committed = isolation == IsolationLevel::read_committed;
  FetchCall call = fetch_call(run, position, isolation);
  // A few records should not cost a megabyte. The first batch comes whatever its size.
  call.bytes_max = static_cast<std::int32_t>(std::min<std::int64_t>(call.bytes_max, wanted * 1024));
  while (wanted > 0) {
    const auto fetched = co_await fetch_once(run, call);
    if (!fetched) co_return;
    const Result<Poll> poll = take_poll(*fetched, call.offset, isolation, parse_reader_mistake(""));
    if (!poll) {
      run.answer = answer_of(poll.error());
      co_return;
    }
    for (const protocol::Record& record : poll->records) {
      if (wanted-- == 0) break;
      fact.records.push_back(readable_record(record));
      run.actor->consumed->records.push_back(exact_record(record));
      run.actor->consumed->offsets.push_back(record.offset);
      run.actor->consumed->next_offsets[fact.partition] = record.offset + 1;
    }
    const std::int64_t end =
        fact.is_committed ? fetched->last_stable_offset : fetched->high_watermark;
    if (poll->position >= end || poll->position == call.offset) break;
    call.offset = poll->position;
  }
}

asio::awaitable<void> consume(StepRun& run) {
  Actor& actor = *run.actor;
  actor.group = run.arguments().text("group").value_or(actor.group);
  actor.consumed.emplace();
  ReadFact fact;
  fact.partition = run.arguments().partitions("from").front();
  actor.consumed->partition = fact.partition;
  const bool is_latest = run.arguments().text("reset") == "latest";
  const std::int64_t reset = is_latest ? client::latest_timestamp : client::earliest_timestamp;
  const IsolationLevel isolation = is_latest ? isolation_of(run, IsolationLevel::read_committed)
                                             : IsolationLevel::read_uncommitted;
  if (run.step->in_worker || may_consume(actor, run.naming->real(fact.partition))) {
    std::optional<std::int64_t> start =
        run.step->in_worker ? actor.instance.position : run.arguments().integer("start");
    if (!start) start = co_await await_committed_offset(run, fact.partition);
    if (start && *start < 0) start = co_await list_offset(run, fact.partition, reset, isolation);
    actor.consumed->start = start;
    if (start) co_await consume_from(run, *start, fact);
  } else {
    run.answer.detail = to_string(fact.partition) + " is not assigned to " + actor.name;
  }
  if (run.answer.outcome != "NONE") co_return;
  set_records(run.answer, fact.records);
  run.deeds.reads.push_back(std::move(fact));
}

std::int64_t current_high_watermark(const StepRun& run, const TopicPartition& partition) {
  const minibroker::Cluster* cluster = run.world->cluster();
  if (cluster == nullptr) return -1;
  const auto state = cluster->partition(partition.topic, partition.partition);
  return state ? state->high_watermark : -1;
}

// A worker does not wait within the step. If the log is not stable up to the target, the step ends
// and leaves the target in `target`. The worker repeats it when the log is.
void interrupt_wait(std::optional<std::int64_t>& target, fencing::RecoveryOptions& options,
                    ReadFact& fact) {
  if (target) {
    fact.high_watermark = *std::exchange(target, std::nullopt);
    options.bound = fencing::RecoveryBound::last_stable_offset;
    return;
  }
  options.on_progress = [&target, is_start = true](const fencing::RecoveryProgress& it) mutable {
    if (std::exchange(is_start, false) && it.target > it.last_stable_offset) target = it.target;
  };
  options.should_stop = [&target] { return target.has_value(); };
}

// It waits for no transaction, and also loads what is open or aborted.
asio::awaitable<void> recover_uncommitted(StepRun& run, ReadFact fact) {
  const IsolationLevel bound = run.arguments().text("bound") == "last_stable_offset"
                                   ? IsolationLevel::read_committed
                                   : IsolationLevel::read_uncommitted;
  const auto start = co_await list_offset(run, fact.partition, client::earliest_timestamp, bound);
  if (!start) co_return;
  const auto end = co_await list_offset(run, fact.partition, client::latest_timestamp, bound);
  if (!end) co_return;
  const bool is_read = co_await poll_to_end(run, *start, *end, fact);
  if (!is_read) co_return;
  const std::map<std::string, std::string> state = last_values_of(fact.records);
  run.actor->states[fact.partition.partition] = KeyedState::loaded_from(state);
  run.answer.set("state", map_node({state.begin(), state.end()}));
  run.answer.set("records", number_node(std::ssize(fact.records)));
  run.answer.set("target", number_node(*end));
  fact.is_committed = false;
  fact.records.clear();
  for (const auto& [key, value] : state) fact.records.push_back({key, value});
  run.deeds.reads.push_back(std::move(fact));
}

asio::awaitable<void> recover(StepRun& run) {
  const TopicPartition partition = run.arguments().partitions("from").front();
  ReadFact fact{.partition = partition,
                .is_committed = true,
                .is_recovery = true,
                .high_watermark = current_high_watermark(run, partition)};
  fact.actor = run.actor->name;
  if (run.arguments().text("isolation") == "read_uncommitted") {
    co_await recover_uncommitted(run, std::move(fact));
    co_return;
  }
  fencing::RecoveryOptions options;
  if (run.arguments().text("bound") == "last_stable_offset")
    options.bound = fencing::RecoveryBound::last_stable_offset;
  options.stall_timeout = run.arguments().duration("stall_timeout").value_or(options.stall_timeout);
  if (run.step->in_worker) interrupt_wait(run.actor->instance.recovery_target, options, fact);
  const Result<fencing::Recovery> recovery =
      co_await fencing::recover_snapshots(run.actor->client, run.naming->real(partition), options);
  if (!recovery) {
    run.answer = answer_of(recovery.error());
    co_return;
  }
  fact.high_watermark = std::max(fact.high_watermark, recovery->position);
  run.answer = answer_of(ErrorCode::none);
  std::vector<std::pair<std::string, std::string>> state;
  for (const auto& [key, value] : recovery->snapshots) {
    state.emplace_back(key, readable(value.view()));
    fact.records.push_back({key, readable(value.view())});
  }
  run.actor->states[partition.partition] = KeyedState::loaded_from({state.begin(), state.end()});
  run.answer.set("state", map_node(state));
  run.answer.set("records", number_node(recovery->records_read));
  run.answer.set("target", number_node(recovery->target));
  run.deeds.reads.push_back(std::move(fact));
}

}  // namespace

std::span<const VerbAction> read_actions() {
  static constexpr std::array actions{
      VerbAction{Verb::list_offsets, list_offsets},
      VerbAction{Verb::watermarks, watermarks},
      VerbAction{Verb::fetch, fetch},
      VerbAction{Verb::read, read},
      VerbAction{Verb::consume, consume},
      VerbAction{Verb::recover, recover},
  };
  return actions;
}

}  // namespace fencepost::scenario
