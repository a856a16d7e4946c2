// Catches SIGINT and SIGTERM for a while. Asio resets a signal to SIG_DFL when its last signal_set
// ends, which would erase the program's own handler.
#pragma once

#include <asio/any_io_executor.hpp>
#include <asio/signal_set.hpp>
#include <utility>

namespace fencepost::client {

// Several may exist at once, on any threads, and each gets every signal. When the last one ends,
// both signals have the actions again that they had before the first.
class StopSignals {
 public:
  // Throws std::system_error if the process is out of descriptors.
  explicit StopSignals(const asio::any_io_executor& executor);

  // As asio::signal_set::async_wait().
  template <class Handler>
  void async_wait(Handler handler) {
    signals_.async_wait(std::move(handler));
  }

 private:
  struct SavedActions {
    SavedActions();
    ~SavedActions();
    SavedActions(const SavedActions&) = delete;
    SavedActions& operator=(const SavedActions&) = delete;
  };

  SavedActions saved_;  // must outlive the set
  asio::signal_set signals_;
};

}  // namespace fencepost::client
