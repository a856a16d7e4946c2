// Asio's errors become ours here; none of its exceptions leave this file.
#include "client/network/tcp_transport.h"

#include <algorithm>
#include <array>
#include <asio/buffer.hpp>
#include <asio/ip/tcp.hpp>
#include <asio/read.hpp>
#include <asio/redirect_error.hpp>
#include <asio/steady_timer.hpp>
#include <asio/this_coro.hpp>
#include <asio/use_awaitable.hpp>
#include <asio/write.hpp>
#include <optional>
#include <utility>
#include <vector>

#include <sys/random.h>
#include "client/network/buffer_pool.h"
#include "client/network/protocol_advice.h"
#include "client/network/socks5.h"

namespace fencepost::client {

namespace {

using asio::ip::tcp;
using LengthBytes = std::array<std::uint8_t, 4>;

constexpr std::size_t encrypted_bytes_at_once = std::size_t{64} << 10;
// Most answers come as a whole with one read.
constexpr std::size_t received_bytes_max = std::size_t{16} << 10;

// Closes the socket when a step of connecting takes too long: whoever waits for it then goes on.
class Alarm {
 public:
  Alarm(tcp::socket& socket, Duration patience)
      : state_(std::make_shared<State>(&socket)), timer_(socket.get_executor(), patience) {
    timer_.async_wait([state = state_](const asio::error_code& error) {
      if (!error && state->socket != nullptr) state->ring();
    });
  }
  // The handler may be on its way by then.
  ~Alarm() { state_->socket = nullptr; }
  Alarm(const Alarm&) = delete;
  Alarm& operator=(const Alarm&) = delete;

  bool has_rung() const { return state_->has_rung; }

 private:
  struct State {
    explicit State(tcp::socket* watched) : socket(watched) {}
    void ring() {
      has_rung = true;
      asio::error_code ignored;
      socket->close(ignored);
    }
    tcp::socket* socket;
    bool has_rung = false;
  };
  std::shared_ptr<State> state_;
  asio::steady_timer timer_;
};

class TcpChannel : public Channel {
 public:
  TcpChannel(tcp::socket socket, std::string address, std::size_t frame_bytes_max)
      : socket_(std::move(socket)),
        address_(std::move(address)),
        frame_bytes_max_(frame_bytes_max) {}

  // Once, before anything else. Errors: as TcpTransport::connect().
  Task<void> establish_tls(protocol::tls::Session session, Duration patience,
                           bool has_reached_cluster);

  Task<void> send(Frame frame) override;
  Task<SharedBytes> receive() override;
  void close() override;
  void enable_keepalive() override;

 private:
  Error closed(const std::string& step, const asio::error_code& failure) const;
  Error broken(const std::string& step, const Error& error) const;
  // Fills the space, decrypted.
  Task<void> read(std::span<std::uint8_t> space);
  Task<void> read_plain(std::span<std::uint8_t> space);
  // Fills the front of the space with what has been received already; what is left of it.
  std::span<std::uint8_t> take_received(std::span<std::uint8_t> space);
  Task<void> read_encrypted();
  Task<void> write_encrypted();

