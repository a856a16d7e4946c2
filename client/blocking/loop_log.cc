#include "client/blocking/loop_log.h"

#include <algorithm>
#include <exception>

#include "client/records.h"

namespace fencepost::client {

void Batch::skip_rest() const {
  if (source_ != nullptr) source_->skips_rest = true;
}

BatchPass* BatchPass::start(const BatchSource& source, bool is_loop) {
  auto pass = std::make_unique<LoopLog::Pass>();
  pass->is_loop = is_loop;
  pass->source = source.shared_from_this();
  pass->exceptions = std::uncaught_exceptions();
  const std::shared_ptr<LoopLog> log = source.log.lock();
  if (log != nullptr && source.runs.back().delivery.poll >= log->first_open_poll_) {
    pass->thread = log->monitor_->current_thread();
    const std::lock_guard lock(log->mutex_);
    log->passes_.push_back(pass.get());
  }
  return pass.release();
}

void BatchPass::end(Ending ending) {
  std::unique_ptr<LoopLog::Pass> pass(static_cast<LoopLog::Pass*>(this));
  if (!is_loop && std::uncaught_exceptions() <= pass->exceptions) ending = Ending::unknown;
  const std::shared_ptr<LoopLog> log = pass->source->log.lock();
  if (log != nullptr && pass->thread != nullptr) log->remove(std::move(pass), ending);
}

// A loop that reaches the end makes up for an earlier one of its thread, which may have been a
// search or a failed attempt. Another thread's loop had other work.
void LoopLog::remove(std::unique_ptr<Pass> pass, BatchPass::Ending ending) {
  const std::lock_guard lock(mutex_);
  const auto earlier = std::ranges::find_if(left_, [&](const std::unique_ptr<Pass>& it) {
    return it->source == pass->source && it->thread == pass->thread;
  });
  const bool has_earlier = earlier != left_.end();
  const bool is_kept = ending == BatchPass::Ending::early &&
                       (!has_earlier || (*earlier)->remaining < pass->remaining);
  if (has_earlier && (is_kept || ending == BatchPass::Ending::complete)) {
    std::erase(passes_, earlier->get());
    left_.erase(earlier);
  }
  pass->is_left = is_kept;
  if (is_kept)
    left_.push_back(std::move(pass));
  else
    std::erase(passes_, pass.get());
}

// They begin with the run of the record in hand.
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

bool LoopLog::counts(const Pass& pass) const {
  return pass.is_left || (pass.thread == monitor_->current_thread() && pass.is_loop);
}

void LoopLog::finish_record_in_hand() const {
  const std::lock_guard lock(mutex_);
  for (const Pass* pass : passes_)
    if (counts(*pass) && !pass->is_left)
      pass->open_runs().front().checkpoint->note_finished(pass->offset + 1);
}

LoopLog::Partitions LoopLog::take_left() {
  const std::lock_guard lock(mutex_);
  Partitions partitions;
  for (const std::unique_ptr<Pass>& pass : left_) pass->add_unfinished(partitions);
  std::erase_if(passes_, [](const Pass* it) { return it->is_left; });
  left_.clear();
  return partitions;
}

LoopLog::Partitions LoopLog::unfinished() const {
  const std::lock_guard lock(mutex_);
  Partitions partitions;
  for (const Pass* pass : passes_)
    if (counts(*pass)) pass->add_unfinished(partitions);
  return partitions;
}

void LoopLog::note_seek(const Checkpoint& checkpoint) {
  const std::lock_guard lock(mutex_);
  for (Pass* pass : passes_) pass->sought.insert(&checkpoint);
}

void LoopLog::note_offset(Checkpoint& checkpoint, std::int64_t offset) const {
  const std::lock_guard lock(mutex_);
  for (const Pass* pass : passes_)
    if (counts(*pass) && pass->offset + 1 == offset &&
        pass->open_runs().front().checkpoint.get() == &checkpoint)
      checkpoint.note_finished(offset);
}

}  // namespace fencepost::client
