// The tables that steps name, and the way of the records from one worker to the next.
#include <algorithm>

#include "protocol/base/nearest.h"
#include "tools/scenario/language/fold.h"
#include "tools/scenario/language/pipeline.h"
#include "tools/scenario/language/values.h"
#include "tools/scenario/language/words.h"
#include "tools/scenario/parse/parser_parts.h"

namespace fencepost::scenario {

namespace {

void check_declared(const Step& step, const std::string& table, const Scenario& scenario,
                    Mistakes& mistakes) {
  if (scenario.tables.contains(table)) return;
  const std::optional<TopicPartition> partition = parse_partition(table);
  const std::string name = partition ? partition->topic : table;
  const std::vector<std::string_view> declared(scenario.tables.begin(), scenario.tables.end());
  const std::string near = did_you_mean(table, declared);
  if (scenario.tables.contains(name))
    mistakes.add(step.place, "rows have no partitions; write " + name);
  else if (std::ranges::count(scenario.topics, name, &minibroker::TopicSettings::name) != 0)
    mistakes.add(step.place, in_quotes(name) + " is a topic, and " + in_quotes(step.verb->name) +
                                 " takes a table");
  else if (table.find_first_of(":()[]{}") != std::string::npos ||
           (table.find(' ') < table.find(',')))
    mistakes.add(step.place, in_quotes(table) +
                                 " is not a table; write a name, a list such as [A, B], or named "
                                 "arguments such as {into: A, unique: A}");
  else if (table.find(',') != std::string::npos)
    mistakes.add(step.place, "a list of tables needs brackets; write [" + table + "]");
  else
    mistakes.add(step.place, "table " + in_quotes(table) + " is not declared" +
                                 (near.empty() ? "; add tables: [" + table + "]" : near));
}

void check_insert(const Step& step, Mistakes& mistakes) {
  const std::vector<std::string> tables = step.arguments.texts("into");
  const std::optional<std::string> unique = step.arguments.text("unique");
  if (tables.empty()) return;
  if (unique && std::ranges::count(tables, *unique) == 0)
    mistakes.add(step.place,
                 "'unique' names the table of 'into' that has the constraint, as in "
                 "unique: " +
                     tables.front());
  if (std::set(tables.begin(), tables.end()).size() < tables.size())
    mistakes.add(step.place, "'into' names a table twice");
  if (step.arguments.text("known") == "newer" && !is_upsert(step))
    mistakes.add(step.place, "'newer' compares two records of one key; add id: key");
  for (const char* argument : {"id", "known"})
    if (!unique && step.arguments.has(argument))
      mistakes.add(step.place,
                   in_quotes(argument) + " needs a constraint; add unique: " + tables.front());
}

void check_tables(const Scenario& scenario, Mistakes& mistakes) {
  for (const Step& step : scenario.steps) {
    for (const TopicPartition& state : step.arguments.partitions("table"))
      check_declared(step, state.topic, scenario, mistakes);
    for (const std::string& table : row_tables_of(step))
      check_declared(step, table, scenario, mistakes);
    if (step.verb->id == Verb::insert) check_insert(step, mistakes);
  }
}

void check_promises(const Pipeline& pipeline, const std::set<std::string>& stores,
                    Mistakes& mistakes) {
  for (const PipelineStage& stage : pipeline.stages) {
    std::vector<std::string> results(stores.begin(), stores.end());
    for (const PipelineStage::Target& target : stage.targets) results.push_back(target.name);
    for (const Worker* worker : stage.workers)
      for (const auto& [name, promise] : worker->promises)
        if (promise == Worker::Promise::none && (name.empty() || stores.contains(name)))
          mistakes.add(worker->written.find("promise")->place,
                       "only a named result of 'transform' or 'insert' can do without a promise, "
                       "as in promise: {inbox: none}");
        else if (!name.empty() && std::ranges::count(results, name) == 0)
          mistakes.add(
              worker->written.find("promise")->place,
              worker->name + " does not write to " + in_quotes(name) + suggestion(name, results));
  }
}

// The copies in a result do not say who wrote them, so the weaker promise would hide the other.
void check_shared_results(const Pipeline& pipeline, Mistakes& mistakes) {
  for (const PipelineStage& stage : pipeline.stages)
    for (const PipelineStage::Target& target : stage.targets)
      for (const Worker* worker : stage.workers)
        if (const Worker::Promise own = worker->written_promise_for(target.name);
            !worker->promises.empty() && !target.is_dead_letter &&
            own <
                std::min(pipeline.written_promise_for(target.name), Worker::Promise::at_least_once))
          mistakes.add(worker->written.find("promise")->place,
                       worker->name + " promises exactly once for " +
                           pipeline.describe(target.name) +
                           ", but another worker may repeat records there; give both the same "
                           "promise, or separate results");
}

void check_pipeline(const Scenario& scenario, const Variant& variant, Mistakes& mistakes) {
  std::set<std::string> stores;
  for (const Step& step : scenario.steps)
    if (const auto store = state_store_of(step); store && step.runs_in(variant.name))
      stores.insert(store->topic);
  for (const Step& step : scenario.steps)
    for (const std::string& table : row_tables_of(step))
      if (stores.contains(table) && step.runs_in(variant.name))
        mistakes.add(step.place, "table " + in_quotes(table) +
                                     " holds the state of 'store' and 'load'; declare another one "
                                     "for rows");
  if (variant.workers.empty()) return;
  const Pipeline pipeline(scenario, variant.name);
  check_promises(pipeline, stores, mistakes);
  check_shared_results(pipeline, mistakes);
  if (!pipeline.cycle.empty() && scenario.worker_properties.contains(loss_property))
    mistakes.add(variant.workers.front().written.place,
                 "the records of " + pipeline.describe(pipeline.cycle) +
                     " lead back to it; for a retry, write to another topic with a worker of its "
                     "own");
}

}  // namespace

void check_pipelines(const Scenario& scenario, Mistakes& mistakes) {
  check_tables(scenario, mistakes);
  if (mistakes.empty() && (!scenario.tables.empty() || !scenario.worker_properties.empty()))
    for (const Variant& variant : scenario.variants) check_pipeline(scenario, variant, mistakes);
}

}  // namespace fencepost::scenario
