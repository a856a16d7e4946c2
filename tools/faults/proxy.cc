// Each direction of a link has one coroutine that reads. During a cut it keeps what it has read,
// and TCP holds back the rest. A link lives as long as one of its reads or writes does.
#include "tools/faults/proxy.h"

#include <array>
#include <asio/co_spawn.hpp>
#include <asio/connect.hpp>
#include <asio/redirect_error.hpp>
#include <asio/use_awaitable.hpp>
#include <asio/write.hpp>
#include <deque>
#include <list>
#include <vector>

#include "client/network/event.h"
#include "client/network/tcp_transport.h"
#include "minibroker/server/frame_reader.h"
#include "tools/faults/socks5_server.h"

namespace fencepost::tools {

using asio::ip::tcp;

namespace {

struct ProxyPort {
  tcp::acceptor acceptor;
  std::optional<Proxy::Inspector> inspector;  // none: SOCKS5
  std::optional<client::Address> server;
};

struct LinkEnd {
  tcp::socket socket;
  std::deque<SharedBytes> unsent = {};
  std::array<std::uint8_t, 4> length = {};
};

struct ProxyLink {
  const ProxyPort& port;
  LinkEnd client, server;
  std::optional<std::uint64_t> number = {};
  // Without frames, a client may end its stream and still wait for a response that the inspector
  // holds. So such a link keeps itself alive until both ends have been passed on.
  std::shared_ptr<ProxyLink> self = {};
  int ended_streams = 0;

  [[nodiscard]] bool has_frames() const { return !port.inspector || port.inspector->has_frames; }
  [[nodiscard]] bool is_closed() const {
    return !client.socket.is_open() && !server.socket.is_open();
  }
  void close() {
    asio::error_code ignored;
    client.socket.close(ignored);
    server.socket.close(ignored);
    self.reset();
  }
};
using SharedProxyLink = std::shared_ptr<ProxyLink>;

asio::awaitable<bool> connect_to(tcp::socket& socket, client::Address wanted) {
  asio::error_code failure;
  tcp::resolver resolver(socket.get_executor());
  const tcp::resolver::results_type found = co_await resolver.async_resolve(
      wanted.host, std::to_string(wanted.port), asio::redirect_error(asio::use_awaitable, failure));
  if (failure) co_return false;
  co_await asio::async_connect(socket, found, asio::redirect_error(asio::use_awaitable, failure));
  if (!failure) socket.set_option(tcp::no_delay(true), failure);
  co_return !failure;
}

// The first write starts at once, so that a close() right after send() does not overtake it.
void write_unsent(const SharedProxyLink& link, LinkEnd& end) {
  asio::error_code ignored;
  for (; !end.unsent.empty() && end.unsent.front().empty(); end.unsent.pop_front())
    end.socket.shutdown(tcp::socket::shutdown_send, ignored);
  if (end.unsent.empty()) return;
  const SharedBytes& frame = end.unsent.front();
  store_big_endian(end.length.data(), static_cast<std::uint32_t>(frame.size()));
  const std::size_t length_bytes = link->has_frames() ? end.length.size() : 0;
  const std::array<asio::const_buffer, 2> pieces{asio::buffer(end.length, length_bytes),
                                                 asio::buffer(frame.data(), frame.size())};
  // A failed write needs no handling: the reader of this socket sees its end.
  asio::async_write(end.socket, pieces, [link, &end](asio::error_code, std::size_t) {
    end.unsent.pop_front();
    write_unsent(link, end);
  });
}

}  // namespace

class Proxy::State : public std::enable_shared_from_this<State> {
 public:
  explicit State(asio::any_io_executor executor)
      : executor_(std::move(executor)), healed_(executor_) {
    healed_.set();
  }

  Result<client::Address> listen(std::optional<Inspector> inspector,
                                 std::optional<client::Address> server) {
    asio::error_code failure;
    tcp::acceptor acceptor(executor_);
    acceptor.open(tcp::v4(), failure);
    if (!failure) acceptor.bind({asio::ip::address_v4::loopback(), 0}, failure);
    if (!failure) acceptor.listen(tcp::acceptor::max_listen_connections, failure);
    if (failure) return Error{ErrorKind::io, "cannot listen on loopback: " + failure.message()};
    const client::Address address{"127.0.0.1", acceptor.local_endpoint().port()};
    ports_.push_back({std::move(acceptor), std::move(inspector), std::move(server)});
    spawn(accept_links(ports_.back()));
    return address;
  }

