#include "tools/check/cause/journey.h"

#include "tools/check/judge/fields.h"
#include "tools/check/wire/exchange_names.h"

namespace fencepost::check {

namespace {

constexpr std::size_t journeys_max = 48;

// The broker drops what an idempotent producer retries.
bool is_dropped_retry(const Handoff& earlier, const Handoff& later) {
  return earlier.fate == Fate::unconfirmed && later.took_effect() &&
         later.entry->request.producer_id &&
         earlier.entry->request.producer_id == later.entry->request.producer_id &&
         earlier.target == later.target &&
         (earlier.record.offset < 0 || earlier.record.offset == later.record.offset);
}

bool has_one_result_per_input(const Violation& run) {
  std::map<Nullable, int> balances;
  for (const auto& [topic, records] : run.topics)
    for (const TopicRecord& it : records)
      balances[it.payload.key] +=
          int{run.options.is_output(topic)} - int{run.options.is_input(topic)};
  return std::ranges::all_of(balances, [](const auto& it) { return it.second == 0; });
}

class Tracer {
 public:
  explicit Tracer(const Violation& run)
      : run_(run),
        input_(distinct_input(run.topics, run.options)),
        provenance_(input_),
        handoffs_(handoffs_in(run.history, run.topics, provenance_)),
        are_counts_right_(has_one_result_per_input(run)) {
    std::set<const TopicRecord*> in_calls;
    for (const Handoff& it : handoffs_.all) {
      if (it.is_call()) in_calls.insert(it.sources.begin(), it.sources.end());
      if (it.took_effect() && may_write(it.entry->exchange))
        written_.insert(it.sources.begin(), it.sources.end());
    }
    are_calls_visible_ =
        2 * (in_calls.size() + run.findings.size()) > input_.size() && !in_calls.empty();
    for (const Finding& it : run.findings)
      if (concerns_row(it) && (it.harm == Harm::wrong_value || it.harm == Harm::unexpected))
        in_wrong_rows_.insert(provenance_.source_of(it.record.payload).record);
  }

  [[nodiscard]] std::vector<Journey> journeys() const {
    const Finding& first = run_.findings.front();
    std::vector<Journey> all;
    for (const Finding& it : run_.findings) {
      if (it.harm != first.harm || it.harm == Harm::aborted || all.size() == journeys_max) break;
      const Provenance::Source source =
          provenance_.source_of(it.overtaken.value_or(it.record.payload));
      const Symptom symptom = symptom_of(it, source.is_firm);
      if (source.record != nullptr &&
          (symptom != Symptom::changed || has_own_key(it, *source.record) ||
           (source.is_firm && it.overtaken)))
        all.push_back(journey_of(it, symptom, source.record, true));
    }
    const Symptom symptom = symptom_of(first, false);
    if (all.empty() && symptom != Symptom::aborted)
      for (const TopicRecord* it : suspects_for(first))
        all.push_back(journey_of(first, symptom, it, false));
    if (all.empty()) all.push_back(journey_of(first, symptom, nullptr, false));
    return all;
  }

 private:
  // A missing or surplus total among wrong ones does not show what became of any one record.
  [[nodiscard]] Symptom symptom_of(const Finding& finding, bool is_traced) const {
    if (finding.harm == Harm::aborted) return Symptom::aborted;
    if (finding.harm == Harm::reordered) return Symptom::reordered;
    if (!is_traced && run_.findings.back().harm != finding.harm) return Symptom::changed;
    if (finding.harm == Harm::lost) return Symptom::missing;
    return finding.harm == Harm::duplicated ? Symptom::surplus : Symptom::changed;
  }

  // The input records with a key that the wrong record names, or the message of --verify.
  [[nodiscard]] std::vector<const TopicRecord*> namesakes_of(const Finding& finding) const {
    const Payload& wrong = finding.record.payload;
    const std::string text = wrong.key.value_or(wrong.value.value_or(finding.detail));
    const std::set<std::string_view> words = tokens_in(text);
    std::vector<const TopicRecord*> found;
    for (const TopicRecord& it : input_)
      if (it.payload.key == text || words.contains(it.payload.key.value_or("")))
        found.push_back(&it);
    return found;
  }

  [[nodiscard]] bool has_own_key(const Finding& finding, const TopicRecord& source) const {
    return namesakes_of(finding) == std::vector{&source};
  }

