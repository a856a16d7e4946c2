// The results of a scenario's steps on one cluster, for comparison with those on another.
#pragma once

#include <string>
#include <vector>
#include "tools/scenario/run/engine.h"

namespace fencepost::kafka {

struct StepResult {
  int line = 0;
  std::string step;    // "P.end_txn"
  std::string result;  // as `expect` would state it
};
using Transcript = std::vector<StepResult>;

// Runs all steps, whatever they expect. Producer ids are left out, because brokers allocate them in
// blocks. Error if a variant was skipped or did not reach its end.
Result<Transcript> transcribe(const scenario::Scenario& scenario, scenario::RunOptions options);

// A program from failure_program(), with each step expecting its result in the transcript.
std::string with_expectations(const std::string& program, const Transcript& transcript);

}  // namespace fencepost::kafka
