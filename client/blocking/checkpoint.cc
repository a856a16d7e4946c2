#include "client/blocking/checkpoint.h"

#include <algorithm>
#include <utility>

namespace fencepost::client {

// A group that has lost its offset does not undo what was committed.
Checkpoint::Position Checkpoint::start_from(Position found) {
  const std::lock_guard lock(mutex_);
  // The way back from a warm-up leads to the offset that the group had then.
  finish_detour();
  const std::int64_t offset = found.offset;
  const bool is_news = !group_ || (offset >= 0 && offset != group_->position.offset);
  if (is_news) group_ = GroupOffset{.position = found, .is_of_assignment = !group_};
  if (state_.staged) group_ = GroupOffset{group_->position, 0, true};
  if (offset >= 0 &&
      (offset == state_.staged || work_.resume.offset == nowhere || (is_news && detours_.empty())))
    follow_group();
  state_.staged.reset();
  return resume();
}

void Checkpoint::follow_group() {
  work_ = {group_->position};
  detours_.clear();
  way_back_.reset();
  seek_.reset();
  outcome_ = Outcome::open;
}

void Checkpoint::note_reset(std::int64_t offset) {
  const std::lock_guard lock(mutex_);
  seek_.reset();
  work_.end = std::min(work_.end, offset);
  if (!work_.is_uncommitted()) work_ = {{offset}};
  if (offset < work_.resume.offset) work_.resume = {offset};
}

void Checkpoint::note_shown(Position shown) {
  const std::lock_guard lock(mutex_);
  if (group_) shown_ = GroupOffset{shown};
  if (!group_) group_ = GroupOffset{.position = shown, .is_of_assignment = true};
}

// A seek to a new offset of the group is the application's own rewind.
void Checkpoint::note_seek(Seek seek) {
  const std::lock_guard lock(mutex_);
  if (seek.target >= 0 && shown_ && seek.target == shown_->position.offset &&
      seek.target != group_->position.offset) {
    group_ = shown_;
    follow_group();
  }
  if (outcome_ == Outcome::refuted && seek.target == group_->position.offset) follow_group();
  if (way_back_ && seek.target < way_back_->target) finish_detour();
  apply(seek_.emplace(seek));
}

void Checkpoint::note_poll(std::uint64_t event) {
  const std::lock_guard lock(mutex_);
  if (way_back_) way_back_->next_poll = std::min(way_back_->next_poll, event);
}

void Checkpoint::note_found(std::int64_t offset) {
  const std::lock_guard lock(mutex_);
  if (!seek_) return;
  seek_->target = offset;
  apply(*seek_);
}

// While records are uncommitted, no seek moves the resume position: their output would be lost.
void Checkpoint::apply(const Seek& seek) {
  if (!work_.is_uncommitted()) {
    const bool is_at_unfound_end = work_.resume.offset < 0 && !detours_.empty();
    if (!is_at_unfound_end) begin_detour(seek.origin);
    if (detour_from(seek.target) == 0U) detours_.clear();
    way_back_.reset();
    work_ = {{seek.target}};
    return;
  }
  if (seek.target < 0) return;
  const std::optional<std::size_t> ended = detour_from(seek.target);
  if (ended && detours_[*ended].left.is_uncommitted()) {
    const Position lookup = work_.resume;
    work_ = detours_[*ended].left;
    if (*ended > 0) work_.lookup = lookup;
    detours_.resize(*ended);
  } else if (seek.target < work_.resume.offset) {
    begin_detour(seek.origin);
  } else if (way_back_ ? ended && !detour_from(way_back_->target) : ended || !group_) {
    way_back_ = seek;
  }
  if (seek.target >= work_.end) return;
  work_.end = seek.target;
  work_.is_handed_back = true;
}

// A consumer that never commits may seek without end, so it keeps its oldest and newest detours.
void Checkpoint::begin_detour(std::int64_t origin) {
  constexpr std::size_t detours_max = 16;
  if (detours_.size() == detours_max) detours_.erase(detours_.begin() + detours_max / 2);
  detours_.push_back({work_, origin});
}

std::optional<std::size_t> Checkpoint::detour_from(std::int64_t target) const {
  if (target < 0 || detours_.empty()) return std::nullopt;
  std::optional<std::size_t> found;
  if (group_ && target == group_->position.offset) found = 0;
  for (std::size_t i = 0; i < detours_.size(); ++i) {
    const Work& left = detours_[i].left;
    const std::int64_t resume = left.resume.offset;
    if (target < resume || target > std::max(resume, detours_[i].origin)) continue;
    if (left.is_uncommitted()) return i;
    if (!found && (target == resume || resume >= left.end)) found = i;
  }
  return found;
}

// The records of the detour were only looked at.
void Checkpoint::finish_detour() {
  const std::optional<std::size_t> ended = detour_from(way_back_ ? way_back_->target : nowhere);
  if (!ended) return;
  work_.resume = {way_back_->target};
  work_.lookup = {};
  if (work_.end <= work_.resume.offset) work_ = {work_.resume};
  detours_.resize(*ended);
  way_back_.reset();
  if (seek_ && !work_.is_uncommitted()) apply(*seek_);
}

// Retention may delete a gap, so the resume position does not stay before it.
void Checkpoint::pass_gap(Position position) {
  if (!work_.is_uncommitted() && work_.resume.offset >= work_.end &&
      position.offset > work_.resume.offset)
    work_.resume = position;
}

void Checkpoint::note_position(Position position, Instant now) {
  const std::lock_guard lock(mutex_);
  pass_gap(position);
  if (seek_) seek_->target = position.offset;
  worked_at_ = now;
}

void Checkpoint::note_delivery(Position first, std::int64_t end, std::uint64_t poll, Instant now) {
  const std::lock_guard lock(mutex_);
  pass_gap(first);
  const bool is_lower = seek_ && first.offset < work_.resume.offset;
  if (is_lower) work_.resume = first;
  // A program that has chosen its start, and goes on polling, may process every range it seeks to.
  if (work_.lookup.offset >= 0 && work_.lookup.offset < work_.resume.offset)
    work_.resume = work_.lookup;
  seek_.reset();
  if (is_lower || !work_.is_uncommitted()) work_.stored_end = first.offset;
  if (!work_.is_uncommitted()) work_.first_poll = poll;
  work_.end = end;
  work_.is_handed_back = false;
  worked_at_ = now;
}

void Checkpoint::note_stored(std::int64_t offset) {
  const std::lock_guard lock(mutex_);
  work_.stored_end = std::max(work_.stored_end, offset);
  for (Detour& it : detours_) it.left.stored_end = std::max(it.left.stored_end, offset);
}

Checkpoint::Position Checkpoint::rewind(std::uint64_t last_poll) {
  const std::lock_guard lock(mutex_);
  if (outcome_ == Outcome::refuted) {
    follow_group();
    return work_.resume;
  }
  if (way_back_ && way_back_->event > last_poll) way_back_.reset();
  for (Detour& it : detours_)
    if (it.left.is_uncommitted()) it = {{it.left.resume}, nowhere, it.is_claimed};
  while (!detours_.empty() && detours_.back().left.resume.offset == work_.resume.offset)
    detours_.pop_back();
  work_ = {work_.resume};
  seek_.reset();
  const bool is_aborted =
      std::exchange(outcome_, Outcome::open) == Outcome::aborted && !state_.staged;
  const bool needs_group =
      !group_ && (detours_.empty() || !detours_.back().is_claimed || way_back_);
  return is_aborted && !needs_group ? resume() : Position();
}

void Checkpoint::distrust_group_offset() {
  const std::lock_guard lock(mutex_);
  if (group_) group_->event = 0;
}

// A seek that no transaction has claimed gives way to the group's offset.
Checkpoint::Position Checkpoint::resume() {
  finish_detour();
  way_back_.reset();
  if (group_ && group_->position.offset >= 0) {
    for (; detours_.size() > 1 && !detours_.back().is_claimed; detours_.pop_back())
      work_ = {detours_.back().left.resume};
    if (!detours_.empty() && !detours_.back().is_claimed) follow_group();
  }
  if (!detours_.empty()) seek_ = Seek{work_.resume.offset};
  return work_.resume;
}

std::optional<std::int64_t> Checkpoint::lagging_group_offset() const {
  const std::lock_guard lock(mutex_);
  if (!group_ || (group_->event == 0 && !group_->is_of_assignment) || !detours_.empty() ||
      outcome_ == Outcome::refuted || group_->position.offset >= work_.resume.offset)
    return std::nullopt;
  return group_->position.offset;
}

// Until the application polls after the way back, it can only be processing the detour.
void Checkpoint::claim(std::uint64_t begin, std::uint64_t first_output, std::uint64_t last_poll) {
  const std::lock_guard lock(mutex_);
  state_.is_claimed = state_.was_claimed = true;
  if (way_back_ && way_back_->event > begin) way_back_.reset();
  if (way_back_ && begin < first_output && first_output < way_back_->next_poll) way_back_.reset();
  if (way_back_ && way_back_->event <= last_poll) finish_detour();
  // A rewind that still waits for the group has given up its unclaimed seeks.
  if (!seek_ && !work_.is_uncommitted()) return;
  for (Detour& it : detours_) it.is_claimed = true;
}

bool Checkpoint::needs_check(std::uint64_t fence) const {
  const std::lock_guard lock(mutex_);
  return outcome_ == Outcome::refuted ||
         (group_ && group_->event <= fence &&
          (detours_.empty() || detours_.front().left.is_uncommitted() ||
           group_->follows_unknown_commit));
}

bool Checkpoint::check(Position actual, std::uint64_t event) {
  const std::lock_guard lock(mutex_);
  const bool has_moved = actual.offset >= 0 && actual.offset != group_->position.offset;
  group_ = GroupOffset{has_moved ? actual : group_->position, event};
  if (has_moved) outcome_ = Outcome::refuted;
  return outcome_ != Outcome::refuted;
}

void Checkpoint::stage(std::optional<std::int64_t> offset) {
  const std::lock_guard lock(mutex_);
  state_.staged = offset;
}

void Checkpoint::note_abort() {
  const std::lock_guard lock(mutex_);
  if (outcome_ == Outcome::open) outcome_ = Outcome::aborted;
}

// A seek that the committed offset does not include still stands.
void Checkpoint::note_commit(Position position, std::optional<std::uint64_t> fence) {
  const std::lock_guard lock(mutex_);
  if (!group_ || group_->position.offset != position.offset) state_.advanced_at = worked_at_;
  if (!group_) group_ = GroupOffset();
  group_->position = position;
  group_->follows_unknown_commit = false;
  if (fence) group_->event = std::max(group_->event, *fence + 1);
  state_.is_claimed = false;
  outcome_ = Outcome::open;
  if (fence) state_.staged.reset();
  shown_.reset();
  detours_.clear();
  way_back_.reset();
  work_.resume = position;
  work_.lookup = {};
  if (position.offset >= work_.end) work_.first_poll = 0;
  if (!seek_) return;
  seek_->origin = position.offset;
  if (seek_->target != position.offset) apply(*seek_);
}

bool Checkpoint::awaits_commit() const {
  const std::lock_guard lock(mutex_);
  const bool has_only_reread =
      way_back_ && work_.end <= way_back_->target && detour_from(way_back_->target);
  return work_.is_uncommitted() && !has_only_reread;
}

Checkpoint::State Checkpoint::state() const {
  const std::lock_guard lock(mutex_);
  return state_;
}

}  // namespace fencepost::client
