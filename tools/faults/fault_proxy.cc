#include "tools/faults/fault_proxy.h"
#include <asio/co_spawn.hpp>
#include <asio/detached.hpp>
#include <asio/executor_work_guard.hpp>
#include <asio/post.hpp>
#include <asio/redirect_error.hpp>
#include <asio/use_awaitable.hpp>
#include <future>

namespace fencepost::kafka {

using asio::ip::tcp;

FaultProxy::FaultProxy()
    : thread_([this] {
        const auto keeps_running = asio::make_work_guard(io_);
        io_.run();
      }) {}

FaultProxy::~FaultProxy() {
  io_.stop();
  thread_.join();
}

void FaultProxy::with_router(const std::function<void(FaultRouter&, Instant)>& action) {
  const auto done = std::make_shared<std::promise<void>>();
  const std::future<void> result = done->get_future();
  asio::post(io_, [this, &action, done] {
    action(router_, clock_.now());
    write_due();
    done->set_value();
  });
  result.wait();
}

// A bound socket that does not listen keeps the kernel from handing out its port, and still lets a
// server with SO_REUSEADDR listen there.
Result<ListenerPorts> FaultProxy::add_route(const Route& route) {
  Listener& listener =
      listeners_.emplace_back(Listener{route, tcp::acceptor(io_), tcp::acceptor(io_)});
  asio::error_code error;
  for (tcp::acceptor* it : {&listener.reservation, &listener.acceptor}) {
    if (!error) it->open(tcp::v4(), error);
    if (!error) it->bind({asio::ip::address_v4::loopback(), 0}, error);
  }
  if (!error) listener.reservation.set_option(tcp::acceptor::reuse_address(true), error);
  if (!error) listener.acceptor.listen(tcp::acceptor::max_listen_connections, error);
  if (error) return Error{ErrorKind::io, "cannot listen on loopback: " + error.message()};
  const ListenerPorts ports{listener.reservation.local_endpoint().port(),
                            listener.acceptor.local_endpoint().port()};
  asio::co_spawn(io_, accept(listener), asio::detached);
  return ports;
}

asio::awaitable<void> FaultProxy::accept(Listener& listener) {
  asio::error_code error;
  auto token = asio::redirect_error(asio::use_awaitable, error);
  const tcp::endpoint target = listener.reservation.local_endpoint();
  while (true) {
    tcp::socket sender = co_await listener.acceptor.async_accept(token);
    if (error) continue;
    tcp::socket server(io_);
    co_await server.async_connect(target, token);
    if (error) continue;
    const std::uint64_t connection = router_.connect(listener.route);
    Sockets& sockets = sockets_[connection];
    sockets.sender = std::make_shared<FrameSocket>(std::move(sender));
    sockets.server = std::make_shared<FrameSocket>(std::move(server));
    start_reading(*sockets.sender, connection, true);
    start_reading(*sockets.server, connection, false);
  }
}

void FaultProxy::start_reading(FrameSocket& socket, std::uint64_t connection, bool is_request) {
  socket.start([this, connection, is_request](SharedBytes frame) {
    router_.receive({connection, is_request, std::move(frame)}, clock_.now());
    write_due();
  });
}

void FaultProxy::write_due() {
  for (const Packet& packet : router_.take_due(clock_.now())) {
    const Sockets& sockets = sockets_.at(packet.connection);
    (packet.is_request ? sockets.server : sockets.sender)->send(packet.frame);
    if (packet.is_request && packet.frame.empty()) sockets_.erase(packet.connection);
  }
  const std::optional<Instant> next = router_.next_deadline();
  if (!next) return;
  timer_.expires_after(*next - clock_.now());
  timer_.async_wait([this](const asio::error_code& error) {
    if (!error) write_due();
  });
}

}  // namespace fencepost::kafka