  // Records that were delivered twice, then those that were not done before the wave of the fault.
  [[nodiscard]] std::vector<const TopicRecord*> suspects_for(const Finding& finding) const {
    Duration start{};
    for (const SharedEntry& it : run_.history) {
      if (it->kind == EntryKind::fault && !it->process.empty()) break;
      if (it->kind == EntryKind::input) start = it->at;
    }
    std::vector<const TopicRecord*> related = namesakes_of(finding);
    if (related.empty())
      for (const TopicRecord& it : input_) related.push_back(&it);
    std::multimap<Duration, const TopicRecord*> ranked;
    const std::size_t stride = related.size() / 2000 + 1;
    for (std::size_t index = 0; index < related.size(); index += stride) {
      Journey it{.run = &run_, .record = *related[index]};
      add_fetches_and_commit(it);
      if (it.fetches.size() != 1 || !it.commit || it.commit->at > start)
        ranked.emplace(it.fetches.size() == 1 ? it.fetches.front()->at : Duration(),
                       related[index]);
    }
    std::vector<const TopicRecord*> suspects;
    for (const auto& [rank, it] : ranked)
      if (suspects.size() < journeys_max) suspects.push_back(it);
    return suspects;
  }

  // Moves on through the topics that the program writes for itself, as far as the record has got.
  // A surplus arises in the stage before the first topic that has it twice.
  void choose_stage(Journey& journey, const TopicRecord* source) const {
    const std::string& last = journey.finding->record.partition.topic;
    std::string next = journey.is_outside_kafka() ? "outside Kafka"
                       : last.empty()             ? "the output"
                                                  : last;
    const auto copies_in = [&](const std::string& topic) {
      return std::ranges::count_if(run_.topics.at(topic), [&](const TopicRecord& it) {
        return provenance_.source_of(it.payload).record == source;
      });
    };
    std::string failed;
    std::set<std::string> reached;  // a failed write to one of these comes from an earlier stage
    for (const Handoff& it : handoffs_.all) {
      if (!it.sources.contains(source) || it.target == last || !run_.fault_free.consumes(it.target))
        continue;
      if (!reached.contains(it.target)) failed = it.target;
      if (!it.took_effect() || it.record.offset < 0) continue;
      if (journey.symptom != Symptom::missing && copies_in(it.target) > 1) break;
      journey.record = it.record;
      reached.insert(it.target);
      failed.clear();
    }
    if (failed.empty()) failed = usual_successor(journey.record.partition.topic);
    if (!failed.empty()) next = failed;
    for (const std::string& it : run_.fault_free.read_topics)
      if (!run_.options.is_input(it) && run_.fault_free.consumes(it))
        journey.stage = journey.record.partition.topic + " -> " + next;
  }

  // The inner topics of a chain get their first records in the chain's order.
  [[nodiscard]] std::string usual_successor(const std::string& topic) const {
    std::set<std::string> passed;
    for (const Handoff& it : handoffs_.all) {
      if (!run_.fault_free.consumes(it.target) ||
          !run_.fault_free.written_topics.contains(it.target) || passed.contains(it.target))
        continue;
      if (run_.options.is_input(topic) || passed.contains(topic)) return it.target;
      passed.insert(it.target);
    }
    return "";
  }

  void add_fetches_and_commit(Journey& journey) const {
    const TopicRecord& record = journey.record;
    for (const SharedEntry& entry : run_.history)
      if (delivers(*entry, record)) journey.fetches.push_back(entry);
    for (const SharedEntry& entry : handoffs_.commits)
      if (!journey.commit && (journey.offset_in(entry->request) > record.offset ||
                              entry->outcome_for(record.partition, record.offset)))
        journey.commit = entry;
  }

  // The key of the wrong output. --verify names no record, so it is the key of the input.
  [[nodiscard]] static Nullable key_of(const Journey& journey) {
    return (concerns_record(journey.finding->harm) && !concerns_row(*journey.finding)
                ? journey.finding->record
                : journey.record)
        .payload.key;
  }

  [[nodiscard]] bool has_exact_value(const Journey& journey) const {
    return journey.symptom != Symptom::changed && run_.options.normalize_command.empty();
  }

  // After --normalize, and in an aggregate, only the key can be recognised. The first write of that
  // key after each delivery then stands for the record, unless the offsets of its transaction show
  // that the program had not got so far.
  [[nodiscard]] bool writes_finding(const Handoff& write, const Journey& journey) const {
    const Payload wrong = journey.finding->overtaken.value_or(journey.finding->record.payload);
    if (write.record.payload.key != key_of(journey) && !run_.options.ignores_key(write.target))
      return false;
    if (has_exact_value(journey))
      return without_fields(write.record.payload.value, run_.options.ignored_fields) == wrong.value;
    const SharedEntry& offsets = write.transaction.offsets;
    if (offsets && !run_.fault_free.commits_one_too_low &&
        journey.offset_in(offsets->request).value_or(journey.record.offset + 1) <=
            journey.record.offset)
      return false;
    const SharedEntry fetch = journey.fetch_before(write.entry);
    return fetch && write.sources.empty() &&
           std::ranges::none_of(journey.handoffs, [&](const Handoff& it) {
             return it.target == write.target && it.fate != Fate::refused &&
                    it.fate != Fate::never_arrived && journey.fetch_before(it.entry) == fetch;
           });
  }

