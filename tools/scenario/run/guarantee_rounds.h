// Runs a guarantee's variant on an existing cluster until every broker has had every role. The
// report gets only the round that decides, so each variant still appears once.
#pragma once

#include "tools/scenario/run/cluster_kind.h"
#include "tools/scenario/verdict/broker_rounds.h"

namespace fencepost::scenario {

// What the loop and the visited cluster tell each other about one round.
struct Round {
  enum class State { not_set_up, drawn_again, played };
  BrokerRounds& plan;
  Duties actual = {};
  State state = State::not_set_up;
};

// Runs the variant once. Returns false if the cluster could not be reached.
using RunOnce = std::function<bool(const RunOptions&, Report&)>;

// The options must have an offer with brokers. Returns what `run_once` gave for the reported round.
bool run_in_rounds(const RunRequest& request, const RunOnce& run_once, Report& report);

}  // namespace fencepost::scenario
