// The reading side of a partition: the next record, the position of the fold, and what is known
// about the input that waits beyond it.
#pragma once

#include <optional>
#include <vector>

#include "fencing/partition/task_services.h"
#include "fencing/stages/waiting_records.h"

namespace fencepost::fencing {

// Everything that it is given must outlive it.
class PartitionInput {
 public:
  PartitionInput(const PartitionTaskOptions& options, TaskServices& services,
                 const StateTable& table);

  void expect_topic(const Uuid& topic_id) {
    stream_.expect_topic(topic_id);
    earlier_.expect_topic(topic_id);
  }
  void seek(InputPosition position);
  // As seek(), to a position that was reached since then; has_moved_since_seek() ignores it.
  void return_to(InputPosition position);
  // Fetches nothing until the next seek().
  void suspend();
  // Fetches no further until the next poll(), and leaves its memory to other partitions.
  void pause() {
    stream_.pause();
    is_paused_ = true;
  }
  void wake() {
    stream_.wake();
    earlier_.wake();
  }
  // As PartitionStream::poll().
  client::Task<client::Fetched> poll(Instant deadline);
  // Polls once for the records that `waiting` wants, and passes them on. The position stays.
  client::Task<client::Fetched> reread(WaitingRecords& waiting, Instant deadline);
  // Asks the leader, for a partition whose records are not being fetched.
  asio::awaitable<void> refresh_high_watermark();

  // Takes further records of the last poll from the stream, if all that were taken are folded.
  void refill();

  // A worker may call these two, and position().
  // The first record that is not folded yet; nullptr when refill() or poll() is needed.
  const protocol::Record* peek();
  // That record is folded.
  void advance();

  // Whether the last poll may have more records.
  [[nodiscard]] bool has_records() const { return has_records_; }
  // The table holds all input below it.
  [[nodiscard]] InputPosition position() const { return position_; }
  [[nodiscard]] bool has_moved_since_seek() const { return position_ != sought_; }
  // -1 until it is known.
  [[nodiscard]] std::int64_t high_watermark() const;
  // Whether a recent Fetch has found nothing more to read. An open transaction may hide records.
  [[nodiscard]] bool is_at_stable_end() const { return stream_.is_caught_up(); }
  [[nodiscard]] WallTimes wall_times();
  // Of the leaders that the last poll() and the last reread() have asked.
  [[nodiscard]] std::int32_t polled_epoch() const { return stream_.leader().epoch; }
  [[nodiscard]] std::int32_t reread_epoch() const { return earlier_.leader().epoch; }

 private:
  // Copies of the next records, because only the executor's thread may use the stream.
  struct Group {
    ByteArena arena;
    std::vector<PackedRecord> records;
    std::vector<InputPosition> places;  // the offset and leader epoch of each
    std::size_t next = 0;
    bool is_next_unpacked = false;
    std::optional<InputPosition> end;  // of the last poll, if these are its last records
  };

  ProcessorCounters& counters_;
  client::ClusterClient& cluster_;
  const StateTable& table_;
  client::PartitionStream stream_;
  client::PartitionStream earlier_;  // for reread()
  bool is_earlier_placed_ = false;
  Group group_;
  protocol::Record record_;  // reused
  bool has_records_ = false;
  bool is_paused_ = false;
  bool has_stray_offset_ = false;  // a response has ended before one of its own records
  InputPosition position_ = 0;
  InputPosition sought_ = 0;
  std::int64_t listed_high_watermark_ = -1;
  std::optional<Instant> quiet_since_;  // nothing if a record has come since wall_times()
};

}  // namespace fencepost::fencing
