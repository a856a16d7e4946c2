// Which input offset may be committed: the newest one whose snapshots are all committed, or in the
// transaction that commits it. A plain value.
#pragma once

#include <compare>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>

namespace fencepost::fencing {

// Where reading the input goes on, and the leader epoch of the record in front of it (-1: not
// known): by that the next owner finds out whether that record is still there, or another is in its
// place (KIP-320). Compared by the offset alone.
struct InputPosition {
  InputPosition(std::int64_t at, std::int32_t epoch = -1) : offset(at), leader_epoch(epoch) {}

  std::int64_t offset;
  std::int32_t leader_epoch;

  friend bool operator==(const InputPosition& a, const InputPosition& b) {
    return a.offset == b.offset;
  }
  friend auto operator<=>(const InputPosition& a, const InputPosition& b) {
    return a.offset <=> b.offset;
  }
};

class OffsetLedger {
 public:
  // `is_committed` false: the group has another offset, or none.
  explicit OffsetLedger(InputPosition assigned, bool is_committed = true)
      : committed_(assigned), is_group_ahead_(!is_committed) {}

  // A write begins; its number, counted from 1.
  std::int64_t begin_write() { return ++last_write_; }
  // Everything below the position is in writes that have begun.
  void advance(InputPosition position);
  // The input has lost what was behind the position, and reading goes on there.
  void rewind(InputPosition position);
  // That write is in the transaction under way. Writes get there in the order of their numbers.
  void include(std::int64_t write, const std::string& key);
  // What this transaction may commit.
  InputPosition committable() const;
  // How the transaction ended: with `position`, or without effect.
  void commit(InputPosition position);
  void abort();

  // What a transaction commits that does not move the offset on.
  InputPosition committed() const { return committed_; }
  // Whether there is another offset to commit than the one that the group has.
  bool has_news() const { return is_group_ahead_ || committable() > committed_; }

 private:
  struct Mark {
    InputPosition position;
    std::int64_t last_write;  // what it covers
  };
  // Of one key. The last one holds its newest state: only that makes up for all of them.
  struct Writes {
    std::int64_t first = 0;
    std::int64_t last = 0;
  };

  InputPosition committed_;
  bool is_group_ahead_ = false;  // it has an offset from before a rewind
  std::int64_t last_write_ = 0;
  std::int64_t included_ = 0;              // every write up to here had its transaction
  std::deque<Mark> marks_;                 // ascending
  std::map<std::string, Writes> missing_;  // by key, those that were not committed
  std::map<std::string, Writes> pending_;  // those in the transaction under way
};

}  // namespace fencepost::fencing
