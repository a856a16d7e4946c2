// Frames through the writer, the server's queues, TLS and the client's sockets, cut anywhere.
#include <asio/co_spawn.hpp>
#include <asio/detached.hpp>
#include <asio/io_context.hpp>
#include <asio/use_awaitable.hpp>
#include <asio/write.hpp>

#include "client/network/tcp_transport.h"
#include "minibroker/server/connection.h"
#include "protocol/writer.h"
#include "tests/buffers/sweep.h"
#include "tests/certificates.h"

#include "tests/catch.h"

namespace fencepost::tests {

namespace {

namespace server = minibroker::server;
namespace tls = protocol::tls;
using asio::ip::tcp;
using Frames = std::vector<SharedBytes>;

constexpr std::size_t frame_limit = 4 << 20;

// In random order. The radius covers the length in front of a frame.
Frames swept_frames(Sweep& sweep, std::size_t largest) {
  Frames frames;
  for (const std::size_t size : sweep.sizes(largest, 5)) {
    frames.push_back(sweep.bytes(size));
    std::swap(frames.back(), frames[sweep.random.below(frames.size())]);
  }
  return frames;
}

std::string with_lengths(const Frames& frames) {
  std::string stream;
  for (const SharedBytes& frame : frames) {
    for (int shift = 24; shift >= 0; shift -= 8) stream += static_cast<char>(frame.size() >> shift);
    stream += frame.text();
  }
  return stream;
}

struct FrameCollector {
  FrameCollector() { reader.allow_small_frames(); }
  void feed(std::string_view bytes) {
    while (!bytes.empty()) {
      const std::span<std::uint8_t> space = reader.space();
      REQUIRE(!space.empty());
      const std::size_t count = bytes.copy(reinterpret_cast<char*>(space.data()), space.size());
      reader.commit(count);
      bytes.remove_prefix(count);
      while (const std::optional<SharedBytes> it = reader.next().value()) frames.push_back(*it);
    }
  }

  server::FrameReader reader{frame_limit};
  Frames frames;
};

// The client's transport and the server's connection, which returns each frame. A relay between
// them passes on at most `piece_bytes_max` at a time. One thread runs all three, so the receiver
// has a turn after each piece.
class EchoLink final : server::ConnectionOwner {
 public:
  EchoLink(Sweep& sweep, bool has_tls, std::size_t piece_bytes_max)
      : sweep_(sweep), piece_bytes_max_(piece_bytes_max) {
    if (!has_tls) return;
    const Certificate authority = make_authority("authority");
    const Certificate own = make_certificate(authority, "broker", "IP:127.0.0.1");
    server_tls_ =
        tls::Context::make(tls::Context::Side::server, {own.certificate, own.private_key}).value();
    client_tls_ = client::TlsOptions{
        tls::Context::make(tls::Context::Side::client, {.authorities = authority.certificate})
            .value()};
  }

  Frames echo(const Frames& frames) {
    asio::co_spawn(io_, accept(), asio::detached);
    asio::co_spawn(io_, exchange(&frames), asio::detached);
    while (returned_.size() < frames.size() && failure_.empty())
      if (io_.run_one_for(std::chrono::seconds(20)) == 0) failure_ = "the stream has stalled";
    REQUIRE_THAT(failure_, Catch::Matchers::Equals(""));
    return returned_;
  }

 private:
  asio::awaitable<void> accept() {
    co_await acceptor_.async_accept(to_client_, asio::use_awaitable);
    to_server_.connect(acceptor_.local_endpoint());
    tcp::socket socket = acceptor_.accept();
    socket.non_blocking(true);
    for (tcp::socket* it : {&socket, &to_client_, &to_server_}) it->set_option(tcp::no_delay(true));
    const server::Connection::Options options{frame_limit, true,
                                              server_tls_ ? &*server_tls_ : nullptr};
    server::ConnectionOwner& owner = *this;
    connection_ = std::make_shared<server::Connection>(std::move(socket), options, owner);
    connection_->start();
    asio::co_spawn(io_, relay(&to_client_, &to_server_), asio::detached);
    co_await relay(&to_server_, &to_client_);
  }

  asio::awaitable<void> relay(tcp::socket* from, tcp::socket* to) {
    std::string space(piece_bytes_max_, '\0');
    while (true) {
      const std::size_t count = co_await from->async_read_some(
          asio::buffer(space, sweep_.piece_size()), asio::use_awaitable);
      co_await asio::async_write(*to, asio::buffer(space, count), asio::use_awaitable);
    }
  }

