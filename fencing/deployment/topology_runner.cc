// The deployment is checked on an event loop of its own, before any Processor runs.
#include <asio/co_spawn.hpp>
#include <asio/io_context.hpp>

#include "client/network/system_clock.h"
#include "client/system/stop_signals.h"
#include "fencing/deployment/deployment.h"
#include "fencing/runtime/settings.h"
#include "fencing/topology.h"
#include "protocol/base/terminal_text.h"

namespace fencepost::fencing {

TopologyRunner::TopologyRunner(Topology topology, const std::vector<std::string>& only)
    : topology_(std::move(topology)), stages_(stages_of(topology_)) {
  for (const std::string& it : only)
    if (std::ranges::count(topology_.stages, it, &TopologyStage::name) == 0)
      stages_ = invalid_argument("the topology has no stage '" + escape_controls(it) + "'");
  if (!stages_) return;
  deployment_->start = std::make_shared<StatusBoard>();
  std::vector<Stage> all = std::exchange(*stages_, {});
  for (std::size_t i = 0; i < all.size(); ++i) {
    const std::string& name = topology_.stages[i].name;
    if (!only.empty() && std::ranges::count(only, name) == 0) continue;
    all[i].options.deployment = deployment_;
    processors_.try_emplace(name, all[i].options, all[i].fold, all[i].on_timer);
    stages_->push_back(all[i]);
  }
}

Result<void> TopologyRunner::deploy() {
  Stage first = stages_->front();
  // Its Processor logs the warnings about the settings.
  const LogCallback log = std::exchange(first.options.log, nullptr);
  Result<ProcessorSettings> settings = resolve_settings(first.options, first.fold, first.on_timer);
  if (!settings) return settings.error();
  DeploymentHooks hooks;
  hooks.log = log ? log : log_to_standard_error;
  hooks.should_stop = [this] { return is_stopped_.load(); };
  hooks.board = deployment_->start;
  hooks.stop_timeout = stop_timeout_of(settings->processor);

  client::SystemClock clock;
  asio::io_context io{1};
  std::optional<client::StopSignals> signals;
  if (first.options.stops_on_signals) {
    signals.emplace(io.get_executor()).async_wait([this](const asio::error_code& error, int) {
      if (!error) stop();
    });
  }
  client::ClusterClient cluster(settings->transport, clock, settings->bootstrap, settings->client);
  Result<void> deployed;
  asio::co_spawn(io, begin_deployment(cluster, topology_, hooks, *deployment_),
                 [&](const std::exception_ptr& thrown, Result<void> ended) {
                   if (thrown) std::rethrow_exception(thrown);
                   deployed = std::move(ended);
                   io.stop();
                 });
  io.run();
  cluster.close();
  return is_stopped_ ? Result<void>() : deployed;
}

Result<void> TopologyRunner::run() {
  if (!stages_) return stages_.error();
  Result<void> ended = deploy();
  is_stopped_ = is_stopped_ || !ended;
  if (!ended) deployment_->start->set_error(ended.error().text);
  if (!ended) deployment_->start->set_phase(ProcessorPhase::stopped);
  std::vector<Processor*> all;
  all.reserve(processors_.size());
  for (auto& [name, it] : processors_) all.push_back(&it);
  if (ended) ended = run_together(all);
  is_stopped_ = true;
  return ended;
}

void TopologyRunner::stop() {
  is_stopped_ = true;
  for (auto& [name, it] : processors_) it.stop();
}

bool TopologyRunner::is_healthy() const {
  return stages_.ok() && !is_stopped_ && std::ranges::all_of(processors_, [](const auto& it) {
           return it.second.status().is_healthy();
         });
}

}  // namespace fencepost::fencing
