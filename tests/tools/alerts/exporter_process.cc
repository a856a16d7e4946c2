#include "tests/tools/alerts/exporter_process.h"

#include "tools/probe/exporter/exporter_metrics.h"
#include "tools/probe/exporter/state_file.h"

namespace fencepost::tests {

void ExporterProcess::serve(const std::string& metrics, const std::string& remark,
                            nlohmann::json& runs) {
  runs.push_back(
      {{"time_ms", to_timestamp(world_.clock().now())}, {"metrics", metrics}, {"gaps", remark}});
}

asio::awaitable<void> ExporterProcess::check(tools::txn::GroupCheckOptions* options,
                                             nlohmann::json* runs) {
  const Instant next = world_.clock().now() + std::chrono::minutes(1);
  const tools::txn::StallLimits limits;
  tools::txn::GroupChecks checks;
  const Result<void> result =
      co_await check_and_remember(clients_.back(), options, &limits, &groups_, &checks);
  serve(progress_metrics(groups_, checks) + problem_metrics(groups_, checks, result, true),
        result.ok() ? "" : result.error().text, *runs);
  co_await world_.clock().sleep_until(next);
}

asio::awaitable<int> ExporterProcess::run(std::vector<client::Address> servers,
                                          client::ClusterClientOptions login,
                                          tools::txn::GroupCheckOptions* options,
                                          nlohmann::json* runs) {
  client::Clock& clock = world_.clock();
  clients_.emplace_back(network_, clock, servers, login);
  while (clock.now() < restart_time) co_await check(options, runs);
  clients_.back().close();
  const bool keeps_state = random_.below(2) == 0 || !may_lose_state;
  options->counted.reset();
  const std::string file = keeps_state ? encode_memories(groups_) : "";
  groups_ = tools::txn::decode_memories(file).value_or(tools::txn::GroupMemories());
  serve("", keeps_state ? "down" : "down, and the state is lost", *runs);
  co_await clock.sleep_until(clock.now() + std::chrono::seconds(random_.below(100)));
  serve(progress_metrics(groups_, {}), "started", *runs);
  if (random_.below(2) == 0) {
    std::vector<client::Address> nowhere = servers;
    for (client::Address& it : nowhere) it.host += "-unknown";
    clients_.emplace_back(network_, clock, nowhere, login);
    co_await check(options, runs);
  }
  clients_.emplace_back(network_, clock, servers, login);
  while (true) co_await check(options, runs);
}

}  // namespace fencepost::tests
