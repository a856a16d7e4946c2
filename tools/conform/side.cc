#include "tools/conform/side.h"

#include <asio/co_spawn.hpp>
#include <asio/detached.hpp>

namespace fencepost::conform {

namespace {

class ClusterSide : public Side {
 public:
  explicit ClusterSide(tools::ClusterCommand& command) : command_(command) {}

  client::ClusterClient& client() override { return command_.cluster(); }
  bool is_simulated() const override { return false; }
  bool is_interrupted() const override { return is_stopping_ || !obstacle.empty(); }
  void start(asio::awaitable<void> work) override {
    asio::co_spawn(command_.io(), std::move(work), asio::detached);
  }
  bool run_until(const std::function<bool()>& done, Duration patience) override {
    const Instant end = now() + patience;
    command_.wait_until(done, patience);
    // Requests under way refer to their program, and can still create something to clean up. So
    // only a second signal ends this wait.
    if (command_.is_interrupted() && !std::exchange(is_stopping_, true)) {
      command_.go_on();
      command_.wait_until(done, end - now());
    }
    return done();
  }

 private:
  tools::ClusterCommand& command_;
  bool is_stopping_ = false;
};

asio::awaitable<void> wait(client::Clock& clock, Duration patience, std::shared_ptr<bool> is_over) {
  co_await clock.sleep_until(clock.now() + patience);
  *is_over = true;
}

}  // namespace

void WorldSide::start(asio::awaitable<void> work) {
  asio::co_spawn(world_->io(), std::move(work), asio::detached);
}

bool WorldSide::run_until(const std::function<bool()>& done, Duration patience) {
  if (is_simulated()) world_->settle();
  if (done()) return true;
  auto is_over = std::make_shared<bool>(false);
  start(wait(world_->clock(), patience, is_over));
  world_->run_until([&done, &is_over] { return *is_over || done(); });
  return done();
}

std::unique_ptr<Side> make_cluster_side(tools::ClusterCommand& command) {
  return std::make_unique<ClusterSide>(command);
}

std::unique_ptr<Side> make_simulated_side(minibroker::ClusterSettings settings) {
  return std::make_unique<WorldSide>(scenario::make_simulated_world(std::move(settings)));
}

}  // namespace fencepost::conform