  // Sends up to four frames before it reads, so that a read can hold parts of several.
  asio::awaitable<void> exchange(const Frames* frames) {
    client::TcpTransport transport(client_tls_);
    const std::string host = "127.0.0.1";
    const auto channel = co_await transport.connect(host, acceptor_.local_endpoint().port());
    failure_ += error_text(channel);
    for (std::size_t sent = 0; sent < frames->size() && failure_.empty();) {
      const std::size_t end = std::min(frames->size(), sent + 1 + sweep_.random.below(4));
      for (; sent < end; ++sent) {
        const Frame frame((*frames)[sent]);
        const Result<void> result = co_await (*channel)->send(frame);
        failure_ += error_text(result);
      }
      while (returned_.size() < sent && failure_.empty()) {
        const Result<SharedBytes> frame = co_await (*channel)->receive();
        failure_ += error_text(frame);
        // The copy lets the transport reuse the frame's memory.
        if (frame) returned_.push_back(SharedBytes::copy_of(frame->view()));
      }
    }
  }

  bool may_read(const server::Connection&) override { return true; }
  void secured(server::Connection&, std::string) override {}
  void frame_arrived(minibroker::ConnectionId, SharedBytes frame) override {
    connection_->push(Frame(std::move(frame)));
  }
  [[nodiscard]] std::size_t frame_bytes_max(minibroker::ConnectionId) const override {
    return frame_limit;
  }
  void read_ended() override {}
  void connection_ended(server::Connection&, std::string_view reason) override {
    failure_ += reason;
  }

  Sweep& sweep_;
  std::size_t piece_bytes_max_;
  std::optional<tls::Context> server_tls_;
  std::optional<client::TlsOptions> client_tls_;
  asio::io_context io_;
  tcp::acceptor acceptor_{io_, {asio::ip::address_v4::loopback(), 0}};
  tcp::socket to_client_{io_};
  tcp::socket to_server_{io_};
  std::shared_ptr<server::Connection> connection_;
  Frames returned_;
  std::string failure_;
};

}  // namespace

TEST_CASE_METHOD(Sweep, "A writer joins copied and shared fields of any size", "[streams]") {
  for (const std::size_t size : sizes(1 << 14, 5)) {
    const Frames fields{bytes(size), bytes(size), bytes(random.below(200)), bytes(size)};
    protocol::Writer outer;
    protocol::Writer inner;
    for (std::size_t i = 0; i < fields.size(); ++i) {
      protocol::Writer& writer = i < 2 ? outer : inner;
      writer.int32(static_cast<std::int32_t>(fields[i].size()));
      if (i % 2 == 0)
        writer.raw(fields[i].view());
      else
        writer.shared(fields[i]);
    }
    outer.append(std::move(inner));
    CAPTURE(sweep_seed(), size);
    REQUIRE((outer.finish().flatten().text() == with_lengths(fields)));
  }
}

TEST_CASE_METHOD(Sweep, "The server reads a frame that is split near either end", "[streams]") {
  for (const std::size_t size : sizes(is_exhaustive() ? 1 << 21 : 1 << 16, 5)) {
    const Frames frames{bytes(size), bytes(2)};
    const std::string stream = with_lengths(frames);
    for (std::size_t distance = 0; distance <= 8; ++distance) {
      for (const std::size_t cut : {distance, stream.size() - distance}) {
        FrameCollector collector;
        collector.feed(std::string_view(stream).substr(0, cut));
        collector.feed(std::string_view(stream).substr(cut));
        CAPTURE(sweep_seed(), size, cut);
        REQUIRE((collector.frames == frames));
        REQUIRE(collector.reader.pending_bytes() == 0);
      }
    }
  }
}

TEST_CASE_METHOD(Sweep, "The server queues frames between partial writes", "[streams]") {
  const Frames frames = swept_frames(*this, GENERATE(1U << 12, 1U << 17));
  server::WriteQueue queue;
  std::string written;
  for (std::size_t pushed = 0; pushed < frames.size() || !queue.empty();) {
    while (pushed < frames.size() && random.below(4) != 0) queue.push(Frame(frames[pushed++]));
    std::array<ByteView, 4> pieces;
    const std::size_t before = written.size();
    const std::size_t end = before + piece_size();
    for (const ByteView piece : std::span(pieces).first(queue.gather(pieces)))
      written += as_text(piece).substr(0, end - written.size());
    queue.consume(written.size() - before);
  }
  CAPTURE(sweep_seed());
  REQUIRE((written == with_lengths(frames)));
}

TEST_CASE_METHOD(Sweep, "Frames cross TCP and TLS one byte at a time", "[streams]") {
  const bool has_tls = GENERATE(false, true);
  CAPTURE(sweep_seed(), has_tls);
  const Frames frames = swept_frames(*this, 32);
  REQUIRE((EchoLink(*this, has_tls, 1).echo(frames) == frames));
}

TEST_CASE_METHOD(Sweep, "Frames of any size cross TCP and TLS in random pieces", "[streams]") {
  const bool has_tls = GENERATE(false, true);
  CAPTURE(sweep_seed(), has_tls);
  const Frames frames = swept_frames(*this, is_exhaustive() ? 1 << 21 : 1 << 17);
  REQUIRE((EchoLink(*this, has_tls, 1 << 17).echo(frames) == frames));
}

}  // namespace fencepost::tests
