// Entries have fixed addresses, and a flat hash set finds them. Only find_small() and
// sample_keys() depend on the order of that set.
#include "fencing/state/state_table.h"

#include <tsl/robin_set.h>
#include <xxhash.h>
#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include "protocol/base/check.h"
#include "protocol/base/text.h"

namespace fencepost::fencing {

struct StateTable::Entry {
  std::string key;
  std::string value = {};
  std::int64_t timer_ms = no_timer;
  std::uint64_t change = 0;  // the number of its last change
  bool is_removed = true;
};

namespace {

constexpr std::size_t restore_group_size = 64;
constexpr std::size_t changes_prefetched = 8;
constexpr std::size_t queued_bytes_max = 1024;  // a larger snapshot ends its group

std::uint64_t hash_of_key(std::string_view key) {
  return XXH3_64bits(key.data(), key.size());
}

std::uint64_t checksum_of(std::uint64_t key_hash, std::string_view state, std::int64_t timer_ms) {
  return XXH3_64bits_withSeed(state.data(), state.size(),
                              key_hash + static_cast<std::uint64_t>(timer_ms));
}

// Assignment would keep the capacity of the old state, and a move any spare capacity of the new
// one.
void replace_state(std::string& stored, NewState state) {
  if (!state) return std::string().swap(stored);
  if (state->capacity() > 2 * state->size() + sizeof(std::string)) state->shrink_to_fit();
  stored.swap(*state);
}

std::int64_t number_in(const protocol::RecordHeader& header) {
  const std::int64_t number =
      header.value ? parse_number<std::int64_t>(header.value->text()).value_or(0) : 0;
  return std::clamp<std::int64_t>(number, 0, INT64_MAX - 1);
}

}  // namespace

class StateTable::Entries {
 public:
  static std::string_view key_of(std::string_view key) { return key; }
  static std::string_view key_of(const std::unique_ptr<Entry>& entry) { return entry->key; }
  struct Hash {
    std::size_t operator()(const auto& it) const { return narrow(hash_of_key(key_of(it))); }
  };
  struct AnyKey {};
  struct Equal {
    using is_transparent = void;  // NOLINT(readability-identifier-naming): the standard's name

    bool operator()(const std::unique_ptr<Entry>&, AnyKey) const { return true; }
    bool operator()(const auto& one, const auto& other) const {
      return key_of(one) == key_of(other);
    }
  };
  using Set = tsl::robin_set<std::unique_ptr<Entry>, Hash, Equal,
                             std::allocator<std::unique_ptr<Entry>>, /*StoreHash=*/true>;

  Entries() { set_.max_load_factor(0.75F); }

  [[nodiscard]] Entry* find(std::string_view key, std::uint64_t key_hash) const {
    const auto found = set_.find(key, narrow(key_hash));
    return found == set_.end() ? nullptr : found->get();
  }
  // The set stores the hashes, so this reads no entry, and the processor does not wait for one.
  void prefetch(std::uint64_t key_hash) const {
    const auto found = set_.find(AnyKey(), narrow(key_hash));
    if (found == set_.end()) return;
    asm volatile("");  // GCC drops the call of a function that only prefetches
    __builtin_prefetch(found->get());
    __builtin_prefetch(&(*found)->is_removed);
  }
  Entry& add(std::string_view key) {
    return **set_.insert(std::make_unique<Entry>(Entry{std::string(key)})).first;
  }
  void erase(const Entry& entry) { set_.erase(std::string_view(entry.key)); }
  void shrink() {
    if (set_.size() < set_.bucket_count() / 16) set_.rehash(4 * set_.size());
  }
  [[nodiscard]] const Set& all() const { return set_; }

 private:
  static std::size_t narrow(std::uint64_t hash) { return static_cast<std::uint32_t>(hash); }

