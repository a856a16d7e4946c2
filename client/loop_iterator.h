// The iterator of a Batch. It works like a pointer, and also tells the consumer when a loop ends
// before the batch does, so that the rest is not committed. Programs need none of the names here.
#pragma once

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <source_location>
#include <utility>

namespace fencepost::client {

struct BatchSource;

// One pass over a batch, from the first record that its iterator gives out.
struct BatchPass {
  // Returns null if the consumer no longer cares about this batch.
  static BatchPass* start(const BatchSource& source, bool is_loop);
  // The iterator must not use the pass after this.
  void end(bool is_early);

  bool is_loop = false;     // otherwise it may be a search, which only an exception leaves early
  std::size_t index = 0;    // of the record in hand
  std::int64_t offset = 0;  // likewise
};

// A range-based `for` calls begin() and end() from one place in the source. Nothing else separates
// it from a search such as std::ranges::any_of(), which may stop at any record. Only the object
// that begin() returns follows a pass, or the one that it is moved to; a copy is a plain position.
template <class Record>
class LoopIterator {
 public:
  // NOLINTBEGIN(readability-identifier-naming): the standard library requires these names.
  using iterator_concept = std::contiguous_iterator_tag;
  using iterator_category = std::random_access_iterator_tag;
  using value_type = Record;
  using difference_type = std::ptrdiff_t;
  using pointer = const Record*;
  using reference = const Record&;
  // NOLINTEND(readability-identifier-naming)

  LoopIterator() = default;
  explicit LoopIterator(pointer at) : at_(at) {}
  LoopIterator(pointer at, const BatchSource* source, std::source_location caller)
      : at_(at), watch_{source, at, std::uint64_t{caller.line()} << 32 | caller.column()} {}
  LoopIterator(const LoopIterator& other) : at_(other.at_) {}
  LoopIterator(LoopIterator&& other) noexcept : at_(other.at_), watch_(other.hand_over()) {}
  LoopIterator& operator=(LoopIterator other) noexcept {
    end_pass(false);
    at_ = other.at_;
    watch_ = other.hand_over();
    return *this;
  }
  ~LoopIterator() { end_pass(true); }

  // It also supplies `[]`, and the comparisons and distances between iterators and pointers.
  operator pointer() const { return at_; }
  reference operator*() const {
    if (watch_.source != nullptr) note_record();
    return *at_;
  }
  pointer operator->() const { return at_; }
  bool operator!=(const LoopIterator& other) const {
    if (watch_.source != nullptr) {
      watch_.is_loop = watch_.place != 0 && watch_.place == other.watch_.place;
      if (at_ == other.at_) end_pass(false);
    }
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
    const BatchSource* source = nullptr;  // null if this is a plain position
    pointer first = nullptr;
    std::uint64_t place = 0;  // the line and column of the call that made it
    BatchPass* pass = nullptr;
    bool is_loop = false;
  };

  void note_record() const {
    if (watch_.pass == nullptr) watch_.pass = BatchPass::start(*watch_.source, watch_.is_loop);
    if (watch_.pass == nullptr) return end_pass(false);
    watch_.pass->index = static_cast<std::size_t>(at_ - watch_.first);
    watch_.pass->offset = at_->offset;
  }
  void end_pass(bool is_early) const {
    if (BatchPass* const pass = std::exchange(watch_, {}).pass) pass->end(is_early);
  }
  // A macro's arguments share their place too, but a `for` never moves its iterator.
  Watch hand_over() {
    if (watch_.pass != nullptr) watch_.pass->is_loop = false;
    const Watch old = std::exchange(watch_, {});
    return {.source = old.source, .first = old.first, .pass = old.pass};
  }

  pointer at_ = nullptr;
  mutable Watch watch_;
};

}  // namespace fencepost::client
