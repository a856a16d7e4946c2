// A Topology that resumes a join whose records were waiting when it stopped, and the transaction
// loop. Link it with fencepost-fencing. Serve the data directory in join.tar.gz as ../check does,
// and pass that server's address: it exits with 0 if each of 100 sales is priced once, at the rate
// of its time. With a second argument, it writes that data to an empty cluster.
#include <iostream>
#include <set>
#include <thread>

#include "client/consumer.h"
#include "client/producer.h"
#include "fencing/topology.h"

using namespace fencepost;
using namespace fencepost::fencing;
using namespace std::chrono_literals;

// NOLINTBEGIN(bugprone-*,performance-*): as released
NewState forward(KeyState, const InputRecord& record, Context& context) {
  context.forward("EUR", record.value.value());
  return std::nullopt;
}

NewState price(KeyState rate, const InputRecord& record, Context& context) {
  const std::string value(record.value.value());
  if (value.starts_with('=')) return value;
  context.emit("priced", record.key, value + std::string(rate.value_or("")));
  return NewState(rate);
}

int main(int argc, char** argv) {
  const bool is_first = argc > 2;
  const std::string servers = std::string("bootstrap.servers=") + argv[1];
  client::Producer input({.settings = {servers}});
  const auto send = [&](const char* topic, const std::string& prefix, int first, int last) {
    for (int i = first; i <= last; ++i)
      input.send({.topic = topic,
                  .key = "k",
                  .value = prefix + std::to_string(i),
                  .timestamp = 1'790'000'000'000 + i * 1000});
  };
  if (is_first) send("sales", "", 1, 150);
  send("rates", "=", is_first ? 1 : 51, is_first ? 50 : 150);
  if (!input.flush(20s)) return 1;

  TopologyRunner runner({.name = "prices",
                         .stages = {{.name = "rates", .input = "rates", .fold = forward},
                                    {.name = "sales", .input = "sales", .fold = forward},
                                    {.name = "join", .after = {"rates", "sales"}, .fold = price}},
                         .settings = {servers, "time.grace.ms=0"},
                         .topic_config = {{"retention.ms", "-1"}}});
  std::thread running([&] { static_cast<void>(runner.run()); });

  client::Consumer reader({.settings = {servers, is_first ? "group.id=first" : "group.id=later",
                                        "auto.offset.reset=earliest", "enable.auto.commit=false",
                                        "isolation.level=read_committed"}});
  client::Producer committer({.settings = {servers, "transactional.id=committer"}});
  client::Status status = reader.subscribe({"priced"});
  std::multiset<std::string> priced;
  const int wanted = is_first ? 20 : 100;
  const auto line = [](int i) { return std::to_string(i) + "=" + std::to_string(i); };
  client::Batch batch;
  for (int i = 0; i < 90 && status && !priced.contains(line(wanted)); ++i) {
    status = reader.poll(batch, 1s);
    if (batch.empty() || !(status = committer.begin())) continue;
    for (const client::ConsumedRecord& it : batch) priced.emplace(it.value.value());
    if ((status = committer.send_offsets(reader.positions(), reader.group_metadata())))
      status = committer.commit();
  }
  runner.stop();
  running.join();
  std::cout << priced.size() << " priced " << status.text << '\n';
  for (int i = 1; i <= wanted; ++i)
    if (priced.count(line(i)) != 1) return 2;
  int descriptor = -1;
  return status && reader.health().membership == client::Membership::member &&
                 reader.descriptor(descriptor)
             ? 0
             : 3;
}
// NOLINTEND(bugprone-*,performance-*)
