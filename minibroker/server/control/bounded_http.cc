#include "minibroker/server/control/bounded_http.h"

#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>

#include "minibroker/server/control/routes.h"

namespace fencepost::minibroker::server {

namespace {

constexpr std::size_t body_bytes_max = 1 << 20;
// Short, because stopping the server waits for every connection.
constexpr std::chrono::seconds first_byte_timeout(1);

#ifdef FENCEPOST_WRAPS_HTTP_STREAM

constexpr std::size_t head_bytes_max = 64 << 10;
constexpr std::size_t encoded_body_bytes_max = 2 * body_bytes_max;  // chunk headers count
constexpr std::chrono::seconds request_read_timeout(10);
constexpr std::chrono::milliseconds linger_timeout(200);

// Fails reads beyond a budget of bytes and time. The library buffers lines of any length and
// number.
class BudgetedStream final : public httplib::Stream {
 public:
  explicit BudgetedStream(httplib::Stream& inner) : inner_(inner) {}

  void begin_body() { bytes_left_ = encoded_body_bytes_max; }

  ssize_t read(char* data, std::size_t size) override {
    if (bytes_left_ == 0 || std::chrono::steady_clock::now() > deadline_) return -1;
    const ssize_t count = inner_.read(data, std::min(size, bytes_left_));
    if (count > 0) bytes_left_ -= static_cast<std::size_t>(count);
    return count;
  }
  ssize_t write(const char* data, std::size_t size) override { return inner_.write(data, size); }
  [[nodiscard]] bool is_readable() const override { return inner_.is_readable(); }
  [[nodiscard]] bool is_writable() const override { return inner_.is_writable(); }
  [[nodiscard]] socket_t socket() const override { return inner_.socket(); }
  void get_remote_ip_and_port(std::string& ip, int& port) const override {
    inner_.get_remote_ip_and_port(ip, port);
  }
  void get_local_ip_and_port(std::string& ip, int& port) const override {
    inner_.get_local_ip_and_port(ip, port);
  }

 private:
  httplib::Stream& inner_;
  std::size_t bytes_left_ = head_bytes_max;
  std::chrono::steady_clock::time_point deadline_ =
      std::chrono::steady_clock::now() + request_read_timeout;
};

bool becomes_readable(socket_t socket, std::chrono::milliseconds timeout) {
  pollfd wanted{socket, POLLIN, 0};
  return ::poll(&wanted, 1, static_cast<int>(timeout.count())) > 0;
}

// Closing with unread input resets the connection, and the client would miss the error response.
void drain_and_close(socket_t socket) {
  ::shutdown(socket, SHUT_WR);
  const auto deadline = std::chrono::steady_clock::now() + linger_timeout;
  std::array<char, 1 << 14> discarded{};
  while (std::chrono::steady_clock::now() < deadline && becomes_readable(socket, linger_timeout))
    if (::recv(socket, discarded.data(), discarded.size(), 0) <= 0) break;
  ::close(socket);
}

class BudgetedServer final : public httplib::Server {
  bool process_and_close_socket(socket_t socket) override {
    const auto serve = [this](httplib::Stream& inner) {
      BudgetedStream stream(inner);
      bool is_closed = false;
      const auto after_head = [&stream](httplib::Request&) { stream.begin_body(); };
#ifdef FENCEPOST_HTTP_TAKES_ADDRESSES
      std::string remote_ip;
      std::string local_ip;
      int remote_port = 0;
      int local_port = 0;
      inner.get_remote_ip_and_port(remote_ip, remote_port);
      inner.get_local_ip_and_port(local_ip, local_port);
      return process_request(stream, remote_ip, remote_port, local_ip, local_port, true, is_closed,
                             after_head);
#else
      return process_request(stream, true, is_closed, after_head);
#endif
    };
    const bool is_served = becomes_readable(socket, first_byte_timeout) &&
                           httplib::detail::process_client_socket(socket, read_timeout_sec_, 0,
                                                                  write_timeout_sec_, 0, serve);
    drain_and_close(socket);
    return is_served;
  }
};

#else
using BudgetedServer = httplib::Server;
#endif

}  // namespace

std::unique_ptr<httplib::Server> bounded_http_server() {
  auto server = std::make_unique<BudgetedServer>();
  server->set_keep_alive_max_count(1);
  server->set_keep_alive_timeout(first_byte_timeout.count());
  // The default is SO_REUSEPORT, with which a second server would take half of the requests.
  server->set_socket_options([](socket_t socket) {
    const int on = 1;
    ::setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  });
  return server;
}

std::optional<ControlAnswer> read_bounded_body(const httplib::ContentReader& reader,
                                               std::string& body) {
  const bool is_complete = reader([&body](const char* data, std::size_t size) {
    return body.append(data, size).size() <= body_bytes_max;
  });
  if (body.size() > body_bytes_max) return refuse(413, "is larger than 1 MiB", "body");
  if (!is_complete) return refuse(400, "is incomplete or wrongly encoded", "body");
  return std::nullopt;
}

}  // namespace fencepost::minibroker::server