  bool open(std::uint64_t connection, const client::Address& server, Inspector inspector) {
    asio::error_code failure;
    tcp::socket socket(executor_);
    socket.connect({asio::ip::address_v4::loopback(), static_cast<std::uint16_t>(server.port)},
                   failure);
    if (!failure) socket.set_option(tcp::no_delay(true), failure);
    if (failure) return false;
    const Inspector& kept = own_inspectors_.emplace_back(std::move(inspector));
    const auto link = std::make_shared<ProxyLink>(
        ProxyLink{no_port_, {tcp::socket(executor_)}, {std::move(socket)}, connection});
    std::erase_if(links_, [](const auto& it) { return it.expired(); });
    links_.push_back(link);
    spawn(read_frames(link, kept, connection, false));
    return true;
  }

  [[nodiscard]] SharedProxyLink find(std::uint64_t connection) const {
    for (const std::weak_ptr<ProxyLink>& it : links_)
      if (SharedProxyLink link = it.lock(); link && link->number == connection) return link;
    return nullptr;
  }

  void close_ports() {
    asio::error_code ignored;
    for (ProxyPort& port : ports_) port.acceptor.close(ignored);
  }

  void close_links() {
    for (const std::weak_ptr<ProxyLink>& it : std::exchange(links_, {}))
      if (const SharedProxyLink link = it.lock()) link->close();
  }

  client::Event& healed() { return healed_; }

 private:
  // Keeps this state alive until the task ends.
  void spawn(asio::awaitable<void> task) {
    asio::co_spawn(executor_, std::move(task),
                   [self = shared_from_this()](const std::exception_ptr& exception) {
                     if (exception) std::rethrow_exception(exception);
                   });
  }

  asio::awaitable<void> accept_links(ProxyPort& port) {
    asio::error_code failure;
    auto token = asio::redirect_error(asio::use_awaitable, failure);
    while (true) {
      tcp::socket socket = co_await port.acceptor.async_accept(token);
      if (!port.acceptor.is_open()) co_return;
      if (!failure)
        add_link(port, std::move(socket));
      else if (port.inspector && port.inspector->on_accept_error)
        port.inspector->on_accept_error(failure);
    }
  }

  void add_link(const ProxyPort& port, tcp::socket socket) {
    asio::error_code ignored;
    socket.set_option(tcp::no_delay(true), ignored);
    const auto link =
        std::make_shared<ProxyLink>(ProxyLink{port, {std::move(socket)}, {tcp::socket(executor_)}});
    std::erase_if(links_, [](const auto& it) { return it.expired(); });
    links_.push_back(link);
    spawn(port.inspector ? open_inspected(link, *port.inspector) : open_socks5(link));
  }

  asio::awaitable<void> open_socks5(SharedProxyLink link) {
    while (!healed_.is_set()) co_await healed_.wait();
    const std::optional<client::Address> wanted = co_await read_socks5_request(link->client.socket);
    if (!wanted) co_return;
    const bool is_connected = co_await connect_to(link->server.socket, *wanted);
    const bool is_written = co_await write_socks5_reply(link->client.socket, is_connected);
    if (!is_connected || !is_written) co_return;
    spawn(carry_bytes(link, link->client.socket, link->server.socket));
    spawn(carry_bytes(link, link->server.socket, link->client.socket));
  }

  asio::awaitable<void> carry_bytes(SharedProxyLink link, tcp::socket& from, tcp::socket& to) {
    std::vector<std::uint8_t> bytes(std::size_t{64} << 10);
    asio::error_code failure;
    auto token = asio::redirect_error(asio::use_awaitable, failure);
    while (!failure) {
      const std::size_t count = co_await from.async_read_some(asio::buffer(bytes), token);
      while (!healed_.is_set()) co_await healed_.wait();
      if (!failure) co_await asio::async_write(to, asio::buffer(bytes.data(), count), token);
    }
    link->close();
  }

