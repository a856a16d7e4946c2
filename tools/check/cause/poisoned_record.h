// What became of the record whose writes a poison refused. It decides no verdict: the output does.
#pragma once

#include "tools/check/cause/handoffs.h"
#include "tools/check/options.h"

namespace fencepost::check {

enum class RecordFate {
  retried,      // and written after the refusals
  blocking,     // the same, and new records of its partition waited for it
  dead_letter,  // it is in a --dead-letter topic
  diverted,     // to another topic or request, which no fault-free run uses
  skipped,      // a commit has passed it, and it was written nowhere
  unknown,
};
std::string_view name_of(RecordFate fate);

struct PoisonedRecord {
  TopicRecord record;
  RecordFate fate = RecordFate::unknown;
  std::size_t refusals = 0;
  std::size_t overtakers = 0;  // the later records of its partition that were written before it
  std::string sent_to = {};    // a retry or dead-letter topic, or another request
  bool has_exited = false;     // the program, by itself and while the record failed
};

// Nothing if the history has no poison, or if that only leads the way to another write. `topics` is
// all that the run has left in Kafka.
std::optional<PoisonedRecord> follow_poisoned_record(const History& history, const Output& topics,
                                                     const Options& options,
                                                     const Profile& fault_free);
// "skipped: in-0@17 was refused 3 times, and ..."
std::string describe(const PoisonedRecord& it);

}  // namespace fencepost::check
