// The operator. At a refusal it does what fencing/RUNBOOK.md says, and leaves the label in place.
#include "tools/simulation/workloads/repair/repair_run.h"

#include <algorithm>
#include <array>

#include "tools/simulation/host/hosted_processor.h"
#include "tools/simulation/search/dice.h"
#include "tools/simulation/workloads/deployment/operator_tools.h"
#include "tools/simulation/workloads/repair/repair_ledger.h"

namespace fencepost::simulation {

namespace {

std::string_view header_text(const protocol::NewRecord& record, std::string_view name) {
  const auto at = std::ranges::find(record.headers, name, &protocol::RecordHeader::key);
  return at == record.headers.end() || !at->value ? std::string_view() : at->value->text();
}

// Some tools sort a backup by key. Only their order tells which of several copies of one flush is
// the newest, so such a backup stays as it is.
std::vector<protocol::NewRecord> in_drawn_order(std::vector<protocol::NewRecord> records,
                                                Dice& dice) {
  const auto has_earlier_copy = [&records](const protocol::NewRecord& it) {
    const auto is_same = [&](std::string_view name) {
      return header_text(it, name) == header_text(records.back(), name);
    };
    return is_same(fencing::flush_header_name) && !is_same(fencing::position_header_name);
  };
  if (dice.one_in(2) || std::ranges::any_of(records, has_earlier_copy)) return records;
  const bool descends = dice.one_in(2);
  std::ranges::stable_sort(records, [descends](const auto& one, const auto& other) {
    const std::string_view left = one.key.value().text(), right = other.key.value().text();
    return descends ? right < left : left < right;
  });
  return records;
}

class RepairRun {
 public:
  RepairRun(const RepairPlan& plan, const SimulationOptions& options)
      : plan_(plan), context_{plan.plan, options}, ledger_{plan.is_sink, plan.plan.compacts} {}

  Findings play() {
    context_.trace("repairs: " + describe_world(plan_.plan));
    carry_out({-1, RepairKind::run});
    carry_out({-1, RepairKind::take_backup});
    for (const RepairStep& step : plan_.steps) carry_out(step);
    carry_out({0, RepairKind::run});
    // Whatever has happened, a rewind to the start counts nothing twice.
    if (!context_.findings.is_over) reset(0);
    carry_out({-2, RepairKind::run});
    if (!plan_.plan.compacts && !ledger_.snapshots.values.empty()) try_wrong_inputs();
    if (!context_.findings.is_over && ledger_.snapshots.folded > 0) add_partition();
    return context_.supervisor.finish();
  }

 private:
  using Cause = fencing::EventCause;
  using Records = std::vector<protocol::NewRecord>;

  [[nodiscard]] std::string group() const { return fmt::format("g{}", ledger_.group); }
  [[nodiscard]] int end() const { return static_cast<int>(ledger_.records.size()); }

  void carry_out(const RepairStep& step) {
    if (context_.findings.is_over) return;
    context_.trace(fmt::format("step {}: {}", step.number, name_of(step.kind)));
    Dice dice(plan_.plan.seed, fmt::format("repair {}", step.number));
    const auto next = static_cast<int>(ledger_.snapshots.next);
    switch (step.kind) {
      case RepairKind::run:
        feed(dice);
        return run(dice);
      case RepairKind::reset_group:
        feed(dice);
        return reset(dice.pick(std::array{0, next - 1, next, end(), dice.between(0, end())}));
      case RepairKind::delete_group:
        ledger_.offsets.clear();
        return delete_groups_by_hand(context_);
      case RepairKind::rename_group:
        ledger_.group = (ledger_.group + dice.between(1, 2)) % 3;
        return;
      case RepairKind::take_backup:
        backup_ = {ledger_.snapshots, copy_snapshots(dice)};
        return;
      case RepairKind::restore_backup:
        delete_topic_by_hand(context_, snapshots_);
        ledger_.snapshots = backup_.first;
        return create_snapshots(snapshots_, backup_.second);
      case RepairKind::move_snapshots:
        return create_snapshots(fmt::format("state{}", step.number), copy_snapshots(dice));
      case RepairKind::move_input:
        return move_input();
      case RepairKind::lose_key:
        return lose_key(dice);
      case RepairKind::trim_input:
        feed(dice);
        ledger_.log_start = std::max<std::int64_t>(ledger_.log_start, next + dice.between(-1, 1));
        return delete_records_by_hand(context_, {input_, plan_.partition},
                                      ledger_.log_start - base_);
    }
  }