  asio::awaitable<void> open_inspected(SharedProxyLink link, const Inspector& inspector) {
    while (!healed_.is_set()) co_await healed_.wait();
    const std::optional<client::Address>& server = link->port.server;
    bool is_ready = true;
    if (server) is_ready = co_await connect_to(link->server.socket, *server);
    if (!is_ready || link->is_closed()) co_return;
    const std::optional<std::uint64_t> number = inspector.on_connect();
    if (!number) co_return;
    link->number = number;
    if (!inspector.has_frames) link->self = link;
    const auto read = inspector.has_frames ? &State::read_frames : &State::read_bytes;
    spawn((this->*read)(link, inspector, *number, true));
    if (server) spawn((this->*read)(link, inspector, *number, false));
  }

  asio::awaitable<void> read_bytes(SharedProxyLink link, const Inspector& inspector,
                                   std::uint64_t number, bool is_request) {
    tcp::socket& socket = (is_request ? link->client : link->server).socket;
    std::vector<std::uint8_t> bytes(std::size_t{64} << 10);
    asio::error_code failure;
    auto token = asio::redirect_error(asio::use_awaitable, failure);
    while (!failure) {
      const std::size_t count = co_await socket.async_read_some(asio::buffer(bytes), token);
      while (!healed_.is_set()) co_await healed_.wait();
      if (link->is_closed()) break;
      inspector.on_packet(
          {number, is_request, SharedBytes::copy_of(ByteView(bytes.data(), count))});
    }
  }

  asio::awaitable<void> read_frames(SharedProxyLink link, const Inspector& inspector,
                                    std::uint64_t number, bool is_request) {
    tcp::socket& socket = (is_request ? link->client : link->server).socket;
    minibroker::server::FrameReader reader(client::default_frame_bytes_max);
    if (!is_request) reader.allow_small_frames();
    asio::error_code failure;
    auto token = asio::redirect_error(asio::use_awaitable, failure);
    while (!failure && !link->is_closed()) {
      Result<std::optional<SharedBytes>> next = reader.next();
      if (!next) break;
      if (std::optional<SharedBytes>& frame = *next; frame) {
        if (frame->empty()) break;
        inspector.on_packet({number, is_request, std::move(*frame)});
        continue;
      }
      const std::span<std::uint8_t> space = reader.space();
      const asio::mutable_buffer buffer(space.data(), space.size());
      const std::size_t count = co_await socket.async_read_some(buffer, token);
      reader.commit(count);
      while (!healed_.is_set()) co_await healed_.wait();
    }
    if (!link->is_closed()) inspector.on_packet({number, is_request});
  }

  asio::any_io_executor executor_;
  client::Event healed_;
  std::list<ProxyPort> ports_;
  // For the links of open(), which have no client.
  ProxyPort no_port_{tcp::acceptor(executor_), std::nullopt, std::nullopt};
  std::list<Inspector> own_inspectors_;
  std::vector<std::weak_ptr<ProxyLink>> links_;
};

Proxy::Proxy(asio::any_io_executor executor)
    : state_(std::make_shared<State>(std::move(executor))) {}

Proxy::~Proxy() {
  state_->close_ports();
  heal(true);
}

Result<client::Address> Proxy::listen() {
  return state_->listen(std::nullopt, std::nullopt);
}

Result<client::Address> Proxy::listen(Inspector inspector, std::optional<client::Address> server) {
  return state_->listen(std::move(inspector), std::move(server));
}

bool Proxy::open(std::uint64_t connection, const client::Address& server,
                 std::function<void(Packet)> on_packet) {
  return state_->open(connection, server, {{}, std::move(on_packet)});
}

void Proxy::send(Packet packet) {
  const SharedProxyLink link = state_->find(packet.connection);
  if (!link) return;
  LinkEnd& end = packet.is_request ? link->server : link->client;
  if (packet.frame.empty() && ++link->ended_streams == 2) link->self.reset();
  end.unsent.push_back(std::move(packet.frame));
  if (end.unsent.size() == 1) write_unsent(link, end);
}

bool Proxy::has_unsent_response(std::uint64_t connection) const {
  const SharedProxyLink link = state_->find(connection);
  return link && !link->client.unsent.empty();
}

void Proxy::close(std::uint64_t connection) {
  if (const SharedProxyLink link = state_->find(connection)) link->close();
}

void Proxy::cut() {
  state_->healed().reset();
}

void Proxy::heal(bool drops_links) {
  if (drops_links) state_->close_links();
  state_->healed().set();
}

}  // namespace fencepost::tools
