// simulate_service(), as a user calls it.
#include "tools/simulation/service_test.h"

#include "client/consumer.h"
#include "client/exactly_once_session.h"
#include "client/producer.h"
#include "tests/effort.h"

#include "tests/catch.h"

using namespace fencepost;
using simulation::Instance;

namespace {

client::ClientOptions in_group(Instance& instance) {
  client::ClientOptions options = instance.options();
  options.settings.insert(options.settings.end(), {"group.id=g", "auto.offset.reset=earliest"});
  return options;
}

std::string violation_of(std::function<void(Instance&)> service, std::uint64_t runs) {
  const simulation::SimulationReport report =
      simulation::simulate_service({.inputs = {"in"},
                                    .outputs = {"out"},
                                    .service = std::move(service),
                                    .check = simulation::copied_exactly_once("in", "out"),
                                    .settle_time = std::chrono::seconds(40),
                                    .runs = runs});
  return report.ok() ? "" : to_string(report);
}

}  // namespace

TEST_CASE("A session copies each record exactly once", "[service]") {
  const auto relay = [](Instance& it) {
    (void)client::ExactlyOnceSession({"in"}, in_group(it))
        .run([](const client::Batch& batch, client::Transaction& transaction) {
          for (const auto& record : batch) transaction.send("out", record.key, record.value);
        });
  };
  const std::string violation = violation_of(relay, tests::is_exhaustive() ? 50 : 2);
  INFO(violation);
  CHECK(violation.empty());
}

TEST_CASE("A consumer and a producer do not, even if they never wait", "[service]") {
  const auto relay = [](Instance& it) {
    client::Consumer consumer(in_group(it));
    client::Producer producer(it.options());
    (void)consumer.subscribe({"in"});
    for (client::Batch batch; consumer.poll(batch, {}).next != client::NextStep::close;)
      for (const auto& record : batch) producer.send("out", record.key, record.value);
  };
  CHECK(violation_of(relay, 50).find("but out has") != std::string::npos);
}

TEST_CASE("A failure names what the service threw", "[service]") {
  const auto broken = [](Instance&) { throw std::runtime_error("no database"); };
  const std::string violation = violation_of(broken, 1);
  CHECK(violation.find("threw: no database") != std::string::npos);
  CHECK(violation.find("none are needed") != std::string::npos);
}

TEST_CASE("An incomplete test fails", "[service]") {
  CHECK(violation_of(nullptr, 1).find("needs a service") != std::string::npos);
  CHECK(violation_of([](Instance&) {}, 0).find("at least 1") != std::string::npos);
}
