// Writes the history of a run.
#pragma once

#include "tools/check/history/history.h"

namespace fencepost::check {

class Recorder {
 public:
  explicit Recorder(Instant start) : start_(start) {}

  Entry& note(EntryKind kind, const std::string& process, const std::string& text, Instant now);
  void note_sent(Entry& entry, Instant now) const {
    entry.sent_at = entry.sent_at.value_or(now - start_);
    if (entry.is_obstructed && entry.call.is_abandoned && !entry.abandoned_at)
      entry.abandoned_at = now - start_;
  }
  void note_delivered(Entry& entry, Instant now) const { entry.delivered_at = now - start_; }
  // Returns false for a routine request, which is left out.
  bool add(const SharedEntry& entry, Instant now);
  [[nodiscard]] const History& history() const { return history_; }

 private:
  Instant start_;
  History history_;
  // By process: the open transactions that the history shows it to have met.
  std::map<std::string, std::map<TopicPartition, std::int64_t>> unstable_;
};

}  // namespace fencepost::check
