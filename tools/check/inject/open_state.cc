// The fault open-state. A program that restores only up to the last stable offset misses what it
// has committed behind somebody else's open transaction.
#include "tools/check/inject/acts.h"

namespace fencepost::check {

namespace {

// In how many partitions of the `earlier` records a later one has been committed.
std::size_t count_grown(const Ledger& ledger, const RecordList& earlier) {
  std::size_t count = 0;
  for (const TopicRecord& now : ledger.last_records(earlier.front().partition.topic))
    for (const TopicRecord& it : earlier)
      if (it.partition == now.partition && it.offset < now.offset) ++count;
  return count;
}

}  // namespace

// The transaction has copies of the program's own records, so that any reader can parse them.
bool acts::restore_behind_open_transaction(Strike& it) {
  Testbed& bed = it.bed;
  std::string topic = it.point.topic;
  if (topic.empty() && !it.held->request.topics.empty()) topic = it.held->request.topics.front();
  RecordList last = bed.ledger().last_records(topic);
  if (last.empty()) return false;
  ClusterOperator foreign = bed.cluster_operator().open_foreign_transaction(last);
  it.trap.release();
  // A stage that consumes the topic cannot settle.
  bed.wait_at_most(bed.standing().timeout() / 2, [&] {
    const std::size_t grown = count_grown(bed.ledger(), last);
    return grown > 0 && !bed.standing().has_open_transaction &&
           (grown == last.size() ||
            bed.standing().quiet_for() >= milliseconds(1000) + bed.standing().latency());
  });
  bed.kill_program();
  bed.feed_spare_wave();
  RecordList blocked = bed.ledger().last_records(topic);
  std::erase_if(blocked, [&](const TopicRecord& record) {
    return std::ranges::count(last, record.partition, &TopicRecord::partition) == 0;
  });
  const int exits = bed.supervisor().exit_count();
  // A program may restore each partition only when it gets input for it.
  const auto has_restored = [&] {
    const std::size_t grown = count_grown(bed.ledger(), blocked);
    return grown == blocked.size() || (grown > 0 && bed.ledger().are_offsets_complete());
  };
  const auto is_over = [&] {
    return bed.supervisor().exit_count() > exits || (has_restored() && is_last_fault_reached(bed));
  };
  bed.wait_at_most(bed.standing().timeout() / 2,
                   [&] { return is_last_fault_reached(bed) || is_over(); });
  // The broker would abort the transaction by itself at its timeout.
  const Options& options = bed.setup().options;
  bed.hold_for(std::min(options.hold_limit(), options.cluster.transaction_max_timeout), is_over);
  bed.note_completed("the other producer's transaction aborts");
  foreign.end_transaction(false);
  return true;
}

}  // namespace fencepost::check