  // A write in which the record is recognised replaces one that only stood for it.
  void add_handoff(Handoff handoff, const TopicRecord* source, Journey& journey) const {
    if (!journey.handoffs.empty() && is_dropped_retry(journey.handoffs.back(), handoff))
      journey.handoffs.pop_back();
    handoff.is_presumed = !handoff.sources.contains(source) && !has_exact_value(journey);
    if (!handoff.is_presumed)
      std::erase_if(journey.handoffs, [&](const Handoff& it) {
        return it.is_presumed && it.target == handoff.target &&
               journey.fetch_before(it.entry) == journey.fetch_before(handoff.entry);
      });
    journey.handoffs.push_back(std::move(handoff));
  }

  [[nodiscard]] SharedEntry dirty_fetch_of(const Journey& journey,
                                           const TopicRecord* source) const {
    if (journey.symptom != Symptom::surplus && journey.symptom != Symptom::changed) return nullptr;
    for (const Handoff& it : handoffs_.all)
      if (it.fate == Fate::rolled_back && it.target == journey.record.partition.topic &&
          it.sources.contains(source))
        for (const SharedEntry& entry : run_.history)
          if (entry->request.is_read_committed != true && delivers(*entry, it.record)) return entry;
    if (!has_action(run_.faults, Action::open_state)) return nullptr;
    return journey.find({}, {},
                        [&](const Entry& it) { return delivers_open_copy(it, journey.record); });
  }

  // The transaction of open-state begins with a copy of the last committed record.
  [[nodiscard]] bool delivers_open_copy(const Entry& fetch, const TopicRecord& record) const {
    if (fetch.request.is_read_committed == true || !fetch.unstable.contains(record.partition))
      return false;
    const std::int64_t open = fetch.unstable.at(record.partition);
    return record.offset < open && delivers(fetch, {record.partition, {}, 0, open}) &&
           std::ranges::none_of(run_.topics.at(record.partition.topic), [&](const TopicRecord& it) {
             return it.partition == record.partition && record.offset < it.offset &&
                    it.offset <= open;
           });
  }

  [[nodiscard]] bool belongs(const Handoff& it, const Journey& journey,
                             const TopicRecord* source) const {
    const Finding& finding = *journey.finding;
    const bool has_source = it.sources.contains(source);
    if (it.is_call()) return has_source;
    const bool is_judged = concerns_record(finding.harm)
                               ? it.target == finding.record.partition.topic
                               : run_.options.is_output(it.target);
    if (is_judged)
      return (has_source && (!has_exact_value(journey) || finding.harm == Harm::wrong_value ||
                             run_.options.is_dead_letter(it.target))) ||
             writes_finding(it, journey);
    return has_source &&
           (run_.fault_free.consumes(it.target) || run_.options.is_dead_letter(it.target) ||
            finding.found_in.contains(it.target) ||
            !run_.fault_free.written_topics.contains(it.target));
  }

  [[nodiscard]] std::optional<Handoff> stale_write_over(const TopicRecord* source) const {
    const auto is_stale = [&](const TopicRecord* it) {
      return in_wrong_rows_.contains(it) && it->payload.key &&
             it->payload.key == source->payload.key && it->partition == source->partition &&
             it->offset < source->offset;
    };
    std::map<std::string, const Handoff*> followers;  // by each target that has got the source
    for (const Handoff& it : handoffs_.all) {
      if (!it.is_call() || !it.took_effect() || is_safe_request(it.entry->exchange)) continue;
      if (it.sources.contains(source))
        followers[it.target] = nullptr;
      else if (followers.contains(it.target) && std::ranges::any_of(it.sources, is_stale))
        followers[it.target] = &it;
    }
    for (const auto& [target, follower] : followers)
      if (follower != nullptr) return *follower;
    return std::nullopt;
  }

  // A key that still has an older value has lost the record, unless a zombie has put that value
  // back.
  [[nodiscard]] bool is_lost_update(const Journey& it, const TopicRecord* source) const {
    const TopicRecord* shown = provenance_.source_of(it.finding->record.payload).record;
    return it.finding->harm == Harm::wrong_value &&
           (concerns_row(*it.finding) || !it.finding->is_final) && shown != nullptr &&
           shown < source && !written_.contains(source) &&
           (it.is_visible || !has_trait(run_.faults, Trait::needs_second_instance));
  }

