// The faults that need instance B: it joins or leaves the group, or replaces a frozen A.
#pragma once

#include "tools/check/inject/obstruction.h"
#include "tools/check/inject/steering.h"

namespace fencepost::check {

class SecondInstance {
 public:
  SecondInstance(Testbed& testbed, const Fault& fault, Trap& trap)
      : bed_(testbed), supervisor_(testbed.supervisor()), fault_(fault), trap_(trap) {}

  // The testbed's hold must ask this.
  bool holds(const SharedEntry& entry, Phase phase);

  // Call it before the trap springs, and rebalance() after that.
  void prepare_rebalance();
  // These two release the trap. They return false if B never took part.
  bool rebalance(bool is_busy, std::optional<Obstruction>& poison);
  bool replace_frozen();
  // Lets both instances work on new input, and stops B.
  void finish();

 private:
  struct Rebalance {
    bool holds_join = false;
    bool has_join_waiting = false;
    bool holds_heartbeat = false;
    std::optional<Instant> heartbeat_release;
  };
  // The response that tells A that its group has changed.
  struct Notice {
    bool is_held = false;
    bool has_come = false;
  };

  std::size_t member_count();
  Testbed::Condition has_rejoined();
  bool has_taken_over();
  void thaw();

  Testbed& bed_;
  Supervisor& supervisor_;
  const Fault& fault_;
  Trap& trap_;
  Rebalance rebalance_;
  Notice notice_;
  bool holds_fetches_ = false;
};

}  // namespace fencepost::check
