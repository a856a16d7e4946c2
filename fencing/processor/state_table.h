// The state of one partition in memory, and which keys have changed since the last flush.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "fencing/offset_ledger.h"
#include "fencing/processor.h"

namespace fencepost::fencing {

class StateTable {
 public:
  StateTable() = default;
  StateTable(const StateTable&) = delete;
  StateTable& operator=(const StateTable&) = delete;

  // Applies one recovered snapshot or tombstone.
  void restore(const protocol::Record& snapshot);
  // Ends a recovery. A snapshot without the source header may be ahead of the committed offset, so
  // its position is read from its value; after the input was recreated, it is rewritten instead.
  // Returns the first key whose value `source_in_value` cannot read.
  std::optional<std::string> adopt_headerless(const SourceInValue& source_in_value,
                                              bool is_input_recreated);
  void clear();
  // The input continues at an earlier position. Rewrites the snapshots that would make an owner
  // skip the records from there on: headerless ones and, if the newest header is ahead, any one
  // key.
  void rewind(InputPosition position, bool is_header_ahead);

  // Folds one record. An exception from the fold leaves the table unchanged.
  void apply(const Fold& fold, const InputRecord& record);
  // One snapshot or tombstone for each changed key, in input order.
  std::vector<protocol::NewRecord> changes(const Uuid& input_id);
  void mark_flushed();

  [[nodiscard]] std::size_t changed_keys() const { return changed_.size(); }
  [[nodiscard]] std::size_t changed_bytes() const { return changed_bytes_; }
  // Includes removed keys until they are flushed.
  [[nodiscard]] std::size_t size() const { return entries_.size(); }
  [[nodiscard]] std::map<std::string, std::string> copy() const;

 private:
  struct Entry {
    std::string value;
    // Of the last record that changed it; known when it is changed or headerless.
    std::int64_t offset = -1;
    std::int32_t leader_epoch = -1;
    bool is_changed = false;
    bool is_removed = false;
    bool is_headerless = false;
  };
  using Entries = std::unordered_map<std::string, Entry>;

  void mark_changed(Entries::value_type& item);

  Entries entries_;
  std::vector<Entries::value_type*> changed_;
  std::size_t changed_bytes_ = 0;
  bool has_headerless_ = false;
  std::string lookup_key_;  // reused, so that a lookup does not allocate
};

}  // namespace fencepost::fencing
