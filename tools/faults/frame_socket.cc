#include "tools/faults/frame_socket.h"
#include <array>
#include <asio/co_spawn.hpp>
#include <asio/detached.hpp>
#include <asio/read.hpp>
#include <asio/redirect_error.hpp>
#include <asio/use_awaitable.hpp>
#include <asio/write.hpp>
#include "client/tcp_transport.h"

namespace fencepost::kafka {

FrameSocket::FrameSocket(asio::ip::tcp::socket socket) : socket_(std::move(socket)) {
  asio::error_code ignored;
  socket_.set_option(asio::ip::tcp::no_delay(true), ignored);
}

void FrameSocket::start(Receiver receiver) {
  asio::co_spawn(socket_.get_executor(), read_frames(shared_from_this(), std::move(receiver)),
                 asio::detached);
}

void FrameSocket::send(SharedBytes frame) {
  unsent_.push_back(std::move(frame));
  if (unsent_.size() == 1)
    asio::co_spawn(socket_.get_executor(), write_frames(shared_from_this()), asio::detached);
}

asio::awaitable<void> FrameSocket::read_frames(std::shared_ptr<FrameSocket> self,
                                               Receiver receiver) {
  asio::error_code error;
  auto token = asio::redirect_error(asio::use_awaitable, error);
  std::array<std::uint8_t, 4> length{};
  while (!error) {
    co_await asio::async_read(self->socket_, asio::buffer(length), token);
    const auto size = load_big_endian<std::uint32_t>(length.data());
    if (error || size == 0 || size > client::default_frame_bytes_max) break;
    ByteVector frame(size);
    co_await asio::async_read(self->socket_, asio::buffer(frame), token);
    if (!error) receiver(SharedBytes(std::move(frame)));
  }
  receiver(SharedBytes());
}

asio::awaitable<void> FrameSocket::write_frames(std::shared_ptr<FrameSocket> self) {
  asio::error_code ignored;
  std::array<std::uint8_t, 4> length{};
  for (; !self->unsent_.empty(); self->unsent_.pop_front()) {
    const SharedBytes& frame = self->unsent_.front();
    if (frame.empty()) {
      self->socket_.shutdown(asio::socket_base::shutdown_send, ignored);
      continue;
    }
    store_big_endian(length.data(), static_cast<std::uint32_t>(frame.size()));
    const std::array<asio::const_buffer, 2> buffers{asio::buffer(length),
                                                    asio::buffer(frame.data(), frame.size())};
    co_await asio::async_write(self->socket_, buffers,
                               asio::redirect_error(asio::use_awaitable, ignored));
  }
}

}  // namespace fencepost::kafka
