#include "tools/real_cluster/real_world.h"

#include <algorithm>
#include <asio/executor_work_guard.hpp>

namespace fencepost::scenario {

RealWorld::RealWorld(std::vector<client::Address> bootstrap,
                     std::unique_ptr<client::Transport> transport,
                     client::ConnectionOptions connection, std::function<void()> while_waiting)
    : bootstrap_(std::move(bootstrap)),
      network_(std::move(transport)),
      connection_(std::move(connection)),
      while_waiting_(std::move(while_waiting)) {}

void RealWorld::run_one(Duration timeout) {
  if (while_waiting_) while_waiting_();
  io_.restart();
  io_.run_one_for(std::min(timeout, milliseconds(50)));
}

bool RealWorld::run_until(const std::function<bool()>& done) {
  while (!done()) {
    run_one(Duration::max());
    if (io_.stopped()) return done();
  }
  return true;
}

// Markers are written within milliseconds of the answer to EndTxn.
void RealWorld::settle() {
  advance(milliseconds(50));
}

void RealWorld::advance(Duration duration) {
  const auto keeps_waiting = asio::make_work_guard(io_);
  const Instant end = clock_.now() + duration;
  while (clock_.now() < end) run_one(end - clock_.now());
}

std::unique_ptr<World> make_real_world(std::vector<client::Address> bootstrap,
                                       client::TcpTransport transport,
                                       client::ConnectionOptions connection) {
  return std::make_unique<RealWorld>(std::move(bootstrap),
                                     std::make_unique<client::TcpTransport>(std::move(transport)),
                                     std::move(connection));
}

}  // namespace fencepost::scenario