  tcp::socket socket_;
  std::string address_;
  std::size_t frame_bytes_max_;
  ByteVector incoming_;  // space for what the network brings
  ByteView received_;    // what of it nobody has read yet; with TLS, the session has it
  BufferPool frames_;
  std::optional<protocol::tls::Session> tls_;
  bool is_writing_encrypted_ = false;
  bool was_heard_ = false;  // something came over TLS
};

Error TcpChannel::closed(const std::string& step, const asio::error_code& failure) const {
  const std::string reason =
      failure == asio::error::eof ? "the other side closed the connection" : failure.message();
  return Error{ErrorKind::closed, step + " " + address_ + ": " + reason};
}

// The other side is there, and TLS with it fails: as a rule for a certificate.
Error TcpChannel::broken(const std::string& step, const Error& error) const {
  return Error{ErrorKind::untrusted, step + " " + address_ + ": " + error.text};
}

std::span<std::uint8_t> TcpChannel::take_received(std::span<std::uint8_t> space) {
  const std::size_t count = std::min(space.size(), received_.size());
  std::ranges::copy(received_.first(count), space.begin());
  received_ = received_.subspan(count);
  return space.subspan(count);
}

Task<void> TcpChannel::read_plain(std::span<std::uint8_t> space) {
  asio::error_code failure;
  for (space = take_received(space); !space.empty() && !failure; space = take_received(space)) {
    if (space.size() >= received_bytes_max) {  // straight to where it belongs
      // By default Asio reads 64 KiB at a time, and lets other work run in between.
      const auto all_at_once = [size = space.size()](const asio::error_code& error, std::size_t) {
        return error ? 0 : size;
      };
      co_await asio::async_read(socket_, asio::buffer(space.data(), space.size()), all_at_once,
                                asio::redirect_error(asio::use_awaitable, failure));
      break;
    }
    incoming_.resize(received_bytes_max);
    const std::size_t count = co_await socket_.async_read_some(
        asio::buffer(incoming_), asio::redirect_error(asio::use_awaitable, failure));
    received_ = ByteView(incoming_).first(count);
  }
  if (failure) co_return closed("reading from", failure);
  co_return Result<void>();
}

Task<void> TcpChannel::read(std::span<std::uint8_t> space) {
  if (!tls_) co_return co_await read_plain(space);
  while (!space.empty()) {
    const Result<std::size_t> count = tls_->read(space);
    if (!count) co_return broken("reading from", count.error());
    space = space.subspan(*count);
    if (*count > 0) continue;
    if (tls_->is_closed()) co_return closed("reading from", asio::error::eof);
    Result<void> more = co_await read_encrypted();
    if (!more) co_return more.error();
  }
  co_return Result<void>();
}

Task<void> TcpChannel::read_encrypted() {
  asio::error_code failure;
  const std::size_t count = co_await socket_.async_read_some(
      asio::buffer(incoming_), asio::redirect_error(asio::use_awaitable, failure));
  if (failure) co_return closed("reading from", failure);
  was_heard_ = true;
  Result<void> received = tls_->receive(std::span(incoming_).first(count));
  // An alert for the other side goes out even then.
  Result<void> written = co_await write_encrypted();
  if (!received) co_return broken("reading from", received.error());
  co_return written;
}

// Whoever comes while another writes leaves his bytes to him.
Task<void> TcpChannel::write_encrypted() {
  if (is_writing_encrypted_) co_return Result<void>();
  is_writing_encrypted_ = true;
  asio::error_code failure;
  for (ByteVector out = tls_->take_output(); !out.empty() && !failure; out = tls_->take_output())
    co_await asio::async_write(socket_, asio::buffer(out),
                               asio::redirect_error(asio::use_awaitable, failure));
  is_writing_encrypted_ = false;
  if (failure) co_return closed("sending to", failure);
  co_return Result<void>();
}

Task<void> TcpChannel::establish_tls(protocol::tls::Session session, Duration patience,
                                     bool has_reached_cluster) {
  tls_.emplace(std::move(session));
  incoming_.resize(encrypted_bytes_at_once);
  const Alarm alarm(socket_, patience);
  Result<void> step = tls_->receive({});  // fails if the session could not even start
  if (step)
    step = co_await write_encrypted();
  else
    step = broken("sending to", step.error());
  while (step.ok() && !tls_->is_established()) step = co_await read_encrypted();
  if (!step) {
    const bool is_untrusted = step.error().kind == ErrorKind::untrusted;
    const std::string reason = alarm.has_rung() ? "timed out" : step.error().text;
    co_return Error{is_untrusted ? ErrorKind::untrusted : ErrorKind::cannot_connect,
                    "cannot connect to " + address_ + ": establishing TLS: " + reason +
                        std::string(was_heard_ || has_reached_cluster ? "" : protocol_advice)};
  }
  co_return Result<void>();
}

Task<void> TcpChannel::send(Frame frame) {
  if (frame.size() > frame_bytes_max_)
    co_return Error{ErrorKind::not_encodable, "a frame of " + std::to_string(frame.size()) +
                                                  " bytes is above the limit of " +
                                                  std::to_string(frame_bytes_max_)};
  LengthBytes length{};
  store_big_endian(length.data(), static_cast<std::int32_t>(frame.size()));
  std::vector<asio::const_buffer> pieces;
  pieces.reserve(frame.pieces().size() + 1);
  pieces.push_back(asio::buffer(length));
  for (const SharedBytes& piece : frame.pieces())
    pieces.push_back(asio::buffer(piece.data(), piece.size()));
  if (tls_) {
    Result<void> encrypted = tls_->write(length);
    for (const SharedBytes& piece : frame.pieces())
      if (encrypted.ok()) encrypted = tls_->write(piece.view());
    if (!encrypted) co_return broken("sending to", encrypted.error());
    co_return co_await write_encrypted();
  }
  asio::error_code failure;
  // By default Asio writes 64 KiB at a time, and lets other work run in between.
  const auto all_at_once = [size = frame.size() + length.size()](const asio::error_code& error,
                                                                 std::size_t) {
    return error ? 0 : size;
  };
  co_await asio::async_write(socket_, pieces, all_at_once,
                             asio::redirect_error(asio::use_awaitable, failure));
  if (failure) co_return closed("sending to", failure);
  co_return Result<void>();
}

Task<SharedBytes> TcpChannel::receive() {
  LengthBytes length_bytes{};
  Result<void> filled = co_await read(length_bytes);
  if (!filled) co_return filled.error();
  const std::int32_t length = load_big_endian<std::int32_t>(length_bytes.data());
  if (length < 0 || static_cast<std::size_t>(length) > frame_bytes_max_)
    co_return Error{ErrorKind::malformed, "reading from " + address_ + ": a frame of " +
                                              std::to_string(length) +
                                              " bytes; is this a Kafka broker, without TLS?"};
  const auto size = static_cast<std::size_t>(length);
  if (size < BufferPool::pooled_bytes_min) frames_.shrink();
  // The memory is not cleared, so a peer that promises a huge frame gets pages only as it sends.
  const std::shared_ptr<std::uint8_t[]> bytes = frames_.take(size);
  const std::span<std::uint8_t> missing = take_received(std::span(bytes.get(), size));
  if (!missing.empty()) filled = co_await read(missing);
  if (!filled) co_return filled.error();
  co_return SharedBytes(bytes, ByteView(bytes.get(), size));
}

void TcpChannel::close() {
  asio::error_code ignored;
  socket_.shutdown(tcp::socket::shutdown_both, ignored);
  socket_.close(ignored);
}

void TcpChannel::enable_keepalive() {
  asio::error_code ignored;  // a socket that refuses it also fails the first request
  socket_.set_option(asio::socket_base::keep_alive(true), ignored);
}

// What a person can do about it; empty when the reason says it all.
std::string_view advice_on(const asio::error_code& failure) {
  if (failure == asio::error::connection_refused)
    return "; check that a broker listens there, on that port";
  if (failure == asio::error::host_not_found) return "; check the spelling of the name";
  if (failure == asio::error::timed_out) return "; check the address, and any firewall on the way";
  return {};
}

Error cannot_connect(const std::string& address, const std::string& step,
                     const asio::error_code& failure) {
  return Error{ErrorKind::cannot_connect, "cannot connect to " + address + ": " + step + ": " +
                                              failure.message() + std::string(advice_on(failure))};
}

// Asio would leave the socket open in the application's child processes.
asio::error_code open_close_on_exec(tcp::socket& socket, const tcp& family) {
  const int descriptor = ::socket(family.family(), SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (descriptor < 0) return {errno, asio::error::get_system_category()};
  asio::error_code failure;
  socket.assign(family, descriptor, failure);
  if (failure) ::close(descriptor);
  return failure;
}

// The system itself would wait two minutes for an address that is silent. All that a name stands
// for share the patience: the last has its turn before the caller gives up.
Task<void> open_socket(tcp::socket& socket, Address to, std::vector<std::string> ip_addresses,
                       Duration patience) {
  const std::string address = to_string(to);
  const auto count = static_cast<Duration::rep>(ip_addresses.size());
  asio::error_code failure = asio::error::host_not_found;
  asio::error_code first_failure = failure;
  for (const std::string& ip_address : ip_addresses) {
    asio::error_code ignored;
    const tcp::endpoint endpoint(asio::ip::make_address(ip_address, ignored),
                                 static_cast<std::uint16_t>(to.port));
    socket.close(ignored);  // after the address before
    const Alarm alarm(socket, patience / count);
    failure = open_close_on_exec(socket, endpoint.protocol());
    if (!failure)
      co_await socket.async_connect(endpoint, asio::redirect_error(asio::use_awaitable, failure));
    if (alarm.has_rung()) failure = asio::error::timed_out;
    if (!failure) break;
    if (ip_address == ip_addresses.front()) first_failure = failure;
  }
  // The system puts last what it has no way to, as IPv6 where there is none: that says nothing.
  if (failure) co_return cannot_connect(address, "opening the connection", first_failure);
  socket.set_option(tcp::no_delay(true), failure);
  if (failure) co_return cannot_connect(address, "setting TCP_NODELAY", failure);
  co_return Result<void>();
}

}  // namespace

Task<std::unique_ptr<Channel>> TcpTransport::connect(std::string host, int port) {
  return open_channel(std::move(host), port, "");
}

Task<std::unique_ptr<Channel>> TcpTransport::connect_at(const std::string& host, int port,
                                                        const std::string& ip_address) {
  return open_channel(host, port, ip_address);
}

Task<std::unique_ptr<Channel>> TcpTransport::open_channel(std::string host, int port,
                                                          std::string ip_address) {
  const std::string address = to_string(Address{host, port});
  if (port < 1 || port > 65535)
    co_return Error{ErrorKind::cannot_connect, "cannot connect to " + address + ": no such port"};
  // The name in SNI and in the certificate has no final dot (RFC 6066).
  const std::string name = host.ends_with('.') ? host.substr(0, host.size() - 1) : host;
  tcp::socket socket(co_await asio::this_coro::executor);
  const Address to = proxy_.value_or(Address{host, port});
  const std::string wanted = ip_address.empty() ? to.host : ip_address;
  Resolver::Answer answer = co_await resolver_->resolve(wanted, patience_);
  if (answer.failure)
    co_return cannot_connect(to_string(to), "looking up the host name", answer.failure);
  std::vector<std::string> found = std::move(answer.ip_addresses);
  // With a proxy, these are the proxy's addresses.
  if (ip_address.empty()) found = directory_->note_lookup(Address{host, port}, std::move(found));
  Result<void> opened = co_await open_socket(socket, to, std::move(found), patience_);
  if (opened.ok() && proxy_.has_value()) {
    const Alarm alarm(socket, patience_);
    opened = co_await ask_proxy(socket, std::move(host), port);
    if (!opened) {
      const std::string reason = alarm.has_rung() ? "timed out" : opened.error().text;
      co_return Error{ErrorKind::cannot_connect,
                      "cannot connect to " + address + " through " + to_string(to) + ": " + reason};
    }
  }
  if (!opened) co_return opened.error();
  auto channel = std::make_unique<TcpChannel>(std::move(socket), address, frame_bytes_max_);
  if (tls_) {
    protocol::tls::Context context = tls_->context;
    if (tls_->renew) directory_->set_tls_warning(tls_->renew(context));
    protocol::tls::Session session(context, name, tls_->verifies_host);
    Result<void> established =
        co_await channel->establish_tls(std::move(session), patience_, directory_->knows_cluster());
    if (!established) co_return established.error();
  }
  co_return std::unique_ptr<Channel>(std::move(channel));
}

std::uint64_t TcpTransport::entropy() {
  std::uint64_t number = 0;
  // Not from OpenSSL, whose configuration can leave it without a random generator.
  CHECK(::getentropy(&number, sizeof number) == 0);
  return number;
}

}  // namespace fencepost::client
