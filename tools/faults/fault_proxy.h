// The loopback proxy in front of every listener of a real cluster. It has its own thread, so that
// brokers keep their sessions while the main thread starts a process or blocks on its output.
#pragma once

#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>
#include <asio/steady_timer.hpp>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <thread>
#include "client/system_clock.h"
#include "tools/faults/fault_router.h"
#include "tools/faults/frame_socket.h"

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
  struct Listener {
    Route route;
    asio::ip::tcp::acceptor reservation, acceptor;
  };
  struct Sockets {
    std::shared_ptr<FrameSocket> sender, server;
  };

  asio::awaitable<void> accept(Listener& listener);
  void start_reading(FrameSocket& socket, std::uint64_t connection, bool is_request);
  void write_due();

  client::SystemClock clock_;
  FaultRouter router_;
  asio::io_context io_;
  asio::steady_timer timer_{io_};
  std::list<Listener> listeners_;
  std::map<std::uint64_t, Sockets> sockets_;
  std::thread thread_;
};

}  // namespace fencepost::kafka