  void feed(Dice& dice) {
    const int first = end();
    // A new snapshot would correct the positions that a repair has left.
    const bool is_quiet = plan_.is_sink || (first > 0 && dice.one_in(ledger_.input > 0 ? 2 : 4));
    for (int count = dice.between(1, 3); count > 0; --count) {
      const char operation = is_quiet ? '.' : dice.pick(std::string_view("++-.."));
      ledger_.records.emplace_back(dice.one_in(2) ? "a" : "b",
                                   fmt::format("{}{}", operation, end()));
    }
    write_input(first);
  }

  void write_input(std::int64_t first) {
    Records records;
    for (auto it = ledger_.records.begin() + first; it != ledger_.records.end(); ++it)
      records.push_back({protocol::no_timestamp, SharedBytes::copy_of(it->first),
                         SharedBytes::copy_of(it->second)});
    produce_by_hand(context_, {input_, plan_.partition}, records);
  }

  // Like Kafka's tool, it stays within the log.
  void reset(std::int64_t serial) {
    serial = std::max(serial, ledger_.log_start);
    ledger_.offsets[ledger_.group] = {serial};
    set_offset_by_hand(context_, group(), {input_, plan_.partition}, serial - base_);
  }

  // With compaction, as the cleaner leaves them in the end.
  [[nodiscard]] Records read_snapshots(int partition) const {
    LogHistory log({snapshots_, partition});
    while (log.update(context_.cluster)) continue;
    Records records;
    for (const LogHistory::Entry& entry : log.entries()) {
      if (entry.fate != LogHistory::Fate::committed) continue;
      const protocol::Record& record = entry.record;
      if (plan_.plan.compacts)
        std::erase_if(records,
                      [&](const protocol::NewRecord& older) { return older.key == record.key; });
      if (record.value || !plan_.plan.compacts)
        records.push_back({protocol::no_timestamp, record.key, record.value, record.headers});
    }
    return records;
  }

  // Only a matching checksum tells where sorted snapshots end, so a history sorts or loses keys.
  [[nodiscard]] Records copy_snapshots(Dice& dice) const {
    const bool loses_keys =
        std::ranges::count(plan_.steps, RepairKind::lose_key, &RepairStep::kind) != 0;
    return loses_keys ? read_snapshots(plan_.partition)
                      : in_drawn_order(read_snapshots(plan_.partition), dice);
  }

  void create_snapshots(std::string name, const Records& records) {
    snapshots_ = std::move(name);
    ++ledger_.snapshot_topic;
    create_topic_by_hand(
        context_, {snapshots_, plan_.plan.partitions, 1, context_.script.cluster.topics[1].config});
    produce_by_hand(context_, {snapshots_, plan_.partition}, records);
  }

  // Every other topic lacks the first record, so that the offsets differ.
  void move_input() {
    input_ = fmt::format("in{}", ++ledger_.input);
    ledger_.log_start = base_ = ledger_.input % 2;
    ledger_.offsets.clear();
    create_topic_by_hand(context_, {input_, plan_.plan.partitions, 1});
    write_input(base_);
  }

  void lose_key(Dice& dice) {
    const std::string key = dice.one_in(2) ? "a" : "b";
    if (!ledger_.snapshots.values.contains(key)) return;
    ledger_.note_loss(key);
    // A repetition closes the segment, so that the cleaner gets to the first tombstone.
    for (int count = dice.between(1, 3); count > 0; --count)
      produce_by_hand(context_, {snapshots_, plan_.partition},
                      {{protocol::no_timestamp, SharedBytes::copy_of(key), std::nullopt}});
  }

