// Compares what the programs were told with the logs, after Jepsen's Kafka workload.
#include <fmt/format.h>

#include "tests/client/simulation/history.h"

namespace fencepost::simulation::workload {

namespace {

using Entry = LogHistory::Entry;
using Fate = LogHistory::Fate;

std::size_t id_of(const Entry& entry) {
  return std::stoul(std::string(entry.record.headers.back().value->text()));
}

std::span<const Entry> entries_between(const PartitionLog& log, std::int64_t from,
                                       std::int64_t to) {
  const auto bound = [&log](std::int64_t offset) {
    return std::ranges::lower_bound(log.history.entries(), offset, {},
                                    [](const Entry& it) { return it.record.offset; });
  };
  return {bound(from), bound(std::max(from, to))};
}

const Entry* entry_at(const PartitionLog& log, std::int64_t offset, std::size_t id) {
  const std::span<const Entry> found = entries_between(log, offset, offset + 1);
  return !found.empty() && id_of(found[0]) == id ? found.data() : nullptr;
}

class Checker {
 public:
  Checker(History& history, const PartitionLogs& logs)
      : history_(history), logs_(logs), stored_(history.sent.size()) {}

  void run() {
    for (const auto& [id, logs] : logs_)
      for (const PartitionLog& log : logs)
        if (id.topic != plan_.output) check_order(log);
    for (std::size_t id = 0; id < stored_.size(); ++id) check_result(id);
    for (const Read& it : history_.reads) check_read(it);
    for (const ObservedOffset& it : history_.offsets) check_offset(it);
    check_output(logs_.at({plan_.output, 0}).back());
  }

 private:
  struct Place {
    const PartitionLog* log = nullptr;
    const Entry* entry = nullptr;
  };

  void violate(const char* property, const PartitionLog& log, const Entry& entry,
               const std::string& text) const {
    history_.violate(property,
                     fmt::format("record {} at {}@{} {}", id_of(entry),
                                 to_string(log.history.partition()), entry.record.offset, text));
  }

  // What the producer has given up by its settings, it may lose only to a fault.
  [[nodiscard]] bool may_reorder(const Sent& sent) const {
    return !sent.transaction && producer_.has("enable.idempotence", "false") &&
           (plan_.is_disturbed() || may_lose(sent));
  }
  [[nodiscard]] bool may_lose(const Sent& sent) const {
    if (sent.transaction) return false;
    // With acks=0, a broker closes the connection for any error.
    if (producer_.has("acks", "0"))
      return !plan_.compacted.empty() || plan_.is_disturbed() ||
             plan_.script.has(FaultKind::deny_topic, FaultKind::lose_tail);
    return producer_.has("acks", "1") &&
           (plan_.script.has(FaultKind::crash_broker, FaultKind::elect) ||
            plan_.script.has(FaultKind::delete_topic, FaultKind::lose_tail));
  }

  void check_order(const PartitionLog& log) {
    std::map<int, std::size_t> last;  // by writer
    for (const Entry& entry : log.history.entries()) {
      const std::size_t id = id_of(entry);
      std::vector<Place>& places = stored_.at(id);
      const bool is_loose = may_reorder(history_.sent[id]);
      const bool may_repeat = is_loose && (!producer_.has("retries", "0") ||
                                           plan_.script.has(FaultKind::duplicate_request));
      if (!places.empty() && places.back().log == &log && !may_repeat)
        violate("duplicate write", log, entry, "is in the log twice");
      else if (!is_loose && id < std::exchange(last[history_.sent[id].writer], id) &&
               entry.fate == Fate::committed)
        violate("order of writes", log, entry, "comes after a later send of its thread");
      places.push_back({&log, &entry});
    }
  }

  void check_result(std::size_t id) {
    const Sent& sent = history_.sent[id];
    const std::vector<Place>& places = stored_[id];
    const bool has_offset = sent.transaction || !producer_.has("acks", "0");
    const auto is_as_told = [&](const Place& it) {
      return it.log->history.partition() == TopicPartition{sent.topic, sent.partition} &&
             (has_offset ? it.entry->record.offset : -1) == sent.offset;
    };
    if (sent.result && sent.result->ok() && !may_lose(sent) &&
        std::ranges::none_of(places, is_as_told))
      history_.violate("lost write", fmt::format("record {} is not at {}-{}@{}", id, sent.topic,
                                                 sent.partition, sent.offset));
    const bool has_failed =
        sent.result && !sent.result->ok() && sent.result->next != client::NextStep::verify;
    for (const auto& [log, entry] : places)
      if (has_failed && entry->fate == Fate::committed)
        violate("false result", *log, *entry, "is written in spite of: " + sent.result->text);
    if (!sent.transaction) return;
    const Fate fate = places.empty() ? Fate::aborted : places.back().entry->fate;
    if (fate == Fate::open && !places.back().log->is_current) return;
    const Ending found = fate == Fate::committed ? Ending::committed : Ending::not_committed;
    Ending& told = history_.transactions.at(*sent.transaction);
    if (told == Ending::unknown) told = found;
    if (told != found)
      history_.violate("atomicity",
                       fmt::format("record {} for {} is {}committed, unlike its transaction", id,
                                   sent.topic, told == Ending::committed ? "not " : ""));
  }

