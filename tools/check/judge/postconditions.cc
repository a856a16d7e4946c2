#include "tools/check/judge/postconditions.h"

#include <fmt/format.h>

#include "tools/check/history/message_contents.h"
#include "tools/check/judge/provenance.h"

namespace fencepost::check {

using protocol::ApiKey;

namespace {

bool carries_any(const Entry& exchange, const RecordList& records) {
  return !Provenance(records).sources_in(exchange.call.data).empty();
}

// A source has no offsets, so its records are known only by its output. It is at work between two
// of its writes, and in a request that names a record.
bool has_met_source_work(const Scene& scene, const Entry& exchange) {
  RecordList written;
  std::set<Payload> seen;
  bool has_earlier = false;
  bool has_later = false;
  for (const SharedEntry& it : scene.run().history) {
    if (!it->is(ApiKey::produce)) continue;
    (it->issued_at() < exchange.issued_at() ? has_earlier : has_later) = true;
    for (TopicRecord& record : produced_records(*it))
      if (seen.insert(record.payload).second) written.push_back(std::move(record));
  }
  return (has_earlier && has_later) || carries_any(exchange, written);
}

// A transaction may have output without new input, as from a timer.
bool has_open_write(const Scene& scene, const Entry& request) {
  bool is_open = false;
  for (const SharedEntry& it : scene.before())
    if (it.get() != &request && it->process == request.process && it->succeeded() &&
        it->request.transactional_id == request.request.transactional_id &&
        (it->is(ApiKey::produce) || it->is(ApiKey::end_txn)))
      is_open = it->is(ApiKey::produce);
  return is_open && !request.request.transactional_id.empty();
}

// A health check, a login or the commit of an idle timer looks like the request that the fault is
// meant for, but right output after it proves nothing. A fault at a lookup, at a heartbeat or at no
// request needs no work.
bool has_met_work(const Scene& scene) {
  const Evidence& run = scene.run();
  const Entry* target = scene.target();
  if (scene.fault().is_at_file())
    return !scene.before().empty() && !scene.before().back()->stalled_file.empty();
  if (target == nullptr) return true;
  if (target->kind == EntryKind::exchange) {
    if (strikes_at_lookup(scene.fault(), run.fault_free)) return true;
    if (run.options.is_source()) return has_met_source_work(scene, *target);
    // A program may commit first, and work later.
    return !scene.in_flight().empty() ||
           (run.input != nullptr && carries_any(*target, committed_records(*run.input)));
  }
  const bool is_commit = target->is(ApiKey::offset_commit) || target->is(ApiKey::end_txn) ||
                         target->is(ApiKey::add_offsets_to_txn) ||
                         target->is(ApiKey::txn_offset_commit);
  return !is_commit || run.options.is_source() || !scene.in_flight().empty() ||
         has_open_write(scene, *target);
}

// For a fault that has met its postcondition. That of an input fault or of repeated kills already
// needs records, and so does has_met_work() at a write or a commit.
bool puts_record_at_risk(const Scene& scene) {
  const Fault& fault = scene.fault();
  if (has_trait(fault.action, Trait::opens_trial) ||
      has_trait(fault.action, Trait::kills_repeatedly))
    return true;
  if (fault.point && is_data_request(fault.point->api) && !is_fetch(fault.point->api) &&
      !strikes_at_lookup(fault, scene.run().fault_free))
    return true;
  if (const Entry* notice = scene.rebalance_notice();
      notice != nullptr && has_trait(fault.action, Trait::rebalances))
    return scene.has_uncommitted_work(notice->process, notice->delivered_at.value_or(notice->at));
  return !scene.in_flight().empty() ||
         (scene.completion() != nullptr &&
          any_in(scene.during(), [](const Entry& it) { return it.input_count > 0; }));
}

std::size_t largest_wave(const Scene& scene) {
  std::size_t size = 0;
  for (const SharedEntry& it : scene.after()) size = std::max(size, it->input_count);
  return size;
}

Held hold_in(const Scene& scene) {
  Held held{scene.length()};
  // A request that still waits at the end gets its outcome later.
  for (const SharedEntry& it : scene.after())
    if (it->is_obstructed && it->issued_at() <= scene.strike().at + held.duration) ++held.attempts;
  if (any_in(scene.during(), has_mark(Mark::ended)))
    held.end = HoldEnd::exit;
  else if (scene.has_led_to_next())
    held.end = HoldEnd::other_topic;
  else if (held.duration < scene.run().options.hold_limit())
    held.end = HoldEnd::commit;
  return held;
}

// `scene` is null if the fault was never injected.
std::string advice_on(const Evidence& run, const Fault& fault, const Scene* scene, bool is_shown) {
  // Five records for each of the eight waves and two partitions, as in generated input.
  constexpr std::size_t records_needed = 80;
  const Postcondition& wanted = postcondition_of(fault.action);
  if (is_shown && fault.is_at_file())
    return "the stalled write had no record in it, and no file was seen to get one; if the records "
           "go to a server, give it as --dependency";
  if (scene == nullptr && fault.action == Action::poison)
    return "no input record was recognized in such a request before it reached the server; give "
           "each record an id of five characters or more";
  std::string text =
      is_shown ? "no record was in flight when the fault struck"
      : scene != nullptr
          ? fmt::format("the history does not show that {}", wanted.situation)
          : "the program did not send that request, or the fault had nothing to act on";
  const std::size_t records = run.input != nullptr ? committed_records(*run.input).size() : 0;
  if (!run.options.records_file.empty() && records < records_needed &&
      fault.action != Action::timeout)
    return text +
           fmt::format("; --records has {} records, and this may need {}", records, records_needed);
  if (run.options.is_source() && fault.action != Action::timeout)
    return text + "; let --setup provide more work";
  return scene == nullptr || is_shown || wanted.remedy.empty()
             ? text
             : fmt::format("{}; {}", text, wanted.remedy);
}

}  // namespace

std::string_view name_of(HoldEnd end) {
  constexpr std::array names{"limit", "commit", "exit", "other_topic"};
  return names.at(static_cast<std::size_t>(end));
}

bool Reach::includes(const Reach& other) const {
  return std::ranges::all_of(other.shown, [&](const std::string& name) {
    return std::ranges::count(shown, name) >= std::ranges::count(other.shown, name);
  });
}

Reach judge_reach(const Evidence& run, const Faults& faults) {
  Reach reach;
  std::optional<Scene> next = Scene::from(run, 0);
  for (const Fault& fault : faults) {
    const std::optional<Scene> scene =
        next && next->fault() == fault ? std::exchange(next, next->next()) : std::nullopt;
    // Repeated kills feed the records of a burst in small waves.
    if (fault.action == Action::burst && has_trait(faults, Trait::kills_repeatedly)) continue;
    const Postcondition& wanted = postcondition_of(fault.action);
    if (scene && has_trait(fault.action, Trait::is_held) && waits_for_hold(faults))
      reach.held = hold_in(*scene);
    if (scene) std::ranges::copy(scene->in_flight(), std::back_inserter(reach.in_flight));
    const bool is_shown = scene && wanted.is_shown(*scene);
    if (is_shown && has_met_work(*scene)) {
      reach.shown.emplace_back(wanted.name);
      if (!puts_record_at_risk(*scene)) reach.idle.push_back(fault);
      if (fault.is_at_file()) reach.stalled_file = scene->before().back()->stalled_file;
    } else if (reach.is_complete()) {
      reach.missed = is_shown ? "work-in-flight" : wanted.name;
      reach.can_try_harder = !scene || fault.action != Action::burst ||
                             run.options.records_file.empty() ||
                             largest_wave(*scene) >= run.burst_needed;
      reach.advice = reach.can_try_harder
                         ? advice_on(run, fault, scene ? &*scene : nullptr, is_shown)
                         : fmt::format(
                               "--records needs {} records for a burst of {}; lower --burst if "
                               "fewer overfill the program's batches and queues",
                               run.burst_needed + records_around_burst, run.burst_needed);
      reach.can_try_harder &= !is_shown || !fault.is_at_file();
    }
  }
  return reach;
}

bool shows_last_postcondition(const Evidence& run) {
  for (std::size_t index = run.history.size(); index > 0; --index)
    if (run.history[index - 1]->fault) {
      const Scene scene(run, index - 1);
      return postcondition_of(scene.fault().action).is_shown(scene);
    }
  return false;
}

}  // namespace fencepost::check
