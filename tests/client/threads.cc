// Makes every call that is documented as thread-safe from several threads at once, and checks that
// no record is lost. tests/long/client-threads runs it under ThreadSanitizer.
// usage: threads BOOTSTRAP      the cluster needs the empty topics "in" and "out"
#include <cstdio>
#include <cstdlib>
#include <set>
#include <thread>

#include "client/consumer.h"
#include "client/exactly_once_session.h"
#include "client/producer.h"

using namespace fencepost::client;

namespace {

constexpr int writers = 4;
constexpr int records_each = 500;

void insist(const Status& status) {
  if (status.ok()) return;
  std::printf("FAIL %s\n", status.text.c_str());
  std::fflush(stdout);
  std::_Exit(1);
}

void write_from_threads(const ClientOptions& options) {
  Producer producer(options);
  std::vector<std::jthread> threads(writers);
  for (int writer = 0; std::jthread & thread : threads)
    thread = std::jthread([&producer, first = records_each * writer++] {
      for (int i = first; i < first + records_each; ++i) {
        if (i % 3 == 1) {
          const auto check = [](const DeliveryReport& it) { insist(it.status); };
          while (!producer.try_send({"in", std::to_string(i), "v"}, check))
            producer.poll(std::chrono::milliseconds(1));
          continue;
        }
        const Delivery delivery = producer.send("in", std::to_string(i), "v", {{"h", "x"}});
        if (i % 50 == 0) insist(delivery.wait());
        if (i % 170 == 0) insist(producer.flush());
      }
    });
}

void relay_from_threads(ExactlyOnceSession& session) {
  insist(session.run([](const Batch& batch, Transaction& transaction) {
    const auto send_half = [&](std::size_t first) {
      for (std::size_t i = first; i < batch.size(); i += 2)
        transaction.send("out", batch[i].key, batch[i].value, batch[i].headers);
    };
    const std::jthread other(send_half, 1);
    send_half(0);
  }));
}

// Each batch is read by another thread while the consumer polls on.
bool reads_each_once(const ClientOptions& options) {
  Consumer consumer(options);
  insist(consumer.subscribe({"out"}));
  const std::jthread waker([&consumer](const std::stop_token& stop) {
    for (; !stop.stop_requested(); std::this_thread::sleep_for(std::chrono::milliseconds(3))) {
      consumer.wake();
      (void)consumer.statistics();
      (void)consumer.health();
    }
  });
  std::set<std::string> keys;
  std::size_t count = 0;
  for (std::jthread reader; count < std::size_t{writers} * records_each;) {
    Batch batch;
    insist(consumer.poll(batch, std::chrono::seconds(1)));
    count += batch.size();
    if (reader.joinable()) reader.join();
    reader = std::jthread([&keys, taken = std::move(batch)] {
      for (const ConsumedRecord& record : taken) keys.emplace(*record.key);
    });
  }
  return keys.size() == count;
}

// Large batches are decompressed without the lock, while the application seeks and pauses.
bool reads_in_order_between_seeks(ClientOptions options) {
  options.settings.insert(options.settings.end(), {"batch.size=40000", "buffer.memory=9000000",
                                                   "max.partition.fetch.bytes=30000"});
  Producer producer(options);
  insist(producer.admin().create_topic({"large", 3}));
  constexpr int count = 3000;
  const auto value_at = [](std::int64_t offset) {
    return std::to_string(std::hash<std::string>()(std::to_string(offset)));
  };
  for (int i = 0; i < 3 * count; ++i) producer.send({"large", {}, value_at(i / 3), {}, i % 3});
  insist(producer.flush());
  Consumer consumer(options);
  insist(consumer.assign({{"large", 0}, {"large", 1}, {"large", 2}}));
  std::map<int, std::int64_t> next;
  Batch batch;
  for (int round = 0; round < 300; ++round) {
    const fencepost::TopicPartition id{"large", round % 3};
    if (round % 4 == 0) insist(consumer.seek(id, next[id.partition] = round * 7 % count));
    insist(consumer.pause(id));
    insist(consumer.resume(id));
    insist(consumer.poll(batch, std::chrono::milliseconds(2)));
    for (const ConsumedRecord& it : batch)
      if (it.offset != next[it.partition]++ || it.value != value_at(it.offset)) return false;
  }
  return true;
}

// Workers still have batches to compress when the producer goes.
void close_under_workers(ClientOptions options) {
  options.settings.insert(options.settings.end(), {"batch.size=40000", "buffer.memory=9000000"});
  Producer producer(options);
  std::string value;
  for (int i = 0; i < 5000; ++i) value += std::to_string(i * i);
  insist(producer.send("large", "k", value).wait());
  for (int i = 0; i < 100; ++i) producer.send("large", std::to_string(i), value);
  (void)producer.close(std::chrono::milliseconds(20));
}

void close_under_senders(const ClientOptions& options) {
  Producer producer(options);
  insist(producer.send("in", "k", "v").wait());
  const std::jthread sender([&producer] {
    while (producer.send("in", "k", "v").wait().next != NextStep::close) {
    }
  });
  (void)producer.close();  // it may or may not cut a send short
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 2) return 2;
  const auto options = [&](const char* setting) {
    return ClientOptions{{std::string("bootstrap.servers=") + argv[1], "auto.offset.reset=earliest",
                          "batch.size=500", "buffer.memory=4000", "compression.type=zstd",
                          setting}};
  };
  ExactlyOnceSession session({"in"}, options("group.id=relay"),
                             ExactlyOnceSession::Signals::ignore);
  std::jthread relay(relay_from_threads, std::ref(session));
  const std::jthread writing(write_from_threads, options("linger.ms=1"));
  const bool is_good = reads_each_once(options("group.id=reader")) &&
                       reads_in_order_between_seeks(options("linger.ms=500"));
  session.stop();
  relay.join();
  close_under_senders(options("linger.ms=0"));
  close_under_workers(options("compression.level=19"));
  std::puts(is_good ? "ok" : "FAIL a record was duplicated or out of order");
  return is_good ? 0 : 1;
}
