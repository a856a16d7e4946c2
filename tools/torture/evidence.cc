#include "tools/torture/evidence.h"

#include <fmt/format.h>

#include <algorithm>

#include "client/routing/problem.h"

namespace fencepost::tools {

namespace {

bool is_outage_error(protocol::ErrorCode code) {
  // Kafka calls a corrupt batch retriable, but no outage corrupts one.
  if (code == protocol::ErrorCode::corrupt_message) return false;
  return code == protocol::ErrorCode::none || client::cause_of(code) == client::Cause::passing;
}

}  // namespace

bool is_excused(const FailedWrite& write, const std::vector<Outage>& outages) {
  constexpr Duration in_flight_max = std::chrono::seconds(5);  // before the outage began
  if (!is_outage_error(write.code)) return false;
  Instant explained = std::min(write.sent_at + in_flight_max, write.failed_at);
  for (const Outage& it : outages) {
    if (it.begin > explained) return false;
    if (!it.end || *it.end + outage_recovery >= write.failed_at) return true;
    explained = std::max(explained, *it.end + outage_recovery);
  }
  return false;
}

std::vector<std::int64_t> offsets_after(const std::vector<Outage>& outages, const SentInput& sent) {
  const Instant since =
      outages.empty() ? Instant::min() : outages.back().end.value_or(Instant::max());
  std::vector<std::int64_t> offsets;
  for (const std::vector<SentEvent>& events : sent.partitions) {
    auto it = std::ranges::lower_bound(events, since, {}, &SentEvent::sent_at);
    while (it != events.end() && it->offset < 0) ++it;
    offsets.push_back(it == events.end() ? -1 : it->offset);
  }
  return offsets;
}

bool needs_more_input(const std::vector<Outage>& outages, const SentInput& sent) {
  return std::ranges::count(offsets_after(outages, sent), -1) != 0 &&
         std::ranges::all_of(sent.failures,
                             [&](const auto& it) { return is_excused(it, outages); });
}

std::vector<std::string> missing_evidence(const std::vector<Outage>& outages, const SentInput& sent,
                                          const std::vector<std::int64_t>& committed) {
  std::vector<std::string> reasons;
  FailedWrite unexcused;
  for (const FailedWrite& it : sent.failures) {
    if (is_excused(it, outages)) continue;
    if (unexcused.events == 0) unexcused.text = it.text;
    unexcused.events += it.events;
  }
  if (unexcused.events > 0)
    reasons.push_back(fmt::format("{} events were not acknowledged, and no outage explains it: {}",
                                  unexcused.events, unexcused.text));
  if (!outages.empty() && !outages.back().end) {
    reasons.push_back("the last outage did not end, so no recovery was seen: " +
                      outages.back().problem);
    return reasons;
  }
  const std::vector<std::int64_t> offsets = offsets_after(outages, sent);
  std::vector<std::size_t> unwritten;
  std::vector<std::size_t> uncommitted;
  for (std::size_t i = 0; i < offsets.size(); ++i) {
    if (offsets[i] < 0)
      unwritten.push_back(i);
    else if (committed.at(i) <= offsets[i])
      uncommitted.push_back(i);
  }
  const auto add = [&](const char* what, const std::vector<std::size_t>& partitions) {
    if (!partitions.empty())
      reasons.push_back(fmt::format("no event {}was {} in {} of {} partitions; the first is in-{}",
                                    outages.empty() ? "" : "from after the last outage ", what,
                                    partitions.size(), offsets.size(), partitions.front()));
  };
  add("acknowledged", unwritten);
  add("committed by a worker", uncommitted);
  return reasons;
}

}  // namespace fencepost::tools
