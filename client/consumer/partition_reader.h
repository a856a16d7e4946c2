// Reading on in one partition: what fetch() of reader.h does once, with a fetch session (KIP-227),
// and with a check, at every change of leader, that what was read is still there (KIP-320).
#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "client/consumer/fetch_cursor.h"
#include "client/consumer/fetch_session.h"
#include "client/consumer/reader.h"
#include "client/routing/cluster_client.h"

namespace fencepost::client {

// One coroutine at a time. The cluster client must outlive the reader.
class PartitionReader {
 public:
  // FetchOptions::call: with own_connection the reader keeps one for itself, so that an answer that
  // is waited for holds up nobody else.
  PartitionReader(ClusterClient& cluster, TopicPartition partition, FetchOptions options = {});

  // Where to read on. `leader_epoch`: of the record in front of it, as a committed offset tells;
  // -1 when it is not known, and there is nothing to check until something was read.
  void seek(std::int64_t offset, std::int32_t leader_epoch = -1);
  // Names the topic that the position belongs to. A topic with another id counts as recreated. With
  // the same id, a leader older than the position's epoch is known to be stale, and is not read.
  void expect_topic(const Uuid& topic_id) { cursor_.expect_topic(topic_id); }
  // Replaces FetchOptions::max_wait for later polls.
  void set_max_wait(Duration max_wait) { options_.max_wait = max_wait; }

  // What is there from position() on, waiting for it as FetchOptions say; moves the position behind
  // it. An error code leaves the position, and after one that asks for it the next poll looks the
  // leader up again. Of an answer without news, the watermarks are those of the answer before.
  // OFFSET_OUT_OF_RANGE with a truncation: what was read is not what the log holds, or the topic
  // was made anew; so until seek(). A throttled response without data has no news.
  // Errors: malformed; those of a call.
  Task<Fetched> poll();

  // Ends the session at the broker, which would keep its slot for two minutes. Never needed.
  asio::awaitable<void> close();

  const TopicPartition& partition() const { return cursor_.partition(); }
  std::int64_t position() const { return cursor_.position(); }
  // Of the last record that was read; -1 when not known. Belongs into the offset's commit.
  std::int32_t leader_epoch() const { return cursor_.leader_epoch(); }

 private:
  Task<void> connect();
  Task<protocol::ErrorCode> validate();
  Task<protocol::FetchResponse> ask();
  Result<Fetched> read(const protocol::FetchResponse& response);
  Fetched status(protocol::ErrorCode code);

  ClusterClient& cluster_;
  FetchCursor cursor_;
  FetchOptions options_;
  std::shared_ptr<Connection> connection_;
  FetchSession session_;
  bool asks_again_ = false;  // who leads
};

}  // namespace fencepost::client