  Set set_;
};

StateTable::StateTable() : entries_(std::make_unique<Entries>()) {}

StateTable::~StateTable() = default;

void StateTable::count_in(const Entry& entry, std::uint64_t key_hash) {
  if (entry.is_removed) return;
  ++digest_.keys;
  live_bytes_ += entry.key.size() + entry.value.size();
  digest_.checksum += checksum_of(key_hash, entry.value, entry.timer_ms);
}

void StateTable::count_out(const Entry& entry, std::uint64_t key_hash) {
  if (entry.is_removed) return;
  --digest_.keys;
  live_bytes_ -= entry.key.size() + entry.value.size();
  digest_.checksum -= checksum_of(key_hash, entry.value, entry.timer_ms);
}

void StateTable::set_timer(Entry& entry, std::int64_t timer_ms) {
  if (entry.timer_ms == timer_ms) return;
  // Most timers are set to the latest time and removed as the earliest, which needs no search.
  if (entry.timer_ms != no_timer && timers_.begin()->second.data() == entry.key.data())
    timers_.erase(timers_.begin());
  else if (entry.timer_ms != no_timer)
    timers_.erase({entry.timer_ms, entry.key});
  if (timer_ms != no_timer) timers_.emplace_hint(timers_.end(), timer_ms, entry.key);
  entry.timer_ms = timer_ms;
}

void StateTable::restore(const protocol::Record& snapshot) {
  queue_restore(snapshot);
  finish_restore();
}

void StateTable::queue_restore(const protocol::Record& snapshot) {
  if (queued_ == queue_.size()) queue_.emplace_back();
  Restored& next = queue_[queued_++];
  next.key = snapshot.key ? snapshot.key->text() : std::string_view();
  next.value = snapshot.value ? snapshot.value->text() : std::string_view();
  next.key_hash = hash_of_key(next.key);
  next.timer_ms = no_timer;
  next.is_tombstone = !snapshot.value || next.key == position_key;  // only its headers count
  next.has_source = false;
  bool has_copy = false;
  for (const protocol::RecordHeader& header : snapshot.headers) {
    if (header.key == source_header_name)
      next.has_source = true;
    else if (header.key == timer_header_name)
      next.timer_ms = number_in(header);
    else if (header.key == flush_header_name)
      restored_flush_number_ = std::max(restored_flush_number_, number_in(header));
    else if (header.key == time_header_name && header.value)
      restored_time_ = PartitionTime::parse(header.value->text());
    else if (header.key == position_header_name)
      has_copy = true;
  }
  ends_headerless_ = !next.has_source && !has_copy && (ends_headerless_ || !next.is_tombstone);
  if (queued_ == restore_group_size || next.key.size() + next.value.size() > queued_bytes_max)
    apply_queued();
}

void StateTable::finish_restore() {
  apply_queued();
  queue_.clear();
  entries_->shrink();
}

void StateTable::apply_queued() {
  const std::span<const Restored> group(queue_.data(), std::exchange(queued_, 0));
  for (const Restored& snapshot : group) entries_->prefetch(snapshot.key_hash);
  for (const Restored& snapshot : group) apply_restored(snapshot);
}

void StateTable::apply_restored(const Restored& snapshot) {
  Entry* const found = entries_->find(snapshot.key, snapshot.key_hash);
  if (!headerless_.empty()) headerless_.erase(snapshot.key);
  if (found == nullptr && snapshot.is_tombstone) return;
  Entry& entry = found != nullptr ? *found : entries_->add(snapshot.key);
  count_out(entry, snapshot.key_hash);
  set_timer(entry, snapshot.is_tombstone ? no_timer : snapshot.timer_ms);
  if (snapshot.is_tombstone) return entries_->erase(entry);
  if (snapshot.value.size() == entry.value.size())
    std::ranges::copy(snapshot.value, entry.value.begin());
  else
    std::string(snapshot.value).swap(entry.value);  // assignment would keep spare capacity
  entry.is_removed = false;
  count_in(entry, snapshot.key_hash);
  if (!snapshot.has_source) headerless_.emplace(snapshot.key, -1);
}

std::optional<std::string> StateTable::adopt_headerless(const SourceInValue& source_in_value,
                                                        bool is_input_recreated,
                                                        std::optional<InputPosition> fallback) {
  for (auto& [key, position] : headerless_) {
    const std::optional<SnapshotSource> source =
        source_in_value ? source_in_value(find(key).state.value_or("")) : std::nullopt;
    if (!source && !fallback) return key;
    if (!source) {
      rewrite(key, *fallback);
      continue;
    }
    position = InputPosition(source->offset, source->leader_epoch);
    if (is_input_recreated) rewrite(key, -1);
  }
  return std::nullopt;
}

void StateTable::clear() {
  queued_ = 0;
  changes_ = {};
  sealed_ = {};
  timers_.clear();
  headerless_.clear();
  ends_headerless_ = false;
  entries_ = std::make_unique<Entries>();
  digest_ = {};
  live_bytes_ = 0;
  restored_flush_number_ = 0;
  restored_time_ = {};
}

void StateTable::rewind(InputPosition position, bool is_header_ahead) {
  const InputPosition source(position.offset - 1, position.leader_epoch);
  for (const auto& [key, last] : headerless_)
    if (last >= position) rewrite(key, source);
  if (is_header_ahead) {
    const Entries::Set& all = entries_->all();
    const auto first = std::min_element(
        all.begin(), all.end(), [](const auto& a, const auto& b) { return a->key < b->key; });
    rewrite(first == all.end() ? std::string_view() : (*first)->key, source);
  }
  for (Change& change : changes_.list) change.source = changes_.newest = source;
}

void StateTable::rewrite(std::string_view key, InputPosition source) {
  const Slot slot = find(key);
  write(slot, NewState(slot.state), slot.timer_ms, source);
}

StateTable::Slot StateTable::find(std::string_view key) const {
  Slot slot{key, hash_of_key(key)};
  slot.entry = entries_->find(key, slot.key_hash);
  if (slot.entry == nullptr || slot.entry->is_removed) return slot;
  slot.state = slot.entry->value;
  slot.timer_ms = slot.entry->timer_ms;
  return slot;
}

StateTable::Slot StateTable::find_small() const {
  const auto bytes_of = [](const Entry& entry) { return entry.key.size() + entry.value.size(); };
  const Entry* smallest = nullptr;
  int samples_left = 64;
  for (const std::unique_ptr<Entry>& entry : entries_->all()) {
    if (entry->is_removed) continue;
    if (smallest == nullptr || bytes_of(*entry) < bytes_of(*smallest)) smallest = entry.get();
    if (--samples_left == 0) break;
  }
  CHECK(smallest != nullptr);
  return find(smallest->key);
}

std::vector<std::string_view> StateTable::sample_keys(std::size_t count) const {
  std::vector<std::string_view> keys;
  for (const std::unique_ptr<Entry>& entry : entries_->all()) {
    if (keys.size() == count) break;
    if (!entry->is_removed) keys.emplace_back(entry->key);
  }
  return keys;
}

void StateTable::prefetch(std::span<const PackedRecord> records) const {
  std::array<std::uint64_t, restore_group_size> hashes{};
  const std::size_t count = std::min(records.size(), hashes.size());
  for (std::size_t i = 0; i < count; ++i) hashes[i] = hash_of_key(records[i].key().value_or(""));
  for (std::size_t i = 0; i < count; ++i) entries_->prefetch(hashes[i]);
}

bool StateTable::is_flushed(const Entry& entry) const {
  return entry.change < first_change_ - sealed_.list.size();
}

std::uint64_t StateTable::checksum(const Slot& slot) {
  return slot.state ? checksum_of(slot.key_hash, *slot.state, slot.timer_ms) : slot.key_hash;
}

bool StateTable::includes(const Slot& slot, const InputRecord& record) const {
  if (headerless_.empty() || slot.entry == nullptr || !is_flushed(*slot.entry)) return false;
  const auto found = headerless_.find(slot.key);
  if (found == headerless_.end()) return false;
  // A record from a later leader replaces a lost one, and is new whatever its offset.
  const InputPosition& last = found->second;
  return record.offset <= last.offset &&
         (last.leader_epoch < 0 || record.leader_epoch <= last.leader_epoch);
}

void StateTable::put(const Slot& slot, NewState state, std::int64_t timer_ms,
                     InputPosition source) {
  if (!state) timer_ms = no_timer;
  if (state != slot.state || timer_ms != slot.timer_ms)
    write(slot, std::move(state), timer_ms, source);
}

void StateTable::write(const Slot& slot, NewState state, std::int64_t timer_ms,
                       InputPosition source) {
  Entry& entry = slot.entry != nullptr ? *slot.entry : entries_->add(slot.key);
  count_out(entry, slot.key_hash);
  if (entry.change < first_change_) {
    Change& change = changes_.list.emplace_back();
    change.entry = &entry;
    change.earlier = std::exchange(entry.change, first_change_ + changes_.list.size() - 1);
    changes_.replaced_bytes += entry.value.size();
    if (!entry.is_removed) change.flushed_state = std::move(entry.value);
    change.flushed_timer_ms = entry.timer_ms;
    changes_.bytes += entry.key.size();
  } else {
    changes_.bytes -= entry.value.size();
  }
  Change& change = changes_.list[entry.change - first_change_];
  change.source = changes_.newest = source;
  change.is_removal = entry.is_removed = !state;
  replace_state(entry.value, std::move(state));
  changes_.bytes += entry.value.size();
  set_timer(entry, timer_ms);
  count_in(entry, slot.key_hash);
}

void StateTable::apply(const Fold& fold, const InputRecord& record) {
  const Slot slot = find(record.key);
  if (includes(slot, record)) return;
  put(slot, fold(slot.state, record), slot.timer_ms, {record.offset, record.leader_epoch});
}

// In input order, so that the last snapshot in the log names the newest folded record.
std::vector<PackedRecord> StateTable::changes(const Uuid& input_id, ByteArena& arena) const {
  const std::vector<Change>& list = changes_.list;
  std::vector<std::pair<std::int64_t, std::size_t>> order;
  order.reserve(list.size());
  for (const Change& change : list) order.emplace_back(change.source.offset, order.size());
  if (!std::ranges::is_sorted(order)) std::ranges::sort(order);
  const std::string topic_id = to_string(input_id);
  std::vector<PackedRecord> records;
  records.reserve(list.size() + 1);  // the caller may add the input position
  std::array<protocol::RecordHeader, 2> headers{
      {{std::string(source_header_name), {}}, {std::string(timer_header_name), {}}}};
  std::string source;
  std::string timer;
  for (const auto& [offset, index] : order) {
    if (const std::size_t later = records.size() + changes_prefetched; later < order.size()) {
      __builtin_prefetch(list[order[later].second].entry);
      __builtin_prefetch(&list[order[later].second].entry->is_removed);
    }
    const Entry& entry = *list[index].entry;
    const bool has_timer = entry.timer_ms != no_timer;
    format_source(source, offset, list[index].source.leader_epoch, topic_id);
    protocol::borrow_text(headers[0].value, source);
    if (has_timer) protocol::borrow_text(headers[1].value, timer = std::to_string(entry.timer_ms));
    records.emplace_back(arena, protocol::no_timestamp, entry.key,
                         entry.is_removed ? KeyState() : entry.value,
                         std::span(headers.data(), has_timer ? 2 : 1));
  }
  return records;
}

void StateTable::seal() {
  CHECK(sealed_.list.empty());
  first_change_ += changes_.list.size();
  std::swap(changes_, sealed_);
  changes_.list.reserve(sealed_.list.size());
}

void StateTable::unseal() {
  roll_back();
  std::swap(changes_, sealed_);
  first_change_ -= changes_.list.size();
}

void StateTable::mark_sealed_flushed() {
  for (const Change& change : sealed_.list) {
    if (!headerless_.empty()) headerless_.erase(change.entry->key);
    if (change.is_removal && change.entry->change < first_change_) entries_->erase(*change.entry);
  }
  sealed_ = {};
  if (changes_.list.empty()) changes_ = {};  // an idle partition keeps no reserve
  entries_->shrink();
}

void StateTable::mark_flushed() {
  seal();
  mark_sealed_flushed();
}

void StateTable::roll_back() {
  for (Change& change : changes_.list) {
    Entry& entry = *change.entry;
    const std::uint64_t key_hash = hash_of_key(entry.key);
    count_out(entry, key_hash);
    entry.change = change.earlier;
    entry.is_removed = !change.flushed_state;
    replace_state(entry.value, std::move(change.flushed_state));
    set_timer(entry, change.flushed_timer_ms);
    count_in(entry, key_hash);
    if (entry.is_removed && is_flushed(entry)) entries_->erase(entry);
  }
  changes_ = {};
}

std::size_t StateTable::memory_bytes() const {
  constexpr std::size_t entry_overhead_bytes = 40;  // the allocator's, and a share of the set
  constexpr std::size_t timer_bytes = 64;
  return live_bytes_ + size() * (sizeof(Entry) + entry_overhead_bytes) +
         timers_.size() * timer_bytes;
}

std::size_t StateTable::size() const {
  return entries_->all().size();
}

std::map<std::string, std::string> StateTable::copy() const {
  std::map<std::string, std::string> state;
  for (const std::unique_ptr<Entry>& entry : entries_->all())
    if (!entry->is_removed) state.emplace(entry->key, entry->value);
  return state;
}

}  // namespace fencepost::fencing
