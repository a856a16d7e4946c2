// Deterministic simulation of real Processors on a 3-broker minibroker, in virtual time. This is
// the entry header: `fencepost torture --simulated` calls simulate(), and so can a test with its
// own fold.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "fencing/processor.h"
#include "protocol/base/random.h"
#include "tools/simulation/report.h"

namespace fencepost::simulation {

struct GeneratedRecord {
  std::optional<std::string> key;
  std::optional<std::string> value;
  std::optional<std::int64_t> timestamp =
      std::nullopt;  // milliseconds; default: the time of writing
  std::vector<protocol::RecordHeader> headers = {};
};

// The functions must be deterministic, and thread-safe with more than one job. They never see keys
// that begin with "__simulation-", with which the simulation adds records of its own.
struct Workload {
  fencing::Fold fold;
  // Without this and `generate_at`, the input is JSON and binary records of up to 1 MB, with
  // headers, skewed keys and every codec.
  std::function<GeneratedRecord(Random& random)> generate;
  fencing::ContextFold context_fold = {};  // if set, it is used instead of `fold`
  fencing::TimerCallback on_timer = {};
  std::vector<std::string> output_topics = {};  // all that they emit to; each has two partitions
  // The Processor's settings, of which only time.mode, time.grace.ms and time.confirm.records
  // count.
  std::vector<std::string> settings = {};
  fencing::EventTimeFunction event_time = {};
  // If set, it is used instead of `generate`. Choose times near `now_ms`, the producer's clock: the
  // simulation's own records have that time too.
  std::function<GeneratedRecord(Random& random, std::int64_t now_ms)> generate_at = {};
};

// An order-sensitive hash for each key, with removals, keyless records and records without effect.
Workload default_workload();

// The wall clock when the run of a chain begins.
inline constexpr std::int64_t chain_start_ms = 1'767'225'600'000;

// Stops all instances of a stage, and starts them with other arguments. It waits until the faults
// are over, and until a first stage has committed its input if it gets another input or output
// topic.
struct Redeployment {
  Duration after{};       // the one before it, or the start
  std::size_t stage = 0;  // an index of Chain::stages
  fencing::Stage next;
};

// Stages in event time, with an input and its one right result. The simulation creates the topics,
// and sets the timeouts, the rebalance protocol, the threads and the flush policy.
struct Chain {
  std::vector<fencing::Stage> stages;
  // For each topic that a first stage reads, the records of each partition.
  std::map<std::string, std::vector<std::vector<GeneratedRecord>>> input;
  std::string result_topic;
  std::vector<std::string> results;  // the values that it must end up with, in any order
  std::vector<Redeployment> redeployments = {};
  // Makes the chain live: each record is written when the clock reaches its timestamp, and no fault
  // delays that. From 25 s after the last fault or redeployment, no result may be missing for
  // longer than this after its own timestamp, and no stage may have a clock_problem.
  std::optional<Duration> delay_max = std::nullopt;
  // A group that is meant to hold the time. Results may then be later while a stage names it.
  std::string holder = {};
};

struct SimulationOptions {
  Workload workload = default_workload();
  std::uint64_t runs = 100;
  std::uint64_t seed = 1;  // of the first run; the others count up
  int jobs = 1;            // threads; the report does not depend on it
  fencing::Fence fence = fencing::Fence::generation;
  // For a replay: inject only the faults with these numbers.
  std::optional<std::vector<int>> faults = {};
  std::function<void(const std::string& line)> trace = {};  // faults and the workers' logs
  std::function<void(std::uint64_t seed)> on_run = {};      // before each run, on its thread
  // If it returns a chain for a seed, that runs too. A workload without a fold is then left out.
  std::function<std::optional<Chain>(std::uint64_t seed)> chain = {};
  // If it returns true for a seed, a join of the simulation's own also runs, through changes of its
  // deployment. A workload without a fold is then left out too.
  std::function<bool(std::uint64_t seed)> changes_deployment = {};
  // The same for a Processor whose operator resets, deletes and renames its group, restores backups
  // and moves its topics.
  std::function<bool(std::uint64_t seed)> makes_repairs = {};
};

// Stops at the first violation and shrinks its fault list.
SimulationReport simulate(const SimulationOptions& options);

}  // namespace fencepost::simulation