  // A retry can write a record to the same offset of a deleted topic and of its successor. If the
  // first copy was still open, a read after the recreation is judged by the second.
  [[nodiscard]] const PartitionLog* source_of(const Read& read) const {
    const bool is_recreated = std::ranges::any_of(plan_.script.faults, [&](const Fault& it) {
      return it.kind == FaultKind::delete_topic && it.topic == read.partition.topic &&
             plan_.script.cluster.start + it.start + it.duration <= read.time;
    });
    const PartitionLog* first = nullptr;
    for (const PartitionLog& log : logs_.at(read.partition)) {
      const Entry* entry = entry_at(log, read.offset, read.id);
      if (entry == nullptr) continue;
      if (entry->fate != Fate::open || !is_recreated || sees_all(read)) return &log;
      if (first == nullptr) first = &log;
    }
    return first;
  }

  static bool sees_all(const Read& read) {
    return read.reader->has("isolation.level", "read_uncommitted");
  }

  void check_read(const Read& read) {
    const Program& reader = *read.reader;
    first_read_.try_emplace({reader.group, read.id}, read.time);
    const std::deque<PartitionLog>& logs = logs_.at(read.partition);
    const PartitionLog* log = source_of(read);
    if (log == nullptr)
      return history_.violate("phantom read",
                              fmt::format("{} read record {}", reader.name, read.id));
    const Entry& entry = *entry_at(*log, read.offset, read.id);
    if (entry.fate != Fate::committed && !sees_all(read))
      violate("aborted read", *log, entry, "was read by " + reader.name);
    // After a lost tail, a position that came without a leader epoch cannot be validated.
    if (read.from.offset < 0 || plan_.script.has(FaultKind::lose_tail, read.partition.topic))
      return;
    const bool is_new_topic =
        read.from.after && !entry_at(*log, read.from.offset - 1, *read.from.after);
    if ((logs.size() > 1 || log->deleted_below > 0) && plan_.may_skip) return;
    // The group may have an offset in the new topic already, which check_offset() judges.
    if (is_new_topic || (logs.size() > 1 && !read.from.after)) return;
    if (read.offset < read.from.offset)
      violate("order of reads", *log, entry,
              fmt::format("came to {} at position {}", reader.name, read.from.offset));
    for (const Entry& it :
         entries_between(*log, std::max(read.from.offset, log->deleted_below), read.offset))
      if (sees_all(read) || it.fate == Fate::committed)
        return violate("skip between polls", *log, it, "was skipped by " + reader.name);
  }

  void check_offset(const ObservedOffset& seen) {
    if (plan_.may_skip || plan_.script.has(FaultKind::lose_tail, seen.partition.topic)) return;
    const PartitionLog& log = logs_.at(seen.partition).at(seen.log);
    for (const Entry& it : entries_between(log, log.deleted_below, seen.offset)) {
      const auto read = first_read_.find({seen.group, id_of(it)});
      if (it.fate == Fate::committed && (read == first_read_.end() || read->second > seen.time))
        return violate(
            seen.log > 0 ? recreated : "committed offset", log, it,
            fmt::format("was not delivered before {} committed {}", seen.group, seen.offset));
    }
  }

  // The output must be a prefix of each input partition.
  void check_output(const PartitionLog& output) {
    std::map<const PartitionLog*, std::int64_t> copied_up_to;
    for (const Entry& copy : output.history.entries()) {
      if (copy.fate != Fate::committed) continue;
      const std::vector<Place>& places = stored_.at(id_of(copy));
      const auto next = std::ranges::find_if(
          places, [&](const Place& it) { return it.entry->record.offset >= copied_up_to[it.log]; });
      if (next == places.end()) return violate("exactly once", output, copy, "is a second copy");
      // A retry can write a record to a deleted topic and to its successor.
      if (places.size() > 1) continue;
      const auto& [log, entry] = *next;
      const std::int64_t from = std::exchange(copied_up_to[log], entry->record.offset + 1);
      for (const Entry& it :
           entries_between(*log, std::max(from, log->deleted_below), entry->record.offset))
        if (it.fate == Fate::committed && stored_[id_of(it)].size() == 1)
          return violate(
              log == &logs_.at(log->history.partition()).front() ? "exactly once" : recreated, *log,
              it, "was not copied");
    }
  }

  History& history_;
  const Plan& plan_ = history_.plan;
  const Program& producer_ = plan_.program("producer");
  const PartitionLogs& logs_;
  std::vector<std::vector<Place>> stored_;                             // by id
  std::map<std::pair<std::string, std::size_t>, Instant> first_read_;  // by group and id
};

}  // namespace

void check_against_logs(History& history, const PartitionLogs& logs) {
  Checker(history, logs).run();
}

}  // namespace fencepost::simulation::workload
