#include "fencing/steps/ruled_out_partitioners.h"

#include <format>

namespace fencepost::fencing {

RuledOutPartitioners::RuledOutPartitioners(const PartitionTaskOptions& options)
    : all_((1U << options.input_partitioners.size()) - 1),
      is_shared_(options.input_partitioners.size() == default_partitioners.size() &&
                 options.owner.safety.on_added_partitions != AddedPartitions::warn) {}

bool RuledOutPartitioners::add(unsigned bits, const std::string& witness) {
  const std::scoped_lock lock(mutex_);
  if ((bits_ | bits) == all_) return false;
  for (unsigned bit = 1; bit < all_; bit <<= 1U)
    if ((bits & bit) != 0) witnesses_.emplace(bit, witness);
  bits_ |= bits;
  return true;
}

std::string RuledOutPartitioners::witness_of(unsigned bit) const {
  const std::scoped_lock lock(mutex_);
  return witnesses_.contains(bit) ? witnesses_.at(bit) : "";
}

std::optional<ProcessorEvent> RuledOutPartitioners::adopt(std::int32_t partition,
                                                          unsigned committed) {
  const std::string witness = std::format("keys of the instance that had partition {}", partition);
  if (!is_shared_ || add(committed & all_, witness)) return std::nullopt;
  std::string text = "no one partitioner has placed the keys that have state";
  for (unsigned bit = 1; const InputPartitioner& it : default_partitioners) {
    text += std::format("; {} ({}) does not fit {}", it.name, it.default_of,
                        (bits_ & bit) != 0 ? witness_of(bit) : witness);
    bit <<= 1U;
  }
  return ProcessorEvent{EventCause::misplaced_key, text + placement_advice, EventAction::failed};
}

}  // namespace fencepost::fencing
