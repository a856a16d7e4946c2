#include "tools/scenario/workers/state_key.h"

#include <algorithm>

#include "minibroker/base/internal_topics.h"
#include "tools/scenario/language/records.h"
#include "tools/scenario/properties/log_cursor.h"

namespace fencepost::scenario {

namespace {

std::int64_t key_of(const Digest& digest) {
  return static_cast<std::int64_t>(digest.value());
}

void add_list(Digest& digest, const std::vector<std::int64_t>& numbers) {
  digest.add(std::ssize(numbers));
  for (const std::int64_t it : numbers) digest.add(it);
}

void add_unordered(Digest& digest, std::vector<std::int64_t> numbers) {
  std::ranges::sort(numbers);
  add_list(digest, numbers);
}

void add_read_progress(Digest& digest, const ReadProgress& progress) {
  digest.add(progress.position.value_or(-2));
  digest.add(progress.consumed_end.value_or(-2));
  add_list(digest, progress.batch.offsets);
  add_list(digest, progress.buffer.offsets);
  add_list(digest, {progress.known.begin(), progress.known.end()});
  digest.add(progress.handed_end.value_or(-2));
  digest.add(progress.finished_end.value_or(-2));
}

// The record follows from the offset.
std::uint64_t key_of_task(const BackgroundTask& task, const Instance& instance) {
  const InstanceProgram& program = *instance.program;
  Digest digest;
  digest.add(instance.background.tasks_ahead_of(task));
  const bool is_running = task.state == BackgroundTask::State::running;
  add_list(digest, {&task.step() - &program.turn_step(TurnKind::step), task.offset,
                    static_cast<std::int64_t>(task.state),
                    is_running ? 0 : static_cast<std::int64_t>(task.reaction), task.is_known,
                    task.is_tracked, task.sequence.has_value(),
                    static_cast<std::int64_t>(task.retried_by.value_or(Callback::loop))});
  for (const auto& [partition, position] : task.positions)
    add_list(digest, {partition.partition, position});
  return digest.value();
}

}  // namespace

void add_state(Digest& digest, const KeyedState& state) {
  for (const auto& [key, row] : state.rows) {
    digest.add(key);
    digest.add(row.position * 2 + (state.changed.contains(key) ? 1 : 0));
    add_list(digest, row.offsets);
    if (const auto it = state.changed.find(key); it != state.changed.end())
      for (const std::string& store : it->second) digest.add(store);
  }
  if (state.stored_offset) digest.add(*state.stored_offset);
}

KeyRules::KeyRules(const Scenario& scenario, const Variant& variant) : stores(scenario.tables) {
  std::set<std::string> named_actors;
  std::map<std::string, std::int64_t> written;
  if (scenario.explore) named_actors = scenario.explore->crashing_actors;
  for (const Step& step : scenario.steps) {
    if (!step.runs_in(variant.name)) continue;
    const Arguments& arguments = step.arguments;
    if (const auto id = arguments.text("transactional_id")) named_ids.insert(*id);
    if (const auto actor = arguments.text("actor")) named_actors.insert(*actor);
    for (const char* side : {"between", "and"})
      for (const std::string& it : arguments.texts(side)) named_actors.insert(it);
    reads_aborted |= arguments.text("isolation") == "read_uncommitted" ||
                     step.verb->id == Verb::fetch || arguments.has("mistake");
    has_offset_ids |= arguments.text("id") == "offset";
    if (step.verb->id == Verb::select) consumed.insert(arguments.text("from").value_or(""));
    if (!step.in_worker && (step.verb->id == Verb::produce || step.verb->id == Verb::insert))
      for (const KeyValue& it : literal_records(step))
        copies_max = std::max(copies_max, ++written[to_string(KeyValue{it.key, it.value})] + 1);
    inspected.insert(step.request.topics.begin(), step.request.topics.end());
    for (const char* name : {"from", "of", "partition"})
      for (const TopicPartition& it : arguments.partitions(name))
        if (step.verb->id == Verb::consume)
          consumed.insert(it.topic);
        else if (!step.in_worker && step.verb->id != Verb::recover)
          inspected.insert(it.topic);
    if (step.verb->id == Verb::snapshot)
      for (const TopicPartition& it : arguments.partitions("to")) stores.insert(it.topic);
  }
  std::erase_if(stores, [this](const std::string& it) {
    return consumed.contains(it) || inspected.contains(it);
  });
  if (scenario.worker_properties.contains(loss_property)) add_results({scenario, variant.name});
  // The brokers' assignor tells the members of the consumer protocol apart by their ids.
  for (const Worker& it : variant.workers)
    if (!it.names_instances && it.protocol != Worker::Protocol::consumer &&
        std::ranges::none_of(
            it.instances, [&](const std::string& name) { return named_actors.contains(name); }) &&
        add_own_ids(it, scenario, variant))
      symmetric.insert(it.name);
}

bool KeyRules::add_own_ids(const Worker& worker, const Scenario& scenario, const Variant& variant) {
  std::map<std::string, std::set<std::string>> users;
  std::vector<std::pair<std::string, std::string>> uses;  // by the instances, in the file's order
  for (const Step& step : scenario.steps)
    if (const auto id = step.arguments.text("transactional_id");
        id && step.runs_in(variant.name) && users[*id].insert(step.actor).second &&
        std::ranges::count(worker.instances, step.actor) != 0)
      uses.emplace_back(step.actor, *id);
  std::erase_if(uses, [&](const auto& use) {
    return std::ranges::all_of(
        worker.instances, [&](const std::string& it) { return users[use.second].contains(it); });
  });
  // With several brokers, an id also chooses its coordinator.
  if (std::ranges::any_of(uses, [&](const auto& use) {
        return users[use.second].size() > 1 || variant.brokers.value_or(scenario.brokers) > 1;
      }))
    return false;
  for (const auto& [instance, id] : uses) {
    own_ids[instance].push_back(id);
    named_ids.erase(id);
  }
  return true;
}

void KeyRules::add_results(const Pipeline& pipeline) {
  const std::int64_t equal_inputs = copies_max - 1;
  for (const std::string& node : pipeline.nodes) {
    const std::int64_t expected = equal_inputs * pipeline.paths_to(node);
    copies_max = std::max(copies_max, expected + 1);
    if (pipeline.is_target(node) && !consumed.contains(node) && !inspected.contains(node) &&
        (pipeline.tables.contains(node) || !stores.contains(node)))
      results[node] = expected + (pipeline.is_exactly_once(node) ? 1 : 0);
  }
}

// A request that is one epoch behind may be the retry of an EndTxn. All older ones are fenced.
void StateKey::add_epoch(Digest& digest, client::ProducerIdentity identity,
                         bool is_in_transaction) const {
  const auto at = std::ranges::find(view_.transactions, identity.id,
                                    &minibroker::TransactionState::producer_id);
  if (at == view_.transactions.end()) return digest.add(identity.id < 0 ? "plain" : "idempotent");
  const int lag = std::min(at->producer_epoch - identity.epoch, 2);
  digest.add(lag);
  if (rules_.named_ids.contains(at->transactional_id)) digest.add(at->transactional_id);
  if (lag == 1 || (lag == 0 && is_in_transaction)) digest.add(at->state);
}

void StateKey::add_member(Digest& digest, const std::string& group_id,
                          const std::pair<std::string, std::int32_t>& member) const {
  const minibroker::GroupState* group = view_.group(group_id);
  if (member.first.empty()) return digest.add("none");
  if (group == nullptr || std::ranges::count(group->members, member.first) == 0)
    return digest.add("evicted");
  digest.add(member.second == group->generation ? "current" : "behind");
}

void StateKey::add_flow(Digest& digest, const Instance& instance, int partition) const {
  const Actor& actor = instance.actor(stage_);
  const PartitionFlow& flow = instance.flows[static_cast<std::size_t>(partition)];
  const ProducerMemory& producer = actor.producer(partition);
  add_list(digest, {flow.is_owned, flow.is_kept, static_cast<std::int64_t>(flow.has_run.to_ulong()),
                    producer.is_in_transaction(), producer.has_transaction_failed,
                    producer.must_abort, std::ssize(producer.added_partitions),
                    std::ssize(producer.added_groups), flow.stored_offset.value_or(-2),
                    flow.committed_offset.value_or(-2), flow.has_news_for_timer});
  add_state(digest, actor.state_of(partition));
  add_read_progress(digest, flow.progress);
  add_state(digest, flow.saved_state);
  add_read_progress(digest, flow.saved_progress);
  add_epoch(
      digest,
      producer.sessions.empty() ? client::ProducerIdentity() : producer.sessions.back()->identity(),
      producer.is_in_transaction());
}

void StateKey::add_recovery(Digest& digest, const Instance& instance) const {
  const std::optional<std::int64_t> target = instance.actor(stage_).instance.recovery_target;
  if (!target) return;
  digest.add(instance.recovery_deadline && *instance.recovery_deadline <= stage_.now());
  const auto* log = view_.log_or_table(instance.agenda.front().step->in_worker->source.value());
  digest.add(std::max<std::int64_t>(*target - (log == nullptr ? 0 : log->log_end_offset), 0));
  if (log != nullptr)
    for (const minibroker::BatchSummary& it : log->batches)
      if (it.state == minibroker::BatchState::open) digest.add(it.base_offset < *target);
}

std::uint64_t StateKey::of(const Instance& instance) {
  const InstanceProgram& program = *instance.program;
  Digest digest;
  digest.add(program.worker.name);
  digest.add(static_cast<std::int64_t>(instance.life));
  if (!instance.is_alive()) return with_own_transactions(digest, instance);
  const Actor& actor = instance.actor(stage_);
  const auto identity = instance.identity(stage_);
  add_list(digest,
           {static_cast<std::int64_t>(instance.standing),
            instance.standing == Instance::Standing::joining ? instance.join_rank : 0,
            instance.is_evicted, static_cast<std::int64_t>(instance.after_stop),
            actor.instance.sequence.has_value(), instance.sequence_in_doubt.has_value(),
            program.captures_generation && actor.instance.assigned_generation == identity.second});
  add_member(digest, program.worker.group, identity);
  if (program.has_protocol(Worker::Protocol::consumer) || program.worker.is_static ||
      instance.standing == Instance::Standing::rejoined)
    for (const int it : instance.assignment(stage_)) digest.add(it);
  for (const AgendaItem& it : instance.agenda) {
    digest.add(it.step == nullptr ? -1 - it.partition
                                  : it.step - &program.turn_step(TurnKind::step));
    digest.add(static_cast<std::int64_t>(it.callback) * 2 + (it.is_cut_short ? 1 : 0));
    digest.add(it.record.value_or(-1));
    digest.add(static_cast<std::int64_t>(it.retried_by.value_or(Callback::loop)));
  }
  add_recovery(digest, instance);
  std::vector<std::int64_t> tasks;
  for (const BackgroundTask& task : instance.background.tasks())
    tasks.push_back(static_cast<std::int64_t>(key_of_task(task, instance)));
  add_unordered(digest, std::move(tasks));
  for (int i = 0; i < program.worker.partitions; ++i) add_flow(digest, instance, i);
  for (int i = 0; i < program.worker.partitions; ++i)
    if (const auto& sessions = actor.producer(i).sessions; !sessions.empty())
      owners_[sessions.back()->identity().id] = key_of(digest) ^ i;
  return with_own_transactions(digest, instance);
}

// They outlive its process, because the next one has the same ids.
std::uint64_t StateKey::with_own_transactions(Digest digest, const Instance& instance) {
  const auto ids = rules_.own_ids.find(instance.program->name);
  if (ids == rules_.own_ids.end()) return digest.value();
  std::vector<std::int64_t> producers;
  for (const std::string& id : ids->second) {
    const auto at =
        std::ranges::find(view_.transactions, id, &minibroker::TransactionState::transactional_id);
    const bool exists = at != view_.transactions.end();
    producers.push_back(exists ? at->producer_id : -1);
    digest.add(exists && is_unfinished(*at) ? at->state : "");
    for (int i = 0; i < std::ssize(instance.flows); ++i) {
      const auto& sessions = instance.actor(stage_).producer(i).sessions;
      digest.add(!sessions.empty() && sessions.back()->transactional_id() == id);
    }
  }
  Digest owner = digest;
  for (const std::int64_t producer : producers) {
    // Two instances with equal keys must not share an owner.
    do owner.add("next");
    while (!given_owners_.insert(key_of(owner)).second);
    if (producer >= 0) owners_[producer] = key_of(owner);
  }
  return digest.value();
}

void StateKey::add_coordinators(Digest& digest) {
  std::vector<std::int64_t> keys;
  for (const minibroker::TransactionState& it : view_.transactions) {
    Digest own;
    if (rules_.named_ids.contains(it.transactional_id)) {
      own.add(it.transactional_id);
      owners_[it.producer_id] = key_of(own);
    }
    if (!is_unfinished(it)) continue;
    own.add(owners_[it.producer_id]);
    own.add(it.state);
    own.add(view_.is_direct && it.started && stage_.now() - *it.started > it.timeout / 2);
    for (const std::string& partition : it.partitions) own.add(partition);
    // A worker that restarts in a cycle abandons ever more transactions, which can only time out.
    if (owners_[it.producer_id] != 0 || std::ranges::count(keys, key_of(own)) == 0)
      keys.push_back(key_of(own));
  }
  for (const minibroker::GroupState& group : view_.groups) {
    Digest own;
    own.add(group.group_id + group.state);
    own.add(std::ssize(group.members));
    if (!group.members.empty()) keys.push_back(key_of(own));
    for (const minibroker::CommittedOffset& it : group.offsets) {
      Digest offset = own;
      offset.add(it.topic);
      add_list(offset, {it.partition, it.offset, it.is_pending ? owners_[it.producer_id] : -1});
      keys.push_back(key_of(offset));
    }
  }
  add_unordered(digest, std::move(keys));
}

void StateKey::add_log(Digest& digest, const minibroker::PartitionState& log) {
  add_list(digest, {log.index, log.leader_id, log.leader_epoch, std::ssize(log.in_sync_replicas),
                    log.log_start_offset, log.log_end_offset - log.high_watermark});
  if (minibroker::is_internal_topic(log.topic)) return;
  digest.add(log.topic);
  const bool is_store = rules_.stores.contains(log.topic);
  // A poll can end after any record, so only the script can tell where a batch ends.
  const bool shows_batches = rules_.inspected.contains(log.topic);
  const bool has_offsets = shows_batches || rules_.consumed.contains(log.topic);
  std::map<std::string_view, std::string_view> last_values, last_written;
  std::map<std::pair<minibroker::BatchState, std::string_view>, std::int64_t> copies;
  std::set<std::string_view> abandoned;
  std::map<std::string_view, std::int64_t> results;
  const auto result_limit = rules_.results.find(log.topic);
  for (const minibroker::BatchSummary& batch : log.batches) {
    if (batch.state == minibroker::BatchState::aborted && !rules_.reads_aborted) continue;
    const bool is_abandoned =
        batch.state == minibroker::BatchState::open && owners_[batch.producer_id] == 0;
    const bool is_final = is_committed_data(batch) && batch.last_offset < log.last_stable_offset;
    std::int64_t offset = batch.base_offset - 1;
    for (const std::string_view record : batch.records) {
      ++offset;
      if (is_store && rules_.reads_aborted)
        last_written[record.substr(0, record.rfind('='))] = record;
      if (is_store && is_final) {
        last_values[record.substr(0, record.rfind('='))] = record;
      } else if (result_limit != rules_.results.end() && is_final) {
        results[record] = std::min(results[record] + 1, result_limit->second);
      } else if (is_abandoned ? abandoned.insert(record).second
                              : ++copies[{batch.state, record}] <= rules_.copies_max) {
        digest.add(record);
        digest.add(batch.state == minibroker::BatchState::open
                       ? owners_[batch.producer_id]
                       : static_cast<std::int64_t>(batch.state) + 1);
        if (has_offsets) digest.add(shows_batches ? batch.base_offset : offset);
      }
    }
  }
  for (const auto& [key, record] : last_values) digest.add(record);
  for (const auto& [key, record] : last_written) digest.add(record);
  for (const auto& [record, count] : results) {
    digest.add(record);
    digest.add(count);
  }
}

// The order of rows shows only to `select`, which reads those that are not marked.
void StateKey::add_rows(Digest& digest, const std::string& table,
                        const std::vector<TableRow>& rows) const {
  const auto result_limit = rules_.results.find(table);
  const std::int64_t limit =
      result_limit == rules_.results.end() ? rules_.copies_max : result_limit->second;
  const bool is_input = rules_.consumed.contains(table);
  std::map<std::string, std::int64_t> copies, unmarked;
  digest.add(table);
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const std::string text = to_string(rows[i].record) +
                             (rules_.has_offset_ids ? rows[i].source : "") +
                             (rows[i].is_replaced ? " is replaced" : "");
    std::int64_t& count = copies[text];
    count = std::min(count + 1, limit);
    if (!is_input || rows[i].is_marked || rows[i].is_replaced || ++unmarked[text] > limit) continue;
    digest.add(static_cast<std::int64_t>(i));
    digest.add(to_string(rows[i].record));
  }
  for (const auto& [text, count] : copies) {
    digest.add(text);
    digest.add(count);
  }
}

