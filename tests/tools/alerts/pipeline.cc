#include "tests/tools/alerts/pipeline.h"

#include <algorithm>
#include <functional>
#include <vector>

#include "client/consumer/reader.h"
#include "client/routing/response_error.h"

namespace fencepost::tests {

namespace {

template <class Response>
asio::awaitable<bool> succeeds(client::Task<Response> call) {
  const Result<Response> response = co_await std::move(call);
  co_return response.ok() && client::first_error(*response) == protocol::ErrorCode::none;
}

using ProducerStep = std::function<asio::awaitable<bool>(client::ProducerOverrides)>;

asio::awaitable<bool> retry_step(client::Clock& clock, const ProducerStep* step) {
  client::ProducerOverrides overrides;
  for (int attempt = 1; attempt < 20; ++attempt) {
    const bool is_done = co_await (*step)(overrides);
    if (is_done) co_return true;
    overrides.call.fresh_lookup = true;
    co_await clock.sleep_until(clock.now() + attempt * milliseconds(200));
  }
  co_return false;
}

}  // namespace

Pipeline::Pipeline(scenario::World& world, PipelinePlan drawn)
    : plan(drawn),
      world_(world),
      producing_(network_, world.clock(), world.bootstrap()),
      consuming_(network_, world.clock(), world.bootstrap()),
      member_(consuming_, {"g", {"data"}, {}, std::chrono::seconds(30)}),
      other_listener_(consuming_, {"g", {"other"}, {}, std::chrono::seconds(30)}) {}

void Pipeline::note_read(int index, std::int64_t offset) {
  std::int64_t& read_ms = records[index][offset].read_ms;
  if (read_ms < 0) read_ms = to_timestamp(world_.clock().now());
}

asio::awaitable<bool> Pipeline::send(client::TransactionalSession* producer,
                                     const client::ProduceCall* call) {
  const auto response = co_await producer->produce(*call);
  if (!response || client::first_error(*response) != protocol::ErrorCode::none) co_return false;
  const std::int64_t base = response->responses.at(0).partition_responses.at(0).base_offset;
  for (std::int64_t offset = base; offset < base + std::ssize(call->records); ++offset) {
    uncommitted_.push_back(&records[call->partition.partition][offset]);
    uncommitted_.back()->written_ms = to_timestamp(world_.clock().now());
  }
  co_return true;
}

asio::awaitable<bool> Pipeline::write(client::TransactionalSession* producer, int index) {
  protocol::NewRecord record;
  record.value = SharedBytes::copy_of(std::string(plan.record_bytes, 'v'));
  if (plan.has_old_timestamps)
    record.timestamp = to_timestamp(world_.clock().now() - std::chrono::hours(5));
  client::ProduceCall call;
  call.partition = {"data", index};
  call.records.assign(static_cast<std::size_t>(plan.batch_records), record);
  call.base_sequence = producer->reserve_sequence(call.partition, plan.batch_records);
  const ProducerStep attempt = [&](client::ProducerOverrides overrides) {
    call.overrides = overrides;
    return send(producer, &call);
  };
  co_return co_await retry_step(world_.clock(), &attempt);
}

asio::awaitable<bool> Pipeline::run_transaction(client::TransactionalSession* producer) {
  client::Clock& clock = world_.clock();
  const Instant end = clock.now() + plan.commit_interval;
  uncommitted_.clear();
  std::vector<TopicPartition> written(static_cast<std::size_t>(partitions));
  for (int index = 0; TopicPartition & it : written) it = {"data", index++};
  if (rollbacks > 0) {
    aborts = commits % (rollbacks + 1) != 0;
    written = {{"data", aborts ? 1 : 0}};
  }
  const ProducerStep add = [&](client::ProducerOverrides overrides) {
    return succeeds(producer->add_partitions_to_txn(written, overrides));
  };
  bool is_sound = true;
  if (producer->needs_add_partitions()) is_sound = co_await retry_step(clock, &add);
  do {
    for (const TopicPartition& it : written)
      if (is_sound) is_sound = co_await write(producer, it.partition);
    if (!is_sound || producer_fate == ProducerFate::dies) co_return is_sound;
    const Instant next = clock.now() + plan.write_interval;
    co_await clock.sleep_until(ends_transactions ? std::min(end, next) : next);
  } while (clock.now() < end || !ends_transactions);
  const ProducerStep commit = [&](client::ProducerOverrides overrides) {
    return succeeds(producer->end_txn(!aborts, overrides));
  };
  co_return co_await retry_step(clock, &commit);
}

asio::awaitable<int> Pipeline::produce() {
  while (true) {
    const std::string id = plan.changes_id ? "sink-0-" + std::to_string(commits) : "shop";
    client::TransactionalSession producer(producing_, id);
    const ProducerStep init = [&](client::ProducerOverrides overrides) {
      return succeeds(producer.init_producer_id(plan.timeout, overrides));
    };
    bool is_sound = co_await retry_step(world_.clock(), &init);
    while (is_sound) {
      const ProducerFate fate = producer_fate;
      if (fate == ProducerFate::loses_marker) {
        co_await world_.clock().sleep_until(world_.clock().now() + std::chrono::seconds(2));
        minibroker::sim::FaultRule rule;
        rule.action = minibroker::sim::FaultAction::error;
        rule.api_key = protocol::ApiKey::write_txn_markers;
        rule.error = protocol::ErrorCode::unsupported_for_message_format;
        world_.cluster()->faults().add(rule);
      }
      is_sound = co_await run_transaction(&producer);
      for (RecordFate* it : uncommitted_)
        if (is_sound && !aborts && producer_fate != ProducerFate::dies)
          it->committed_ms = to_timestamp(world_.clock().now());
      if (is_sound && fate != ProducerFate::works) co_return commits;
      if (is_sound) ++commits;
      if (plan.changes_id) break;
    }
  }
}

asio::awaitable<void> Pipeline::stay_in_group(client::GroupMember& member) {
  client::MemberOverrides overrides;
  overrides.call.fresh_lookup = true;
  if (consumer_fate == ConsumerFate::rejoins) (void)co_await member.leave_group(overrides);
  if (!member.member_id().empty()) {
    const auto beat = co_await member.heartbeat(overrides);
    if (!beat || beat->error_code == protocol::ErrorCode::none || is_retriable(beat->error_code))
      co_return;
    if (beat->error_code == protocol::ErrorCode::unknown_member_id) member.forget();
  }
  const bool has_joined = co_await succeeds(member.join_group(overrides));
  if (has_joined) (void)co_await member.sync_group(overrides);
}

asio::awaitable<void> Pipeline::send_heartbeat() {
  (void)co_await consuming_.refresh_metadata(consumer_member_.topics);
  const auto beat = co_await consuming_.call_coordinator(
      client::CoordinatorType::group, "g",
      consumer_member_.heartbeat(consuming_, "g", consumer_member_.assignment));
  if (beat.ok() && beat->error_code == protocol::ErrorCode::none)
    consumer_member_.apply(consuming_, *beat);
}

asio::awaitable<bool> Pipeline::commit_offset(int index, std::int64_t offset) {
  std::vector<client::CommittedOffset> offsets;
  offsets.push_back({{"data", index}, offset});
  client::MemberOverrides overrides;
  overrides.call.fresh_lookup = true;
  if (plan.has_consumer_protocol) {
    overrides.member_id = consumer_member_.member_id;
    overrides.generation = consumer_member_.epoch;
  }
  co_return co_await succeeds(member_.offset_commit(offsets, overrides));
}

asio::awaitable<bool> Pipeline::move_offset(int index, std::int64_t offset) {
  member_.forget();
  offsets_[index] = offset;
  co_return co_await commit_offset(index, offset);
}

asio::awaitable<bool> Pipeline::read_and_commit(int index) {
  const TopicPartition partition{"data", index};
  client::FetchOptions options;
  options.max_wait = milliseconds(1);
  options.call.fresh_lookup = true;
  bool is_at_end = false;
  for (std::int64_t position = offsets_[index];;) {
    const auto fetched = co_await client::fetch(consuming_, partition, position, options);
    if (fetched.ok() && fetched->error_code == protocol::ErrorCode::offset_out_of_range)
      if (const auto log = world_.cluster()->partition("data", index, 0))
        offsets_[index] = log->log_start_offset;
    if (!fetched || fetched->error_code != protocol::ErrorCode::none) co_return false;
    for (const protocol::Record& it : fetched->records) note_read(index, it.offset);
    if (!fetched->records.empty()) offsets_[index] = fetched->records.back().offset + 1;
    if (plan.commits_position) offsets_[index] = fetched->position;
    is_at_end =
        fetched->last_stable_offset >= 0 && fetched->position >= fetched->last_stable_offset;
    // A throttled Fetch is empty although records are left, so the caller tries again.
    if (is_at_end || fetched->position == position) break;
    position = fetched->position;
  }
  const bool is_committed =
      co_await commit_offset(index, offsets_[index] - (commits_too_low ? 1 : 0));
  co_return is_committed&& is_at_end;
}

asio::awaitable<int> Pipeline::consume() {
  client::Clock& clock = world_.clock();
  for (Instant due = clock.now(); consumer_fate != ConsumerFate::dies;) {
    client::GroupMember& member =
        consumer_fate == ConsumerFate::leaves_topic ? other_listener_ : member_;
    if (plan.has_consumer_protocol)
      co_await send_heartbeat();
    else if (plan.joins)
      co_await stay_in_group(member);
    // Each start of a restart loop reads the same few records again.
    const std::int64_t back = 2 - to_timestamp(clock.now()) / 23'000 % 3;
    for (int index = 0; index < 2 && consumer_fate == ConsumerFate::rewinds; ++index)
      co_await commit_offset(index, std::max<std::int64_t>(offsets_[index] - back, 0));
    if (consumer_fate == ConsumerFate::works && clock.now() >= due) {
      const bool has_first = co_await read_and_commit(0);
      const bool has_second = co_await read_and_commit(1);
      if (has_first && has_second) {
        due = clock.now() + plan.offsets_interval;
        ++offset_commits;
      }
    }
    co_await clock.sleep_until(clock.now() + std::chrono::seconds(5));
  }
  co_return offset_commits;
}

}  // namespace fencepost::tests
