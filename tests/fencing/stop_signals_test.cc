// The program's own handlers of SIGINT and SIGTERM outlast everything that stops on these signals.
#include "client/system/stop_signals.h"

#include <asio/io_context.hpp>
#include <csignal>

#include "fencing/topology.h"
#include "tests/fencing/processor_world.h"

namespace fencepost::fencing {

namespace {

volatile std::sig_atomic_t handled_signals = 0;

void count_signal(int) {
  handled_signals = handled_signals + 1;
}

class OwnHandlers {
 public:
  OwnHandlers() { handled_signals = 0; }
  ~OwnHandlers() {
    std::signal(SIGINT, interrupt_);
    std::signal(SIGTERM, terminate_);
  }
  OwnHandlers(const OwnHandlers&) = delete;
  OwnHandlers& operator=(const OwnHandlers&) = delete;

  static bool are_installed() {
    struct sigaction interrupt = {};
    struct sigaction terminate = {};
    sigaction(SIGINT, nullptr, &interrupt);
    sigaction(SIGTERM, nullptr, &terminate);
    return interrupt.sa_handler == count_signal && terminate.sa_handler == count_signal;
  }

 private:
  void (*interrupt_)(int) = std::signal(SIGINT, count_signal);
  void (*terminate_)(int) = std::signal(SIGTERM, count_signal);
};

}  // namespace

TEST_CASE("The program's handlers return when the last of several users has ended", "[signals]") {
  const OwnHandlers own;
  asio::io_context io;
  std::optional<client::StopSignals> first(io.get_executor());
  std::optional<client::StopSignals> second(io.get_executor());
  first.reset();
  int caught = 0;
  second->async_wait([&caught](const asio::error_code&, int number) { caught = number; });
  REQUIRE(std::raise(SIGTERM) == 0);
  io.run();
  CHECK(caught == SIGTERM);
  CHECK(handled_signals == 0);
  second.reset();
  REQUIRE(OwnHandlers::are_installed());
  REQUIRE(std::raise(SIGTERM) == 0);
  CHECK(handled_signals == 1);
}

TEST_CASE("Processors that have run together restore the program's handlers", "[signals]") {
  const OwnHandlers own;
  const ProcessorOptions options{"in", "state", {"bootstrap.servers=127.0.0.1:1", "group.id=g"}};
  Processor first(options, concatenate);
  Processor second(options, concatenate);
  first.stop();
  CHECK(run_together({&first, &second}).ok());
  CHECK(OwnHandlers::are_installed());
}

TEST_CASE("A topology restores the program's handlers", "[signals]") {
  const OwnHandlers own;
  TopologyRunner runner({"t",
                         {{.name = "copy", .input = "in", .fold = copy_and_concatenate}},
                         {"bootstrap.servers=127.0.0.1:1"}});
  runner.stop();
  CHECK(runner.run().ok());
  CHECK(OwnHandlers::are_installed());
}

}  // namespace fencepost::fencing
