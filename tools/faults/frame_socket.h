// A socket that reads and writes Kafka's length-prefixed frames.
#pragma once

#include <asio/awaitable.hpp>
#include <asio/ip/tcp.hpp>
#include <deque>
#include <functional>
#include <memory>
#include "protocol/base/bytes.h"

namespace fencepost::kafka {

// In both directions, an empty frame stands for the end of the stream.
class FrameSocket : public std::enable_shared_from_this<FrameSocket> {
 public:
  using Receiver = std::function<void(SharedBytes)>;

  explicit FrameSocket(asio::ip::tcp::socket socket);

  // Passes each frame to `receiver` until the stream ends.
  void start(Receiver receiver);
  // Queues the frame. If the peer is gone, the frame is dropped and the receiver sees the end.
  void send(SharedBytes frame);

 private:
  static asio::awaitable<void> read_frames(std::shared_ptr<FrameSocket> self, Receiver receiver);
  static asio::awaitable<void> write_frames(std::shared_ptr<FrameSocket> self);

  asio::ip::tcp::socket socket_;
  std::deque<SharedBytes> unsent_;
};

}  // namespace fencepost::kafka
