#include "tools/probe/delivery_advice.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <vector>

#include "client/admin/group_reading.h"
#include "tools/probe/group_summary.h"
#include "tools/txn/suggested_commands.h"
#include "tools/txn/summaries.h"

namespace fencepost::tools::txn {

namespace {

void add_abort_rows(const client::PartitionLag& lag, const AbortedTail& tail, bool is_worst,
                    Table& table) {
  const std::string subject = to_string(lag.partition);
  const std::string producer = tail.transactional_id.empty()
                                   ? "with the id " + std::to_string(tail.aborts.back().producer_id)
                                   : tail.transactional_id;
  table.rows.push_back(
      {subject, std::string("aborted"),
       fmt::format("the last {}{} records, in {} transaction{}; read_committed consumers got none. "
                   "The last abort is of the producer {}",
                   tail.records, tail.may_be_longer ? " or more" : "", tail.transactions,
                   tail.transactions == 1 ? "" : "s", producer)});
  if (lag.verdict != client::LagVerdict::only_aborts || !is_worst) return;
  table.rows.push_back({subject, std::string("advice"),
                        fmt::format("read the log of the producer {}, which may be in a restart "
                                    "loop; the consumer needs no change",
                                    producer)});
}

// Empty unless every partition on which the group has read something has one record left.
std::vector<TopicPartition> partitions_one_too_low(const GroupCheck& check) {
  std::vector<TopicPartition> partitions;
  for (const client::PartitionLag& it : check.lag.partitions) {
    if (it.has_one_record_left())
      partitions.push_back(it.partition);
    else if (it.committed_offset > 0 && it.verdict != client::LagVerdict::unsubscribed &&
             it.counts.readable == 0)
      return {};
  }
  return partitions;
}

std::string first_unread_text(const client::PartitionLag& lag) {
  if (lag.counts.oldest_readable)
    return "the record at offset " + std::to_string(lag.counts.oldest_readable->offset);
  return fmt::format("a record at offset {} or later", lag.committed_offset.value_or(0));
}

// Offsets do not show which record fails: a consumer may commit only after a whole poll, which can
// span partitions. So the command takes the record from the operator.
void add_stuck_rows(const ClusterOptions& connection, const client::PartitionLag& worst,
                    GroupCheck& check) {
  const auto add = [&check](const client::PartitionLag& lag, const char* fact, std::string value) {
    check.advice.rows.push_back({to_string(lag.partition), std::string(fact), std::move(value)});
  };
  const client::MemberDescription* owner = check.owner_of(worst.partition);
  const std::string log = "read the log of " +
                          (owner ? owner->member_id + " at " + owner->client_host : "the consumer");
  if (check.lag.share) return add(worst, "advice", log + ", which may keep failing on one record");
  for (const client::PartitionLag& it : check.lag.partitions)
    if (const auto trend = check.trend_of(it.partition);
        trend && trend->trend == client::Trend::stuck)
      add(it, "first unread", first_unread_text(it));
  const std::vector<TopicPartition> low = partitions_one_too_low(check);
  const bool is_down = reading_of(check.description) == client::GroupReading::former_members;
  if (!is_down && !low.empty() && worst.has_one_record_left())
    return add(worst, "advice",
               "one record is left on " + abbreviated(low) +
                   ". If that holds after further records, the consumer commits one offset too "
                   "low: let it commit the record's offset plus 1. If the lag grows instead, read "
                   "the consumer's log");
  add(worst, "advice",
      log +
          ". If it keeps failing on one record, that may be any record of its poll, on any of its "
          "partitions. To give the record up, stop the consumers, set TOPIC, PARTITION and OFFSET "
          "to what the log names, and run this command, then again with --execute for --dry-run");
  add(worst, "command",
      consumer_reset_command(connection, check.description.group,
                             R"( --topic "${TOPIC:?}:${PARTITION:?}")"
                             R"x( --to-offset "$((${OFFSET:?} + 1))")x"));
  add(worst, "caution",
      "it skips every record of that partition from the first unread one up to and including "
      "OFFSET. Those before OFFSET are good, so save them first unless the consumer has processed "
      "them. Keep the Committed column, and probe again before you start the consumers: old "
      "offsets "
      "can expire as soon as the members leave, and each that is gone needs --to-offset with its "
      "value");
}

}  // namespace

void add_delivery_advice(const ClusterOptions& connection, GroupCheck& check) {
  const GroupSummary summary = summarize_group(check);
  for (const client::PartitionLag& it : check.lag.partitions)
    if (const auto tail = check.aborted.find(it.partition); tail != check.aborted.end())
      add_abort_rows(it, tail->second, &it == summary.worst, check.advice);
  if (summary.verdict == GroupVerdict::stuck && summary.worst != nullptr)
    add_stuck_rows(connection, *summary.worst, check);
}

}  // namespace fencepost::tools::txn
