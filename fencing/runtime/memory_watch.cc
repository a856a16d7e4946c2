#include "fencing/runtime/memory_watch.h"

#include <algorithm>

namespace fencepost::fencing {

namespace {

std::string in_mebibytes(std::int64_t bytes) {
  return std::to_string(bytes >> 20) + " MiB";
}

}  // namespace

std::string describe_state_size(const std::string& input, const ProcessorStatus& status) {
  if (status.partitions.empty()) return "it has no partition of " + input;
  std::int64_t bytes = 0;
  for (const PartitionStatus& it : status.partitions) bytes += it.state_bytes;
  const PartitionStatus& largest =
      *std::ranges::max_element(status.partitions, {}, &PartitionStatus::state_bytes);
  return "the state takes " + in_mebibytes(bytes) + ", and its largest partition is " + input +
         "-" + std::to_string(largest.partition) + " with " + in_mebibytes(largest.state_bytes) +
         " in " + std::to_string(largest.keys) + " keys";
}

std::optional<std::string> MemoryWatch::check(const MemoryUse& use) {
  constexpr std::int64_t first_tenths = 7;
  const std::int64_t tenths = use.percent() / 10;
  if (tenths < first_tenths - 1) warned_tenths_ = 0;
  if (tenths < first_tenths || tenths <= warned_tenths_) return std::nullopt;
  warned_tenths_ = tenths;
  return "memory is running out: this process uses " + in_mebibytes(use.used_bytes) + " of the " +
         in_mebibytes(use.limit_bytes) + " that " + use.limit_name + " allows";
}

}  // namespace fencepost::fencing
