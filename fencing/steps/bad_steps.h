// What is left of a bad record or timer: its dead letter, or its place in the list of skipped
// steps.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "fencing/context.h"
#include "fencing/events.h"
#include "fencing/steps/refusals.h"
#include "protocol/topic_partition.h"

namespace fencepost::fencing {

struct BadStep {
  std::string_view key;
  const protocol::Record* record = nullptr;  // nothing for a timer
  std::int64_t timer_ms = 0;
  std::string_view reason;
};

// Call it inside a catch block. It rethrows a std::bad_alloc if the process is out of memory,
// because no record is at fault then.
std::string current_exception_text();

ProcessorEvent event_of(EventCause cause, const BadStep& step);
// " at offset 5, key 'b': REASON", with the user's texts escaped and shortened.
std::string describe_bad_step(const ProcessorEvent& event);

// The result has no topic. It refers to the step's record and to `headers`, which it fills.
OutputRecord dead_letter_of(const BadStep& step, const TopicPartition& input, DeadLetterForm form,
                            std::vector<protocol::RecordHeader>& headers);

// Warnings are rate-limited, so only this list names all input that the policy `skip` has dropped.
class SkipList {
 public:
  void add(const BadStep& step);
  // Such as "skipping 21 records: offsets 0-19, 25". Each line has at most 100 items.
  [[nodiscard]] std::vector<std::string> lines() const;

 private:
  struct Range {
    std::int64_t first = 0;
    std::int64_t last = 0;
  };

  std::vector<Range> offsets_;
  std::vector<std::string> timers_;
};

}  // namespace fencepost::fencing
