// One simulated broker, on which topologies are deployed from the text of their shapes.
#pragma once

#include <list>

#include "fencing/deployment/deployment.h"
#include "fencing/deployment/topology_topics.h"
#include "protocol/messages/create_partitions.h"
#include "tests/fencing/processor_world.h"

namespace fencepost::fencing {

using Harms = std::vector<Harm>;

inline constexpr const char* join_shape = "p rates<rates/1 sales<sales/1 join@rates,sales/1";
inline constexpr const char* long_shape =
    "p rates<rates/1 sales<sales/1 clean@sales/1 join@rates,clean/1";
inline constexpr const char* renamed_shape = "p rates<rates/1 sales<sales/1 match@rates,sales/1";

inline Harms harms_of(const std::vector<Objection>& objections) {
  Harms harms;
  for (const Objection& it : objections) harms.push_back(it.harm);
  return harms;
}

inline NewState pass_on(KeyState, const InputRecord& record, Context& context) {
  context.forward(record.key, record.value);
  return std::nullopt;
}

inline NewState price_sale(KeyState rate, const InputRecord& record, Context& context) {
  std::string value(record.value.value());
  if (value.starts_with('r')) return value;
  context.emit("out", record.key, value + std::string(rate.value_or("")));
  return NewState(rate);
}

struct DeploymentWorld : ProcessorWorld {
  explicit DeploymentWorld(minibroker::ClusterSettings chosen = ProcessorWorld::settings())
      : ProcessorWorld(std::move(chosen)) {
    create("rates");
    create("sales");
  }
  [[nodiscard]] Topology topology_of(const std::string& text) const {
    const Shape shape = Shape::parse(text).value();
    Topology topology{shape.name, {}, settings, {}, partitions};
    for (const StageShape& it : shape.stages) {
      const bool is_last = std::ranges::none_of(shape.stages, [&](const StageShape& other) {
        return std::ranges::count(other.after, it.name) > 0;
      });
      topology.stages.push_back(
          {it.name, it.is_later() ? "" : it.input, it.after, is_last ? price_sale : pass_on});
      if (it.name.starts_with("bug"))
        topology.stages.back().fold = [](auto&&...) -> NewState {
          throw std::logic_error("a bug");
        };
    }
    return topology;
  }
  // Everything before the stages run. Returns the text of the error, if there is one.
  std::string begin(const std::string& text) {
    DeploymentHooks hooks{options.log};
    hooks.on_objections = [this](const std::vector<Objection>& it) { harms = harms_of(it); };
    hooks.stop_timeout = std::chrono::seconds(10);
    harms.clear();
    begun = std::make_shared<Deployment>();
    const Result<void> result = run(begin_deployment(client, topology_of(text), hooks, *begun));
    return result ? "" : result.error().text;
  }
  void run_stages(const std::string& text, const std::shared_ptr<Deployment>& deployment) {
    std::vector<Stage> stages = stages_of(topology_of(text)).value();
    for (Stage& it : stages) {
      it.options.log = options.log;
      it.options.deployment = deployment;
      hosts.emplace_back(*world, resolve_settings(it.options, it.fold, {}).value());
    }
    wait();
  }
  // Both of these. A `released` deployment stores no shape.
  std::string deploy(const std::string& text, bool is_released = false) {
    if (is_released)
      REQUIRE(run(create_topics(client, topology_of(text), [] { return false; })).ok());
    std::string error = is_released ? "" : begin(text);
    if (error.empty()) run_stages(text, is_released ? nullptr : begun);
    return error;
  }
  void stop_all() {
    for (simulation::HostedProcessor& it : hosts) it.stop();
    wait();
    for (simulation::HostedProcessor& it : hosts) CHECK(it.result().value().ok());
    hosts.clear();
  }
  void grow(const std::string& topic, int count) {
    const protocol::CreatePartitionsRequest request{.topics = {{topic, count, std::nullopt}}};
    REQUIRE(run(client.call_any(request)).ok());
  }
  int count_of(const std::string& topic) {
    REQUIRE(run(client.refresh_metadata(Texts{topic})).ok());
    return client.partition_count(topic);
  }
  // The rate is folded, and the sale waits for a later rate.
  void leave_a_waiting_sale() {
    produce({"a=r1"}, "rates");
    wait(15);
    produce({"b=r2"}, "rates");
    wait(1);
    produce({"a=s1"}, "sales");
    wait(1);
    stop_all();
    REQUIRE(output().empty());
  }

  Texts settings{"bootstrap.servers=broker-1:9092", "time.confirm.records=1", "time.idle.ms=6000",
                 "fetch.max.wait.ms=500"};
  std::int32_t partitions = 0;
  std::shared_ptr<Deployment> begun;
  Harms harms;
  std::list<simulation::HostedProcessor> hosts;
};

}  // namespace fencepost::fencing
