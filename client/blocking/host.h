// What one blocking client runs on: its I/O thread, clock, network, randomness and way of waiting.
// The client reaches the outside only through it, so the simulator can replace them all.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "client/blocking/monitor.h"
#include "client/log.h"
#include "client/network/clock.h"
#include "client/network/tcp_transport.h"
#include "protocol/error_code.h"

namespace fencepost::client {

class Batch;
class CodecWorkers;
class Receiver;
struct ClientSettings;

// Its destructor destroys the remaining coroutines without resuming them.
class Host {
 public:
  virtual ~Host() = default;

  // No handler runs before it, or after an error: the process is out of descriptors or threads.
  virtual Result<void> start() { return {}; }
  // Runs each handler under the monitor's lock and then notifies the monitor; never inline.
  virtual asio::any_io_executor executor() = 0;
  virtual std::shared_ptr<Monitor> monitor() = 0;
  virtual Clock& clock() = 0;
  virtual Transport& transport() = 0;
  // Null if the I/O thread has to compress.
  virtual CodecWorkers* codec_workers(bool /*is_fast_codec*/) { return nullptr; }
  // Runs the handler on the executor at the first SIGINT or SIGTERM. Needs the lock. Errors as of
  // start().
  virtual Result<void> on_stop_signal(std::function<void()> handler) = 0;
  // No handler runs after it has returned. Call it without the lock.
  virtual void stop() = 0;

  // Only the simulator overrides the rest.

  // Orders the events of all clients in the process: a later one never has a smaller number. Their
  // clocks cannot do that, because each starts from the wall time.
  virtual std::uint64_t event_number();
  // Replaces the defaults of these settings. The application's file and options override them.
  [[nodiscard]] virtual std::vector<std::string> default_settings() const { return {}; }
  // Gets each warning, and the error of each call of a producer, consumer or session.
  virtual void note_problem(const std::string& /*text*/) {}
  // These get the same as typed values.
  virtual void note_warning(WarningCause /*cause*/) {}
  virtual void note_error(protocol::ErrorCode /*code*/) {}
  // Gets the records that a poll hands to the application.
  virtual void note_batch(const std::string& /*group_id*/, const Batch& /*batch*/) {}
  // Gets the consuming half of the client, to check its health. Both are valid until stop().
  virtual void note_receiver(Receiver& /*receiver*/, const ClientSettings& /*settings*/) {}
};

// A host with a thread of its own and the system's clock.
std::shared_ptr<Host> make_thread_host(TcpTransport transport);

}  // namespace fencepost::client
