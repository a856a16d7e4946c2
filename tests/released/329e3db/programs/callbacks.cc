// Admin, delivery callbacks, patterns, stored offsets, asynchronous commits and statistics.
// Exits with 0 if all work. Link it with the package fencepost, and pass the address of an empty
// cluster.
#include "client/consumer.h"
#include "client/producer.h"

using namespace fencepost;
using namespace fencepost::client;
using namespace std::chrono_literals;

int main(int, char** argv) {
  const std::string servers = std::string("bootstrap.servers=") + argv[1];
  const Admin admin({.settings = {servers}});
  if (!admin.create_topic({.name = "orders", .partitions = 1})) return 1;

  Producer producer({.settings = {servers, "partitioner=consistent_random"}});
  int delivered = 0;
  const DeliveryCallback count = [&](const DeliveryReport& it) {
    delivered += it.status && it.offset == delivered;
  };
  producer.send({.topic = "orders", .key = "a", .value = "1"}, count);
  if (!producer.try_send({.topic = "orders", .key = "b", .value = "2"}, count) ||
      !producer.flush(20s))
    return 2;
  std::map<TopicPartition, Watermarks> marks;
  if (delivered != 2 || producer.statistics().queued_records != 0 ||
      !producer.admin().watermarks({{"orders", 0}}, marks) ||
      marks.at({"orders", 0}).high_watermark != 2)
    return 3;

  Consumer consumer({.settings = {servers, "group.id=g", "auto.offset.reset=earliest",
                                  "enable.auto.offset.store=false"}});
  Status status = consumer.subscribe({"^ord"});
  Batch batch;
  for (int i = 0; i < 60 && status && batch.empty(); ++i) status = consumer.poll(batch, 1s);
  bool is_committed = false;
  if (batch.empty() || !consumer.store_offset(batch[0]) ||
      !consumer.commit_async(
          [&](const Status& it, const std::vector<CommittedOffset>&) { is_committed = bool(it); }))
    return 4;
  for (int i = 0; i < 100 && !is_committed; ++i) status = consumer.poll(batch, 100ms);
  std::int64_t offset = -1;
  return is_committed && consumer.committed({"orders", 0}, offset) && offset == 1 ? 0 : 5;
}
