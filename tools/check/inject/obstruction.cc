#include "tools/check/inject/obstruction.h"

namespace fencepost::check {

namespace {

// Beyond so many, refusals come slowly. That bounds the history of a program that never pauses.
constexpr std::size_t prompt_refusals_max = 100;
constexpr Duration slow_refusal_interval = milliseconds(200);

}  // namespace

Obstruction::Obstruction(Testbed& testbed, const SharedEntry& first, Choice is_chosen,
                         Choice refuse, bool reads_bodies)
    : bed_(testbed),
      is_chosen_(std::move(is_chosen)),
      refuse_(std::move(refuse)),
      reads_bodies_(reads_bodies),
      waiting_{first},
      attempted_at_(testbed.gateway().now()),
      next_refusal_at_(attempted_at_) {
  first->is_obstructed = true;
}

bool Obstruction::holds(const SharedEntry& entry, Phase phase) {
  if (entry->is_obstructed) return std::ranges::count(waiting_, entry) > 0;
  if (phase != Phase::before) return false;
  if (!is_chosen_(entry)) return reads_bodies_ && entry->call.is_partial;
  entry->is_obstructed = true;
  waiting_.push_back(entry);
  ++attempts_;
  bed_.expect_retry_after(quiet_for());
  attempted_at_ = bed_.gateway().now();
  return true;
}

bool Obstruction::run(Duration limit, const Testbed::Condition& is_over) {
  const Gateway& gateway = bed_.gateway();
  // The time for which an attempt has waited here is no backoff of the program.
  if (has_waiting_attempt()) attempted_at_ = gateway.now();
  return bed_.hold_for(limit, [&] {
    if (gateway.now() >= next_refusal_at_) {
      std::erase_if(waiting_, refuse_);
      if (attempts_ - waiting_.size() >= prompt_refusals_max)
        next_refusal_at_ = gateway.now() + slow_refusal_interval;
    }
    return is_over();
  });
}

}  // namespace fencepost::check
