// What to do when the topics or the group's offsets no longer guarantee an exact state. An owner
// that refuses stops with an error that names the condition, and writes nothing.
#pragma once

namespace fencepost::fencing {

enum class OffsetReset {
  refuse,
  earliest,  // the earliest input record that the snapshots are not known to contain
  latest,    // the end of the input; the records before it are skipped
};

enum class AddedPartitions { warn, refuse };

struct SafetyPolicy {
  // There are snapshots but no committed offset, as after offsets.retention.minutes. With
  // `earliest`, a Processor resumes exactly, from the copy of the offset in its snapshots. Without
  // a copy, replaying input can bring back a removed key whose tombstone has been compacted away.
  // Under `refuse`, a partition that never had state or output processes its input again.
  OffsetReset on_missing_offset = OffsetReset::refuse;
  // Records are gone: the offset is out of range, the input was truncated, either topic was
  // deleted and recreated, or the snapshots do not match the checksum committed with the offset.
  OffsetReset on_data_loss = OffsetReset::refuse;
  // Whether the snapshot topic must be verified to have cleanup.policy=compact, and a recovery must
  // end within its delete.retention.ms. If false, a violation is a warning.
  bool requires_compaction = true;
  // The input has more partitions than when its state was written. A key that producers now send to
  // another partition starts again without state. Only a Processor checks this.
  AddedPartitions on_added_partitions = AddedPartitions::warn;
};

// Continues in every case, with a warning.
inline constexpr SafetyPolicy warn_only{OffsetReset::earliest, OffsetReset::earliest, false};

}  // namespace fencepost::fencing
