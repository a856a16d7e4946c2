// The blocking Producer, ExactlyOnceSession and Consumer on an embedded cluster, and a fold in the
// TestDriver. Exits with 0 if all work. Link it with the packages fencepost-fencing and
// fencepost-minibroker.
#include <iostream>
#include <thread>

#include "client/consumer.h"
#include "client/exactly_once_session.h"
#include "client/producer.h"
#include "fencing/test_driver.h"
#include "minibroker/server/cluster_control.h"

using namespace fencepost;

bool relays(const std::string& address) {
  using namespace fencepost::client;
  const std::string servers = "bootstrap.servers=" + address;
  Producer producer({.settings = {servers, "transactional.id=t"}});
  if (!producer.begin()) return false;
  const Delivery delivery = producer.send("in", "a", "1", {{"trace", "7"}});
  if (!producer.commit() || !delivery.wait() || delivery.offset() != 0) return false;

  ExactlyOnceSession session({"in"}, {.settings = {servers, "group.id=relay"}});
  const Status ran = session.run([&](const Batch& batch, Transaction& transaction) {
    for (const ConsumedRecord& it : batch) transaction.send("out", it.key, it.value, it.headers);
    session.stop();
  });
  if (!ran) return std::cerr << ran.text << '\n', false;

  Consumer consumer({.settings = {servers, "group.id=reader", "auto.offset.reset=earliest"}});
  std::size_t assigned = 0;
  Status status =
      consumer.subscribe({"out"}, {.on_assigned = [&](const auto& it) { assigned += it.size(); }});
  Batch batch;
  for (int i = 0; i < 60 && status && batch.empty(); ++i)
    status = consumer.poll(batch, std::chrono::seconds(1));
  std::int64_t offset = -1;
  return assigned == 1 && batch.size() == 1 && batch.begin()->value == "1" && consumer.commit() &&
         consumer.committed({"out", 0}, offset) && offset >= 1 && consumer.close() &&
         consumer.poll(batch, {}).next == NextStep::close;
}

bool expires() {
  using namespace fencepost::fencing;
  TestDriver driver(
      {.input = "in", .snapshots = "state", .settings = {"time.mode=event"}},
      [](KeyState, const InputRecord& record, Context& context) -> NewState {
        return context.set_timer(record.timestamp + 50), "open";
      },
      [](KeyState, const Timer& timer, Context& context) -> NewState {
        return context.emit("out", timer.key, "expired"), std::nullopt;
      });
  return driver.feed({"a", "1", 1000}).ok() && driver.state("a") == "open" &&
         driver.advance_time(100'000).ok() && driver.take_output().at(0).value == "expired";
}

int main() {
  auto kafka = minibroker::server::Server::listen({}, {.port = 0}).value();
  std::thread serving([&] { kafka.run().value(); });
  const std::string address = minibroker::server::ClusterControl(kafka).bootstrap_servers();
  const std::string create = "for t in in out; do kcat -L -b " + address +
                             " -t $t -X allow.auto.create.topics=true; done > /dev/null";
  // NOLINTNEXTLINE(bugprone-command-processor): it stays as it was written against the release
  const bool works = std::system(create.c_str()) == 0 && relays(address) && expires();
  kafka.stop();
  serving.join();
  return works ? 0 : 1;
}
