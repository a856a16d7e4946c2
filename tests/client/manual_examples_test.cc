// Runs the examples of client/README.md in simulate_service(), under drawn settings. The build
// takes their code from that page.
#include "client/consumer.h"
#include "client/exactly_once_session.h"
#include "client/producer.h"
#include "tests/effort.h"
#include "tools/simulation/search/dice.h"
#include "tools/simulation/workloads/service/service_run.h"

#include "tests/catch.h"

namespace fencepost::client::examples {

namespace {

using simulation::Instance;
using Words = std::vector<std::string>;

struct Deployment {
  Words settings{"group.id=g"};
  bool assigns = false;
  bool is_static = false;

  ClientOptions options(Instance& instance, const Words& more) const {
    ClientOptions all = instance.options();
    all.settings.insert(all.settings.end(), settings.begin(), settings.end());
    all.settings.insert(all.settings.end(), more.begin(), more.end());
    if (is_static) all.settings.push_back("group.instance.id=" + instance.name());
    return all;
  }
  // Stands for the example's call of subscribe().
  Status start(Consumer& consumer, const Instance& instance) const {
    if (!assigns) return consumer.subscribe({"in"});
    if (instance.name() == "service-0") return consumer.assign({{"in", 0}, {"in", 2}});
    return consumer.assign({{"in", 1}});
  }
};

void session_example(const Deployment& deployment, Instance& instance) {
  const std::string output = "out";
  ExactlyOnceSession session({"in"}, deployment.options(instance, {}));
#include "tests/client/session_example.inc"
}

void consuming_example(const Deployment& deployment, Instance& instance) {
  Consumer consumer(deployment.options(instance, {}));
#include "tests/client/consuming_example.inc"
}

void loop_example(const Deployment& deployment, Instance& instance) {
  const ClientOptions options = deployment.options(
      instance, {"enable.auto.commit=false", "transactional.id=" + instance.name()});
  Consumer consumer(options);
  Producer producer(options);
#include "tests/client/loop_example.inc"
}

// Earlier releases had this loop in their manual. It reads its offsets before it fences.
void released_loop(const Deployment& deployment, Instance& instance) {
  const ClientOptions options = deployment.options(
      instance, {"enable.auto.commit=false", "transactional.id=" + instance.name()});
  Consumer consumer(options);
  Producer producer(options);
  Status status = deployment.start(consumer, instance);
  for (Batch batch; status;) {
    status = consumer.poll(batch, std::chrono::seconds(1));
    if (batch.empty()) continue;
    if (!producer.begin()) return;
    for (const ConsumedRecord& it : batch) producer.send("out", it.key, it.value);
    status = producer.send_offsets(consumer.positions(), consumer.group_metadata());
    if (status) status = producer.commit();
    if (status.next == NextStep::abort && producer.abort()) status = consumer.rewind();
  }
}

Deployment draw_deployment(simulation::ServiceTest& test, bool assigns, const Words& further) {
  simulation::Dice dice(test.seed, "settings");
  Deployment it{.assigns = assigns, .is_static = !assigns && dice.one_in(3)};
  Words choices{"max.poll.records=20",
                "max.partition.fetch.bytes=2000",
                "fetch.max.wait.ms=1500",
                "linger.ms=100",
                "batch.size=500",
                "compression.type=lz4",
                "max.in.flight.requests.per.connection=1"};
  choices.insert(choices.end(), further.begin(), further.end());
  for (const std::string& setting : choices)
    if (dice.one_in(3)) it.settings.push_back(setting);
  if (dice.one_in(3)) {
    test.release = dice.pick(Words{"4.0", "4.4"});
    it.settings.emplace_back("group.protocol=consumer");
  } else {
    it.settings.push_back("partition.assignment.strategy=" +
                          dice.pick(Words{"range", "roundrobin", "cooperative-sticky"}));
  }
  return it;
}

// Two seeds in three aim at an overlap or at a lost session.
void require_to_hold(void (*example)(const Deployment&, Instance&), bool assigns,
                     const Words& further_settings = {}) {
  constexpr std::array<std::uint64_t, 3> aims{0, 9'011'000'000'000, 9'000'000'000'000};
  int overlaps = 0;
  for (std::uint64_t run = 1; run <= (tests::is_exhaustive() ? 12U : 1U); ++run) {
    simulation::ServiceTest test{.inputs = {"in"}, .outputs = {"out"}, .runs = 1};
    test.seed = aims.at(run % aims.size()) + run;
    test.check = example == consuming_example ? simulation::each_has_effect("in")
                                              : simulation::copied_exactly_once("in", "out");
    const Deployment deployment = draw_deployment(test, assigns, further_settings);
    test.service = std::bind_front(example, deployment);
    const simulation::SimulationReport report = simulate_service(test);
    if (!report.excused.empty()) continue;
    CAPTURE(test.seed, assigns, deployment.is_static, deployment.settings, to_string(report));
    REQUIRE(report.ok());
    CHECK_FALSE(report.warnings.contains(simulation::wrong_health_warning));
    CHECK_FALSE(report.warnings.contains(simulation::lasting_obstacle_warning));
    if (const auto it = report.paths.find("fault: process overlapped"); it != report.paths.end())
      overlaps += static_cast<int>(it->second.runs);
  }
  CHECK(overlaps > 0);
}

}  // namespace

TEST_CASE("The manual's session copies each record exactly once", "[examples]") {
  require_to_hold(session_example, false);
}

TEST_CASE("The manual's consumer gets each record", "[examples]") {
  require_to_hold(consuming_example, GENERATE(false, true),
                  {"enable.partition.eof=true", "auto.commit.interval.ms=0"});
}

TEST_CASE("The manual's loop copies each record exactly once", "[examples]") {
  require_to_hold(loop_example, GENERATE(false, true),
                  {"enable.partition.eof=true", "enable.auto.offset.store=false"});
}

TEST_CASE("The loop of earlier manuals copies each record exactly once", "[examples]") {
  require_to_hold(released_loop, GENERATE(false, true));
}

}  // namespace fencepost::client::examples
