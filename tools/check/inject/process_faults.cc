// The faults that stop, freeze or add an instance of the program.
#include "tools/check/inject/acts.h"

namespace fencepost::check {

using namespace std::chrono_literals;
using protocol::ApiKey;

// A program that commits offsets without waiting for its output gets the time to do so.
void acts::let_offsets_overtake(Strike& it) {
  const Profile& known = *it.bed.setup().known;
  if (!it.held || !it.held->is(ApiKey::produce) || it.point.phase != Phase::before ||
      !(known.sends(ApiKey::offset_commit) || known.is_share_consumer()))
    return;
  it.bed.wait_at_most(auto_commit_wait,
                      [&] { return it.held->is_closed || it.bed.ledger().are_offsets_complete(); });
}

// A client that has fetched one partition may still be looking up its position in another.
// Whether the fault also hits that lookup would depend on the machine's load. A fault at
// ListOffsets aims at it.
void acts::let_consumer_start(Strike& it) {
  if (!it.held || strikes_at_startup(it.fault)) return;
  it.bed.wait_at_most(3s, [&] {
    return std::ranges::all_of(it.bed.ledger().ends(), [&](const auto& end) {
      return !it.bed.setup().options.is_input(end.first.topic) ||
             it.bed.view(Slot::a).positions.contains(end.first);
    });
  });
}

bool acts::restart(Strike& it) {
  it.bed.supervisor().terminate(Slot::a);
  // Without a new record, a program may stay in its poll until the buffer is due, and write it.
  // It polls again if the record comes before its signal handler has run, so two more follow.
  if (it.is_busy) {
    it.bed.feed_untouched(1);
    for (const Duration pause : {10ms, 40ms}) {
      it.bed.hold_for(pause);
      it.bed.feed_untouched(1);
    }
  }
  if (it.held) it.bed.wait_at_most(200ms);
  return true;
}

bool acts::kill(Strike& it) {
  it.bed.supervisor().kill(Slot::a);
  return true;
}

// A timer or another thread gets the time to commit offsets for the held work.
bool acts::stall_and_kill(Strike& it) {
  if (it.bed.setup().has_unknown_keys) it.bed.set_flow(false);
  const std::string process = it.bed.supervisor().process(Slot::a);
  const auto is_alive = [&] { return it.bed.supervisor().is_active(process); };
  it.bed.hold_for(commit_wait(it.bed),
                  [&] { return !is_alive() || it.bed.ledger().are_offsets_complete(); });
  if (is_alive()) it.bed.kill_program();
  return true;
}

bool acts::rebalance(Strike& it) {
  return it.second.rebalance(it.is_busy, it.poison);
}

bool acts::freeze(Strike& it) {
  return it.second.replace_frozen();
}

}  // namespace fencepost::check
