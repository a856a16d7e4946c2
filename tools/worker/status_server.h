// Serves a Processor's status over HTTP, from threads of its own, so that it responds while the
// Processor is stuck: GET /health and GET /metrics.
#pragma once

#include <memory>
#include <string>
#include <thread>

#include "client/network/address.h"
#include "fencing/processor.h"

namespace httplib {
class Server;
}

namespace fencepost::tools::worker {

// "PORT" on loopback, or "HOST:PORT". Port 0 is any free one. Error invalid_argument.
Result<client::Address> parse_http_address(const std::string& text);

class StatusServer {
 public:
  // The Processor must outlive the server. `input` is its topic.
  StatusServer(const fencing::Processor& processor, std::string input);
  ~StatusServer();
  StatusServer(const StatusServer&) = delete;
  StatusServer& operator=(const StatusServer&) = delete;

  // Returns the address with the port that was bound. Error io.
  Result<client::Address> start(client::Address address);

 private:
  const fencing::Processor& processor_;
  std::string input_;
  std::unique_ptr<httplib::Server> server_;
  std::thread thread_;
};

}  // namespace fencepost::tools::worker
