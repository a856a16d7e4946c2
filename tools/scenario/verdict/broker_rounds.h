// Decides how often a guarantee's variant runs on an existing cluster, with which broker in which
// role, and what those rounds say about each broker. It does no I/O.
//
// The duties rotate through the brokers, so that leaders and coordinators differ as in production.
// After a failure, each broker gets all duties in a round of its own, which shows who causes it.
#pragma once

#include <optional>
#include <vector>

#include "tools/scenario/report/variant_result.h"
#include "tools/scenario/verdict/guarantee_verdict.h"
#include "tools/scenario/view/offer.h"

namespace fencepost::scenario {

inline constexpr std::size_t tested_brokers_max = 12;

// `named` without repetitions. If it is empty, the brokers with the lowest ids, up to the bound.
std::vector<int> tested_brokers(const ClusterOffer& offer, const std::vector<int>& named);

class BrokerRounds {
 public:
  // The offer must outlive it. `duties` have no brokers yet.
  BrokerRounds(const ClusterOffer& offer, std::vector<int> brokers, Duties duties);

  // The brokers that take turns at the duties of the next round; empty if no round is left.
  [[nodiscard]] std::vector<int> next_brokers() const;
  [[nodiscard]] Duties next_duties() const;
  // Whether the next round is worth running with the leaders that the cluster has given it. If not,
  // the caller creates new topics. After many such draws in a row, it takes any leaders.
  bool accepts(const Duties& actual);
  void add_round(const Duties& actual, Standing standing);

  [[nodiscard]] BrokerCoverage coverage() const;
  // A duty that a broker should have had, but never got; empty if there is none.
  [[nodiscard]] std::string gap() const;

 private:
  [[nodiscard]] bool has_given_up() const;
  [[nodiscard]] bool lacks_leader() const;
  [[nodiscard]] std::set<int> culprits() const;

  const ClusterOffer& offer_;
  std::vector<int> brokers_;
  Duties duties_;
  Duties untried_;
  Duties passed_;
  Standing worst_ = Standing::holds;
  std::vector<Duties> failures_;  // the rounds with that standing
  std::size_t rounds_ = 0;        // since the start, or since the first failure
  std::size_t useless_draws_ = 0;
  bool cluster_picks_leaders_ = false;
};

// "a-0 on broker 1, transactional id t on broker 2"
std::string placement_text(const Duties& duties);

}  // namespace fencepost::scenario