Digest StateKey::without_logs(std::span<const Instance> instances,
                              std::span<const LateMessage> late, bool uses_symmetry) {
  Digest digest;
  std::vector<std::int64_t> unordered;
  for (const Instance& it : instances)
    if (const auto key = static_cast<std::int64_t>(of(it));
        uses_symmetry && rules_.symmetric.contains(it.program->worker.name))
      unordered.push_back(key);
    else
      digest.add(key);
  for (const auto& [name, actor] : stage_.actors()) {
    if (std::ranges::count(instances, name, [](const Instance& it) { return it.program->name; }) !=
        0)
      continue;
    for (const auto& it : actor->sessions) add_epoch(digest, it->identity());
    for (const auto& [group, it] : actor->members)
      add_member(digest, group, {it->member_id(), it->generation()});
  }
  add_coordinators(digest);
  for (const LateMessage& it : late) {
    Digest own;
    own.add(static_cast<std::int64_t>(it.content));
    if (it.producer.id >= 0) own.add(owners_[it.producer.id]);
    add_epoch(own, it.producer);
    add_member(own, it.group, it.member);
    unordered.push_back(key_of(own));
  }
  add_unordered(digest, std::move(unordered));
  return digest;
}

std::uint64_t StateKey::of(std::span<const Instance> instances, std::span<const LateMessage> late,
                           bool uses_symmetry) {
  Digest digest = without_logs(instances, late, uses_symmetry);
  for (const minibroker::PartitionState& it : view_.partitions) add_log(digest, it);
  if (view_.tables != nullptr)
    for (const minibroker::PartitionState& it : *view_.tables)
      if (!stage_.tables().inserted().contains(it.topic)) add_log(digest, it);
  for (const auto& [table, rows] : stage_.tables().inserted()) add_rows(digest, table, rows);
  return digest.value();
}

}  // namespace fencepost::scenario
