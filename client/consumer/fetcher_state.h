// What a Fetcher and its streams share with their coroutines. A stream looks up its leader, joins
// that broker's LeaderFetch, and leaves it at any error. The next poll() starts over.
#pragma once

#include <list>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "client/consumer/fetch_cursor.h"
#include "client/consumer/fetcher.h"
#include "client/consumer/stream_buffer.h"
#include "client/network/event.h"
#include "client/routing/retry.h"

namespace fencepost::client {

class LeaderFetch;

struct FetcherState : std::enable_shared_from_this<FetcherState> {
  FetcherState(asio::any_io_executor running_on, ClusterClient& used, FetcherOptions chosen);

  // Runs a coroutine that shut_down() waits for.
  static void spawn(const std::shared_ptr<FetcherState>& fetcher, asio::awaitable<void> task);
  void stop();
  // Drops the buffers of paused streams for as long as memory is short.
  void evict_paused();
  [[nodiscard]] Instant now() const { return cluster.clock().now(); }

  asio::any_io_executor executor;
  ClusterClient& cluster;
  FetcherOptions options;
  ClusterClient::Lease lease = cluster.lease();
  FetchBudget budget;
  BatchOpener opener{options.run_unlocked};
  BufferPool buffers;
  Instant
      omits_rack_until{};  // after a follower has failed, so that the leaders respond themselves
  // The number is 0, unless several streams read one partition: a session holds it only once.
  std::map<std::pair<Address, int>, std::shared_ptr<LeaderFetch>> leaders;
  std::list<Event*> polls;
  std::list<StreamState*> memory_waiters;  // their polls wait to decompress, oldest first
  std::list<StreamState*> paused;          // with their buffers, oldest first
  std::uint64_t last_turn = 0;
  bool is_stopped = false;
  int running = 0;
  Event idle;  // set while no coroutine runs
};

struct StreamState : std::enable_shared_from_this<StreamState> {
  enum class Phase {
    suspended,
    locating,
    attached,
    failed,  // a poll() after `retry_at` looks up the leader again
  };

  StreamState(std::shared_ptr<FetcherState> owner, TopicPartition partition);

  // Leaves the leader, and ignores all responses to earlier requests.
  void detach(Phase next);
  // Detaches, and drops the buffers.
  void suspend();
  void end_pause();
  // Finds the leader in the background, and attaches to it.
  void locate();
  // Moves to the follower that the leader has named.
  void redirect(std::int32_t follower);
  // Detaches, and keeps the error or error code for poll(). After a follower's error, it returns
  // to the leader instead.
  void fail(Result<Fetched> problem);

  std::shared_ptr<FetcherState> fetcher;
  FetchCursor cursor;  // ahead of the buffer's position by what the buffer holds
  StreamBuffer buffer;
  Event news;
  Phase phase = Phase::suspended;
  std::uint64_t detachments = 0;
  LeaderFetch* leader = nullptr;  // while attached
  bool is_on_follower = false;
  bool is_in_session = false;  // the leader's requests ask for it
  bool is_answered = false;    // a response has covered it since then
  bool is_deferred = false;    // memory is short: fetch nothing before the next poll()
  std::optional<std::list<StreamState*>::iterator> pause;  // its place in FetcherState::paused
  std::uint64_t turn = ++fetcher->last_turn;  // lowest for the least recently served stream
  bool awaits_turn = false;
  bool is_in_turn = false;  // its reader has not finished what was fetched
  bool was_polled = false;
  bool is_polling = false;
  bool is_woken = false;
  bool needs_fresh_lookup = false;
  std::optional<Result<Fetched>> failure;
  std::optional<Backoff> backoff;  // while it keeps failing
  Instant retry_at{};
};

}  // namespace fencepost::client
