#include "tools/check/cause/diagnosis.h"

#include <fmt/format.h>

#include "tools/check/cause/rules.h"
#include "tools/check/judge/scene.h"

namespace fencepost::check {

namespace {

std::string_view fate_text(const Handoff& handoff) {
  switch (handoff.fate) {
    case Fate::stored:
      return handoff.is_call() ? "done" : "stored";
    case Fate::unconfirmed:
      return "done, but the program did not learn that";
    case Fate::refused:
      return "refused";
    case Fate::never_arrived:
      return "it never arrived";
    case Fate::rolled_back:
      return "its transaction aborted";
    case Fate::truncated:
      break;
  }
  return "taken, but never replicated";
}

struct StoryStep {
  std::string text;
  History entries;
  int count = 1;
};

// The last OffsetCommit between two deliveries, if none has passed the record by then.
SharedEntry short_commit(const Journey& it) {
  SharedEntry last;
  if (it.fetches.size() < 2 || (it.commit && it.commit->at < it.fetches[1]->at)) return last;
  for (const SharedEntry& entry : it.run->history)
    if (entry->is(protocol::ApiKey::offset_commit) && entry->succeeded() &&
        it.fetches[0]->at < entry->at && entry->at < it.fetches[1]->at)
      last = entry;
  return last;
}

// Equal steps in a row are merged.
std::vector<StoryStep> steps_of(const Journey& it) {
  std::multimap<Duration, StoryStep> timed;
  const auto add = [&](const std::string& text, const History& entries) {
    const Entry& first = *entries.front();
    const bool is_delivery = is_fetch(first.request.api_key) && entries.front() != it.commit;
    timed.emplace(is_delivery ? first.at : first.sent_at.value_or(first.at),
                  StoryStep{first.process + " " + text, entries});
  };
  for (const SharedEntry& fetch : it.fetches)
    add(fetch == it.fetches.front() ? "fetched it" : "fetched it again", {fetch});
  if (it.dirty_fetch) add("fetched an aborted copy of it", {it.dirty_fetch});
  for (const Restore& restore : it.restores)
    if (restore.read)
      add(fmt::format("read back {} at {}", record_text(restore.state), place_text(restore.state)),
          {restore.read});
  for (const Handoff& sent : it.handoffs)
    add(fmt::format("sent {} {} {}: {}",
                    sent.is_presumed ? payload_text(sent.record.payload) : "it",
                    sent.is_call() ? "in" : "to", sent.target, fate_text(sent)),
        {sent.entry, sent.transaction.offsets, sent.transaction.end});
  if (const std::optional<Handoff>& stale = it.stale_write)
    add(fmt::format("sent an older record of its key in {}: {}", stale->target, fate_text(*stale)),
        {stale->entry});
  if (it.commit && it.commit->finishes_records())
    add(it.commit->outcome_for(it.record.partition, it.record.offset) ==
                protocol::AcknowledgeType::accept
            ? "accepted it"
            : "rejected it",
        {it.commit});
  else if (it.commit)
    add(fmt::format(
            "committed offset {}, which passes it{}", it.offset_in(it.commit->request).value_or(0),
            it.commit->is(protocol::ApiKey::txn_offset_commit) ? ", with its transaction" : ""),
        {it.commit});
  if (it.commit)
    if (const SharedEntry sigterm = it.find({}, it.commit, [&](const Entry& entry) {
          return entry.is_sigterm && entry.process == it.commit->process;
        }))
      add("got SIGTERM", {sigterm});
  if (it.commit && !it.fetches.empty())
    if (const SharedEntry notice = it.find(it.fetches.front(), it.commit, [&](const Entry& entry) {
          return entry.process == it.fetches.front()->process && announces_rebalance(entry);
        }))
      add("learned of a rebalance", {notice});
  if (const SharedEntry commit = short_commit(it))
    add("committed offsets that do not pass it", {commit});
  std::vector<StoryStep> steps;
  for (const auto& [at, step] : timed)
    if (!steps.empty() && steps.back().text == step.text)
      ++steps.back().count;
    else
      steps.push_back(step);
  constexpr std::ptrdiff_t kept = 7;  // at each end
  if (std::ssize(steps) > 2 * kept + 1) {
    steps[kept] = {fmt::format("({} more steps)", std::ssize(steps) - 2 * kept), {}};
    steps.erase(steps.begin() + kept + 1, steps.end() - kept);
  }
  return steps;
}

Diagnosis with_story(Diagnosis diagnosis, const Journey& it) {
  std::set<SharedEntry> chosen(diagnosis.evidence.begin(), diagnosis.evidence.end());
  std::vector<std::string>& story = diagnosis.story;
  const bool has_input = it.record.offset >= 0;
  if (has_input)
    story.push_back(fmt::format("{} at {}{}", record_text(it.record), place_text(it.record),
                                it.is_certain ? "" : ", one of the records that may be affected"));
  else if (!it.handoffs.empty())
    story.push_back(record_text(it.finding->record));
  for (const StoryStep& step : steps_of(it)) {
    story.push_back(step.count > 1 ? fmt::format("{} ({} times)", step.text, step.count)
                                   : step.text);
    chosen.insert(step.entries.begin(), step.entries.end());
  }
  if (has_input && it.fetches.empty())
    story.emplace_back("nobody fetched it");
  else if (has_input && it.handoffs.empty())
    story.emplace_back(it.is_visible ? "no write or call with it was seen"
                                     : "no write outside Kafka could be matched to it");
  diagnosis.stage = it.stage;
  diagnosis.evidence.clear();
  for (const SharedEntry& entry : it.run->history)
    if (entry->kind == EntryKind::fault || chosen.contains(entry))
      diagnosis.evidence.push_back(entry);
  return diagnosis;
}

// These findings need no history to name their cause.
std::optional<Diagnosis> evident_cause(const Finding& finding) {
  if (finding.harm == Harm::commits_stopped)
    return Diagnosis{
        "commits-stop-at-gap",
        "The commits stop at the first transaction marker, so the lag grows for ever, and every "
        "start reads all later input again. Offsets have gaps, also after compaction. Do not "
        "wait for the next number; commit the offset after the last finished record. If your "
        "input never has gaps, add --plain-input.",
        ""};
  if (!is_marker_copy(finding.record)) return std::nullopt;
  return Diagnosis{
      "markers-delivered",
      "The output has a copy of a transaction marker, which the client library may have handed "
      "over as a record. Use a version that drops control batches. If no transactional producer "
      "ever writes to your input, add --plain-input.",
      ""};
}

}  // namespace

Diagnosis diagnose(const Violation& violation) {
  if (std::optional<Diagnosis> evident = evident_cause(violation.findings.front())) return *evident;
  // The requests say more about wrong records than about wrong rows.
  Findings findings = violation.findings;
  if (!std::ranges::all_of(findings, concerns_row)) std::erase_if(findings, concerns_row);
  const Violation chosen{violation.options, violation.fault_free, violation.faults,
                         findings,          violation.history,    violation.topics};
  const std::vector<Journey> journeys = follow(chosen);
  if (findings.front().harm == Harm::wrong_header)
    return with_story(
        {unknown_cause,
         "The cause is unknown. A retry or a restart may build the record in another way. "
         "Only if that header is meant to change, as a count of attempts is, name it with "
         "--ignore-header.",
         "",
         {},
         false},
        journeys.front());
  for (const CauseRule& rule : cause_rules)
    for (const Journey& journey : journeys)
      if (const Cause cause = rule.explain(journey))
        return with_story({std::string(rule.id), cause->text, std::string(rule.lab),
                           cause->evidence, true, cause->fits_client_race},
                          journey);
  return with_story({unknown_cause,
                     "The cause is unknown: the history shows no well-known mistake. The log "
                     "folder has the input, the output and all requests.",
                     "",
                     {},
                     false},
                    journeys.front());
}

}  // namespace fencepost::check
