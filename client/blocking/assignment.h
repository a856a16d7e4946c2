// The partitions that a blocking consumer reads, and their positions. A coroutine for each finds
// its start and waits for its stream. The application's thread then takes the records itself.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "client/blocking/batch_writer.h"
#include "client/blocking/checkpoint.h"
#include "client/blocking/runtime.h"
#include "client/consumer/offset_lister.h"
#include "client/network/event.h"

namespace fencepost::client {

// All calls need the runtime's lock, and none waits.
class Assignment {
 public:
  // Where a partition's position comes from.
  enum class Start { committed, earliest, latest, known };

  // Why a partition cannot be read. It outlasts a seek, which repairs nothing by itself.
  struct Obstacle {
    Instant since;
    Problem problem = {};      // the latest
    bool needs_fetch = false;  // finding the start does not end it
  };

  // Work that stays done: a commit or, without transactions, a poll that gets further.
  struct Progress {
    Instant at{};
    std::optional<Instant> awaited_since = {};  // while there is a backlog
    std::int64_t last_batch = -1;               // its first offset
    std::int64_t left_at = -1;                  // the record in hand of the last loop that was left
    std::int64_t furthest = -1;                 // position
    std::int64_t repeats = 0;  // batches since `at` that got no further than the one before
    bool has_unread = false;   // at the last review
  };

  struct Partition {
    Partition(Fetcher& fetcher, const TopicPartition& id, const asio::any_io_executor& executor)
        : stream(fetcher, id), changed(executor) {}

    PartitionStream stream;
    Event changed;
    std::shared_ptr<Checkpoint> checkpoint = std::make_shared<Checkpoint>();
    Start start = Start::committed;
    Uuid topic_id;            // that the position belongs to; zero: not known yet
    Uuid delivered_topic_id;  // of the last records that the application got
    std::uint64_t moves = 0;  // a lookup that began before the last move is outdated
    std::optional<std::int64_t> out_of_range;  // the position that is being reset
    std::optional<std::int64_t>
        first_end;                   // the start, once it is confirmed that there is no offset
    std::int64_t rewound_end = -1;   // of the records that have to come again
    std::int64_t committed = -1;     // a position that needs no commit
    std::int64_t commit_floor = -1;  // the group may have it, so no automatic commit is lower
    std::optional<CommittedOffset> stored;  // by store_offset()
    Checkpoint::Position batch_start;       // of its records in that batch
    std::uint64_t batch_number = 0;
    std::int64_t reported_end = -1;
    Instant not_before{};             // of the next attempt after a problem
    Instant sought_at{};              // if is_sought
    Failure problem;                  // for the next drain()
    bool is_ready = false;            // the application has to look at it
    bool is_queued = false;           // in ready_, where a move leaves it
    bool is_sought = false;           // the application has asked for this start
    bool needs_confirmation = false;  // this start is due to an unconfirmed coordinator
    bool is_stored_before_seek = false;
    bool is_paused = false;
    bool is_removed = false;

    Progress progress;
    std::optional<Obstacle> obstacle;
    std::int64_t held_at = -1;  // the last position that was behind an open transaction
    Instant held_since{};
  };

  explicit Assignment(Runtime& runtime);

  // A missing topic is no error for a subscription: the group takes its partitions away.
  void add(const std::vector<TopicPartition>& partitions, bool is_subscribed);
  void remove(const std::vector<TopicPartition>& partitions);
  [[nodiscard]] std::vector<TopicPartition> partitions() const;
  [[nodiscard]] bool is_empty() const { return partitions_.empty(); }
  // Null if it is not assigned.
  [[nodiscard]] Partition* find(const TopicPartition& partition) const;

  // The offset and its epoch count only for Start::known.
  static void move(Partition& partition, Start start, std::int64_t offset = -1,
                   std::int32_t leader_epoch = -1);
  // The same for the application, whose offset is for the topic that has the name now. Fails for a
  // consumer in transactions if it goes behind the committed offset without `is_replay`.
  Failure seek(Partition& partition, Start start, std::int64_t offset, bool is_replay);
  static void set_paused(Partition& partition, bool is_paused);
  // Tells the partition's Checkpoint.
  void note_position(Partition& partition) const;
  // A transaction is for all uncommitted records.
  void claim();
  // Sends every partition to its resume position. That asks the group unless the caller, or the
  // producer, knows that the transaction is aborted.
  void rewind(bool is_aborted);
  // Sends partitions back to the records that a loop has left unfinished, with a warning.
  void return_to_unfinished();
  [[nodiscard]] const std::shared_ptr<LoopLog>& loops() const { return loops_; }
  // Whether the application has got records since their last commit or rewind.
  [[nodiscard]] bool has_uncommitted() const;
  // What the group must have so that the next owners of these removed partitions skip nothing.
  [[nodiscard]] std::vector<CommittedOffset> handover_offsets(
      const std::vector<TopicPartition>& revoked) const;
  // Warns once of each partition that has gone without that commit.
  void warn_of_stranded();
  // A partition that has gone with uncommitted records since the last rewind, or whose topic has.
  [[nodiscard]] const std::optional<TopicPartition>& orphaned() const { return orphaned_; }
  // Counts rewinds and losses of the group's session.
  [[nodiscard]] std::uint64_t interruptions() const { return interruptions_; }
  void note_loss() { ++interruptions_; }
  // The event of the first poll after records were rewound; the greatest one until that poll.
  [[nodiscard]] std::uint64_t resumed_at() const { return resumed_at_; }
  void note_poll();
  [[nodiscard]] std::uint64_t last_poll() const { return last_poll_; }

