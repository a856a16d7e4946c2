// The keys of a worker that are no steps: its promises, how it shuts down, and the settings of its
// client's auto-commit.
#include <algorithm>

#include "protocol/base/text.h"
#include "tools/scenario/language/words.h"
#include "tools/scenario/parse/parser_parts.h"

namespace fencepost::scenario {

namespace {

Worker::Promise parse_promise(const Node& node, Mistakes& mistakes) {
  std::string word = lower_case(node.text);
  std::ranges::replace(word, '-', '_');
  std::ranges::replace(word, ' ', '_');
  const std::ptrdiff_t index = std::ranges::find(promise_words, word) - promise_words.begin();
  if (index < std::ssize(promise_words)) return static_cast<Worker::Promise>(index);
  mistakes.add(node.place,
               "a promise is exactly_once, repeats_only_after_failure or at_least_once, not " +
                   in_quotes(to_string(node)));
  return Worker::Promise::exactly_once;
}

void parse_auto_commit(Worker& worker, Mistakes& mistakes) {
  const Node* client = worker.written.find("client");
  const Node* commits = worker.written.find("enable.auto.commit");
  const Node* stores = worker.written.find("enable.auto.offset.store");
  const bool is_on =
      commits != nullptr && mistakes.boolean_of(*commits, "enable.auto.commit").value_or(false);
  const std::string name = client == nullptr ? "" : lower_case(client->text);
  const bool is_librdkafka = name == "librdkafka";
  if (stores != nullptr && !is_librdkafka)
    mistakes.add(stores->place, "only client: librdkafka has enable.auto.offset.store");
  else if (is_on && client == nullptr)
    mistakes.add(
        commits->place,
        "add client: java for a client that commits inside its poll, or client: librdkafka "
        "for one that commits from a timer at any time");
  if (client == nullptr) return;
  if (name != "java" && !is_librdkafka)
    mistakes.add(client->place,
                 "'client' is java, which commits inside its poll, or librdkafka, which commits "
                 "from a timer at any time; choose the one that yours resembles");
  else if (commits == nullptr)
    mistakes.add(
        client->place,
        "'client' only says how auto-commit behaves; add enable.auto.commit: true or false");
  else if (worker.reads_table)
    mistakes.add(client->place, "a worker that selects from a table commits no offsets");
  if (is_on)
    worker.auto_commit =
        is_librdkafka ? Worker::AutoCommit::at_any_time : Worker::AutoCommit::between_rounds;
  worker.stores_offsets =
      stores == nullptr ? is_on || is_librdkafka
                        : mistakes.boolean_of(*stores, "enable.auto.offset.store").value_or(true);
}

bool is_failure(const Step& step) {
  if (step.in_worker) return false;
  if (step.hold || step.lose_reply) return true;
  if (step.verb->id != Verb::turn)
    return step.actor.empty() && step.verb->effect != Effect::nothing;
  const std::optional<std::string> kind = step.arguments.text("kind");
  return kind == "crash" || kind == "stall" || step.arguments.boolean("fails") == true;
}

}  // namespace

void note_scripted_failures(Scenario& scenario) {
  for (Variant& variant : scenario.variants)
    for (Worker& worker : variant.workers)
      worker.meets_failures = std::ranges::any_of(scenario.steps, [&variant](const Step& step) {
        return step.runs_in(variant.name) && is_failure(step);
      });
}

void parse_worker_settings(Worker& worker, Mistakes& mistakes) {
  parse_auto_commit(worker, mistakes);
  for (const auto& [name, flag] :
       {std::pair("ordered", &worker.is_ordered), {"finishes_poll", &worker.finishes_poll}})
    if (const Node* node = worker.written.find(name))
      *flag = mistakes.boolean_of(*node, name).value_or(false);
  const Node* promise = worker.written.find("promise");
  if (promise == nullptr) return;
  if (!promise->is_map()) worker.promises[""] = parse_promise(*promise, mistakes);
  for (const Node::Entry& entry : promise->entries)
    worker.promises[entry.key] = parse_promise(entry.value, mistakes);
}

}  // namespace fencepost::scenario
