#include "tools/scenario/workers/callback_runner.h"

#include <algorithm>

#include "protocol/base/text.h"
#include "tools/scenario/language/records.h"

namespace fencepost::scenario {

namespace {

constexpr const char* refused_write = "WRITE_FAILED";

bool is_transactional_step(const Step& step, const Actor& actor) {
  const bool is_commit =
      step.verb->id == Verb::end_txn && step.arguments.text("result") == "commit";
  return (is_commit || step.verb->transaction == Transaction::adds) &&
         step.arguments.boolean("transactional").value_or(true) && !actor.sessions.empty() &&
         actor.sessions.back()->transactional_id();
}

bool is_reaction(Callback callback) {
  return callback >= Callback::on_error;
}

bool is_refusal_by_group(const std::string& outcome) {
  using enum protocol::ErrorCode;
  const auto code = protocol::parse_error_code(outcome);
  return code == illegal_generation || code == unknown_member_id || code == stale_member_epoch ||
         code == fenced_member_epoch || code == rebalance_in_progress;
}

Callback reaction_to(const std::string& outcome) {
  const auto code = protocol::parse_error_code(outcome);
  if (outcome == refused_write || is_refusal_by_group(outcome) ||
      (code && reaction_of(*code) == protocol::Reaction::abort))
    return Callback::on_error;
  const bool is_timeout = code ? protocol::is_retriable(*code)
                               : outcome == "UNKNOWN_OUTCOME" || outcome == "CANNOT_CONNECT";
  return is_timeout ? Callback::on_timeout : Callback::on_fatal;
}

// What a reader of a schedule needs to follow the data.
std::string data_remark(const StepRun& run) {
  const Node* records = run.answer.values.find("records");
  if (records != nullptr && records->is_list()) return to_string(*records);
  if (const Node* state = run.answer.values.find("state")) return to_string(*state);
  std::vector<std::string> parts;
  for (const WriteFact& write : run.deeds.writes)
    for (const KeyValue& it : write.records) parts.push_back(to_string(it));
  for (const auto& [partition, offset] : offsets_to_commit(*run.step, *run.actor))
    parts.push_back(to_string(partition) + " at " + std::to_string(offset));
  return parts.empty() && run.step->verb->kind == VerbKind::local ? run.answer.detail
                                                                  : fencepost::join(parts, ", ");
}

}  // namespace

// Partitions that share a producer share its transaction, so they take each step together.
void CallbackRunner::schedule(Callback callback, const std::vector<int>& partitions) {
  if (program_.worker.has_producer_per_partition && partitions.size() > 1) {
    for (const int it : partitions) schedule(callback, {it});
    return;
  }
  for (const Step* step : program_.steps(callback))
    if (std::ranges::count(partitions, step->in_worker->partition) != 0)
      instance_.agenda.push_back({step, callback, step->in_worker->partition});
  for (const int it : partitions) instance_.agenda.push_back({nullptr, callback, it});
}

void CallbackRunner::take_over(const std::vector<int>& partitions) {
  for (const int it : partitions) flow(it).is_owned = true;
  if (!partitions.empty()) actor_.instance.assigned_generation = instance_.identity(stage_).second;
  report_owned();
  schedule(Callback::on_assigned, partitions);
}

void CallbackRunner::report_owned() {
  actor_.instance.owned.clear();
  for (const int it : instance_.owned())
    actor_.instance.owned.push_back(
        stage_.naming().real(TopicPartition{program_.worker.input, it}));
}

// Shows the step its partition's producer, records and position.
void CallbackRunner::enter(const AgendaItem& item) {
  const ReadProgress& progress = flow(item.partition).progress;
  actor_.use_producer(program_.producer_of(item.partition));
  actor_.instance.position = progress.position;
  Consumed& consumed =
      actor_.consumed.emplace(progress.batch.records.empty() ? progress.buffer : progress.batch);
  consumed.partition = {program_.worker.input, item.partition};
  consumed.next_offsets.clear();
  if (progress.consumed_end) consumed.next_offsets[consumed.partition] = *progress.consumed_end;
}

bool CallbackRunner::is_skipped(const AgendaItem& item) {
  const WorkerPlace::When when = item.step->in_worker->when;
  const bool has_run = flow(item.partition).has_run[static_cast<std::size_t>(item.callback)];
  return when == (has_run ? WorkerPlace::When::first : WorkerPlace::When::later) ||
         has_nothing_to_send(*item.step, actor_);
}

std::optional<Instance::Life> CallbackRunner::run_local_steps() {
  while (!instance_.agenda.empty() && !instance_.ending) {
    const AgendaItem item = instance_.agenda.front();
    enter(item);
    if (item.step == nullptr) {
      pop();
      end_callback(item);
    } else if (is_skipped(item)) {
      // The broker has not heard of this transaction, so the client aborts it without a request.
      if (item.step->verb->id == Verb::end_txn && !actor_.is_in_transaction() &&
          actor_.must_abort && !is_transactional_step(*item.step, actor_))
        actor_.leave_transaction();
      pop();
    } else if (item.step->verb->kind == VerbKind::control) {
      pop();
      if (run_control(item) || !item.step->in_worker->is_default) host_.note_end({item.step});
    } else if (item.step->verb->id == Verb::fold) {
      run_next_step();
    } else {
      return std::nullopt;
    }
  }
  if (!instance_.ending && instance_.life == Instance::Life::stopping) return instance_.after_stop;
  return instance_.ending;
}

void CallbackRunner::run_next_step(const TurnFault& fault) {
  const AgendaItem item = instance_.agenda.front();
  const Step& step = *item.step;
  enter(item);
  if (fails_overdue_recovery(step)) return react(item, "STALLED");
  if (fault.kind == MessageFault::refusal) return refuse(item, "it is refused, and has no effect");
  if (actor_.must_abort && is_transactional_step(step, actor_))
    return refuse(item, "the client allows only an abort of this transaction");
  if (!actor_.instance.recovery_target) host_.note_start(step);
  const Stepped stepped = fault.kind == MessageFault::none
                              ? host_.stepper().start(step, {"UNSTABLE_OFFSET_COMMIT"})
                              : host_.stepper().start_with_fault(step, fault.kind, fault.name);
  StepRun& run = *stepped.run;
  const std::optional<std::int32_t> sequence = std::exchange(actor_.instance.sequence, {});
  if (std::string wait = note_wait(step, run.answer.outcome); !wait.empty()) {
    run.answer = {"NONE", wait, {}};
    return host_.note_end({&step, "NONE", std::move(wait)}, &run);
  }
  std::string remark = data_remark(run);
  if (fault.kind == MessageFault::lost_response) remark = "its response is lost";
  if (fault.kind == MessageFault::late_request) remark = "held as " + fault.name;
  if (run.answer.outcome == "NONE") {
    take_success(item);
  } else {
    if (!is_reaction(item.callback)) instance_.sequence_in_doubt = sequence;
    react(item, run.answer.outcome);
    const bool is_repeated = instance_.agenda.front().step == &step;
    if (is_repeated) actor_.instance.sequence = sequence;
  }
  host_.note_end({&step, run.answer.outcome, std::move(remark)}, &run);
}

void CallbackRunner::refuse(const AgendaItem& item, const std::string& remark) {
  const bool is_transactional = is_transactional_step(*item.step, actor_);
  if (is_transactional) actor_.has_transaction_failed = actor_.must_abort = true;
  const char* outcome = is_transactional ? "TRANSACTION_ABORTABLE" : refused_write;
  instance_.sequence_in_doubt = std::exchange(actor_.instance.sequence, {});
  react(item, outcome);
  host_.note_end({item.step, outcome, remark});
}

// A waiting recovery gets a turn only if the log is stable, or its deadline has passed.
bool CallbackRunner::fails_overdue_recovery(const Step& step) {
  std::optional<std::int64_t>& target = actor_.instance.recovery_target;
  if (!target) return false;
  instance_.recovery_deadline.reset();
  const auto* log = host_.look().log_or_table(step.arguments.partitions("from").front());
  if (log != nullptr && log->last_stable_offset >= *target) return false;
  host_.note_end(
      {&step, "STALLED",
       "offset " + std::to_string(*target) + " was not reached within the stall_timeout"});
  target.reset();
  return true;
}

// Returns what the step waits for, if it does.
std::string CallbackRunner::note_wait(const Step& step, const std::string& outcome) {
  if (const std::optional<std::int64_t> target = actor_.instance.recovery_target) {
    if (!step.arguments.text("stall_timeout"))
      instance_.recovery_deadline =
          stage_.now() + step.arguments.duration("stall_timeout").value_or(std::chrono::minutes(3));
    return "waits until the log is stable up to offset " + std::to_string(*target);
  }
  if (outcome != "UNSTABLE_OFFSET_COMMIT") return {};
  if (step.verb->id == Verb::consume) drop_steps();
  return "waits for a stable offset";
}

void CallbackRunner::take_success(const AgendaItem& item) {
  const Step& step = *item.step;
  const Verb verb = step.verb->id;
  pop();
  if (verb == Verb::consume) take_batch(flow(item.partition));
  if (verb == Verb::init_producer_id) instance_.sequence_in_doubt.reset();
  if (verb == Verb::snapshot || verb == Verb::store)
    std::erase_if(actor_.states[item.partition].changed,
                  [this](const auto& it) { return it.second == program_.stores; });
  if (verb == Verb::end_txn && step.arguments.text("result") != "abort" &&
      !is_reaction(item.callback))
    save_progress();
}

void CallbackRunner::take_batch(PartitionFlow& it) {
  const Consumed& batch = *actor_.consumed;
  ReadProgress& progress = it.progress;
  if (progress.position != batch.start)
    it.saved_progress.position = progress.position = batch.start;
  if (batch.records.empty()) return drop_steps();
  progress.position = progress.consumed_end = batch.offsets.back() + 1;
  progress.batch = batch;
  if (program_.steps(Callback::on_timer).empty()) return;
  for (std::size_t i = 0; i < batch.records.size(); ++i) {
    // A third copy would show nothing new, and would make the number of states infinite.
    if (std::ranges::count(progress.buffer.offsets, batch.offsets[i]) == 2) continue;
    progress.buffer.records.push_back(batch.records[i]);
    progress.buffer.offsets.push_back(batch.offsets[i]);
  }
}

// The failed step stays on the agenda behind the reaction, for `retry` and `ignore`.
void CallbackRunner::react(const AgendaItem& item, const std::string& outcome) {
  instance_.last_error = std::string(item.step->verb->name) + " failed with " + outcome;
  if (is_refusal_by_group(outcome) && instance_.standing == Instance::Standing::settled &&
      !program_.has_protocol(Worker::Protocol::none))
    instance_.standing = Instance::Standing::doubtful;
  Callback reaction = reaction_to(outcome);
  if (item.step->verb->id == Verb::consume) {
    const bool is_out_of_range = outcome == "OFFSET_OUT_OF_RANGE";
    if (is_out_of_range) flow(item.partition).progress.position = -1;
    if (is_out_of_range || reaction != Callback::on_fatal) return drop_steps();
  }
  if (item.callback < Callback::loop || is_reaction(item.callback)) {
    if (reaction == Callback::on_timeout) {
      actor_.has_transaction_failed = false;
      return;
    }
    reaction = Callback::on_fatal;
  }
  if (item.callback == Callback::on_fatal) {
    instance_.ending = Instance::Life::down;
    return;
  }
  if (is_reaction(item.callback)) {
    drop_steps();
    pop();
  }
  schedule_reaction(reaction, item.partition);
}

// All partitions of the producer have lost their transaction, so they all reload and seek.
void CallbackRunner::schedule_reaction(Callback reaction, int failed) {
  std::vector<AgendaItem> items;
  for (const Step* step : program_.steps(reaction)) {
    const int partition = step->in_worker->partition;
    const Verb verb = step->verb->id;
    const bool is_affected =
        flow(partition).is_owned && program_.producer_of(partition) == program_.producer_of(failed);
    if (partition == failed ||
        (is_affected && (verb == Verb::seek || verb == Verb::recover || verb == Verb::load)))
      items.push_back({step, reaction, partition});
  }
  items.push_back({nullptr, reaction, failed});
  instance_.agenda.insert(instance_.agenda.begin(), items.begin(), items.end());
}

// Drops the remaining steps of the running callback.
void CallbackRunner::drop_steps() {
  while (instance_.agenda.front().step != nullptr) pop();
  for (AgendaItem& it : instance_.agenda) {
    if (it.step != nullptr || it.callback != instance_.agenda.front().callback) break;
    it.is_cut_short = true;
  }
}

void CallbackRunner::end_callback(const AgendaItem& item) {
  if (is_reaction(item.callback)) return drop_steps();
  PartitionFlow& it = flow(item.partition);
  it.progress.batch = it.saved_progress.batch = {};
  if (!item.is_cut_short && program_.has_conditions)
    it.has_run.set(static_cast<std::size_t>(item.callback));
  if (!item.is_cut_short && item.callback == Callback::on_timer) it.progress.buffer = {};
  // States that differ only in an offset that no step can send count as one.
  if (it.progress.buffer.records.empty() && !program_.commits_without_records)
    it.progress.consumed_end.reset();
  if (item.callback >= Callback::on_revoked) release(item.partition);
  save_progress();
}

// The state and the producer stay unless the next assignment replaces them anyway.
void CallbackRunner::release(int partition) {
  PartitionFlow& it = flow(partition);
  it.is_owned = false;
  report_owned();
  it.has_run &= 1U << static_cast<unsigned>(Callback::on_assigned);
  it.progress.position = it.saved_progress.position = std::nullopt;
  if (std::exchange(it.is_kept, false)) return;
  it.progress = it.saved_progress = {};
  if (program_.reloads_state()) actor_.states.erase(partition);
  it.saved_state = actor_.state_of(partition);
  if (program_.worker.has_producer_per_partition &&
      program_.always_runs(Callback::on_assigned, Verb::init_producer_id))
    static_cast<ProducerMemory&>(actor_) = {.transaction = ++actor_.newest_number};
}

// Work that belongs to an open transaction can still be undone.
void CallbackRunner::save_progress() {
  for (int i = 0; i < program_.worker.partitions; ++i) {
    const bool is_untouched = !flow(i).progress.position || !flow(i).saved_progress.position;
    if (actor_.producer(program_.producer_of(i)).is_in_transaction() && !is_untouched) continue;
    flow(i).saved_progress = flow(i).progress;
    flow(i).saved_state = actor_.state_of(i);
  }
}

// Returns whether the step is worth showing even if the file has not written it.
bool CallbackRunner::run_control(const AgendaItem& item) {
  const Verb verb = item.step->verb->id;
  if (verb == Verb::rollback || verb == Verb::rewind) return restore(item);
  if (verb == Verb::seek) seek(item);
  if (verb == Verb::keep) flow(item.partition).is_kept = true;
  if (verb == Verb::restart) end_process(item, Instance::Life::down);
  if (verb == Verb::exit) end_process(item, Instance::Life::exited);
  if (verb != Verb::retry && verb != Verb::ignore) return true;
  drop_steps();
  pop();
  if (verb == Verb::ignore) {
    pop();
  } else {
    actor_.instance.sequence = std::exchange(instance_.sequence_in_doubt, {});
    actor_.has_transaction_failed = false;
  }
  return false;
}

// A consumer that is closed revokes its partitions, with the positions of the failed work.
void CallbackRunner::end_process(const AgendaItem& item, Instance::Life life) {
  if (!instance_.may_close || !is_reaction(item.callback) || item.step->in_worker->is_default ||
      instance_.life == Instance::Life::stopping) {
    instance_.ending = life;
    return;
  }
  instance_.life = Instance::Life::stopping;
  instance_.after_stop = life;
  drop_steps();
  const Step* failed = instance_.agenda.at(1).step;
  // A client sends nothing more in a transaction that has failed, or whose end is in doubt.
  actor_.must_abort = actor_.has_transaction_failed ||
                      (failed->verb->id == Verb::end_txn && actor_.is_in_transaction());
  instance_.agenda.clear();
  schedule(instance_.is_evicted ? Callback::on_lost : Callback::on_revoked, instance_.owned());
}

// An abort undoes the work on all partitions of its producer.
bool CallbackRunner::restore(const AgendaItem& item) {
  bool has_moved = false;
  for (int i = 0; i < program_.worker.partitions; ++i) {
    if (program_.producer_of(i) != program_.producer_of(item.partition)) continue;
    has_moved |= flow(i).progress.position != flow(i).saved_progress.position;
    if (item.step->verb->id == Verb::rollback)
      actor_.states[i] = flow(i).saved_state;
    else
      flow(i).progress = flow(i).saved_progress;
  }
  return has_moved;
}

void CallbackRunner::seek(const AgendaItem& item) {
  const std::optional<std::string> to = item.step->arguments.text("to");
  ReadProgress& progress = flow(item.partition).progress;
  // A reaction starts over. But what `keep` has carried into a new assignment stays.
  if (item.callback != Callback::on_assigned) progress = {};
  progress.position.reset();
  if (to == "earliest") progress.position = 0;
  if (to != "state") return;
  const KeyedState& state = actor_.state_of(item.partition);
  std::int64_t highest = -1;
  for (const auto& [key, row] : state.rows) highest = std::max(highest, row.position);
  progress.position = state.stored_offset.value_or(highest);
}

}  // namespace fencepost::scenario
