// The server behind --http. It has threads of its own, so it responds while the command waits for
// the cluster.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <thread>

#include "client/network/address.h"

namespace httplib {
class Server;
}

namespace fencepost::tools {

// "PORT" on loopback, or "HOST:PORT". Port 0 is any free one. Error invalid_argument.
Result<client::Address> parse_http_address(const std::string& text);

inline constexpr const char* metrics_content_type = "text/plain; version=0.0.4; charset=utf-8";

struct StatusPage {
  int status = 200;
  std::string body;
  const char* content_type = "text/plain";
};

class StatusServer {
 public:
  // Gets the path of each GET request. Several threads may call it at once.
  using Pages = std::function<StatusPage(const std::string&)>;

  explicit StatusServer(Pages pages);
  ~StatusServer();
  StatusServer(const StatusServer&) = delete;
  StatusServer& operator=(const StatusServer&) = delete;

  // Returns the address with the port that was bound. Error io.
  Result<client::Address> start(client::Address address);

 private:
  Pages pages_;
  std::unique_ptr<httplib::Server> server_;
  std::thread thread_;
};

}  // namespace fencepost::tools