  // Whether the program made the write again, without having fetched its records again.
  [[nodiscard]] bool is_retried_from_memory(const Handoff& failure, const Journey& journey) const {
    const TopicRecord* record = *failure.sources.begin();
    const auto is_retry = [&](const Handoff& it) {
      return it.entry->at > failure.entry->at && it.took_effect() && it.target == failure.target &&
             it.sources.contains(record);
    };
    return std::ranges::any_of(handoffs_.all, is_retry) &&
           !journey.find(failure.entry, {}, [&](const Entry& it) { return delivers(it, *record); });
  }

  void add_failed_neighbor(Journey& journey) const {
    if (!journey.commit || !journey.handoffs.empty()) return;
    const auto seemed_to_fail = [](const Handoff& it) {
      return !it.took_effect() || (it.is_call() && it.fate == Fate::unconfirmed);
    };
    const Handoff* failure = nullptr;
    for (const Handoff& it : handoffs_.all)
      if (seemed_to_fail(it) && !it.sources.empty() && !it.is_transactional() &&
          may_write(it.entry->exchange) && it.entry->process == journey.commit->process &&
          it.entry->at < journey.commit->at && journey.fetch_before(it.entry))
        failure = &it;
    if (failure == nullptr) return;
    journey.is_neighbor_lost = std::ranges::none_of(
        failure->sources, [&](const TopicRecord* other) { return written_.contains(other); });
    if (!is_retried_from_memory(*failure, journey)) journey.failed_neighbor = *failure;
  }

  [[nodiscard]] Journey journey_of(const Finding& finding, Symptom symptom,
                                   const TopicRecord* source, bool is_certain) const {
    Journey journey{
        .run = &run_, .finding = &finding, .symptom = symptom, .is_certain = is_certain};
    journey.is_visible = !journey.is_outside_kafka() || are_calls_visible_;
    if (source != nullptr) {
      journey.record = *source;
      if (symptom != Symptom::reordered) choose_stage(journey, source);
      add_fetches_and_commit(journey);
      journey.dirty_fetch = dirty_fetch_of(journey, source);
      if (is_certain && concerns_row(finding)) journey.stale_write = stale_write_over(source);
      // The older record may have taken another way.
      if (journey.stale_write) journey.stage.clear();
      if (is_certain && is_lost_update(journey, source))
        journey.symptom = symptom = Symptom::missing;
    }
    if (symptom == Symptom::changed) {
      journey.are_counts_right = are_counts_right_ && !journey.is_outside_kafka();
      journey.restores = restores_of(key_of(journey), handoffs_, run_.history, run_.fault_free);
    }
    for (const Handoff& it : handoffs_.all) {
      if (it.is_call() && it.fate != Fate::stored && !it.transaction.end &&
          journey.fetch_before(it.entry) &&
          std::ranges::none_of(it.sources,
                               [&](const auto* other) { return written_.contains(other); }))
        journey.nearby_failures.push_back(it);
      if (!belongs(it, journey, source)) continue;
      add_handoff(it, source, journey);
      // What led to this stage belongs to earlier ones, except for a call that may have taken
      // effect, and the output of an aborted copy.
      if (it.record.partition == journey.record.partition &&
          it.record.offset == journey.record.offset && !it.is_call())
        std::erase_if(journey.handoffs, [&](const Handoff& earlier) {
          return earlier.is_call()
                     ? symptom == Symptom::missing
                     : !journey.dirty_fetch || !run_.options.is_output(earlier.target);
        });
    }
    add_failed_neighbor(journey);
    return journey;
  }

  const Violation& run_;
  RecordList input_;
  Provenance provenance_;
  Handoffs handoffs_;
  bool are_counts_right_;
  bool are_calls_visible_ = false;
  std::set<const TopicRecord*> in_wrong_rows_;
  std::set<const TopicRecord*> written_;
};

}  // namespace

SharedEntry Journey::find(const SharedEntry& after, const SharedEntry& before,
                          const std::function<bool(const Entry&)>& matches) const {
  for (const SharedEntry& it : run->history) {
    if (it == before) break;
    if ((!after || it->at > after->at) && matches(*it)) return it;
  }
  return nullptr;
}

SharedEntry Journey::find(const SharedEntry& after, const SharedEntry& before,
                          const std::string& process, protocol::ApiKey api) const {
  return find(after, before, [&](const Entry& it) {
    return it.is(api) && it.process == process && it.succeeded();
  });
}

SharedEntry Journey::fetch_before(const SharedEntry& entry) const {
  SharedEntry last;
  for (const SharedEntry& it : fetches)
    if (it->process == entry->process && it->at < entry->at) last = it;
  return last;
}

std::vector<Journey> follow(const Violation& violation) {
  return Tracer(violation).journeys();
}

}  // namespace fencepost::check
