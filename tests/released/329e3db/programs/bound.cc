// A transaction that is bound to its consumer: an abort rewinds, and a commit takes the offsets.
// Exits with 0 if both work. Link it with the package fencepost, and pass the address of a cluster.
#include "client/consumer.h"
#include "client/producer.h"

using namespace fencepost::client;
using namespace std::chrono_literals;

int main(int, char** argv) {
  const std::string servers = std::string("bootstrap.servers=") + argv[1];
  Producer input({.settings = {servers}});
  for (const char* name : {"bound-in", "bound-out"})
    if (!input.admin().create_topic({.name = name, .partitions = 1})) return 1;
  input.send("bound-in", "k", "v");
  if (!input.flush(20s)) return 1;

  Producer producer({.settings = {servers, "transactional.id=bound"}});
  Consumer consumer({.settings = {servers, "group.id=bound", "auto.offset.reset=earliest",
                                  "enable.auto.commit=false"}});
  if (!producer.init() || !consumer.subscribe({"bound-in"})) return 2;
  for (const bool commits : {false, true}) {
    Batch batch;
    for (int i = 0; i < 60 && batch.empty(); ++i)
      if (!consumer.poll(batch, 1s)) return 3;
    if (batch.empty() || !producer.begin(consumer)) return 4;
    producer.send("bound-out", batch[0].key, batch[0].value);
    if (!(commits ? producer.commit() : producer.abort())) return 5;
  }
  std::int64_t offset = -1;
  return consumer.committed({"bound-in", 0}, offset) && offset == 1 ? 0 : 6;
}
