// A real cluster as a world: TCP and the system's clock. Time passes whether or not a step waits.
#include "client/system_clock.h"
#include "client/tcp_transport.h"
#include "tools/scenario/run/world.h"

namespace fencepost::scenario {

namespace {

class RealWorld : public World {
 public:
  RealWorld(std::vector<client::Address> bootstrap, client::TcpTransport transport,
            client::ConnectionOptions connection)
      : bootstrap_(std::move(bootstrap)),
        network_(std::move(transport)),
        connection_(std::move(connection)) {}

  asio::io_context& io() override { return io_; }
  client::Transport& network() override { return network_; }
  client::Clock& clock() override { return clock_; }
  std::vector<client::Address> bootstrap() const override { return bootstrap_; }
  client::ConnectionOptions connection() const override { return connection_; }
  minibroker::Cluster* cluster() override { return nullptr; }

  bool run_until(const std::function<bool()>& done) override {
    while (!done()) {
      io_.restart();
      if (io_.run_one() == 0) return done();
    }
    return true;
  }

  // Markers are written within milliseconds of the answer to EndTxn.
  void settle() override { advance(milliseconds(50)); }

  void advance(Duration duration) override {
    io_.restart();
    io_.run_for(duration);
  }

  bool can_be_copied() const override { return false; }
  std::unique_ptr<World> copy() const override { return nullptr; }

 private:
  std::vector<client::Address> bootstrap_;
  client::SystemClock clock_;
  client::TcpTransport network_;
  client::ConnectionOptions connection_;
  asio::io_context io_{1};
};

}  // namespace

std::unique_ptr<World> make_real_world(std::vector<client::Address> bootstrap,
                                       client::TcpTransport transport,
                                       client::ConnectionOptions connection) {
  return std::make_unique<RealWorld>(std::move(bootstrap), std::move(transport),
                                     std::move(connection));
}

}  // namespace fencepost::scenario