  // A topic that lacks the partition with the state, or one that the state has moved away from.
  void try_wrong_inputs() {
    if (context_.findings.is_over) return;
    Dice dice(plan_.plan.seed, "wrong input");
    if (plan_.partition > 0 && dice.one_in(2)) {
      create_topic_by_hand(context_, {"narrow", plan_.partition, 1});
      produce_by_hand(
          context_, {"narrow", 0},
          {{protocol::no_timestamp, SharedBytes::copy_of("a"), SharedBytes::copy_of("+")}});
      expect_refusal("narrow", "an input with fewer partitions");
    } else if (dice.one_in(2)) {
      const std::string left = input_;
      ledger_.records.emplace_back("a", fmt::format("+{}", end()));
      write_input(end() - 1);
      move_input();
      run(dice);
      if (!context_.findings.is_over) expect_refusal(left, "a return to the earlier input");
    }
  }

  void expect_refusal(std::string input, const std::string& what) {
    std::swap(input_, input);
    RepairLedger::Start start{resumes_at_copy_};
    if (run_process(start, false, true).cause == Cause::none || start.first)
      context_.findings.violate(what + " is not refused before a record is folded");
    std::swap(input_, input);
  }

  // Keys move to every partition, while the one that has their state cannot be taken over.
  void add_partition() {
    const int count = plan_.plan.partitions + 1;
    grow_topic_by_hand(context_, snapshots_, count);
    grow_topic_by_hand(context_, input_, count);
    Dice dice(plan_.plan.seed, "added partition");
    const bool resets = dice.one_in(2);
    const bool deletes = dice.one_in(2);
    const bool is_count_erased = resets || deletes;
    if (resets) reset_offsets_by_hand(context_);
    if (deletes) delete_groups_by_hand(context_);
    ledger_.records.emplace_back("a", "+");
    for (TopicPartition to{input_, 0}; to.partition < count; ++to.partition)
      produce_by_hand(
          context_, to,
          {{protocol::no_timestamp, SharedBytes::copy_of("a"), SharedBytes::copy_of("+")}});
    leave_transaction_open(context_, {snapshots_, plan_.partition});
    RepairLedger::Start start{resumes_at_copy_};
    const std::map<std::int64_t, bool> before = list_snapshots(plan_.partition);
    const Cause cause = run_process(start, false, true).cause;
    const bool is_refused =
        (cause == Cause::added_partitions || cause == Cause::missing_offset) && !start.first;
    if (!is_refused && is_count_erased && !has_copy_among(before))
      return context_.findings.note_known_fault("growth goes unnoticed once its count is erased");
    if (!is_refused)
      context_.findings.violate("an added partition is not refused before a moved key is folded");
    context_.findings.reach("repair: growth refused beside an empty partition 0",
                            plan_.partition > 0);
  }

  // Compaction can remove every copy, with the keys that the last flushes have deleted.
  [[nodiscard]] bool has_copy_among(const std::map<std::int64_t, bool>& offsets) const {
    LogHistory log({snapshots_, plan_.partition});
    while (log.update(context_.cluster)) continue;
    return !ledger_.snapshots.is_copy_on_tombstone ||
           std::ranges::any_of(log.entries(), [&](const LogHistory::Entry& it) {
             return offsets.contains(it.record.offset) &&
                    std::ranges::count(it.record.headers, fencing::position_header_name,
                                       &protocol::RecordHeader::key) > 0;
           });
  }

  // The offsets of the committed records, and whether another program has written them.
  [[nodiscard]] std::map<std::int64_t, bool> list_snapshots(int partition) const {
    LogHistory log({snapshots_, partition});
    while (log.update(context_.cluster)) continue;
    std::map<std::int64_t, bool> offsets;
    for (const LogHistory::Entry& entry : log.entries())
      if (entry.fate == LogHistory::Fate::committed)
        offsets[entry.record.offset] = entry.record.headers.empty();
    return offsets;
  }

  // The ledger knows one partition, so the others must not stop for a replaced snapshot topic.
  void reset_empty_partitions() {
    if (std::exchange(topics_of_groups_[ledger_.group], ledger_.snapshot_topic) ==
        ledger_.snapshot_topic)
      return;
    for (TopicPartition empty{input_, 0}; empty.partition < plan_.plan.partitions;
         ++empty.partition)
      if (empty.partition != plan_.partition) set_offset_by_hand(context_, group(), empty, 0);
  }

