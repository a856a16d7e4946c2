// The simulation as a library. The campaign of 1,000 seeds is a test of its own in meson.build.
#include "tools/simulation/simulation.h"

#include <stdexcept>

#include "tests/catch.h"

namespace fencepost::simulation {

TEST_CASE("A user's fold is simulated, with the same report for any number of jobs",
          "[simulation]") {
  SimulationOptions options{.runs = 3};
  options.workload.fold = [](fencing::KeyState state, const fencing::InputRecord& record) {
    return std::string(state.value_or("")).append(record.value.value());
  };
  options.workload.generate = [](Random& random) {
    return GeneratedRecord{"key", std::to_string(random.below(10))};
  };
  const SimulationReport report = simulate(options);
  INFO(to_string(report));
  CHECK(report.ok());
  options.jobs = 2;
  CHECK(to_string(simulate(options)) == to_string(report));
}

TEST_CASE("A user's output and timers are checked against the same calls in the same order",
          "[simulation]") {
  SimulationOptions options{.runs = 2};
  const bool has_hidden_state = GENERATE(false, true);
  int calls = 0;
  options.workload.output_topics = {"closed"};
  options.workload.context_fold = [](fencing::KeyState state, const fencing::InputRecord&,
                                     fencing::Context& context) {
    context.set_timer(context.now() + 700);
    return std::string(state.value_or("")) + "+";
  };
  options.workload.on_timer = [&](fencing::KeyState state, const fencing::Timer& timer,
                                  fencing::Context& context) {
    context.emit("closed", timer.key,
                 has_hidden_state ? std::to_string(++calls) : std::string(*state));
    return fencing::NewState();
  };
  if (has_hidden_state) options.faults.emplace();
  const SimulationReport report = simulate(options);
  INFO(to_string(report));
  if (has_hidden_state)
    CHECK(report.failure.value().violation.starts_with("closed-"));
  else
    CHECK(report.paths.at("flush: with fired timers").runs == 2);
}

TEST_CASE("A workload with large states is not held to the small limits of a seed",
          "[simulation]") {
  SimulationOptions options{.runs = 1, .seed = 28};  // has a small max.message.bytes
  options.workload.fold = [](fencing::KeyState, const fencing::InputRecord& record) {
    return std::string(2'000, 'x') + std::to_string(record.offset);
  };
  const SimulationReport report = simulate(options);
  INFO(to_string(report));
  CHECK(report.ok());
}

TEST_CASE("A fold that throws fails, whatever the seed's policy for bad records", "[simulation]") {
  SimulationOptions options{.runs = 1, .seed = 73};  // writes dead letters
  options.faults.emplace();
  options.workload.fold = [](fencing::KeyState, const fencing::InputRecord&) -> fencing::NewState {
    throw std::runtime_error("no");
  };
  CHECK(simulate(options).failure.value().violation.starts_with("the fold throws at offset"));
}

TEST_CASE("A worker does not exit when Kafka 4.0 or 4.1 fences its rejoin", "[simulation]") {
  SimulationOptions options{.runs = 1};
  options.seed = GENERATE(68021U, 77235U);
  const SimulationReport report = simulate(options);
  INFO(to_string(report));
  CHECK(report.ok());
}

TEST_CASE("A worker does not exit when it emits to a partition that was just added",
          "[simulation]") {
  const SimulationReport report = simulate({.runs = 1, .seed = 329});
  INFO(to_string(report));
  CHECK(report.paths.at("policy: added partition reported").runs == 1);
  CHECK(report.paths.at("flush: with output").runs == 1);
}

TEST_CASE("A worker does not exit when it cannot tell whether its snapshot partition exists",
          "[simulation]") {
  SimulationOptions options{.runs = 1, .seed = 1379};
  options.faults = std::vector{6, 9};
  const SimulationReport report = simulate(options);
  INFO(to_string(report));
  CHECK(report.paths.at("fault: response lost").runs == 1);
  CHECK(report.paths.at("fault: partition added").runs == 1);
}

TEST_CASE("Two workers do not evict each other for ever with flushes that a quota slows down",
          "[simulation]") {
  const SimulationReport report = simulate({.runs = 1, .seed = GENERATE(11189U, 12391U)});
  INFO(to_string(report));
  CHECK(report.paths.at("flush: shrunk after a slow one").runs == 1);
  CHECK(report.paths.at("group: partition lost").runs == 1);
}

TEST_CASE("A dead letter is no surplus while the marker of its lost snapshot is on its way",
          "[simulation]") {
  const SimulationReport report = simulate({.runs = 1, .seed = 7133});
  INFO(to_string(report));
  CHECK(report.paths.at("fault: snapshot tail lost").runs == 1);
}

TEST_CASE("Output that arrives after its abort does not join the next transaction before Kafka 3.6",
          "[simulation]") {
  const SimulationReport report = simulate({.runs = 1, .seed = GENERATE(18839U, 23304U)});
  INFO(to_string(report));
  CHECK(report.paths.at("flush: with output").runs == 1);
  CHECK(report.permitted.empty());
}

TEST_CASE("A worker does not exit when a broker that is cut off denies an added partition",
          "[simulation]") {
  const SimulationReport report = simulate({.runs = 1, .seed = GENERATE(17083U, 53298U)});
  INFO(to_string(report));
  CHECK(report.paths.at("fault: partition added").runs == 1);
}

TEST_CASE("Without the fence, an offset behind the snapshots does not stay there", "[simulation]") {
  SimulationOptions options{.runs = 1, .seed = 10, .fence = fencing::Fence::none};
  options.faults = std::vector{10};
  std::string log;
  options.trace = [&log](const std::string& line) { log += line; };
  CHECK(simulate(options).ok());
  CHECK(log.find("behind its snapshots") != std::string::npos);
}

TEST_CASE("A deposed leader's short log is not taken for a truncation", "[simulation]") {
  SimulationOptions options{.runs = 1};
  options.seed = 7962;
  const SimulationReport report = simulate(options);
  INFO(to_string(report));
  CHECK(report.ok());
}

TEST_CASE("An offset that is lost with a dropped marker is blamed on Kafka", "[simulation]") {
  SimulationOptions options{.runs = 1};
  options.seed = GENERATE(17223U, 69475U, 99661U);
  const SimulationReport report = simulate(options);
  CHECK(report.ok());
  CHECK(to_string(report).find("KAFKA-20734") != std::string::npos);
}

TEST_CASE("A write that arrives after its producer id has expired is blamed on Kafka before 3.6",
          "[simulation]") {
  const SimulationReport report = simulate({.runs = 1, .seed = GENERATE(33882U, 35119U)});
  CHECK(report.ok());
  CHECK(to_string(report).find("a late write outlives") != std::string::npos);
}

TEST_CASE("An offset that an old coordinator forgets is blamed on Kafka", "[simulation]") {
  SimulationOptions options{.runs = 1};
  options.seed = 1444;
  const SimulationReport report = simulate(options);
  CHECK(report.ok());
  CHECK(to_string(report).find("a late TxnOffsetCommit erases") != std::string::npos);
}

TEST_CASE("A fold with hidden state fails, and needs no fault for it", "[simulation]") {
  SimulationOptions options;
  int calls = 0;
  options.workload.fold = [&calls](fencing::KeyState, const fencing::InputRecord&) {
    return std::to_string(++calls);
  };
  const Failure failure = simulate(options).failure.value();
  CHECK(failure.seed == 1);
  CHECK(failure.faults.empty());
}

TEST_CASE("Without the fence the state goes back, and the shrunk faults replay it",
          "[simulation]") {
  SimulationOptions options{.runs = 200, .fence = fencing::Fence::none};
  options.seed = 10;  // earlier seeds fail at a stale leader, not through a stale owner
  const Failure failure = simulate(options).failure.value();
  CHECK(failure.violation.find("the state goes back") != std::string::npos);
  options.runs = 1;
  options.seed = failure.seed;
  options.faults.emplace();
  CHECK(simulate(options).ok());
  for (const auto& [number, text] : failure.faults) options.faults->push_back(number);
  CHECK(simulate(options).failure.value().violation == failure.violation);
  options.fence = fencing::Fence::generation;
  CHECK(simulate(options).ok());
}

}  // namespace fencepost::simulation
