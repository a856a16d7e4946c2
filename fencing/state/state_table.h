// The state of one partition in memory, with its checksum and its timers. Changes since the last
// flush keep what they replaced, so that they can be rolled back. While the changes of one flush
// are sealed, those of the next one collect on top of them.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "fencing/offset_ledger.h"
#include "fencing/packed/packed_record.h"
#include "fencing/processor.h"

namespace fencepost::fencing {

class StateTable {
  struct Entry;

 public:
  static constexpr std::int64_t no_timer = 0;

  // A key as the table has it; valid until the table changes.
  struct Slot {
    std::string_view key;
    std::uint64_t key_hash = 0;
    Entry* entry = nullptr;
    KeyState state = std::nullopt;
    std::int64_t timer_ms = no_timer;
  };

  StateTable();
  ~StateTable();
  StateTable(const StateTable&) = delete;
  StateTable& operator=(const StateTable&) = delete;

  // Applies one recovered snapshot or tombstone. No key may be changed.
  void restore(const protocol::Record& snapshot);
  // The same for a long run of snapshots, and faster: it applies them in groups, whose cache misses
  // overlap. Until finish_restore(), the table may lack the last ones.
  void queue_restore(const protocol::Record& snapshot);
  void finish_restore();
  // Ends a recovery. A snapshot without the source header may be ahead of the committed offset, so
  // its position is read from its value; after the input was recreated, it is rewritten instead.
  // Returns the first key whose value `source_in_value` cannot read, unless there is a `fallback`:
  // such a key is then rewritten with that source.
  std::optional<std::string> adopt_headerless(const SourceInValue& source_in_value,
                                              bool is_input_recreated,
                                              std::optional<InputPosition> fallback = std::nullopt);
  [[nodiscard]] bool has_headerless() const { return !headerless_.empty(); }
  [[nodiscard]] bool is_headerless(std::string_view key) const { return headerless_.contains(key); }
  // Whether a headerless value was restored after the last record of a Processor.
  [[nodiscard]] bool ends_headerless() const { return ends_headerless_; }
  void clear();
  // The input continues at an earlier position. Rewrites the snapshots that would make an owner
  // skip the records from there on: headerless ones and, if the newest header is ahead, any one
  // key.
  void rewind(InputPosition position, bool is_header_ahead);

  [[nodiscard]] Slot find(std::string_view key) const;
  // The live key with the smallest snapshot among a sample of 64. The table must have a live key.
  [[nodiscard]] Slot find_small() const;
  // Up to that many live keys; valid until the table changes.
  [[nodiscard]] std::vector<std::string_view> sample_keys(std::size_t count) const;
  // Starts loading the entries of the first 64 keys into the cache, so that their misses overlap.
  void prefetch(std::span<const PackedRecord> records) const;
  // Of the key, its state and its timer.
  static std::uint64_t checksum(const Slot& slot);
  // Whether the key's snapshot is headerless and includes this record already.
  [[nodiscard]] bool includes(const Slot& slot, const InputRecord& record) const;
  // Stores a state and its timer. `source` is the last input record that is folded with it.
  void put(const Slot& slot, NewState state, std::int64_t timer_ms, InputPosition source);
  // Folds one record. An exception from the fold leaves the table unchanged.
  void apply(const Fold& fold, const InputRecord& record);

  // One snapshot or tombstone for each changed key, in input order.
  std::vector<PackedRecord> changes(const Uuid& input_id, ByteArena& arena) const;
  // Sets the changes aside while they are committed. Until unseal() or mark_sealed_flushed(),
  // changes(), roll_back() and the sizes below concern later changes only.
  void seal();
  // Rolls the later changes back, and makes the sealed ones the changes again.
  void unseal();
  void mark_sealed_flushed();
  // Nothing may be sealed.
  void mark_flushed();
  // Returns to the state of the last seal, flush or recovery.
  void roll_back();

  // INT64_MAX without a timer.
  [[nodiscard]] std::int64_t next_timer_ms() const {
    return timers_.empty() ? INT64_MAX : timers_.begin()->first;
  }
  [[nodiscard]] Slot next_timer() const { return find(timers_.begin()->second); }
  // Includes the changes.
  [[nodiscard]] const StateDigest& digest() const { return digest_; }
  // The highest among the snapshots restored since clear().
  [[nodiscard]] std::int64_t restored_flush_number() const { return restored_flush_number_; }
  // Of the last snapshot with a time that was restored since clear().
  [[nodiscard]] const PartitionTime& restored_time() const { return restored_time_; }
  [[nodiscard]] std::size_t changed_keys() const { return changes_.list.size(); }
  [[nodiscard]] std::size_t changed_bytes() const { return changes_.bytes; }
  // What it takes to roll the changes back.
  [[nodiscard]] std::size_t undo_bytes() const {
    return changes_.replaced_bytes + changed_keys() * sizeof(Change);
  }
  // An estimate of the memory of all keys, states and timers.
  [[nodiscard]] std::size_t memory_bytes() const;
  // The source of the last change.
  [[nodiscard]] InputPosition newest_change() const { return changes_.newest; }
  // Includes removed keys until they are flushed.
  [[nodiscard]] std::size_t size() const;
  [[nodiscard]] std::map<std::string, std::string> copy() const;

 private:
  class Entries;
  struct Change {
    Entry* entry = nullptr;
    InputPosition source = -1;
    NewState flushed_state = std::nullopt;
    std::int64_t flushed_timer_ms = no_timer;
    bool is_removal = false;
    std::uint64_t earlier = 0;  // the number of the entry's change before this one
  };
  struct Changes {
    std::vector<Change> list;
    std::size_t bytes = 0;
    std::size_t replaced_bytes = 0;
    InputPosition newest = -1;
  };

  struct Restored {
    std::string key;
    std::string value;
    std::uint64_t key_hash = 0;
    std::int64_t timer_ms = no_timer;
    bool is_tombstone = false;
    bool has_source = false;
  };

  [[nodiscard]] bool is_flushed(const Entry& entry) const;
  void apply_queued();
  void apply_restored(const Restored& snapshot);
  void count_in(const Entry& entry, std::uint64_t key_hash);
  void count_out(const Entry& entry, std::uint64_t key_hash);
  void set_timer(Entry& entry, std::int64_t timer_ms);
  void write(const Slot& slot, NewState state, std::int64_t timer_ms, InputPosition source);
  void rewrite(std::string_view key, InputPosition source);

  std::unique_ptr<Entries> entries_;
  Changes changes_;
  Changes sealed_;
  // Changes are numbered, so that a flush need not visit their entries. The sealed ones end here.
  std::uint64_t first_change_ = 1;
  StateDigest digest_;
  std::size_t live_bytes_ = 0;                                    // of keys and states
  std::set<std::pair<std::int64_t, std::string_view>> timers_;    // the keys are those of entries
  std::map<std::string, InputPosition, std::less<>> headerless_;  // with their last record
  bool ends_headerless_ = false;
  std::int64_t restored_flush_number_ = 0;
  PartitionTime restored_time_;
  std::vector<Restored> queue_;  // reused; the first queued_ are waiting
  std::size_t queued_ = 0;
};

}  // namespace fencepost::fencing
