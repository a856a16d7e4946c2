// Notices when the round trips to a distant cluster, or its quotas, use up a transaction's timeout.
// The file assumes that its steps take no time, so a later mismatch says nothing about the cluster.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "tools/scenario/stage/stage.h"

namespace fencepost::scenario {

class TransactionPace {
 public:
  // Takes a step that began at `began` and has just ended. Quotas delayed it by `throttled`.
  void note(const Step& step, Instant began, Duration throttled, const Stage& stage,
            const ClusterOffer& offer);
  // The first transaction that outlived its timeout although the file had not waited that long.
  [[nodiscard]] const std::optional<std::string>& overrun() const { return overrun_; }

 private:
  struct Producer {
    int line = 0;  // of its init_producer_id
    Duration timeout{};
    std::optional<Instant> opened = {};
    Duration waited{};  // since then, beyond what round trips explain
  };

  std::map<std::string, Producer> producers_;  // by actor
  Duration throttled_{};
  std::optional<std::string> overrun_;
};

}  // namespace fencepost::scenario
