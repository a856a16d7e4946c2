#include "tools/check/decide/aim.h"

#include "tools/check/wire/exchange_names.h"

namespace fencepost::check {

using protocol::ApiKey;

bool is_at_point(const Entry& entry, const Point& point, Slot slot) {
  if (entry.slot != slot) return false;
  if (!point.dependency.empty())
    return entry.dependency == point.dependency &&
           (point.exchange.empty() || entry.exchange == point.exchange ||
            entry.call.route == point.exchange);
  // In a fetch session, only the response names the topic.
  return entry.is(point.api) &&
         (point.topic.empty() || std::ranges::count(entry.request.topics, point.topic) > 0 ||
          std::ranges::any_of(entry.fetched, [&](const FetchedRange& it) {
            return it.partition.topic == point.topic;
          }));
}

Aim::Aim(const Fault& fault, const Options& options, const Profile& known)
    : point_(fault.point.value_or(Point())), occurrences_left_(point_.occurrence) {
  if (strikes_at_lookup(fault, known)) return;
  if (!options.is_source()) cue_ = Cue::fetched_input;
  if (options.is_source() && known.works_in_rounds) cue_ = Cue::output;
}

bool Aim::counts(const Entry& entry, const Feed& feed) const {
  if (entry.kind == EntryKind::exchange)
    return entry.exchange != session_exchange &&
           (cue_ == Cue::nothing || (cue_ == Cue::output ? feed.has_output : feed.is_fetched));
  if (entry.is(ApiKey::share_acknowledge) && !entry.finishes_records()) return false;
  if (point_.phase == Phase::before) return true;
  return is_fetch(point_.api) ? entry.has_fetched_records() : entry.succeeded();
}

bool Aim::strikes(const Entry& entry, Phase phase, const Feed& feed) {
  if (occurrences_left_ == 0 || phase != point_.phase || !is_at_point(entry, point_) ||
      !counts(entry, feed))
    return false;
  return --occurrences_left_ == 0;
}

bool Aim::has_missed(const Standing& it, int effort) const {
  constexpr Duration request_wait = milliseconds(3500);
  Duration patience = (is_heartbeat(point_.api) ? heartbeat_interval_max : request_wait) * effort;
  if (point_.api == ApiKey::offset_commit && !it.are_offsets_complete) patience = it.timeout();
  return it.quiet_for() >= std::min(patience, it.timeout() * 6 / 10) && it.is_settled();
}

// Some exchanges and topics are needed only for some records. One wave stays for after the fault.
bool Aim::has_round(int round, std::size_t waves_left) const {
  const bool may_be_rare = cue_ == Cue::fetched_input && point_.api == ApiKey::produce &&
                           (!point_.exchange.empty() || !point_.topic.empty());
  return round == 0 || (waves_left > 1 && (may_be_rare || round <= point_.occurrence));
}

}  // namespace fencepost::check
