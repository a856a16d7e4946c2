// Carries out the faults of a plan, and ends each after its duration.
#pragma once

#include <map>
#include <vector>

#include "tools/simulation/fleet.h"
#include "tools/simulation/producers.h"
#include "tools/simulation/state_checker.h"

namespace fencepost::simulation {

class FaultInjector {
 public:
  // Puts the faults on the agenda.
  FaultInjector(Context& context, Fleet& fleet, Operator& staff, Producers& producers,
                std::vector<StateChecker>& checkers);

  // Fires or ends a fault that waits for this request.
  void on_request(int worker, protocol::ApiKey key);
  // Forgets the faults whose request never came.
  void disarm() { armed_.clear(); }
  // Whether no fault is in effect or scheduled.
  [[nodiscard]] bool is_over() const { return pending_ == 0; }

 private:
  using Undo = std::function<void()>;

  void schedule(Duration delay, const std::function<void()>& action);
  void fire(const Fault& fault);
  void prolong(const Fault& fault, const Undo& undo);
  void end_prolonged(const Fault& fault);
  Undo inject(const Fault& fault);
  Undo add_rule(const Fault& fault, minibroker::sim::FaultAction action);
  Undo cut_links(const minibroker::sim::Party& party);
  Undo crash(const Fault& fault);
  Undo lose_tail(const Fault& fault);
  Undo begin_condition(const Fault& fault);

  Context& context_;
  Fleet& fleet_;
  Operator& operator_;
  Producers& producers_;
  std::vector<StateChecker>& checkers_;
  std::vector<const Fault*> armed_;
  std::map<int, Undo> prolonged_;  // by number: faults that wait for their `until`
  int pending_ = 0;
};

}  // namespace fencepost::simulation
