#include "tools/check/cause/poisoned_record.h"

#include <fmt/format.h>

#include "tools/check/judge/overwrites.h"
#include "tools/check/judge/scene.h"

namespace fencepost::check {

namespace {

class PoisonTracer {
 public:
  PoisonTracer(const Scene& scene, const Output& topics)
      : scene_(scene),
        run_(scene.run()),
        first_(*scene.target()),
        record_(*first_.poisoned),
        input_(distinct_input(topics, run_.options)),
        handoffs_(handoffs_in(run_.history, topics, Provenance(input_))) {
    if (const Entry* end = first_in(scene.after(), has_mark(Mark::completed))) ended_at_ = end->at;
    for (const TopicRecord& it : input_)
      if (it.payload == record_.payload) source_ = &it;
  }

  [[nodiscard]] PoisonedRecord follow() const {
    PoisonedRecord result{record_};
    Sources overtakers;
    Sources meanwhile;
    const Handoff* stored = nullptr;
    for (const Handoff& it : handoffs_.all) {
      if (it.entry->at < scene_.strike().at) continue;
      const bool has_record = it.sources.contains(source_);
      if (has_record) follow_detour(it, result.sent_to);
      if (!is_at_poison(it) || !it.took_effect()) continue;
      if (has_record) stored = &it;
      for (const TopicRecord* other : it.sources) {
        if (other->partition != record_.partition || other->offset <= record_.offset) continue;
        if (stored == nullptr) overtakers.insert(other);
        if (it.decider()->at < ended_at_) meanwhile.insert(other);
      }
    }
    if (stored != nullptr) result.overtakers = overtakers.size();
    std::string terminated;
    for (const SharedEntry& it : scene_.after()) {
      if (it->issued_at() > ended_at_) continue;
      if (it->is_obstructed && (!it->is_closed || it->acks == 0)) ++result.refusals;
      if (it->is_sigterm) terminated = it->process;
      result.has_exited |= it->mark == Mark::ended && it->process != terminated;
    }
    result.fate = fate_of(result, stored, meanwhile);
    return result;
  }

 private:
  [[nodiscard]] bool is_at_poison(const Handoff& it) const {
    if (it.is_call() || first_.kind == EntryKind::exchange) return it.target == call_text(first_);
    const std::string topic = scene_.fault().point.value_or(Point()).topic;
    return topic.empty() ? std::ranges::count(first_.request.topics, it.target) > 0
                         : it.target == topic;
  }

  [[nodiscard]] bool is_detour(const Handoff& it) const {
    const Entry& entry = *it.entry;
    if (it.is_call())
      return may_write(entry.exchange) &&
             !run_.fault_free.seen_exchanges.contains({entry.dependency, entry.exchange});
    return run_.options.is_dead_letter(it.target) ||
           !run_.fault_free.written_topics.contains(it.target);
  }

  // If the program tries again without reading the record back, it has only reported the failure.
  void follow_detour(const Handoff& it, std::string& place) const {
    if (run_.options.is_dead_letter(place)) return;
    if (it.took_effect() && is_detour(it)) place = it.target;
    if (is_at_poison(it) && !run_.fault_free.read_topics.contains(place)) place.clear();
  }

  [[nodiscard]] std::int64_t fetched_by(Duration moment) const {
    std::int64_t end = 0;
    for (const SharedEntry& entry : run_.history)
      for (const FetchedRange& it : entry->fetched)
        if (entry->at < moment && it.partition == record_.partition)
          end = std::max(end, it.records_end);
    return end;
  }

  // A blocked program may still write the records that it had in hand.
  [[nodiscard]] bool has_held_up_others(const Sources& overtakers) const {
    const std::int64_t in_hand = fetched_by(scene_.strike().at);
    const std::int64_t fetched = fetched_by(ended_at_);
    bool has_waited = false;
    for (const TopicRecord& it : input_) {
      if (it.partition != record_.partition || it.offset <= record_.offset || it.offset >= fetched)
        continue;
      if (overtakers.contains(&it) && it.offset >= in_hand) return false;
      has_waited |= !overtakers.contains(&it);
    }
    return has_waited;
  }

  [[nodiscard]] RecordFate fate_of(const PoisonedRecord& seen, const Handoff* stored,
                                   const Sources& overtakers) const {
    if (run_.options.is_dead_letter(seen.sent_to)) return RecordFate::dead_letter;
    // A write that got through meanwhile was not recognised in time, so the record did not keep
    // failing.
    if (source_ == nullptr || (stored != nullptr && stored->entry->at < ended_at_))
      return RecordFate::unknown;
    // With a next fault, the refusals end before the program has had the time to give up.
    if (stored != nullptr)
      return scene_.completion() != nullptr && seen.sent_to.empty() &&
                     (seen.has_exited || has_held_up_others(overtakers))
                 ? RecordFate::blocking
                 : RecordFate::retried;
    if (!seen.sent_to.empty()) return RecordFate::diverted;
    for (const SharedEntry& it : handoffs_.commits)
      if (offset_for(record_.partition, it->request) > record_.offset ||
          it->outcome_for(record_.partition, record_.offset))
        return RecordFate::skipped;
    return RecordFate::unknown;
  }

  const Scene& scene_;
  const Evidence& run_;
  const Entry& first_;
  const TopicRecord& record_;
  RecordList input_;
  Handoffs handoffs_;
  const TopicRecord* source_ = nullptr;  // the record in `input_`
  Duration ended_at_ = Duration::max();
};

std::string outcome_text(const PoisonedRecord& it) {
  const std::string order =
      it.overtakers == 0 ? ""
                         : fmt::format(", behind {} of the records that follow it", it.overtakers);
  switch (it.fate) {
    case RecordFate::retried:
      return (it.sent_to.empty() ? "" : "went through " + it.sent_to + ", ") +
             "and was written afterwards" + order;
    case RecordFate::blocking:
      return "and held up its partition until it could be written" + order;
    case RecordFate::dead_letter:
    case RecordFate::diverted:
      return "and was sent to " + it.sent_to;
    case RecordFate::skipped:
      return "and the program committed past it without writing it";
    case RecordFate::unknown:
      break;
  }
  return "and the requests do not show what became of it";
}

}  // namespace

std::string_view name_of(RecordFate fate) {
  constexpr std::array names{"retried",  "blocking", "dead_letter",
                             "diverted", "skipped",  "unknown"};
  return names.at(static_cast<std::size_t>(fate));
}

std::optional<PoisonedRecord> follow_poisoned_record(const History& history, const Output& topics,
                                                     const Options& options,
                                                     const Profile& fault_free) {
  const Evidence run{history, options, fault_free};
  for (std::optional<Scene> it = Scene::from(run, 0); it; it = it->next())
    if (it->target() != nullptr && it->target()->poisoned && !it->has_led_to_next())
      return PoisonTracer(*it, topics).follow();
  return std::nullopt;
}

std::string describe(const PoisonedRecord& it) {
  return fmt::format("{}: {} was refused {}, {}{}",
                     it.fate == RecordFate::dead_letter ? "dead letter" : name_of(it.fate),
                     place_text(it.record),
                     it.refusals == 1 ? "once" : fmt::format("{} times", it.refusals),
                     outcome_text(it), it.has_exited ? "; the program exited meanwhile" : "");
}

}  // namespace fencepost::check
