// The iterator of a Batch. It works like a pointer, and also tells the consumer when a loop ends
// before the batch does, so that the rest is not committed. Programs need none of the names here.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <ranges>
#include <source_location>
#include <string_view>
#include <utility>

namespace fencepost::client {

struct BatchSource;

// One pass over a batch, from the first time that `!=` finds its iterator before the end.
struct BatchPass {
  enum class Ending { complete, early, unknown };

  // Returns null if the consumer no longer cares about this batch.
  static BatchPass* start(const BatchSource& source, bool is_loop);
  // The iterator must not use the pass after this.
  void end(Ending ending);

  bool is_loop = false;       // otherwise it may be a search, which only an exception leaves early
  std::size_t remaining = 0;  // the record in hand, and those after it
  std::int64_t offset = 0;    // of the record in hand
};

// Whether begin() was called by std::ranges::begin(). Nothing else separates std::ranges::any_of(),
// which may stop at any record, from a `for` statement with a `break`.
inline bool is_ranges_call(const std::source_location& caller) {
  struct Probe {
    std::source_location caller;
    constexpr Probe* begin(std::source_location it = std::source_location::current()) {
      caller = it;
      return this;
    }
  };
  constexpr std::source_location ranges = [] {
    Probe probe;
    return std::ranges::begin(probe)->caller;
  }();
  return caller.line() == ranges.line() &&
         std::string_view(caller.file_name()) == ranges.file_name();
}

// Only the object that begin() returns follows a loop. A copy is a plain position. A move, as out
// of std::find_if() or into a view, turns the loop into a search.
template <class Record>
class LoopIterator {
 public:
  using iterator_concept = std::contiguous_iterator_tag;
  using iterator_category = std::random_access_iterator_tag;
  using value_type = Record;
  using difference_type = std::ptrdiff_t;
  using pointer = const Record*;
  using reference = const Record&;

  LoopIterator() = default;
  explicit LoopIterator(pointer at) : at_(at) {}
  LoopIterator(pointer at, pointer end, const BatchSource* source, bool is_loop)
      : at_(at), watch_{end, source, nullptr, is_loop} {}
  LoopIterator(const LoopIterator& other) : at_(other.at_) {}
  LoopIterator(LoopIterator&& other) noexcept : at_(other.at_), watch_(other.hand_over()) {}
  LoopIterator& operator=(LoopIterator other) noexcept {
    end_pass(BatchPass::Ending::unknown);
    at_ = other.at_;
    watch_ = other.hand_over();
    return *this;
  }
  ~LoopIterator() { end_pass(BatchPass::Ending::early); }

  // It also supplies `[]`, and the comparisons and distances between iterators and pointers.
  operator pointer() const { return at_; }
  reference operator*() const { return *at_; }
  pointer operator->() const { return at_; }
  bool operator!=(const LoopIterator& other) const {
    if (watch_.source != nullptr && other.at_ == watch_.end) note_position();
    return at_ != other.at_;
  }

  LoopIterator& operator+=(difference_type count) { return at_ += count, *this; }
  LoopIterator& operator-=(difference_type count) { return *this += -count; }
  LoopIterator& operator++() { return *this += 1; }
  LoopIterator& operator--() { return *this -= 1; }
  LoopIterator operator++(int) { return LoopIterator(at_++); }
  LoopIterator operator--(int) { return LoopIterator(at_--); }
  // As templates, these match every integer better than the pointer's own operators do.
  LoopIterator operator+(std::integral auto count) const { return LoopIterator(at_ + count); }
  LoopIterator operator-(std::integral auto count) const { return LoopIterator(at_ - count); }
  friend LoopIterator operator+(std::integral auto count, const LoopIterator& it) {
    return it + count;
  }

 private:
  struct Watch {
    pointer end = nullptr;
    const BatchSource* source = nullptr;  // null if this is a plain position
    BatchPass* pass = nullptr;
    bool is_loop = false;
  };

  void note_position() const {
    if (at_ == watch_.end) return end_pass(BatchPass::Ending::complete);
    if (watch_.pass == nullptr) watch_.pass = BatchPass::start(*watch_.source, watch_.is_loop);
    if (watch_.pass == nullptr) return end_pass(BatchPass::Ending::unknown);
    watch_.pass->remaining = static_cast<std::size_t>(watch_.end - at_);
    watch_.pass->offset = at_->offset;
  }
  void end_pass(BatchPass::Ending ending) const {
    if (BatchPass* const pass = std::exchange(watch_, {}).pass) pass->end(ending);
  }
  Watch hand_over() {
    watch_.is_loop = false;
    if (watch_.pass != nullptr) watch_.pass->is_loop = false;
    return std::exchange(watch_, {});
  }

  pointer at_ = nullptr;
  mutable Watch watch_;
};

}  // namespace fencepost::client
