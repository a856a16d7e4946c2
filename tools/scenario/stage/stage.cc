#include "tools/scenario/stage/stage.h"

#include <algorithm>
#include <asio/co_spawn.hpp>
#include <asio/detached.hpp>

#include "tools/scenario/traffic/used_names.h"

namespace fencepost::scenario {

namespace {

asio::awaitable<void> release_held(Actor* actor, std::string name, bool* is_done) {
  const Result<bool> released = co_await actor->transport.release(std::move(name));
  CHECK(!released.ok() || *released);
  *is_done = true;
}

}  // namespace

Stage::Stage(const Scenario& scenario, const Variant& variant, std::unique_ptr<World> world,
             const std::string& name_prefix)
    : scenario_(scenario), variant_(variant), naming_(name_prefix), world_(std::move(world)) {}

Stage::Stage(const Stage& other)
    : scenario_(other.scenario_),
      variant_(other.variant_),
      naming_(other.naming_),
      names_(other.names_),
      world_(other.world_->copy()),
      next_transactions_(other.next_transactions_),
      tables_(other.tables_),
      is_written_down_(other.is_written_down_) {
  CHECK(other.is_idle());
  for (const auto& [name, it] : other.actors_)
    actors_[name] = std::make_unique<Actor>(*it, *world_, names_);
}

bool Stage::is_idle() const {
  const bool is_over =
      std::all_of(runs_.begin(), runs_.end(), [](const auto& run) { return run->is_done; });
  const bool are_idle = std::all_of(actors_.begin(), actors_.end(),
                                    [](const auto& it) { return it.second->is_idle(); });
  return is_over && are_idle && world_->can_be_copied();
}

Stage::~Stage() {
  for (const auto& [name, it] : actors_) kill_processor(*it);
  close_clients();
  const bool is_over = world_->run_until([this] {
    return std::all_of(runs_.begin(), runs_.end(), [](const auto& run) { return run->is_done; });
  });
  if (!is_over) world_->settle();
  close_clients();
  world_->settle();
}

void Stage::close_clients() {
  for (const auto& [name, it] : actors_) it->client.close();
  for (const auto& it : retired_) it->client.close();
}

Actor& Stage::actor(const std::string& name) {
  std::unique_ptr<Actor>& it = actors_[name];
  if (it != nullptr) return *it;
  it = std::make_unique<Actor>(name, *world_, names_);
  if (const auto next = next_transactions_.find(name); next != next_transactions_.end())
    it->transaction = it->newest_number = next->second;
  if (!is_written_down_) it->transport.write_nothing_down();
  it->transport.collect_names(used_names_);
  return *it;
}

const UsedNames& Stage::used_names() {
  if (used_names_ != nullptr) return *used_names_;
  used_names_ = std::make_shared<UsedNames>(UsedNames{naming_});
  for (const minibroker::TopicSettings& it : scenario_.topics) used_names_->topics.insert(it.name);
  for (const auto& [name, it] : actors_) it->transport.collect_names(used_names_);
  return *used_names_;
}

std::shared_ptr<StepRun> Stage::start(const Step& step, std::vector<std::string> expected_errors) {
  auto run = std::make_shared<StepRun>();
  run->step = &step;
  run->actor = &actor(step.actor);
  run->world = world_.get();
  run->naming = &naming_;
  run->scenario = &scenario_;
  run->offer = offer_;
  run->tables = &tables_;
  run->fence = variant_.fence;
  run->transaction_protocol = variant_.transaction_protocol;
  run->expected_errors = std::move(expected_errors);
  if (!step.verb->is_request()) arm_step_faults(step, *run->actor);
  runs_.push_back(run);
  asio::co_spawn(world_->io(), perform(*run), asio::detached);
  return run;
}

bool Stage::finish(const StepRun& run) {
  return world_->run_until([&run] { return run.is_done; });
}

bool Stage::run_until_held(const StepRun& run) {
  world_->run_until(
      [&run] { return run.is_done || run.actor->transport.is_holding(*run.step->hold); });
  return !run.is_done;
}

bool Stage::send_held(Actor& actor, const std::string& name) {
  if (!actor.transport.is_holding(name)) return false;
  bool is_done = false;
  asio::co_spawn(world_->io(), release_held(&actor, name, &is_done), asio::detached);
  return world_->run_until([&is_done] { return is_done; });
}

Actor* Stage::retire(const std::string& name) {
  const auto at = actors_.find(name);
  if (at == actors_.end()) return nullptr;
  at->second->client.close();
  kill_processor(*at->second);
  at->second->leave_transaction();
  next_transactions_[name] =
      at->second->newest_number + (at->second->other_producers.empty() ? 0 : 1);
  retired_.push_back(std::move(at->second));
  actors_.erase(at);
  return retired_.back().get();
}

}  // namespace fencepost::scenario
