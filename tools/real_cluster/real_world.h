// A real cluster as a world: TCP and the system's clock. Time passes whether or not a step waits.
#pragma once

#include "client/network/system_clock.h"
#include "tools/simulation/world.h"

namespace fencepost::scenario {

class RealWorld : public World {
 public:
  // `while_waiting` is called at least every 50 ms while time passes.
  RealWorld(std::vector<client::Address> bootstrap, std::unique_ptr<client::Transport> transport,
            client::ConnectionOptions connection, std::function<void()> while_waiting = {});

  asio::io_context& io() override { return io_; }
  client::Transport& network() override { return *network_; }
  client::Clock& clock() override { return clock_; }
  [[nodiscard]] std::vector<client::Address> bootstrap() const override { return bootstrap_; }
  [[nodiscard]] client::ConnectionOptions connection() const override { return connection_; }
  minibroker::Cluster* cluster() override { return nullptr; }

  bool run_until(const std::function<bool()>& done) override;
  void settle() override;
  void advance(Duration duration) override;

  [[nodiscard]] bool can_be_copied() const override { return false; }
  [[nodiscard]] std::unique_ptr<World> copy() const override { return nullptr; }

 private:
  void run_one(Duration timeout);

  std::vector<client::Address> bootstrap_;
  client::SystemClock clock_;
  std::unique_ptr<client::Transport> network_;
  client::ConnectionOptions connection_;
  std::function<void()> while_waiting_;
  asio::io_context io_{1};
};

}  // namespace fencepost::scenario
