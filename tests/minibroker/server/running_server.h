// An embedded server on free loopback ports that runs on its own thread for the length of a test.
#pragma once

#include <thread>
#include <utility>

#include "minibroker/server/server.h"

namespace fencepost::minibroker::server {

struct RunningServer {
  explicit RunningServer(ServerSettings settings, ClusterSettings cluster = {})
      : server(Server::listen(std::move(cluster), std::move(settings)).value()),
        thread([this] { server.run().value(); }) {}
  ~RunningServer() { stop(); }

  void stop() {
    server.stop();
    if (thread.joinable()) thread.join();
  }

  Server server;
  std::thread thread;
};

}  // namespace fencepost::minibroker::server
