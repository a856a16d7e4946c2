#include "client/blocking/checkpoint.h"

#include <algorithm>
#include <utility>

namespace fencepost::client {

// A group that has lost its offset does not undo what was committed.
Checkpoint::Position Checkpoint::start_from(Position found) {
  const std::lock_guard lock(mutex_);
  const std::int64_t offset = found.offset;
  const bool is_news = !group_ || (offset >= 0 && offset != group_->position.offset);
  if (is_news) group_ = GroupOffset{.position = found, .is_of_assignment = !group_};
  if (state_.staged) group_ = GroupOffset{group_->position, 0, true};
  if (offset >= 0 &&
      (offset == state_.staged || work_.resume.offset == nowhere || (is_news && !is_sought_)))
    follow_group();
  state_.staged.reset();
  return resume();
}

void Checkpoint::follow_group() {
  work_ = {group_->position};
  is_sought_ = false;
  origin_ = {};
  seek_ = replay_ = {};
  skipped_end_ = -1;
  outcome_ = Outcome::open;
}

void Checkpoint::note_reset(std::int64_t offset, bool skips) {
  const std::lock_guard lock(mutex_);
  if (skips) skipped_end_ = offset;
  if (offset < group_offset()) replay_ = offset;  // the log has lost its end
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

std::optional<std::int64_t> Checkpoint::commit_after(std::int64_t offset) const {
  const std::int64_t committed = std::max(group_offset(), skipped_end_);
  if (offset >= std::min(committed, replay_.value_or(committed))) return std::nullopt;
  return committed;
}

bool Checkpoint::is_way_back(std::int64_t target) const {
  return target >= 0 &&
         (target == group_offset() || (shown_ && target == shown_->position.offset) ||
          (origin_ && target == origin_->resume.offset));
}

std::optional<std::int64_t> Checkpoint::passed_commit(std::int64_t target) const {
  const std::lock_guard lock(mutex_);
  return is_way_back(target) ? std::nullopt : commit_after(target);
}

std::optional<std::int64_t> Checkpoint::passed_commit() const {
  const std::lock_guard lock(mutex_);
  return is_sought_ && work_.resume.offset >= 0 ? commit_after(work_.resume.offset) : std::nullopt;
}

// A seek to a new offset of the group is the application's own rewind.
void Checkpoint::note_seek(std::int64_t target, bool is_replay) {
  const std::lock_guard lock(mutex_);
  if (target >= 0 && shown_ && target == shown_->position.offset && target != group_offset()) {
    group_ = shown_;
    follow_group();
  }
  if (outcome_ == Outcome::refuted && target == group_offset()) follow_group();
  if (is_way_back(target)) skipped_end_ = std::min(skipped_end_, target);
  apply(target);
  if (!is_replay) return;
  replay_ = std::min(target, replay_.value_or(target));
  origin_.reset();
}

void Checkpoint::note_found(std::int64_t offset) {
  const std::lock_guard lock(mutex_);
  if (!seek_) return;
  if (!work_.has_polled) work_.resume = {offset};
  apply(offset);
}

// Between a poll and its commit, no seek raises the resume position: output could be lost.
void Checkpoint::apply(std::int64_t target) {
  seek_ = target;
  if (work_.has_polled && target < 0) return;
  if (work_.has_polled ? target < work_.resume.offset : target != work_.resume.offset) {
    if (!origin_) origin_ = Origin{work_.resume, is_sought_};
    is_sought_ = true;
    work_.resume = {target};
  }
  if (group_offset() >= 0 && work_.resume.offset == group_offset()) {
    is_sought_ = false;
    origin_.reset();
  }
  if (!work_.has_polled) work_ = {work_.resume};
  if (is_sought_) skipped_end_ = std::max(skipped_end_, work_.resume.offset);
  if (target >= work_.end) return;
  work_.end = target;
  work_.is_handed_back = true;
}

// Retention may delete a gap, so the resume position does not stay before it.
void Checkpoint::pass_gap(Position position) {
  if (!work_.has_polled && work_.resume.offset >= work_.end &&
      position.offset > work_.resume.offset)
    work_.resume = position;
}

void Checkpoint::note_position(Position position, Instant now) {
  const std::lock_guard lock(mutex_);
  pass_gap(position);
  if (seek_) seek_ = position.offset;
  worked_at_ = now;
}

void Checkpoint::note_delivery(Delivery delivery, std::int32_t leader_epoch, Instant now) {
  const std::lock_guard lock(mutex_);
  pass_gap({delivery.first, leader_epoch});
  seek_.reset();
  if (!work_.is_uncommitted()) work_.first_poll = delivery.poll;
  work_.has_polled = true;
  work_.end = delivery.end;
  work_.finished_end = std::min(work_.finished_end, delivery.first);
  work_.is_handed_back = false;
  worked_at_ = now;
}

void Checkpoint::note_finished(std::int64_t offset) {
  const std::lock_guard lock(mutex_);
  work_.finished_end = std::max(work_.finished_end, offset);
}

std::optional<std::int64_t> Checkpoint::first_unfinished(Delivery delivery) const {
  const std::lock_guard lock(mutex_);
  const std::int64_t first = std::max(delivery.first, work_.finished_end);
  if (first >= std::min(delivery.end, work_.end)) return std::nullopt;
  return first;
}

void Checkpoint::note_unfinished(std::int64_t offset) {
  const std::lock_guard lock(mutex_);
  apply(offset);
  work_.is_in_doubt = true;
}

Checkpoint::Position Checkpoint::rewind(bool has_generation) {
  const std::lock_guard lock(mutex_);
  if (group_ && !has_generation) group_->event = 0;
  if (outcome_ == Outcome::refuted) {
    follow_group();
    return work_.resume;
  }
  work_ = {.resume = work_.resume, .has_polled = work_.has_polled};
  seek_.reset();
  const bool is_aborted =
      std::exchange(outcome_, Outcome::open) == Outcome::aborted && !state_.staged;
  const bool needs_group = !group_ && (!is_sought_ || origin_);
  return is_aborted && !needs_group ? resume() : Position();
}

// A seek that no transaction has claimed gives way to the group's offset.
Checkpoint::Position Checkpoint::resume() {
  if (origin_ && group_offset() >= 0) {
    work_ = {origin_->resume};
    skipped_end_ = work_.resume.offset;
    if (!std::exchange(origin_, std::nullopt)->is_sought) follow_group();
  }
  if (is_sought_) seek_ = work_.resume.offset;
  return work_.resume;
}

std::optional<std::int64_t> Checkpoint::lagging_group_offset() const {
  const std::lock_guard lock(mutex_);
  if (!group_ || (group_->event == 0 && !group_->is_of_assignment) || is_sought_ ||
      outcome_ == Outcome::refuted || group_->position.offset >= work_.resume.offset)
    return std::nullopt;
  return group_->position.offset;
}

void Checkpoint::claim() {
  const std::lock_guard lock(mutex_);
  state_.is_claimed = state_.was_claimed = true;
  // A rewind that still waits for the group has given up its unclaimed seeks.
  if (seek_ || work_.is_uncommitted()) origin_.reset();
}

bool Checkpoint::needs_check(std::uint64_t fence) const {
  const std::lock_guard lock(mutex_);
  return outcome_ == Outcome::refuted || (group_ ? group_->event <= fence : is_sought_);
}

// A position that the application has chosen does not follow the group. passed_commit() judges it.
bool Checkpoint::check(Position actual, std::uint64_t event) {
  const std::lock_guard lock(mutex_);
  const bool has_moved = actual.offset >= 0 && actual.offset != group_offset();
  if (has_moved && (!is_sought_ || (group_ && group_->follows_unknown_commit)))
    outcome_ = Outcome::refuted;
  group_ = GroupOffset{has_moved || !group_ ? actual : group_->position, event};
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
  state_.is_claimed = is_sought_ = work_.is_in_doubt = false;
  outcome_ = Outcome::open;
  if (fence) state_.staged.reset();
  if (fence) work_.finished_end = std::max(work_.finished_end, position.offset);
  shown_.reset();
  origin_.reset();
  skipped_end_ = -1;
  work_.resume = position;
  if (position.offset >= work_.end) work_.first_poll = 0;
  work_.has_polled = work_.is_uncommitted();
  if (seek_ && *seek_ != position.offset)
    apply(*seek_);
  else
    replay_.reset();
}

Checkpoint::State Checkpoint::state() const {
  const std::lock_guard lock(mutex_);
  return state_;
}

}  // namespace fencepost::client
