// The names of the phases in fencing/status.h.
#include "fencing/status.h"

namespace fencepost::fencing {

std::string_view to_string(PartitionPhase phase) {
  switch (phase) {
    case PartitionPhase::recovering:
      return "recovering";
    case PartitionPhase::running:
      return "running";
    case PartitionPhase::stalled:
      return "stalled";
    case PartitionPhase::paused:
      return "paused";
    case PartitionPhase::failed:
      return "failed";
    case PartitionPhase::blocked:
      return "blocked";
  }
  return "";
}

std::string_view to_string(ProcessorPhase phase) {
  switch (phase) {
    case ProcessorPhase::starting:
      return "starting";
    case ProcessorPhase::joining:
      return "joining";
    case ProcessorPhase::running:
      return "running";
    case ProcessorPhase::stalled:
      return "stalled";
    case ProcessorPhase::stopped:
      return "stopped";
  }
  return "";
}

}  // namespace fencepost::fencing
