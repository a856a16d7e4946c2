// Our contestant for tests/bench/client-workloads, which documents the modes. It also writes the
// input, verifies the output and measures the latency for all contestants.
// usage: workload generate|await|produce|read|relay|digest|latency BOOTSTRAP IN OUT COUNT
// [KEY=VALUE...]
#include <algorithm>
#include <charconv>
#include <cstdio>
#include <cstdlib>
#include <map>
#include <thread>

#include <fstream>
#include "client/consumer.h"
#include "client/exactly_once_session.h"
#include "client/producer.h"
#include "tests/bench/workloads/corpus.h"
#include "tools/simulation/record_generator.h"

using namespace fencepost::client;
using Clock = std::chrono::steady_clock;

namespace {

std::string variable(const char* name) {
  const char* const value = std::getenv(name);
  return value != nullptr ? value : "";
}

struct Workload {
  std::string bootstrap, input, output;
  std::size_t count = 0;
  std::vector<std::string> overrides;

  [[nodiscard]] ClientOptions options(std::vector<std::string> settings) const {
    settings.insert(settings.end(), {"bootstrap.servers=" + bootstrap, "group.id=" + output,
                                     "auto.offset.reset=earliest", "enable.auto.commit=false"});
    settings.push_back("compression.type=" + variable("CODEC"));
    settings.push_back("compression.level=" + variable("LEVEL"));
    if (!variable("CA").empty())
      settings.insert(settings.end(),
                      {"security.protocol=ssl", "ssl.truststore.location=" + variable("CA")});
    settings.insert(settings.end(), overrides.begin(), overrides.end());
    return {settings};
  }
};

void must(const Status& status) {
  if (status.ok()) return;
  std::fprintf(stderr, "%s\n", status.text.c_str());
  std::_Exit(1);
}

void expect(bool holds, const char* failure) {
  if (!holds) must({NextStep::fix, {}, failure});
}

// The keys are the numbers of the records.
std::size_t number_of(const ConsumedRecord& record) {
  const std::string_view key = record.key.value_or("");
  std::size_t number = 0;
  expect(std::from_chars(key.begin(), key.end(), number).ec == std::errc(), "a key has changed");
  return number;
}

double ms_since(Clock::time_point begin) {
  return std::chrono::duration<double, std::milli>(Clock::now() - begin).count();
}

double p99_of(std::vector<double> delays) {
  std::ranges::sort(delays);
  return delays.at(delays.size() * 99 / 100);
}

// The sum of these over a topic does not depend on partitions or order.
template <class Record>
std::size_t hash_of(const Record& record) {
  const std::hash<NullableBytes> hash;
  std::size_t sum = hash(record.key) * 31 + hash(record.value);
  for (const Header& it : record.headers) sum = (sum * 31 + hash(it.key)) * 31 + hash(it.value);
  return sum ^ (sum >> 29);
}

OutgoingRecord record_of(const Corpus& corpus, std::size_t index, std::string_view topic,
                         std::vector<Header>& headers) {
  const char* at = corpus.records[index % corpus.count];
  const auto next = [&at] {
    const Field it = next_field(&at);
    return it.bytes != nullptr ? NullableBytes({it.bytes, it.size}) : std::nullopt;
  };
  OutgoingRecord record{topic, next(), next()};
  for (headers.clear(); const NullableBytes name = next();) headers.push_back({*name, next()});
  record.headers = headers;
  return record;
}

// Writes the file IN, and prints the value bytes and the digest of COUNT records from it.
void generate(const Workload& work) {
  std::ofstream file(work.input, std::ios::binary);
  const auto write = [&file](NullableBytes bytes) {
    const std::int32_t length = bytes ? static_cast<std::int32_t>(bytes->size()) : -1;
    file.write(reinterpret_cast<const char*>(&length), sizeof length) << bytes.value_or("");
  };
  fencepost::simulation::RecordGenerator generator(1);
  // More than a producer buffers, so that no batch has a record twice.
  for (int i = 0; i < 200'000; ++i) {
    const fencepost::simulation::DrawnRecord record = generator.next();
    write(record.key);
    write(record.value);
    for (const auto& it : record.headers) {
      write(it.key);
      write(it.value ? NullableBytes(it.value->text()) : std::nullopt);
    }
    write(std::nullopt);
  }
  file.close();
  static const Corpus corpus = open_corpus(work.input.c_str());
  std::vector<Header> headers;
  std::size_t bytes = 0;
  std::size_t sum = 0;
  for (std::size_t i = 0; i < work.count; ++i) {
    const OutgoingRecord record = record_of(corpus, i, {}, headers);
    bytes += record.value.value_or("").size();
    sum += hash_of(record);
  }
  std::printf("%zu %zu\n", bytes, sum);
}

// The first record sets the connection up, and is not timed. Every record has a callback.
void produce(const Workload& work) {
  static const Corpus corpus = open_corpus(work.input.c_str());
  const std::size_t threads = std::stoul(variable("THREADS"));
  std::vector<double> delays;
  Producer producer(work.options({}));
  const auto send_from = [&](std::size_t first, std::size_t end) {
    std::vector<Header> headers;
    for (std::size_t i = first; i < end; i += threads) {
      const bool is_sampled = i % 101 == 1;
      producer.send(record_of(corpus, i, work.output, headers),
                    [&delays, sent = is_sampled ? Clock::now() : Clock::time_point()](
                        const DeliveryReport& report) {
                      must(report.status);
                      if (sent != Clock::time_point()) delays.push_back(ms_since(sent));
                    });
      if (is_sampled) producer.poll();
    }
  };
  send_from(0, 1);
  must(producer.flush());
  const Clock::time_point begin = Clock::now();
  std::vector<std::jthread> senders;
  while (senders.size() < threads) senders.emplace_back(send_from, senders.size() + 1, work.count);
  senders.clear();
  must(producer.flush());
  const double time = ms_since(begin);
  std::printf("%.3f %.3f\n", time, p99_of(delays));
}

void read_all(const Workload& work) {
  Consumer consumer(work.options({}));
  must(consumer.subscribe({work.input}));
  Clock::time_point begin;
  Batch batch;
  std::size_t bytes = 0;
  for (std::size_t seen = 0; seen < work.count; seen += batch.size()) {
    must(consumer.poll(batch, std::chrono::seconds(1)));
    if (seen == 0) begin = Clock::now();
    for (const ConsumedRecord& record : batch) bytes += record.value.value_or("").size();
  }
  expect(bytes == std::stoul(variable("VALUE_BYTES")), "the values have the wrong size");
  std::printf("%.3f 0\n", ms_since(begin));
}

void relay(const Workload& work) {
  ExactlyOnceSession session({work.input}, work.options({}));
  Clock::time_point begin;
  std::size_t seen = 0;
  must(session.run([&](const Batch& batch, Transaction& transaction) {
    if (seen == 0) begin = Clock::now();
    for (const ConsumedRecord& it : batch)
      transaction.send(work.output, it.key, it.value, it.headers);
    seen += batch.size();
    if (seen >= work.count) session.stop();
  }));
  std::printf("%.3f 0\n", ms_since(begin));
}

// Waits until every partition of IN has a leader and no open transaction, and returns them.
std::vector<fencepost::TopicPartition> settled_partitions(const Workload& work) {
  const Admin admin(work.options({}));
  std::vector<PartitionDescription> described;
  while (!admin.describe_topic(work.input, described)) continue;
  std::vector<fencepost::TopicPartition> all;
  all.reserve(described.size());
  for (const auto& it : described) all.push_back({work.input, it.partition});
  std::map<fencepost::TopicPartition, Watermarks> marks;
  const auto is_open = [](const auto& it) {
    return it.second.last_stable_offset < it.second.high_watermark;
  };
  while (!admin.watermarks(all, marks) || std::ranges::any_of(marks, is_open)) continue;
  return all;
}

void digest(const Workload& work) {
  Consumer consumer(work.options({"enable.partition.eof=true"}));
  must(consumer.assign(settled_partitions(work)));
  Batch batch;
  std::size_t sum = 0;
  for (std::size_t left = consumer.assignment().size(); left > 0; left -= batch.ends().size()) {
    must(consumer.poll(batch, std::chrono::seconds(1)));
    for (const ConsumedRecord& it : batch) sum += hash_of(it);
  }
  std::printf("%zu\n", sum);
}

// The first record waits for the relay to start, and the first fifth warms it up.
void latency(const Workload& work) {
  Producer producer(work.options({"linger.ms=0"}));
  Consumer consumer(work.options({}));
  must(consumer.assign({{work.output, 0}}));
  producer.send(work.input, "0", "first");
  Batch batch;
  while (batch.empty()) must(consumer.poll(batch, std::chrono::seconds(1)));
  const Clock::time_point begin = Clock::now();
  const std::jthread sender([&] {
    fencepost::simulation::RecordGenerator generator(1);
    for (std::size_t i = 1; i < work.count; ++i) {
      std::this_thread::sleep_until(begin + std::chrono::milliseconds(i));
      producer.send(work.input, std::to_string(i), generator.json(270));
    }
  });
  std::vector<double> delays;
  while (delays.size() + 1 < work.count) {
    must(consumer.poll(batch, std::chrono::seconds(1)));
    for (const ConsumedRecord& record : batch) {
      expect(number_of(record) == delays.size() + 1, "a record is lost or duplicated");
      delays.push_back(ms_since(begin) - static_cast<double>(number_of(record)));
    }
  }
  delays.erase(delays.begin(), delays.begin() + std::ssize(delays) / 5);
  std::printf("%.3f\n", p99_of(delays));
}

}  // namespace

int main(int argc, char** argv) try {
  const std::map<std::string, std::function<void(const Workload&)>> modes{
      {"generate", generate}, {"await", settled_partitions},
      {"produce", produce},   {"read", read_all},
      {"relay", relay},       {"digest", digest},
      {"latency", latency}};
  if (argc < 6 || !modes.contains(argv[1])) return 2;
  const Workload work{argv[2], argv[3], argv[4], std::stoul(argv[5]), {argv + 6, argv + argc}};
  modes.at(argv[1])(work);
} catch (const std::exception& error) {
  std::fprintf(stderr, "%s\n", error.what());
  return 1;
}
