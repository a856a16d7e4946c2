#include "fencing/processor/state_table.h"

#include <algorithm>
#include <tuple>

namespace fencepost::fencing {

void StateTable::restore(const protocol::Record& snapshot) {
  lookup_key_ = snapshot.key ? snapshot.key->text() : std::string_view();
  if (!snapshot.value) {
    entries_.erase(lookup_key_);
    return;
  }
  Entry& entry = entries_[lookup_key_];
  std::string(snapshot.value->text()).swap(entry.value);  // assignment would keep spare capacity
  entry.is_headerless = !has_source(snapshot);
  has_headerless_ = has_headerless_ || entry.is_headerless;
}

std::optional<std::string> StateTable::adopt_headerless(const SourceInValue& source_in_value,
                                                        bool is_input_recreated) {
  std::optional<std::string> unreadable;
  if (!has_headerless_) return unreadable;
  for (Entries::value_type& item : entries_) {
    Entry& entry = item.second;
    if (!entry.is_headerless) continue;
    const std::optional<SnapshotSource> source =
        source_in_value ? source_in_value(entry.value) : std::nullopt;
    if (!source) {
      if (!unreadable || item.first < *unreadable) unreadable = item.first;
    } else if (is_input_recreated) {
      mark_changed(item);
    } else {
      entry.offset = source->offset;
      entry.leader_epoch = source->leader_epoch;
    }
  }
  return unreadable;
}

void StateTable::clear() {
  mark_flushed();
  entries_.clear();
  has_headerless_ = false;
}

void StateTable::rewind(InputPosition position, bool is_header_ahead) {
  for (Entries::value_type& item : entries_)
    if (item.second.is_headerless && item.second.offset >= position.offset) mark_changed(item);
  if (is_header_ahead) {
    if (entries_.empty()) entries_[""].is_removed = true;
    mark_changed(*std::ranges::min_element(entries_, {}, &Entries::value_type::first));
  }
  for (Entries::value_type* item : changed_) {
    item->second.offset = position.offset - 1;
    item->second.leader_epoch = position.leader_epoch;
  }
}

void StateTable::apply(const Fold& fold, const InputRecord& record) {
  lookup_key_ = record.key;
  auto found = entries_.find(lookup_key_);
  KeyState state;
  if (found != entries_.end()) {
    const Entry& entry = found->second;
    // A record from a later leader replaces a lost one, and is new whatever its offset.
    if (entry.is_headerless && record.offset <= entry.offset &&
        (entry.leader_epoch < 0 || record.leader_epoch <= entry.leader_epoch))
      return;
    if (!entry.is_removed) state = entry.value;
  }
  NewState next = fold(state, record);
  if (next == state) return;
  if (found == entries_.end()) found = entries_.try_emplace(lookup_key_).first;
  mark_changed(*found);
  Entry& entry = found->second;
  changed_bytes_ -= entry.value.size();
  entry.is_removed = !next;
  entry.value = std::move(next).value_or(std::string());
  changed_bytes_ += entry.value.size();
  entry.offset = record.offset;
  entry.leader_epoch = record.leader_epoch;
}

void StateTable::mark_changed(Entries::value_type& item) {
  item.second.is_headerless = false;
  if (std::exchange(item.second.is_changed, true)) return;
  changed_.push_back(&item);
  changed_bytes_ += item.first.size() + item.second.value.size();
}

// In input order, so that the last snapshot in the log names the newest folded record.
std::vector<protocol::NewRecord> StateTable::changes(const Uuid& input_id) {
  std::ranges::sort(changed_, {}, [](const Entries::value_type* it) {
    return std::tie(it->second.offset, it->first);
  });
  const std::string topic_id = to_string(input_id);
  std::vector<protocol::NewRecord> records;
  records.reserve(changed_.size());
  for (const Entries::value_type* item : changed_) {
    const Entry& entry = item->second;
    protocol::NewRecord& record = records.emplace_back();
    record.timestamp = protocol::no_timestamp;
    record.key = SharedBytes::copy_of(item->first);
    if (!entry.is_removed) record.value = SharedBytes::copy_of(entry.value);
    record.headers.push_back(source_header(entry.offset, entry.leader_epoch, topic_id));
  }
  return records;
}

void StateTable::mark_flushed() {
  for (Entries::value_type* item : changed_) {
    item->second.is_changed = false;
    if (item->second.is_removed) entries_.erase(entries_.find(item->first));
  }
  changed_.clear();
  changed_bytes_ = 0;
}

std::map<std::string, std::string> StateTable::copy() const {
  std::map<std::string, std::string> state;
  for (const auto& [key, entry] : entries_)
    if (!entry.is_removed) state.emplace(key, entry.value);
  return state;
}

}  // namespace fencepost::fencing
