// The simulated cluster of one schedule. It runs scenario steps for the board's actors and records
// their requests. A copy continues independently.
#pragma once

#include "tools/scenario/stage/stage.h"

namespace fencepost::grade {

enum class MessageLoss { none, request, response };

// What one move sent, and the result of its last step.
struct RelayTraffic {
  std::vector<scenario::Exchange> requests;  // without lookups and accepted heartbeats
  scenario::Answer answer;
  Duration duration{};
};

class RelayWorld {
 public:
  // Creates the topics `in`, `out` and `state`, with one partition each.
  RelayWorld();
  RelayWorld(const RelayWorld& other);
  RelayWorld& operator=(const RelayWorld&) = delete;

  // Runs a step such as "end_txn: commit" to its end. A step with a loss is not retried.
  scenario::Answer run(const std::string& actor, const std::string& step,
                       MessageLoss loss = MessageLoss::none);
  void crash(const std::string& actor);
  // Lets time pass until the coordinator has aborted every open transaction.
  void expire_transactions();
  // Returns the traffic since the last call.
  RelayTraffic take_traffic();

  [[nodiscard]] const minibroker::Cluster& cluster() const { return cluster_; }
  [[nodiscard]] bool has_open_transaction() const;
  // The offset after the last order in `in`.
  [[nodiscard]] std::int64_t input_end() const;
  // The result of the actor's last `consume` step.
  [[nodiscard]] const scenario::Consumed& consumed(const std::string& actor) const;
  // The steps so far, as a file for `fencepost run`.
  [[nodiscard]] const std::string& scenario_text() const { return scenario_text_; }
  // Adds the logs, transactions and groups, with times rounded to seconds.
  void add_to(Digest& digest) const;

 private:
  // Copies share this, because a stage refers to its scenario and steps.
  struct Parsed {
    scenario::Scenario scenario;
    std::map<std::string, scenario::Step> steps = {};
  };

  const scenario::Step& parsed_step(const std::string& text);

  std::string scenario_text_;
  std::shared_ptr<Parsed> parsed_;
  scenario::Stage stage_;
  minibroker::Cluster& cluster_;
  RelayTraffic traffic_;
};

}  // namespace fencepost::grade
