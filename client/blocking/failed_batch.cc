#include "client/blocking/failed_batch.h"

#include <algorithm>
#include <utility>

namespace fencepost::client {

namespace {

// It leaves out the records that a seek has handed back, but includes gaps in the log.
std::uint64_t uncommitted_span(const Assignment& assignment) {
  std::uint64_t span = 0;
  for (const TopicPartition& id : assignment.partitions()) {
    const Checkpoint::Work work = assignment.find(id)->checkpoint->state().work;
    const std::int64_t begin = std::max<std::int64_t>(work.resume.offset, 0);
    if (work.is_uncommitted() && work.end > begin)
      span += static_cast<std::uint64_t>(work.end - begin);
  }
  return span;
}

}  // namespace

void FailedBatch::mark(std::uint64_t abort, Blame blame, bool is_demanded) {
  marked_abort_ = abort;
  const bool may_be_collected = blame != Blame::certain && !is_demanded;
  if (mark_ && may_be_collected) mark_->may_be_collected = true;
  if (mark_ || !assignment_.has_uncommitted()) return;
  // Two consumers must not make each other's transactions abort for ever.
  mark_ =
      Mark{{}, blame, blame >= Blame::likely && !(is_demanded && has_refused_), may_be_collected};
  if (blame != Blame::unlikely)
    for (const TopicPartition& id : assignment_.partitions()) assignment_.find(id)->stored.reset();
  runtime_.monitor()->notify();
}

void FailedBatch::note_binding(std::uint64_t last_abort) {
  if (last_abort > marked_abort_) missed_abort_ = std::max(missed_abort_, last_abort);
}

void FailedBatch::note_begin() {
  if (mark_) mark_->has_transaction = true;
}

void FailedBatch::note_seek(const TopicPartition& id) {
  if (mark_) mark_->sought.insert(id);
}

void FailedBatch::clear() {
  mark_.reset();
  stale_output_before_ = 0;
  delivered_before_ = assignment_.delivered_count();
  may_hold_copies_ = false;
}

std::optional<Checkpoint::Position> FailedBatch::resume_position(const TopicPartition& id) const {
  if (!mark_ || mark_->blame == Blame::unlikely || mark_->sought.contains(id)) return std::nullopt;
  const Checkpoint::Work work = assignment_.find(id)->checkpoint->state().work;
  return work.is_uncommitted() ? std::optional(work.resume) : std::nullopt;
}

// An open transaction may have output for the records before the seek, so they stay uncommitted.
void FailedBatch::keep_seek(Assignment::Partition& partition) {
  if (mark_->blame == Blame::unlikely) return;
  if (mark_->has_transaction)
    return partition.checkpoint->note_stored(partition.checkpoint->state().work.end);
  const Assignment::Start start = partition.start;
  const std::int64_t offset = partition.stream.position();
  assignment_.rewind(partition, true);
  assignment_.seek(partition, start, offset);
}

void FailedBatch::rewind() {
  if (!mark_) return;
  std::string first;
  for (const TopicPartition& id : assignment_.partitions()) {
    Assignment::Partition& partition = *assignment_.find(id);
    const Checkpoint::Work work = partition.checkpoint->state().work;
    if (!work.is_uncommitted()) continue;
    if (mark_->sought.contains(id)) {
      keep_seek(partition);
      continue;
    }
    if (first.empty()) first = to_string(id) + " from offset " + std::to_string(work.resume.offset);
    assignment_.rewind(partition, true);
  }
  const Mark mark = *std::exchange(mark_, std::nullopt);
  if (!assignment_.forget_orphaned() && first.empty()) return;
  if (mark.may_be_collected && mark.sought.empty()) {
    delivered_before_ = assignment_.delivered_count();
    may_hold_copies_ = true;
  }
  // A loop that seeks after each abort would meet the same refusal for ever.
  if (mark.may_be_held && (!has_refused_ || mark.sought.empty()))
    stale_output_before_ = UINT64_MAX;
  else if (mark.sought.empty())
    stale_output_before_ = std::max(stale_output_before_, runtime_.host().event_number());
  if (first.empty()) return;
  runtime_.cluster().warn(
      "failed batch",
      "abort() was called while polled records were in no transaction, so they come again, such "
      "as " +
          first + "; if they need no output, call begin(consumer) and commit() before abort()",
      WarningCause::transaction);
}

void FailedBatch::warn_of_claim() {
  runtime_.cluster().warn("claimed batch",
                          "a transaction commits records that were polled before abort(), so they "
                          "will not come again; it needs the output of all of them",
                          WarningCause::transaction);
}

// A loop that retries a batch makes the same calls as one that has collected each copy of it.
// Refusing both would keep the first from getting past a bad record, so the output has to tell.
bool FailedBatch::has_collected_copies(std::uint64_t output_count) {
  const std::uint64_t delivered = assignment_.delivered_count();
  const std::uint64_t polled = delivered - std::exchange(delivered_before_, delivered);
  const auto fan_out = [output_count](std::uint64_t input_count) {
    return static_cast<double>(output_count) / static_cast<double>(input_count);
  };
  if (std::exchange(may_hold_copies_, false)) {
    const std::uint64_t covered = std::min(polled, uncommitted_span(assignment_));
    return covered == 0 || fan_out(covered) > fan_out_max_;
  }
  if (polled > 0 && stale_output_before_ < assignment_.last_poll())
    fan_out_max_ = std::max(fan_out_max_, fan_out(polled));
  return false;
}

Failure FailedBatch::settle(std::uint64_t first_output, std::uint64_t output_count) {
  const bool has_output = first_output != 0;
  if (mark_ && has_output && mark_->sought.empty()) {
    if (mark_->blame != Blame::unlikely) warn_of_claim();
    mark_.reset();
  }
  rewind();
  const bool has_copies = has_collected_copies(output_count);
  if (has_output)
    has_refused_ =
        has_copies || std::min(first_output, assignment_.last_poll()) < stale_output_before_;
  if (has_output && has_refused_)
    return Problem{Scope::transaction, Cause::aborted,
                   "an earlier abort() made the consumer repeat records whose output may be in "
                   "this transaction already (to avoid that, collect records inside their "
                   "transaction, and call rewind() when you drop a batch)"};
  if (missed_abort_ == 0) return {};
  for (const TopicPartition& id : assignment_.partitions()) {
    const Checkpoint::Work work = assignment_.find(id)->checkpoint->state().work;
    if (!work.is_uncommitted() || work.first_poll >= missed_abort_) continue;
    if (!has_output || work.first_poll != assignment_.last_poll())
      return Problem{Scope::transaction, Cause::aborted,
                     "abort() came before begin(consumer), and could not rewind " + to_string(id)};
    warn_of_claim();
  }
  return {};
}

}  // namespace fencepost::client
