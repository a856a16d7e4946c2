// Runs a Proxy with a FaultRouter in front of every listener of a real cluster. It has its own
// thread, so that brokers keep their sessions while the main thread starts a process or blocks on
// its output.
#pragma once

#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>
#include <asio/steady_timer.hpp>
#include <functional>
#include <list>
#include <thread>
#include "client/network/system_clock.h"
#include "tools/faults/fault_router.h"
#include "tools/faults/proxy.h"

namespace fencepost::kafka {

struct ListenerPorts {
  int server = 0;  // where the node listens
  int proxy = 0;   // what it advertises
};

class FaultProxy {
 public:
  FaultProxy();
  ~FaultProxy();

  // Reserves a port for a server, also while it is down, and forwards another port to it. Error io.
  Result<ListenerPorts> add_route(const Route& route);
  // Calls `action` on the proxy's thread and waits for it.
  void with_router(const std::function<void(FaultRouter&, Instant now)>& action);

 private:
  void write_due();

  client::SystemClock clock_;
  FaultRouter router_;
  asio::io_context io_;
  asio::steady_timer timer_{io_};
  std::list<asio::ip::tcp::acceptor> reservations_;
  tools::Proxy proxy_{io_.get_executor()};
  std::thread thread_;
};

}  // namespace fencepost::kafka
