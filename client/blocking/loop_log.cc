#include "client/blocking/loop_log.h"

#include <algorithm>

#include "client/records.h"

namespace fencepost::client {

void Batch::skip_rest() const {
  if (source_ != nullptr) source_->skips_rest = true;
}

// A loop replaces an earlier one of its thread, which may have been a search. No search throws, and
// another thread's loop had other work.
BatchPass* BatchPass::start(const BatchSource& source, bool is_loop) {
  const std::shared_ptr<LoopLog> log = source.log.lock();
  if (log == nullptr || source.runs.back().delivery.poll < log->first_open_poll_) return nullptr;
  const LoopLog::Pass pass{
      {is_loop}, log, source.shared_from_this(), log->monitor_->current_thread()->number};
  const std::lock_guard lock(log->mutex_);
  log->passes_.remove_if([&](LoopLog::Pass& it) {
    if (!is_loop || !it.is_left() || !it.is_like(pass)) return false;
    it.is_followed = true;
    return !it.has_thrown;
  });
  return &log->passes_.emplace_back(pass);
}

// An enclosing loop decides by itself.
void BatchPass::end(bool is_early) {
  auto& self = static_cast<LoopLog::Pass&>(*this);
  const std::shared_ptr<LoopLog> log = self.log;
  const std::lock_guard lock(log->mutex_);
  self.log.reset();
  self.has_thrown = std::uncaught_exceptions() > self.exceptions;
  const auto encloses = [&self](auto& it) {
    return it.is_like(self) && it.is_loop && !it.is_left();
  };
  if (!is_early || (!is_loop && !self.has_thrown) || std::ranges::any_of(log->passes_, encloses))
    log->passes_.remove_if([&self](const auto& it) { return &it == &self; });
}

std::span<const BatchSource::Run> LoopLog::Pass::open_runs() const {
  const std::vector<BatchSource::Run>& runs = source->runs;
  return {std::ranges::upper_bound(runs, index, {}, &BatchSource::Run::end_index), runs.end()};
}

void LoopLog::Pass::add_unfinished(Partitions& partitions, const Checkpoint* only) const {
  if (source->skips_rest) return;
  const std::span<const BatchSource::Run> runs = open_runs();
  for (const BatchSource::Run& run : runs) {
    Checkpoint::Delivery rest = run.delivery;
    const bool has_record_in_hand = &run == runs.data();
    if (has_record_in_hand) rest.first = offset;
    if (sought.contains(run.checkpoint.get()) || (only && only != run.checkpoint.get())) continue;
    const std::optional<std::int64_t> first = run.checkpoint->first_unfinished(rest);
    if (!first) continue;
    const Unfinished found{*first, has_record_in_hand && *first == offset,
                           has_thrown && !is_followed};
    Unfinished& lowest = partitions.try_emplace(run.checkpoint.get(), found).first->second;
    if (found.offset < lowest.offset) lowest = found;
  }
}

LoopLog::Partitions LoopLog::take_left() {
  const std::lock_guard lock(mutex_);
  Partitions partitions;
  for (const Pass& it : passes_)
    if (it.is_left()) it.add_unfinished(partitions);
  passes_.remove_if(std::mem_fn(&Pass::is_left));
  return partitions;
}

std::optional<std::int64_t> LoopLog::first_unfinished(const Checkpoint& checkpoint) const {
  const std::lock_guard lock(mutex_);
  Partitions partitions;
  for (const Pass& it : passes_)
    if (counts(it)) it.add_unfinished(partitions, &checkpoint);
  return partitions.empty() ? std::nullopt : std::optional(partitions.begin()->second.offset);
}

void LoopLog::note_seek(const Checkpoint& checkpoint) {
  const std::lock_guard lock(mutex_);
  for (Pass& it : passes_) it.sought.insert(&checkpoint);
}

void LoopLog::note_offset(Checkpoint& checkpoint, std::int64_t offset) const {
  const std::lock_guard lock(mutex_);
  for (const Pass& it : passes_)
    if (counts(it) && it.open_runs()[0].checkpoint.get() == &checkpoint &&
        (it.is_left() ? offset == it.offset + 1 : offset > it.offset))
      checkpoint.note_finished(it.offset + 1);
}

}  // namespace fencepost::client
