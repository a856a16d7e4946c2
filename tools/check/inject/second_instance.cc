#include "tools/check/inject/second_instance.h"

namespace fencepost::check {

using namespace std::chrono_literals;
using protocol::ApiKey;

bool SecondInstance::holds(const SharedEntry& entry, Phase phase) {
  if (entry->slot == Slot::b) {
    const bool is_join = phase == Phase::before && (entry->is(ApiKey::join_group) ||
                                                    entry->is(ApiKey::consumer_group_heartbeat));
    rebalance_.has_join_waiting |= is_join;
    return is_join && rebalance_.holds_join;
  }
  if (entry->is(ApiKey::fetch)) return holds_fetches_;
  if (!is_heartbeat(entry->request.api_key)) return false;
  if (phase == Phase::after) {
    const bool is_notice = !entry->succeeded() || announces_rebalance(*entry);
    notice_.has_come |= is_notice;
    return is_notice && notice_.is_held;
  }
  if (!rebalance_.holds_heartbeat) return false;
  if (!rebalance_.heartbeat_release) rebalance_.heartbeat_release = bed_.gateway().now() + 2s;
  return bed_.gateway().now() < *rebalance_.heartbeat_release;
}

// B starts ahead of time and a heartbeat of A is delayed, so that A learns of the rebalance right
// at the fault's request, whatever its startup time and heartbeat interval.
void SecondInstance::prepare_rebalance() {
  rebalance_.holds_join = fault_.action == Action::join;
  supervisor_.start(Slot::b);
  bed_.wait_until([this] { return rebalance_.has_join_waiting; });
  if (!rebalance_.holds_join)
    bed_.wait_at_most(heartbeat_patience(bed_),
                      [this] { return bed_.view(Slot::b).rebalances > 0; });
  rebalance_.holds_heartbeat = true;
  bed_.wait_at_most(heartbeat_patience(bed_),
                    [this] { return rebalance_.heartbeat_release.has_value(); });
}

std::size_t SecondInstance::member_count() {
  std::size_t count = 0;
  for (const auto& group : bed_.gateway().cluster().groups()) count += group.members.size();
  return count;
}

Testbed::Condition SecondInstance::has_rejoined() {
  return [this, process = supervisor_.process(Slot::a), count = bed_.view(Slot::a).rebalances] {
    return supervisor_.process(Slot::a) != process || bed_.view(Slot::a).rebalances > count;
  };
}

bool SecondInstance::rebalance(bool is_busy, std::optional<Obstruction>& poison) {
  const std::size_t members = member_count();
  const Testbed::Condition is_done = has_rejoined();
  notice_ = {.is_held = is_busy};
  rebalance_.holds_join = false;
  if (fault_.action == Action::leave) supervisor_.stop(Slot::b);
  bed_.wait_at_most(heartbeat_patience(bed_),
                    [&] { return member_count() != members || notice_.has_come || is_done(); });
  rebalance_.holds_heartbeat = false;
  bed_.wait_at_most(heartbeat_patience(bed_), [&] {
    const SharedEntry& held = trap_.held();
    return notice_.has_come || is_done() ||
           (held &&
            (is_heartbeat(held->request.api_key) || bed_.gateway().blocks_group_request(held)));
  });
  if (is_busy) make_busy(bed_, trap_, fault_.action);
  notice_.is_held = false;
  bed_.gateway().step(0s);
  bed_.wait_at_most(300ms, is_done);
  trap_.release();
  if (poison)
    poison->run(heartbeat_interval_max, is_done);
  else
    bed_.wait_at_most(heartbeat_patience(bed_), is_done);
  return rebalance_.has_join_waiting;
}

// A successor that waits for a lock of the frozen instance has fetched its input too, or is as
// quiet as a source without work.
bool SecondInstance::has_taken_over() {
  if (bed_.setup().options.is_source() && bed_.view(Slot::b).writes == 0 &&
      bed_.gateway().dependencies().is_waiting(Slot::b))
    return false;
  return bed_.standing().is_settled() &&
         (!must_successor_commit(evidence_of(bed_)) || bed_.ledger().are_offsets_complete());
}

// A lock may be a lease that expires, so the successor gets as long for it as for an outage.
bool SecondInstance::replace_frozen() {
  const Options& options = bed_.setup().options;
  // In program time, because a starved successor has not waited for a lock.
  const Duration end = supervisor_.now() + options.hold_limit() + 200ms;
  supervisor_.set_frozen(Slot::a, true);
  supervisor_.start(Slot::b);
  bed_.feed_spare_wave();
  bool has_successor = false;
  bool is_taken_over = false;
  const auto is_over = [&] {
    has_successor |=
        options.is_source() ? bed_.view(Slot::b).has_connected : bed_.view(Slot::b).is_reading;
    is_taken_over = has_successor && has_taken_over();
    return is_taken_over || (options.has_outside_state() && supervisor_.now() >= end);
  };
  if (!bed_.wait_until(is_over) && options.has_outside_state())
    bed_.hold_for(end - supervisor_.now(),
                  [&] { return is_over() || supervisor_.exit_count() >= 3; });
  bed_.note_completed(is_taken_over ? "thaws, now that a successor has taken over" : "thaws",
                      supervisor_.process(Slot::a));
  thaw();
  return is_taken_over || options.has_outside_state();
}

// A zombie that keeps consuming would catch up with its successor and overwrite its own stale
// value, which hides the bug. So its Fetch requests are held until a heartbeat fails.
// If it was frozen while idle, its records follow that failure closely, so that they can arrive
// in a poll that began before it.
void SecondInstance::thaw() {
  const Testbed::Condition is_done = has_rejoined();
  const bool joins_group = bed_.setup().known->joins_group();
  const Duration limit = joins_group ? heartbeat_patience(bed_) : 1s + bed_.standing().latency();
  const std::optional<Point>& point = fault_.point;
  notice_ = {.is_held = !point && joins_group};
  holds_fetches_ =
      notice_.is_held || (point && point->api == ApiKey::produce && point->phase == Phase::before);
  trap_.release();
  supervisor_.set_frozen(Slot::a, false);
  if (holds_fetches_) {
    bed_.wait_at_most(limit, [&] { return notice_.has_come || is_done(); });
    bed_.wait_at_most(notice_.is_held ? 100ms : 300ms, is_done);
    if (std::exchange(notice_.is_held, false)) bed_.gateway().step(0s);
    holds_fetches_ = false;
  }
  bed_.wait_at_most(limit, is_done);
}

void SecondInstance::finish() {
  bed_.feed_spare_wave();
  bed_.settle();
  supervisor_.stop(Slot::b);
  bed_.wait_at_most(Duration::max(), [this] { return supervisor_.process(Slot::b).empty(); });
}

}  // namespace fencepost::check
