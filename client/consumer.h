// A blocking consumer. Its I/O thread fetches ahead, and heartbeats while the application works.
// Partitions come and go only inside the application's own calls.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "client/admin.h"
#include "client/client_options.h"
#include "client/consumer_group_metadata.h"
#include "client/group/group_metadata.h"
#include "client/health.h"
#include "client/records.h"
#include "client/statistics.h"
#include "client/status.h"

namespace fencepost::client {

class BoundConsumer;

// The callbacks run inside poll(), subscribe(), assign() and close(), and may make any call but
// these and incremental_assign() or incremental_unassign(), which return fix. The group waits for
// them. An exception passes through to the caller, and the rebalance goes on. A commit() without
// offsets includes the last batch only if the callback runs inside poll() or close().
struct RebalanceListener {
  using Callback = std::function<void(const std::vector<TopicPartition>&)>;
  Callback on_assigned = {};  // before their first record; the place for seek()
  Callback on_revoked = {};   // while they are still assigned; the place for commit()
  Callback on_lost = {};      // another member may have them already, so a commit would fail
};

// Runs once for its commit, under the same rules as a rebalance callback.
using CommitCallback = std::function<void(const Status&, const std::vector<CommittedOffset>&)>;

// Only one thread at a time may use a consumer, except for wake(), store_offset(), statistics(),
// health() and admin().
class Consumer {
 public:
  // Reads the settings. It connects after subscribe() or assign().
  explicit Consumer(const ClientOptions& options);
  // Closes the consumer, and passes an error to on_warning. Unlike close(), it does not commit the
  // last batch, which may be unfinished, and a transaction in its on_revoked cannot either.
  ~Consumer();
  Consumer(Consumer&&) noexcept;
  Consumer& operator=(Consumer&&) noexcept;

  // Gives up all partitions, and joins group.id for these topics; for none, it only leaves.
  // A name that begins with '^' is an RE2 pattern, which is matched against the start of every
  // topic's name each metadata.max.age.ms. Internal topics never match.
  Status subscribe(const std::vector<std::string>& topics, RebalanceListener listener = {});
  // Gives up all partitions, and reads these without joining a group. They start at the committed
  // offsets of group.id, if it is set, or else as auto.offset.reset says.
  Status assign(const std::vector<TopicPartition>& partitions);
  // Add to or take from such an assignment, and leave its other partitions as they are. Error fix,
  // without a change, after subscribe() or if a partition is already assigned, or is not.
  Status incremental_assign(const std::vector<TopicPartition>& partitions);
  Status incremental_unassign(const std::vector<TopicPartition>& partitions);
  [[nodiscard]] std::vector<TopicPartition> assignment() const;

  // Replaces the batch with up to max.poll.records records. It is empty after the timeout, wake()
  // or an error. Failures that may pass are retried, with warnings. Errors: fix for one partition,
  // which fails again until it is corrected, sought or paused; fix without a subscription or an
  // assignment, or while an ACL is missing; close if the group has refused this member for another
  // reason. Call it at least every max.poll.interval.ms, or the group moves the partitions.
  // The call says that the previous batch is processed, so enable.auto.commit may commit that,
  // apart from the records that a loop has left unfinished, which come again. It returns fix
  // once after a refused seek, and after a second `break` at the same record.
  Status poll(Batch& batch, std::chrono::milliseconds timeout);
  // Makes the current or the next poll() return now. Thread-safe, but not for a signal handler.
  void wake();
  // Gives a descriptor that is readable while poll() has work, or is due. Wait for it, and then
  // poll with a timeout of 0. The consumer owns it: neither read nor close it. Error retry if the
  // process has no descriptor left.
  Status descriptor(int& readable);

  // Commits the position of every assigned partition, or these offsets, each of which is that of
  // the next record to read. The position of a seek counts at once; a partition that is still
  // looking up where to start is left out. A position stops at the records that a loop has left
  // unfinished, or after the record in hand of a running loop; an offset beyond that gives fix.
  // Waits up to default.api.timeout.ms.
  // Errors: poll, retry, fix. A partition that does not exist gives fix after 2 s, one whose topic
  // was recreated at once, and the offsets of the others may be committed.
  Status commit();
  Status commit(const std::vector<CommittedOffset>& offsets);
  // The same without waiting, also for a seek. Commits take effect in the order of their calls, and
  // those that wait share one request. A revocation and close() wait for them. Without a callback,
  // a failure is a warning. If the call itself fails, nothing is committed and the callback never
  // runs.
  Status commit_async(CommitCallback on_commit = {});
  Status commit_async(const std::vector<CommittedOffset>& offsets, CommitCallback on_commit = {});
  // With enable.auto.offset.store=false: marks the record, or all before the offset, as processed.
  // Automatic commits and those without offsets then take the last stored offset instead of the
  // position. An automatic commit never moves the group backwards, except after a seek or an
  // offset reset. Error poll if the partition is not assigned.
  Status store_offset(const ConsumedRecord& record);
  Status store_offset(const TopicPartition& partition, std::int64_t offset);
  // Reads the group's offset for a partition; -1 if it has none. Errors: retry, fix.
  Status committed(const TopicPartition& partition, std::int64_t& offset);

  // The arguments of Producer::send_offsets(): the offsets that commit() would commit, and this
  // member. Take both after the poll() whose records are in the transaction, and before the next.
  // Inside a loop, the positions include the whole batch.
  [[nodiscard]] std::vector<CommittedOffset> positions();
  [[nodiscard]] ConsumerGroupMetadata group_metadata() const;
  // Sends every partition back to its last commit, or else to where it started. Call it after an
  // aborted transaction; at other times it looks up the group's offsets. It does not wait; poll()
  // delivers those records again. A replay, or a seek whose records a transaction has taken,
  // stands.
  Status rewind();

  // The offset of the next record; nothing if the partition is not assigned or is being looked up.
  [[nodiscard]] std::optional<std::int64_t> position(const TopicPartition& partition) const;
  // These take effect before the next poll(). Error fix if the partition is not assigned. A pause
  // ends when its partition is revoked. A consumer in transactions cannot seek behind its committed
  // offset, or a later start that it has sought: the seek and the next poll() return fix, or the
  // commit if that offset was not known.
  Status seek(const TopicPartition& partition, std::int64_t offset);
  Status seek_to_beginning(const TopicPartition& partition);
  Status seek_to_end(const TopicPartition& partition);
  // A seek that may go behind the committed offset, to process old records again. The next commit
  // moves the group back. If the offset has been deleted, it continues at the oldest record.
  Status replay(const TopicPartition& partition, std::int64_t offset);
  Status pause(const TopicPartition& partition);
  Status resume(const TopicPartition& partition);

  // Gives up all partitions, commits every finished record if enable.auto.commit is on, leaves the
  // group, and ends the I/O thread. Later calls return close. It fails if the group has removed the
  // member before that commit.
  Status close(std::chrono::milliseconds timeout = std::chrono::seconds(30));

  [[nodiscard]] Statistics statistics() const;
  // Returns at once. While it is called regularly, the client stays in touch with every broker.
  [[nodiscard]] Health health() const;
  // It uses this client's connections, and must not outlive it.
  [[nodiscard]] Admin admin() const;

 private:
  friend class Producer;
  BoundConsumer bind();

  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace fencepost::client
