// An ordered map whose copies share their entries, so that a copy is cheap and differences() finds
// what has changed since without visiting the rest. Copies must stay in one thread.
#pragma once

#include <algorithm>
#include <cstddef>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "protocol/base/check.h"

namespace fencepost::minibroker {

template <class Key, class Value>
class SharedMap {
  using Entry = std::pair<const Key, Value>;
  using Chunk = std::vector<std::shared_ptr<Entry>>;  // sorted, and never empty

 public:
  struct const_iterator {                    // NOLINT(readability-identifier-naming)
    using value_type = Entry;                // NOLINT(readability-identifier-naming)
    using difference_type = std::ptrdiff_t;  // NOLINT(readability-identifier-naming)

    const Entry& operator*() const { return *(**chunk)[index]; }
    const Entry* operator->() const { return &**this; }
    const_iterator& operator++() {
      if (++index == (*chunk)->size()) *this = {chunk + 1, 0};
      return *this;
    }
    const_iterator operator++(int) { return std::exchange(*this, ++const_iterator(*this)); }
    bool operator==(const const_iterator&) const = default;

    const std::shared_ptr<Chunk>* chunk = nullptr;
    std::size_t index = 0;
  };

  [[nodiscard]] const_iterator begin() const { return {chunks_.data(), 0}; }
  [[nodiscard]] const_iterator end() const { return {chunks_.data() + chunks_.size(), 0}; }
  [[nodiscard]] std::size_t size() const { return size_; }

  // Null if there is no such key.
  [[nodiscard]] const Value* find(const Key& key) const {
    if (chunks_.empty()) return nullptr;
    const Chunk& chunk = *chunks_[chunk_of(key)];
    const auto it = place_of(key, chunk);
    return it != chunk.end() && (*it)->first == key ? &(*it)->second : nullptr;
  }
  [[nodiscard]] bool contains(const Key& key) const { return find(key) != nullptr; }
  [[nodiscard]] const Value& at(const Key& key) const {
    const Value* value = find(key);
    FENCEPOST_CHECK(value != nullptr);
    return *value;
  }

  // The value to change, which is added if it is new. It counts as different from now on. The
  // reference is valid until the map is copied.
  Value& operator[](const Key& key) {
    if (chunks_.empty()) chunks_.push_back(std::make_shared<Chunk>());
    const std::size_t index = chunk_of(key);
    Chunk& chunk = own(chunks_[index]);
    const auto it = place_of(key, chunk);
    if (it != chunk.end() && (*it)->first == key) return own(*it).second;
    ++size_;
    Value& value = (*chunk.insert(it, std::make_shared<Entry>(key, Value())))->second;
    if (chunk.size() > chunk_size_max) split(index);
    return value;
  }
  // The same for all values, in order.
  std::vector<std::reference_wrapper<Value>> edit_all() {
    std::vector<std::reference_wrapper<Value>> values;
    for (std::shared_ptr<Chunk>& chunk : chunks_)
      for (std::shared_ptr<Entry>& entry : own(chunk)) values.emplace_back(own(entry).second);
    return values;
  }
  void erase(const Key& key) {
    if (!contains(key)) return;
    const auto at = chunks_.begin() + static_cast<std::ptrdiff_t>(chunk_of(key));
    Chunk& chunk = own(*at);
    chunk.erase(place_of(key, chunk));
    if (chunk.empty()) chunks_.erase(at);
    --size_;
  }

  // The keys that were added, edited or erased between two copies of a map, in order.
  friend std::vector<Key> differences(const SharedMap& one, const SharedMap& other) {
    std::vector<Key> keys;
    for (auto left = one.begin(), right = other.begin();
         left != one.end() || right != other.end();) {
      const bool have_both = left != one.end() && right != other.end();
      if (have_both && *left.chunk == *right.chunk) {
        left = {left.chunk + 1, 0};
        right = {right.chunk + 1, 0};
      } else if (have_both && (&*left == &*right || left->first == right->first)) {
        if (&*left != &*right) keys.push_back(left->first);
        ++left;
        ++right;
      } else {
        const bool is_left = have_both ? left->first < right->first : left != one.end();
        keys.push_back((is_left ? left++ : right++)->first);
      }
    }
    return keys;
  }

 private:
  static constexpr std::size_t chunk_size_max = 128;

  template <class T>
  static T& own(std::shared_ptr<T>& shared) {
    if (shared.use_count() > 1) shared = std::make_shared<T>(*shared);
    return *shared;
  }
  static auto place_of(const Key& key, auto& chunk) {
    return std::ranges::partition_point(chunk, [&](const auto& it) { return it->first < key; });
  }
  [[nodiscard]] std::size_t chunk_of(const Key& key) const {
    const auto is_before = [&](const auto& chunk) { return chunk->back()->first < key; };
    return static_cast<std::size_t>(
        std::partition_point(chunks_.begin(), chunks_.end() - 1, is_before) - chunks_.begin());
  }
  void split(std::size_t index) {
    Chunk& chunk = *chunks_[index];
    auto upper = std::make_shared<Chunk>(chunk.begin() + chunk_size_max / 2, chunk.end());
    chunk.resize(chunk_size_max / 2);
    chunks_.insert(chunks_.begin() + static_cast<std::ptrdiff_t>(index) + 1, std::move(upper));
  }

  std::vector<std::shared_ptr<Chunk>> chunks_;
  std::size_t size_ = 0;
};

}  // namespace fencepost::minibroker