  // Only the operator can translate an offset into another topic, and so knows what is missing.
  void reset_to_snapshots() {
    if (ledger_.snapshots.input != ledger_.input)
      ledger_.snapshots.next = std::max(ledger_.snapshots.next, ledger_.log_start);
    reset(ledger_.snapshots.next);
  }

  void run(Dice& dice) {
    Findings& findings = context_.findings;
    if (ledger_.snapshots.input != ledger_.input && ledger_.offset() != nullptr &&
        !ledger_.offset()->committed_with)
      reset_to_snapshots();
    reset_empty_partitions();
    const std::map<std::int64_t, bool> before = list_snapshots(plan_.partition);
    if (dice.one_in(4)) resumes_at_copy_ = !resumes_at_copy_;
    has_asked_for_copy_ |= resumes_at_copy_;
    for (int attempt = 0; attempt < 6; ++attempt) {
      RepairLedger::Start start{resumes_at_copy_};
      const fencing::ProcessorEvent stop = run_process(start, dice.one_in(4));
      start.saw_tombstone = !before.empty() && before.rbegin()->second &&
                            list_snapshots(plan_.partition).contains(before.rbegin()->first);
      if (stop.cause == Cause::none) return judge_run(start);
      context_.trace("the Processor stops: " + to_string(stop));
      if (!ledger_.justifies_stop(stop.cause, start) || start.first)
        return findings.violate("the Processor stops late or without cause: " + to_string(stop));
      findings.reach("repair: deleted input reported", stop.cause == Cause::offset_out_of_range);
      findings.reach("repair: a lost key reported", stop.cause == Cause::checksum_mismatch);
      findings.reach("repair: an adoption refused", stop.cause == Cause::adopted_state);
      if (stop.cause == Cause::offset_out_of_range) findings.is_over = true;
      if (findings.is_over) return;
      if (stop.cause == Cause::missing_offset) {
        findings.reach("repair: a late choice of on_missing_offset refused", resumes_at_copy_);
        // Kafka's tool would skip deleted input, which the message has named.
        findings.is_over = base_ + stop.offset < ledger_.log_start;
        if (findings.is_over) return;
        reset(base_ + stop.offset);
        continue;
      }
      if (ledger_.offset() == nullptr || stop.cause == Cause::adopted_state ||
          stop.cause == Cause::no_checksum)
        reset_to_snapshots();
      ++ledger_.label;
    }
    findings.violate("the runbook's remedies do not get the Processor to run");
  }

  fencing::ProcessorSettings settings_for(RepairLedger::Start& start) {
    fencing::ProcessorOptions options =
        processor_options(plan_.plan, context_.around, worker_name(0));
    options.input = input_;
    options.snapshots = snapshots_;
    options.settings.push_back("group.id=" + group());
    options.settings.emplace_back("input.partitioner=any");  // the plan chooses the partition
    if (ledger_.label > 0)
      options.settings.push_back(fmt::format("state.adopt=label-{}", ledger_.label));
    if (start.resumes_at_copy) options.safety.on_missing_offset = fencing::OffsetReset::earliest;
    options.log = [this](fencing::LogLevel, const std::string& line) { context_.trace(line); };
    const fencing::Fold fold = [this, &start](fencing::KeyState state,
                                              const fencing::InputRecord& record) {
      if (!start.first) start.first = base_ + record.offset;
      return fold_serial(state, record.value.value_or(""));
    };
    fencing::ProcessorSettings settings = resolve_settings(options, fold).value();
    // Without a seed, a member of the consumer protocol gets its id from the operating system.
    settings.processor.membership.seed = ++start_count_;
    settings.processor.task.on_event = [this, &start](const fencing::ProcessorEvent& event) {
      if (event.partition != plan_.partition) return;
      start.has_warned |= event.cause == Cause::offset_behind ||
                          event.cause == Cause::missing_offset ||
                          event.cause == Cause::adopted_state;
      if (event.cause == Cause::offset_ahead) start.skipped_to = base_ + event.offset;
      start.has_adopted |= event.cause == Cause::adopted_state;
    };
    return settings;
  }

