#include "tools/faults/socks5_server.h"

#include <array>
#include <asio/read.hpp>
#include <asio/redirect_error.hpp>
#include <asio/use_awaitable.hpp>
#include <asio/write.hpp>
#include <vector>

#include "protocol/base/bytes.h"

namespace fencepost::tools {

using asio::ip::tcp;

namespace {

constexpr std::uint8_t socks_version = 5;
constexpr std::uint8_t address_name = 3;
constexpr std::uint8_t refused = 5;

asio::awaitable<bool> read_bytes(tcp::socket& socket, std::uint8_t* space, std::size_t size) {
  asio::error_code failure;
  co_await asio::async_read(socket, asio::buffer(space, size),
                            asio::redirect_error(asio::use_awaitable, failure));
  co_return !failure;
}

asio::awaitable<bool> write_bytes(tcp::socket& socket, std::vector<std::uint8_t> bytes) {
  asio::error_code failure;
  co_await asio::async_write(socket, asio::buffer(bytes),
                             asio::redirect_error(asio::use_awaitable, failure));
  co_return !failure;
}

}  // namespace

asio::awaitable<std::optional<client::Address>> read_socks5_request(tcp::socket& socket) {
  std::array<std::uint8_t, 256> bytes{};
  bool is_read = co_await read_bytes(socket, bytes.data(), 2);
  if (!is_read || bytes[0] != socks_version) co_return std::nullopt;
  is_read = co_await read_bytes(socket, bytes.data(), bytes[1]);
  if (!is_read) co_return std::nullopt;
  std::vector<std::uint8_t> without_authentication{socks_version, 0};
  const bool is_written = co_await write_bytes(socket, std::move(without_authentication));
  if (!is_written) co_return std::nullopt;
  is_read = co_await read_bytes(socket, bytes.data(), 5);
  if (!is_read || bytes[3] != address_name) co_return std::nullopt;
  const std::size_t size = bytes[4];
  is_read = co_await read_bytes(socket, bytes.data(), size);
  if (!is_read) co_return std::nullopt;
  client::Address wanted;
  wanted.host.assign(bytes.begin(), bytes.begin() + static_cast<std::ptrdiff_t>(size));
  is_read = co_await read_bytes(socket, bytes.data(), 2);
  if (!is_read) co_return std::nullopt;
  wanted.port = load_big_endian<std::uint16_t>(bytes.data());
  co_return wanted;
}

asio::awaitable<bool> write_socks5_reply(tcp::socket& socket, bool is_connected) {
  std::vector<std::uint8_t> reply{socks_version, 0, 0, 1, 0, 0, 0, 0, 0, 0};
  if (!is_connected) reply[1] = refused;
  return write_bytes(socket, std::move(reply));
}

}  // namespace fencepost::tools
