// The server's side of a SOCKS5 handshake (RFC 1928), as far as our own client uses it: no
// authentication, and a host given by name.
#pragma once

#include <asio/awaitable.hpp>
#include <asio/ip/tcp.hpp>
#include <optional>

#include "client/network/address.h"

namespace fencepost::tools {

// The address that the client asks for. Nothing if it closes or speaks another protocol.
asio::awaitable<std::optional<client::Address>> read_socks5_request(asio::ip::tcp::socket& socket);
// False if the reply cannot be written.
asio::awaitable<bool> write_socks5_reply(asio::ip::tcp::socket& socket, bool is_connected);

}  // namespace fencepost::tools
