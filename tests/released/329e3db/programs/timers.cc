// A fold with output and a timer, tested in three ways: with the caller's own Context, in the
// simulation, and on an embedded cluster that a TransactionalProducer fills. Exits with 0 if all
// work. Link it with the packages fencepost-simulation, fencepost-fencing and fencepost-minibroker.
// It stays as it was written against the release, whatever the linter would change.
// NOLINTBEGIN(modernize-use-nodiscard, performance-*, bugprone-command-processor)
#include <asio/co_spawn.hpp>
#include <asio/io_context.hpp>
#include <iostream>
#include <thread>

#include "client/network/system_clock.h"
#include "client/producer/transactional_producer.h"
#include "client/settings/configuration.h"
#include "fencing/processor.h"
#include "minibroker/server/cluster_control.h"
#include "tools/simulation/simulation.h"

using namespace fencepost;
using namespace fencepost::fencing;

NewState visit_page(KeyState views, const InputRecord& record, Context& context) {
  context.set_timer(record.timestamp + 50);
  return std::to_string(views ? std::stoll(std::string(*views)) + 1 : 1);
}

NewState end_visit(KeyState views, const Timer& timer, Context& context) {
  context.emit("visits", timer.key, views);
  return std::nullopt;
}

struct OwnContext final : Context {
  void emit(const OutputRecord&) override {}
  void set_timer(std::int64_t time_ms) override { due = time_ms; }
  void cancel_timer() override { due.reset(); }
  std::optional<std::int64_t> timer() const override { return due; }
  std::int64_t now() const override { return 0; }
  std::optional<std::int64_t> due;
};

asio::awaitable<bool> write_one(client::TransactionalProducer& producer) {
  co_await producer.init();
  co_await producer.begin();
  producer.append({"in", 0},
                  {.key = SharedBytes::copy_of("a"), .value = SharedBytes::copy_of("1")});
  const client::ProducerOutcome outcome = co_await producer.commit();
  co_await producer.shut_down();
  co_return outcome.ok();
}

bool fill(const std::string& address) {
  client::Configuration config;
  config.set("bootstrap.servers", address).value();
  asio::io_context io;
  client::SystemClock clock;
  client::TcpTransport transport;
  client::ClusterClient cluster(transport, clock, config.bootstrap(),
                                {.connection = config.connection().value()});
  client::TransactionalProducer producer(io.get_executor(), cluster, {.transactional_id = "t"});
  bool is_written = false;
  asio::co_spawn(io, write_one(producer),
                 [&](std::exception_ptr, bool ok) { is_written = ok, cluster.close(); });
  io.run();
  return is_written;
}

int main() {
  OwnContext own;
  if (visit_page({}, {.key = "a", .timestamp = 7}, own) != "1" || own.due != 57) return 1;

  const auto generate = [](Random&) { return simulation::GeneratedRecord{"a", "1"}; };
  const auto report = simulation::simulate({.workload = {.generate = generate,
                                                         .context_fold = visit_page,
                                                         .on_timer = end_visit,
                                                         .output_topics = {"visits"},
                                                         .settings = {"time.mode=wall-clock"}},
                                            .runs = 10});
  if (!report.ok()) return std::cerr << to_string(report), 2;

  auto kafka = minibroker::server::Server::listen({}, {.port = 0}).value();
  std::thread serving([&] { kafka.run().value(); });
  const std::string address = minibroker::server::ClusterControl(kafka).bootstrap_servers();
  int status = 3;
  const std::string create = "for t in in state visits; do kcat -L -b " + address +
                             " -t $t -X allow.auto.create.topics=true; done > /dev/null";
  if (std::system(create.c_str()) == 0 && fill(address)) {
    // The input is idle after one record, so the timer fires by the wall clock.
    Processor visits(
        {.input = "in",
         .snapshots = "state",
         .settings = {"bootstrap.servers=" + address, "group.id=visits", "time.mode=wall-clock"},
         .safety = {.requires_compaction = false},
         .stops_on_signals = false},
        visit_page, end_visit);
    std::thread watch([&] {
      for (int i = 0; i < 600 && visits.counters().timers == 0; ++i)
        std::this_thread::sleep_for(std::chrono::milliseconds(100));
      visits.stop();
    });
    const Result<void> result = visits.run();
    watch.join();
    status =
        result && visits.counters().timers == 1 && visits.status().phase == ProcessorPhase::stopped
            ? 0
            : 4;
  }
  kafka.stop();
  serving.join();
  return status;
}
// NOLINTEND(modernize-use-nodiscard, performance-*, bugprone-command-processor)
