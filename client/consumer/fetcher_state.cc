#include "client/consumer/fetcher_state.h"

#include <algorithm>
#include <asio/co_spawn.hpp>
#include <exception>

#include "client/consumer/leader_fetch.h"
#include "client/routing/explained.h"

namespace fencepost::client {

namespace {

// A leader names a follower for as long as that is in sync, even if the consumer cannot reach it.
constexpr Duration unreachable_follower_pause = std::chrono::seconds(30);
constexpr Duration refusing_follower_pause = std::chrono::seconds(1);

asio::awaitable<void> run_leader_fetch(std::shared_ptr<FetcherState> fetcher,
                                       std::pair<Address, int> key) {
  const std::shared_ptr<LeaderFetch> leader = fetcher->leaders.at(key);
  co_await leader->run();
  fetcher->leaders.erase(key);
}

LeaderFetch& leader_fetch_for(const StreamState& stream, const Address& broker) {
  FetcherState& fetcher = *stream.fetcher;
  for (std::pair<Address, int> key(broker, 0);; ++key.second) {
    std::shared_ptr<LeaderFetch>& leader = fetcher.leaders[key];
    if (leader == nullptr) {
      leader = std::make_shared<LeaderFetch>(fetcher, key.first);
      FetcherState::spawn(stream.fetcher, run_leader_fetch(stream.fetcher, key));
    }
    if (!leader->reads(stream.cursor.partition())) return *leader;
  }
}

asio::awaitable<void> attach_to_leader(std::shared_ptr<StreamState> stream,
                                       std::uint64_t detachments) {
  if (stream->detachments != detachments || stream->fetcher->is_stopped) co_return;
  CallOptions lookup;
  lookup.fresh_lookup = stream->needs_fresh_lookup;
  const Result<Leader> found =
      co_await find_current_leader(stream->fetcher->cluster, stream->cursor, lookup);
  if (stream->detachments != detachments || stream->fetcher->is_stopped) co_return;
  if (!found) {
    stream->fail(found.error());
  } else {
    stream->needs_fresh_lookup = false;
    stream->cursor.follow(*found);
    if (stream->cursor.is_truncated())
      stream->fail(stream->cursor.status(protocol::ErrorCode::offset_out_of_range));
    else
      leader_fetch_for(*stream, found->address).attach(*stream);
  }
}

}  // namespace

FetcherState::FetcherState(asio::any_io_executor running_on, ClusterClient& used,
                           FetcherOptions chosen)
    : executor(std::move(running_on)),
      cluster(used),
      options(std::move(chosen)),

      idle(executor) {
  idle.set();
  budget.bytes_max = options.buffered_bytes_max;
  budget.on_release = [this] {
    if (!memory_waiters.empty()) memory_waiters.front()->news.set();
    for (const auto& [key, leader] : leaders) leader->note_free_memory();
  };
}

void FetcherState::spawn(const std::shared_ptr<FetcherState>& fetcher, asio::awaitable<void> task) {
  ++fetcher->running;
  fetcher->idle.reset();
  asio::co_spawn(fetcher->executor, std::move(task), [fetcher](const std::exception_ptr& thrown) {
    if (--fetcher->running == 0) fetcher->idle.set();
    if (thrown) std::rethrow_exception(thrown);
  });
}

void FetcherState::stop() {
  is_stopped = true;
  for (const auto& [key, leader] : leaders) leader->stop();
  for (Event* poll : polls) poll->set();
}

StreamState::StreamState(std::shared_ptr<FetcherState> owner, TopicPartition partition)
    : fetcher(std::move(owner)),
      cursor(std::move(partition)),
      buffer(fetcher->budget, fetcher->cluster.clock(), fetcher->opener),
      news(fetcher->executor) {}

void StreamState::detach(Phase next) {
  if (leader != nullptr) leader->detach(*this);
  leader = nullptr;
  is_on_follower = is_in_session = is_answered = is_deferred = false;
  ++detachments;
  phase = next;
}

void StreamState::suspend() {
  detach(Phase::suspended);
  end_pause();
  buffer.reset(buffer.position(), buffer.leader_epoch());
  failure.reset();
  backoff.reset();
}

void StreamState::end_pause() {
  if (pause) fetcher->paused.erase(*std::exchange(pause, std::nullopt));
}

void FetcherState::evict_paused() {
  while (!paused.empty() && !budget.allows_prefetch()) paused.front()->suspend();
}

void StreamState::locate() {
  detach(Phase::locating);
  if (!fetcher->is_stopped)
    FetcherState::spawn(fetcher, attach_to_leader(shared_from_this(), detachments));
}

void StreamState::redirect(std::int32_t follower) {
  detach(Phase::locating);
  is_on_follower = true;
  const auto known = fetcher->cluster.brokers().find(follower);
  if (known == fetcher->cluster.brokers().end())
    return fail(cursor.status(protocol::ErrorCode::replica_not_available));
  leader_fetch_for(*this, known->second).attach(*this);
}

void StreamState::fail(Result<Fetched> problem) {
  if (const auto& statistics = fetcher->cluster.options().connection.statistics)
    ++statistics->fetch_retries;
  if (is_on_follower) {
    const Duration time = problem.ok() ? refusing_follower_pause : unreachable_follower_pause;
    fetcher->omits_rack_until = std::max(fetcher->omits_rack_until, fetcher->now() + time);
    needs_fresh_lookup = true;
    return locate();
  }
  detach(Phase::failed);
  const Instant now = fetcher->now();
  if (!backoff)
    backoff.emplace(RetryPolicy{.backoff_first = milliseconds(20)}, now, fetcher->cluster.seed());
  retry_at = backoff->next(now);
  // A broker that refuses may not lead any more, or know less than the one that named it.
  needs_fresh_lookup = !problem || protocol::is_retriable(problem->error_code);
  if (problem.ok() ? is_worth_retrying(problem->error_code) : is_retriable(problem.error()))
    fetcher->cluster.warn_if_lasting(
        backoff->begin(), "Fetch",
        "Fetch of " + to_string(cursor.partition()) + " keeps failing, retrying: " +
            (problem.ok() ? explained(problem->error_code) : problem.error().text));
  failure = std::move(problem);
  news.set();
}

}  // namespace fencepost::client
