#include "tools/txn/lag_report.h"

#include <algorithm>
#include <array>
#include <optional>
#include <set>

#include "tools/cli/exit_code.h"
#include "tools/cli/prometheus_text.h"
#include "tools/txn/summaries.h"

namespace fencepost::tools::txn {

namespace {

using client::LagVerdict;
using client::PartitionLag;
using LagFigure = std::optional<std::int64_t>;

struct VerdictWords {
  const char* code;
  const char* text;
};

VerdictWords verdict_words(LagVerdict verdict) {
  switch (verdict) {
    case LagVerdict::caught_up:
      return {"caught_up", "caught up"};
    case LagVerdict::only_markers_or_aborted:
      return {"only_markers_or_aborted", "only markers or aborted records are left"};
    case LagVerdict::behind:
      return {"behind", "the consumer is behind"};
    case LagVerdict::no_member:
      return {"no_member", "behind; for this partition the group has no member"};
    case LagVerdict::no_committed_offset:
      return {"no_committed_offset", "no offset is committed; counted from the log start"};
    case LagVerdict::waiting_for_transaction:
      return {"waiting_for_transaction", "waiting for a transaction"};
    case LagVerdict::hanging_transaction:
      return {"hanging_transaction", "blocked by a hanging transaction"};
    case LagVerdict::unchecked_transaction:
      return {"unchecked_transaction", "blocked by a transaction that could not be checked"};
    case LagVerdict::offset_out_of_range:
      return {"offset_out_of_range", "the committed offset is outside the log"};
    case LagVerdict::unknown:
      break;
  }
  return {"unknown", "unknown: the partition could not be checked"};
}

std::string verdict_text(const PartitionLag& lag) {
  std::string text = verdict_words(lag.verdict).text;
  if (lag.verdict == LagVerdict::only_markers_or_aborted) {
    if (lag.counts.removed == lag.lag) text = "only offsets that compaction removed are left";
    if (lag.counts.is_estimate) text = "probably " + text;
  }
  if (lag.verdict == LagVerdict::offset_out_of_range && lag.bounds)
    text += lag.committed_offset > lag.bounds->high_watermark
                ? ", beyond its end"
                : ", which starts at " + std::to_string(lag.bounds->log_start_offset);
  return text;
}

struct LagColumn {
  const char* heading;  // null: not in the text
  const char* field;
  const char* metric;
  const char* help;
  bool is_counted = false;  // by reading the log
};

constexpr std::array lag_columns{
    LagColumn{"Committed", "CommittedOffset", "group_committed_offset", "The committed offset."},
    LagColumn{nullptr, "LogStartOffset", "group_log_start_offset", "The first offset of the log."},
    LagColumn{"LastStable", "LastStableOffset", "group_last_stable_offset",
              "Where the log ends for read_committed consumers."},
    LagColumn{"HighWatermark", "HighWatermark", "group_high_watermark", "The high watermark."},
    LagColumn{"Lag", "Lag", "group_lag_offsets", "High watermark minus committed offset."},
    LagColumn{"Readable", "ReadableRecords", "group_lag_readable_records",
              "Records that a read_committed consumer can read now.", true},
    LagColumn{"Markers", "Markers", "group_lag_markers", "Transaction markers in the lag.", true},
    LagColumn{"Aborted", "AbortedRecords", "group_lag_aborted_records",
              "Aborted records in the lag.", true},
    LagColumn{"Removed", "RemovedOffsets", "group_lag_removed_offsets",
              "Offsets in the lag that compaction or retention removed.", true},
    LagColumn{"BehindOpen", "BehindOpenTransaction", "group_lag_behind_open_transaction",
              "Offsets in the lag from the first open transaction on."},
};

// In the order of lag_columns; empty where a figure is not known.
std::array<LagFigure, lag_columns.size()> lag_figures(const PartitionLag& lag) {
  if (!lag.bounds) return {lag.committed_offset};
  const auto if_read = [&lag](std::int64_t count) {
    return lag.read_failure ? std::nullopt : LagFigure(count);
  };
  return {lag.committed_offset,
          lag.bounds->log_start_offset,
          lag.bounds->last_stable_offset,
          lag.bounds->high_watermark,
          lag.lag,
          lag.counts.readable,
          if_read(lag.counts.markers),
          if_read(lag.counts.aborted),
          if_read(lag.counts.removed),
          lag.behind_transaction};
}

std::set<TopicPartition> blocked_partitions(const client::GroupLag& lag) {
  std::set<TopicPartition> blocked;
  for (const client::GroupBlocker& it : lag.blocking.blockers)
    blocked.insert(it.blocked.begin(), it.blocked.end());
  return blocked;
}

}  // namespace

std::vector<Error> lag_gaps(const client::GroupLag& lag) {
  std::vector<Error> gaps = summarize_failures(lag.blocking.unchecked);
  if (lag.unlisted) gaps.push_back(*lag.unlisted);
  return gaps;
}

int lag_exit_code(const client::GroupLag& lag) {
  if (!lag.blocking.blockers.empty()) return exit_not_held;
  int exit_code = exit_held;
  for (const Error& gap : lag_gaps(lag))
    exit_code = std::max(exit_code, is_retriable(gap) ? exit_unreachable : exit_not_held);
  return exit_code;
}

void add_lag_caveats(const std::string& group, const client::GroupLag& lag, Table& table) {
  const auto add = [&](const char* fact, const std::string& value) {
    table.rows.push_back({"group " + group, std::string(fact), value});
  };
  for (const Error& gap : lag_gaps(lag)) add("incomplete", gap.text);
  std::vector<client::PartitionProducers> unread;
  std::vector<TopicPartition> sampled;
  for (const PartitionLag& it : lag.partitions) {
    if (it.read_failure)
      unread.push_back({it.partition, it.read_failure, {}});
    else if (it.counts.is_estimate)
      sampled.push_back(it.partition);
  }
  for (const Error& failure : summarize_failures(unread))
    add("estimate", "readable records are an upper bound: " + failure.text);
  if (!sampled.empty())
    add("estimate", "the counts of " + abbreviated(sampled) +
                        " come from samples; --max-read-mib and --timeout allow more reading");
}

std::string lag_text(const client::GroupLag& lag) {
  Table table{{"Partition"}, {}};
  for (const LagColumn& column : lag_columns)
    if (column.heading != nullptr) table.columns.emplace_back(column.heading);
  table.columns.emplace_back("Verdict");
  for (const PartitionLag& it : lag.partitions) {
    std::vector<tools::Cell>& row = table.rows.emplace_back(1, to_string(it.partition));
    const auto figures = lag_figures(it);
    const std::string mark = it.read_failure ? "<=" : it.counts.is_estimate ? "~" : "";
    for (std::size_t i = 0; i < figures.size(); ++i) {
      if (lag_columns[i].heading == nullptr) continue;
      const LagFigure figure = figures[i];
      row.emplace_back(figure ? (lag_columns[i].is_counted ? mark : "") + std::to_string(*figure)
                              : "-");
    }
    row.emplace_back(verdict_text(it));
  }
  return to_text(table);
}

std::string lag_json_lines(const client::GroupLag& lag) {
  Table table{{"Subject", "Fact", "Value", "Topic", "Partition", "Verdict", "IsEstimate"}, {}};
  for (const LagColumn& column : lag_columns) table.columns.emplace_back(column.field);
  for (const PartitionLag& it : lag.partitions) {
    table.rows.push_back({to_string(it.partition), std::string("verdict"), verdict_text(it),
                          it.partition.topic, it.partition.partition,
                          std::string(verdict_words(it.verdict).code), it.counts.is_estimate});
    for (const LagFigure figure : lag_figures(it)) {
      tools::Cell& cell = table.rows.back().emplace_back();
      if (figure) cell = *figure;
    }
  }
  return to_json_lines(table);
}

std::string lag_metrics(const std::string& group, const client::GroupLag& lag) {
  using namespace prometheus;
  const std::string group_label = "group=" + label_value(group);
  std::array<Samples, lag_columns.size()> figures;
  Samples estimates;
  Samples verdicts;
  for (const PartitionLag& it : lag.partitions) {
    const std::string labels = partition_labels(it.partition, "," + group_label);
    std::size_t column = 0;
    for (const LagFigure figure : lag_figures(it)) {
      if (figure) figures[column][labels] = static_cast<double>(*figure);
      ++column;
    }
    estimates[labels] = it.counts.is_estimate ? 1 : 0;
    const std::string verdict = ",verdict=" + label_value(verdict_words(it.verdict).code);
    verdicts[partition_labels(it.partition, ("," + group_label).append(verdict))] = 1;
  }
  std::string text;
  for (std::size_t i = 0; i < figures.size(); ++i)
    text += gauge(lag_columns[i].metric, lag_columns[i].help, figures[i]);
  const auto of_group = [&](std::size_t value) {
    return Samples{{"{" + group_label + "}", static_cast<double>(value)}};
  };
  return text + gauge("group_lag_is_estimate", "1 if the counts are not exact.", estimates) +
         gauge("group_lag_verdict", "1 for the verdict of each partition.", verdicts) +
         gauge("group_blocked_partitions", "Partitions that wait for a transaction.",
               of_group(blocked_partitions(lag).size())) +
         gauge("group_check_complete", "0 if a failed check could hide a blocked partition.",
               of_group(lag_gaps(lag).empty() ? 1 : 0));
}

}  // namespace fencepost::tools::txn