  [[nodiscard]] bool has_committed_all() const {
    for (const minibroker::GroupState& state : context_.cluster.groups())
      for (const minibroker::CommittedOffset& offset : state.offsets)
        if (state.group_id == group() && offset.topic == input_ &&
            offset.partition == plan_.partition && !offset.is_pending)
          return base_ + offset.offset == end();
    return false;
  }

  // Returns its stop cause, which is none if it has reached the end of the input, or has run for a
  // minute although `is_blocked` says that it must not get there.
  fencing::ProcessorEvent run_process(RepairLedger::Start& start, bool crashes,
                                      bool is_blocked = false) {
    HostedProcessor process(context_.world, settings_for(start));
    Supervisor& supervisor = context_.supervisor;
    if (!supervisor.run_until(
            [&] { return process.has_ended() || (!is_blocked && has_committed_all()); },
            std::chrono::minutes(1)) &&
        !is_blocked)
      context_.findings.violate("the Processor neither stops nor folds its input");
    if (process.has_ended()) return process.processor().stop_cause();
    const fencing::ProcessorStatus status = process.processor().status();
    for (const auto& row : status.partitions)
      start.is_verified |= row.partition == plan_.partition && row.is_verified;
    crashes ? process.kill() : process.stop();
    context_.world.advance(crashes ? 2 * group_session_timeout : std::chrono::seconds(1));
    return {};
  }

  void judge_run(const RepairLedger::Start& start) {
    Findings& findings = context_.findings;
    if (const std::string wrong = ledger_.judge(start); !wrong.empty())
      return findings.violate(wrong);
    findings.note_known_fault(ledger_.known_fault(start));
    const RepairLedger::Offset* const asked = ledger_.offset();
    const bool repeats = start.first < ledger_.snapshots.next;
    findings.reach("repair: skipped records named", start.skipped_to.has_value());
    findings.reach("repair: a rewind followed", repeats && asked != nullptr);
    findings.reach("repair: resumed without an offset", asked == nullptr);
    findings.reach("repair: a backup caught up", asked != nullptr && start.first < asked->next);
    findings.reach("repair: moved state adopted",
                   start.has_adopted && ledger_.snapshots.input != ledger_.input);
    findings.reach("repair: a key lost under compaction", ledger_.may_look_older());
    ledger_.note_run(start);
    for (int partition = 0; partition < plan_.plan.partitions; ++partition)
      if (partition != plan_.partition && !has_asked_for_copy_ &&
          std::ranges::any_of(read_snapshots(partition),
                              [](const auto& it) { return it.value.has_value(); }))
        findings.violate("a partition that has read nothing has a value");
    RepairLedger::Values table;
    for (const protocol::NewRecord& record : read_snapshots(plan_.partition)) {
      const std::string key(record.key.value().text());
      table.erase(key);
      if (record.value) table[key] = record.value->text();
    }
    if (ledger_.snapshots.values.empty()) table.erase(std::string(fencing::position_key));
    if (table != ledger_.snapshots.values)
      findings.violate("a reader of the snapshot topic does not get the state of the fold");
  }

  const RepairPlan& plan_;
  Context context_;
  RepairLedger ledger_;
  std::map<int, int> topics_of_groups_;  // the snapshot topic of each group's last start
  std::string input_ = input_topic;
  std::uint64_t start_count_ = 0;
  bool resumes_at_copy_ = Dice(plan_.plan.seed, "exact copy").one_in(3);
  bool has_asked_for_copy_ = false;
  std::int64_t base_ = 0;  // the serial number at its offset 0
  std::string snapshots_ = snapshot_topic;
  std::pair<RepairLedger::Snapshots, Records> backup_{ledger_.snapshots, Records()};
};

}  // namespace

Findings run_repairs(const RepairPlan& plan, const SimulationOptions& options) {
  return RepairRun(plan, options).play();
}

}  // namespace fencepost::simulation
