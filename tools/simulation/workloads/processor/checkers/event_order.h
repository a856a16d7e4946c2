// The one right order of records and timers in event time, by the rules in fencing/TIME.md. It
// shares no code with the Processor's time, which it helps to judge. A plain value.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/simulation/workloads/processor/checkers/reference_fold.h"

namespace fencepost::simulation {

class EventOrder {
 public:
  EventOrder(const Application& application, const fencing::TimePolicy& policy,
             std::int32_t partition)
      : application_(application), policy_(policy), partition_(partition) {}

  // The key whose timer fires next, before that record; `next` is nullptr at the end of the input.
  [[nodiscard]] std::optional<std::string> due_key(const Table& table,
                                                   const protocol::Record* next) const;
  // Takes the record's time into the watermark, and returns the record as the fold must see it.
  fencing::InputRecord admit(const protocol::Record& record);

 private:
  [[nodiscard]] std::int64_t watermark_ms() const { return time_ms_ - policy_.grace_ms; }

  Application application_;
  fencing::TimePolicy policy_;
  std::int32_t partition_;
  std::int64_t time_ms_ = 0;
  std::vector<std::int64_t> row_;  // the times of the last records that count
};

}  // namespace fencepost::simulation
