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
    const auto& hosted = cluster.world().replicas(id).all();
    std::map<TopicPartition, Mark>& marks = marks_[id];
    std::size_t written = 0;
    for (const auto& [partition, replica] : hosted) {
      if (replica.log.log_end_offset() == 0) continue;
      ++written;
      Mark& mark = marks[partition];
      const Mark now = mark_of(replica);
      if (now == mark) continue;
      changed.push_back({id, partition, &replica, mark.end, !extends(replica, mark)});
      mark = now;
    }
    if (written == marks.size()) continue;
    std::erase_if(marks, [&](const auto& entry) {
      const auto found = hosted.find(entry.first);
      const minibroker::Replica* replica = found == hosted.end() ? nullptr : &found->second;
      if (replica != nullptr && replica->log.log_end_offset() > 0) return false;
      changed.push_back({id, entry.first, replica, entry.second.end, true});
      return true;
    });
  }
  return changed;
}

}  // namespace fencepost::scenario
