// The loops of the client's manuals as one program, for tests/long/client-manual. The build takes
// their code from the pages, and the settings that a page names in its text are arguments.
// usage: manual_loops LOOP bootstrap.servers=HOST:PORT [KEY=VALUE...]
#include <unistd.h>

#include <asio/co_spawn.hpp>
#include <asio/detached.hpp>
#include <asio/io_context.hpp>
#include <asio/posix/stream_descriptor.hpp>
#include <asio/use_awaitable.hpp>
#include <iostream>
#include <map>
#include <stdexcept>

#include "client/consumer.h"
#include "client/producer.h"

using namespace fencepost::client;

namespace {

void print(const std::string& value) {
  std::cout << value + "\n" << std::flush;
}

void consuming(const ClientOptions& options) {
  const std::string& servers = options.settings.at(0);
#include "tests/client/consuming_loop.inc"
}

void own_transactions(const ClientOptions& options) {
  Consumer consumer(options);
  Producer producer(options);
#include "tests/client/own_transactions_loop.inc"
}

void warm_up(const ClientOptions& options) {
  ClientOptions without_group = options;
  without_group.settings.emplace_back("group.id=");
  Consumer reader(without_group);
  Consumer consumer(options);
  Producer producer(options);
#include "tests/client/warm_up_loop.inc"
}

std::string convert(NullableBytes value) {
  if (!value || value->ends_with('7')) throw std::invalid_argument("a bad record");
  return std::string(*value);
}

// The page shows only the inner loop.
void bad_records(const ClientOptions& options) {
  Consumer consumer(options);
  Producer producer(options);
  Status status = producer.init(consumer);
  if (status) status = consumer.subscribe({"in"});
  for (Batch batch; status;) {
    status = consumer.poll(batch, std::chrono::seconds(1));
    if (batch.empty()) continue;
    status = producer.begin(consumer);
    if (!status) continue;
#include "tests/client/bad_records_loop.inc"
    status = producer.commit();
    if (status.next == NextStep::abort) status = producer.abort();
  }
}

void handle(const Batch& batch) {
  for (const ConsumedRecord& record : batch) print(std::string(record.value.value_or("null")));
}

asio::awaitable<void> await_events(Consumer& consumer, asio::any_io_executor executor) {
#include "tests/client/events_loop.inc"
}

void events(const ClientOptions& options) {
  Consumer consumer(options);
  if (!consumer.subscribe({"orders"})) return;
  asio::io_context context;
  asio::co_spawn(context, await_events(consumer, context.get_executor()), asio::detached);
  context.run();
}

void producing(const ClientOptions& options) {
  const std::string& servers = options.settings.at(0);
#include "tests/client/producing_loop.inc"
  if (flushed) print("flushed");
}

#include "tests/client/billing_loop.inc"

}  // namespace

// A loop that reads a topic ends only after an error.
int main(int argc, char** argv) {
  const std::map<std::string, void (*)(const ClientOptions&)> loops{
      {"consuming", consuming},
      {"own_transactions", own_transactions},
      {"warm_up", warm_up},
      {"bad_records", bad_records},
      {"events", events},
      {"producing", producing},
      {"billing", [](const ClientOptions& options) { bill(options, print); }},
  };
  if (argc < 3 || !loops.contains(argv[1])) return 2;
  loops.at(argv[1])({.settings = {argv + 2, argv + argc}});
  return std::string_view(argv[1]) == "producing" ? 0 : 1;
}