  [[nodiscard]] bool has_news() const { return !ready_.empty() || refusal_; }
  // Takes records of the partitions in turn. A problem is returned only with an empty batch.
  Failure drain(BatchWriter& batch);

  // The known positions, or else the stored offsets: all, or those that have moved since their last
  // commit.
  [[nodiscard]] std::vector<CommittedOffset> positions(bool only_moved);
  // Offsets that cover every delivered record, whatever is stored or being looked up.
  [[nodiscard]] std::vector<CommittedOffset> delivered_positions(bool only_moved);
  // The application has finished the records of its last poll.
  void finish_batch() { ++batch_number_; }
  // Whether the last poll has returned records that are neither finished nor committed.
  [[nodiscard]] bool has_open_batch() const;
  // Lowers the offsets that pass a record which a loop has not finished, or not yet. An explicit
  // commit finishes the record in hand, and any other leaves out an open batch.
  [[nodiscard]] std::vector<CommittedOffset> finished_part(std::vector<CommittedOffset> offsets,
                                                           bool is_explicit) const;
  // Those of positions() that do not move the group backwards, without an unfinished batch.
  [[nodiscard]] std::vector<CommittedOffset> automatic_offsets();
  void note_committing(const CommittedOffset& offset) const;
  // The partitions whose seek_to_beginning() or seek_to_end() has not found its offset.
  [[nodiscard]] std::vector<const Partition*> unfinished_seeks() const;
  void note_committed(const std::vector<CommittedOffset>& offsets);
  void add_to(Statistics& statistics) const;
  // Sets the progress and the backlog.
  void add_to(Health& health);
  // What has kept that partition, or any, from being read for warning_grace.
  [[nodiscard]] Failure lasting_obstacle(const Partition& partition) const;
  [[nodiscard]] Failure lasting_obstacle() const;

 private:
  using Pointer = std::shared_ptr<Partition>;

  // The uncommitted records of a removed partition, which the group's offset may not lead back to.
  struct Stranded {
    CommittedOffset resume;
    std::int64_t group_offset = -1;
    bool is_staged = false;
    bool is_reported = false;
  };

  asio::awaitable<void> watch(Pointer partition);
  asio::awaitable<void> look_up_end(Pointer partition);
  asio::awaitable<void> look_up_committed();
  bool take(PartitionStream& stream, BatchWriter& batch) const;
  void note_taken(Partition& partition, Checkpoint::Position from, BatchWriter& batch,
                  std::size_t first_index);
  void take_committed(const Pointer& partition, const FetchedOffset& fetched, bool is_confirmed);
  void take_poll(const Pointer& partition, const Result<Fetched>& fetched);
  void reset_out_of_range(const Pointer& partition, const Fetched& fetched);
  void make_ready(const Pointer& partition, Failure problem = {});
  // Starts over if the topic has been recreated, and returns whether it has.
  bool follow_topic(Partition& partition);
  void forget_offsets(Partition& partition);
  void warn_of_recreation(const std::string& topic);
  // For a failed Fetch or ListOffsets; nothing if it is to be retried.
  [[nodiscard]] Failure lasting_problem(const char* api, const TopicPartition& id,
                                        const Result<protocol::ErrorCode>& result) const;
  void take_end(const Pointer& partition, std::int64_t offset);

  // In assignment_rewinds.cc.
  void rewind(Partition& partition, bool is_aborted);
  static void go_to(Partition& partition, Checkpoint::Position position);
  void note_departure(Partition& partition);
  void recover_stranded(Partition& partition, std::int64_t group_offset);

  // In assignment_health.cc.
  void note_progress(Partition& partition, Instant time);
  [[nodiscard]] static bool awaits_turn(const Partition& partition);
  void review_progress(Partition& partition);
  void note_obstacle(Partition& partition, Problem problem) const;
  void note_retry(Partition& partition, const char* api,
                  const Result<protocol::ErrorCode>& result) const;
  // Call it before each poll of the stream. Returns that poll's deadline.
  Instant review_health(Partition& partition) const;

  Runtime& runtime_;
  const ReceiverSettings& settings_;
  Fetcher fetcher_;
  OffsetLister lister_;
  GroupMember group_;  // never joins
  std::shared_ptr<LoopLog> loops_ = std::make_shared<LoopLog>(runtime_.monitor());
  std::map<TopicPartition, Pointer> partitions_;
  std::map<std::string, Uuid> topic_ids_;  // kept when the group takes a deleted topic away
  std::deque<Pointer> ready_;
  std::uint64_t interruptions_ = 0;
  std::optional<TopicPartition> orphaned_;
  // Of a seek or a loop, for the next drain(). A program that ignores a refused seek, as in
  // on_assigned, would otherwise take new records for the old ones.
  Failure refusal_;
  std::map<TopicPartition, Stranded> stranded_;
  // Those that ask the group at the next poll, unless they have made more moves than this.
  std::vector<std::pair<Pointer, std::uint64_t>> stuck_;
  std::uint64_t last_poll_ = 0;     // an event
  std::uint64_t batch_number_ = 1;  // all earlier batches are finished
  std::uint64_t resumed_at_ = 0;
  Instant progressed_at_ = runtime_.now();
  bool is_transactional_ = settings_.is_exactly_once;
  bool has_rewound_ = false;
  bool is_subscribed_ = false;
  bool is_looking_up_committed_ = false;
};

}  // namespace fencepost::client
