#include "client/blocking/loop_log.h"

#include <algorithm>

#include "client/records.h"

namespace fencepost::client {

void Batch::skip_rest() const {
  if (source_ != nullptr) source_->skips_rest = true;
}

BatchPass* BatchPass::start(const BatchSource& source, bool is_loop) {
  const std::shared_ptr<LoopLog> log = source.log.lock();
  if (log == nullptr || source.runs.back().delivery.poll < log->first_open_poll_) return nullptr;
  const std::lock_guard lock(log->mutex_);
  return &log->passes_.emplace_back(BatchPass{is_loop}, log, source.shared_from_this(),
                                    log->monitor_->current_thread());
}

// A loop that reaches the end makes up for an earlier one of its thread, which may have been a
// search or a failed attempt. Another thread's loop had other work.
void BatchPass::end(Ending ending) {
  auto& self = static_cast<LoopLog::Pass&>(*this);
  if (!is_loop && std::uncaught_exceptions() <= self.exceptions) ending = Ending::unknown;
  const std::shared_ptr<LoopLog> log = self.log;
  const std::lock_guard lock(log->mutex_);
  const auto earlier = std::ranges::find_if(log->passes_, [&self](const LoopLog::Pass& it) {
    return it.is_left() && it.source == self.source && it.thread == self.thread;
  });
  const bool has_earlier = earlier != log->passes_.end();
  const bool is_kept = ending == Ending::early && (!has_earlier || earlier->remaining < remaining);
  if (has_earlier && (is_kept || ending == Ending::complete)) log->passes_.erase(earlier);
  self.log.reset();
  if (!is_kept) log->passes_.remove_if([&self](const auto& it) { return &it == &self; });
}

std::span<const BatchSource::Run> LoopLog::Pass::open_runs() const {
  const std::vector<BatchSource::Run>& runs = source->runs;
  return {std::ranges::upper_bound(runs, runs.back().end_index - remaining, {},
                                   &BatchSource::Run::end_index),
          runs.end()};
}

void LoopLog::Pass::add_unfinished(Partitions& partitions) const {
  if (source->skips_rest) return;
  const std::span<const BatchSource::Run> runs = open_runs();
  for (const BatchSource::Run& run : runs) {
    Checkpoint::Delivery rest = run.delivery;
    const bool has_record_in_hand = &run == runs.data();
    if (has_record_in_hand) rest.first = offset;
    if (sought.contains(run.checkpoint.get())) continue;
    const std::optional<std::int64_t> first = run.checkpoint->first_unfinished(rest);
    if (!first) continue;
    const Unfinished found{*first, has_record_in_hand && *first == offset};
    Unfinished& lowest = partitions.try_emplace(run.checkpoint.get(), found).first->second;
    if (found.offset < lowest.offset) lowest = found;
  }
}

void LoopLog::finish_record_in_hand() const {
  const std::lock_guard lock(mutex_);
  for (const Pass& it : passes_)
    if (counts(it) && !it.is_left()) it.open_runs()[0].checkpoint->note_finished(it.offset + 1);
}

LoopLog::Partitions LoopLog::take_left() {
  const std::lock_guard lock(mutex_);
  Partitions partitions;
  for (const Pass& it : passes_)
    if (it.is_left()) it.add_unfinished(partitions);
  passes_.remove_if(std::mem_fn(&Pass::is_left));
  return partitions;
}

LoopLog::Partitions LoopLog::unfinished() const {
  const std::lock_guard lock(mutex_);
  Partitions partitions;
  for (const Pass& it : passes_)
    if (counts(it)) it.add_unfinished(partitions);
  return partitions;
}

void LoopLog::note_seek(const Checkpoint& checkpoint) {
  const std::lock_guard lock(mutex_);
  for (Pass& it : passes_) it.sought.insert(&checkpoint);
}

void LoopLog::note_offset(Checkpoint& checkpoint, std::int64_t offset) const {
  const std::lock_guard lock(mutex_);
  for (const Pass& it : passes_)
    if (counts(it) && it.offset + 1 == offset && it.open_runs()[0].checkpoint.get() == &checkpoint)
      checkpoint.note_finished(offset);
}

}  // namespace fencepost::client
