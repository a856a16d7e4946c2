// Keeps failing the chosen requests. It refuses them only within run(), and otherwise they wait, so
// that another fault can strike in the middle of an attempt.
#pragma once

#include "tools/check/run/testbed.h"

namespace fencepost::check {

class Obstruction {
 public:
  using Choice = std::function<bool(const SharedEntry&)>;

  // `first` is a held request. Each chosen one is offered to `refuse` until that returns true.
  // With `reads_bodies`, a request waits for its whole body before it may pass.
  Obstruction(Testbed& testbed, const SharedEntry& first, Choice is_chosen, Choice refuse,
              bool reads_bodies = false);

  // The testbed's hold must ask this.
  bool holds(const SharedEntry& entry, Phase phase);
  // As Testbed::hold_for().
  bool run(Duration limit, const Testbed::Condition& is_over);

  [[nodiscard]] std::size_t attempts() const { return attempts_; }
  [[nodiscard]] bool has_waiting_attempt() const { return !waiting_.empty(); }
  // The time since the last attempt.
  [[nodiscard]] Duration quiet_for() const { return bed_.gateway().now() - attempted_at_; }

 private:
  Testbed& bed_;
  Choice is_chosen_;
  Choice refuse_;
  bool reads_bodies_;
  History waiting_;
  std::size_t attempts_ = 1;
  Instant attempted_at_;
  Instant next_refusal_at_;
};

}  // namespace fencepost::check
