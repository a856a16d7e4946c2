#include "tools/scenario/report/timeline/log_scanner.h"

#include "minibroker/sim/world.h"

namespace fencepost::scenario {

LogScanner::Mark LogScanner::mark_of(const minibroker::Replica& replica) {
  const minibroker::PartitionLog& log = replica.log;
  Mark mark{log.log_start_offset(), log.log_end_offset(), log.high_watermark(),
            replica.synced_offset, log.batches().size()};
  if (mark.batches == 0) return mark;
  mark.bytes = log.batches().bytes_between(0, mark.batches);
  mark.last_checksum = log.batches().header(mark.batches - 1).crc;
  return mark;
}

bool LogScanner::extends(const minibroker::Replica& replica, const Mark& mark) {
  const minibroker::BatchStore& batches = replica.log.batches();
  if (replica.log.log_start_offset() != mark.start || batches.size() < mark.batches) return false;
  return mark.batches == 0 || (batches.bytes_between(0, mark.batches) == mark.bytes &&
                               batches.header(mark.batches - 1).crc == mark.last_checksum);
}

std::vector<ChangedReplica> LogScanner::scan(const minibroker::Cluster& cluster) {
  std::vector<ChangedReplica> changed;
  for (const int id : cluster.broker_ids()) {
    const minibroker::Replicas& hosted = cluster.world().replicas(id);
    auto& [count, marks] = brokers_[id];
    auto partitions = hosted.changed_since(std::exchange(count, hosted.change_count()));
    if (!partitions) {
      partitions.emplace(std::from_range, std::views::keys(marks));
      for (const auto& [partition, replica] : hosted.all())
        if (replica.log.log_end_offset() > 0) partitions->insert(partition);
    }
    std::vector<ChangedReplica> emptied;
    for (const TopicPartition& partition : *partitions) {
      const minibroker::Replica* replica = hosted.find(partition);
      if (replica == nullptr || replica->log.log_end_offset() == 0) {
        if (const auto known = marks.extract(partition))
          emptied.push_back({id, partition, replica, known.mapped().end, true});
        continue;
      }
      Mark& mark = marks[partition];
      const Mark now = mark_of(*replica);
      if (now == mark) continue;
      changed.push_back({id, partition, replica, mark.end, !extends(*replica, mark)});
      mark = now;
    }
    changed.append_range(emptied);
  }
  return changed;
}

}  // namespace fencepost::scenario
