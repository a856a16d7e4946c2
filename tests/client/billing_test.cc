// The example of client/SIMULATION.md, with its mistake and without.
#include "client/consumer.h"
#include "tests/effort.h"
#include "tools/simulation/service_test.h"

#include "tests/catch.h"

using namespace fencepost;

namespace {

void bill(client::ClientOptions options, const std::function<void(std::string)>& charge,
          bool commits_early) {
  options.settings.insert(options.settings.end(), {"group.id=billing", "enable.auto.commit=false"});
  client::Consumer consumer(options);
  client::Status status = consumer.subscribe({"orders"});
  for (client::Batch batch; status.next != client::NextStep::close;) {
    status = consumer.poll(batch, std::chrono::seconds(1));
    if (!batch.empty() && commits_early) status = consumer.commit();
    for (const client::ConsumedRecord& order : batch) charge(std::string(*order.value));
    if (!batch.empty() && !commits_early) status = consumer.commit();
  }
}

simulation::ServiceTest billing(bool commits_early) {
  simulation::ServiceTest test{.inputs = {"orders"},
                               .check = simulation::each_has_effect("orders")};
  test.service = [commits_early](simulation::Instance& it) {
    bill(
        it.options(), [&](std::string order) { it.effect(std::move(order)); }, commits_early);
  };
  return test;
}

}  // namespace

TEST_CASE("A commit before the work is found, shrunk and replayed", "[service]") {
  simulation::ServiceTest test = billing(true);
  const simulation::SimulationReport report = simulate_service(test);
  INFO(to_string(report));
  const simulation::Failure failure = report.failure.value();
  CHECK(failure.violation.ends_with("had no effect"));
  test.seed = failure.seed;
  test.runs = 1;
  test.faults.emplace();
  CHECK(simulate_service(test).ok());
  for (const auto& [number, text] : failure.faults) test.faults->push_back(number);
  CHECK(simulate_service(test).failure.value().violation == failure.violation);
}

TEST_CASE("A commit after the batch holds", "[service]") {
  simulation::ServiceTest test = billing(false);
  test.runs = tests::is_exhaustive() ? 100 : 3;
  const simulation::SimulationReport report = simulate_service(test);
  INFO(to_string(report));
  CHECK(report.ok());
}
