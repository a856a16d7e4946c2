// Our contestant for tests/bench/client-workloads, which documents the modes. It also writes the
// input, verifies the output and measures the latency for all contestants.
// usage: workload fill|read|relay|verify|latency BOOTSTRAP IN OUT COUNT [KEY=VALUE...]
#include <algorithm>
#include <charconv>
#include <cstdio>
#include <cstdlib>
#include <map>
#include <thread>

#include "client/consumer.h"
#include "client/exactly_once_session.h"
#include "client/producer.h"

using namespace fencepost::client;
using Clock = std::chrono::steady_clock;

namespace {

struct Workload {
  std::string bootstrap, input, output;
  std::size_t count = 0;
  std::vector<std::string> overrides;

  [[nodiscard]] ClientOptions options(std::vector<std::string> settings) const {
    settings.insert(settings.end(), {"bootstrap.servers=" + bootstrap, "group.id=" + output,
                                     "auto.offset.reset=earliest", "enable.auto.commit=false"});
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

double fill(const Workload& work) {
  Producer producer(work.options({"transactional.id=" + work.input}));
  const std::string value(100, 'v');
  const Clock::time_point begin = Clock::now();
  for (std::size_t sent = 0; sent < work.count;) {
    must(producer.begin());
    for (const std::size_t end = std::min(sent + 100'000, work.count); sent < end; ++sent)
      producer.send(work.input, std::to_string(sent), value);
    must(producer.commit());
  }
  return ms_since(begin);
}

double read_all(const Workload& work) {
  Consumer consumer(work.options({"max.poll.records=5000", "max.partition.fetch.bytes=2097152"}));
  must(consumer.subscribe({work.input}));
  Clock::time_point begin;
  Batch batch;
  std::size_t bytes = 0;
  for (std::size_t seen = 0; seen < work.count; seen += batch.size()) {
    must(consumer.poll(batch, std::chrono::seconds(1)));
    if (seen == 0) begin = Clock::now();
    for (const ConsumedRecord& record : batch) bytes += record.value.value_or("").size();
  }
  const char* const expected = std::getenv("VALUE_BYTES");
  expect(bytes == (expected != nullptr ? std::stoul(expected) : 100 * work.count),
         "the values have the wrong size");
  return ms_since(begin);
}

double relay(const Workload& work) {
  ExactlyOnceSession session({work.input}, work.options({"max.partition.fetch.bytes=2097152"}));
  Clock::time_point begin;
  std::size_t seen = 0;
  must(session.run([&](const Batch& batch, Transaction& transaction) {
    if (seen == 0) begin = Clock::now();
    for (const ConsumedRecord& it : batch) transaction.send(work.output, it.key, it.value);
    seen += batch.size();
    if (seen >= work.count) session.stop();
  }));
  return ms_since(begin);
}

// Joins the group, finds the end of each partition, and goes back to its start.
std::map<fencepost::TopicPartition, std::int64_t> ends_of(Consumer& consumer) {
  std::map<fencepost::TopicPartition, std::int64_t> ends;
  Batch batch;
  while (consumer.assignment().empty()) must(consumer.poll(batch, std::chrono::milliseconds(1)));
  for (const auto& it : consumer.assignment()) must(consumer.pause(it));
  for (const auto& it : consumer.assignment()) {
    must(consumer.seek_to_end(it));
    while (!consumer.position(it)) must(consumer.poll(batch, std::chrono::milliseconds(1)));
    ends[it] = consumer.position(it).value_or(0);
    must(consumer.seek(it, 0));
  }
  for (const auto& it : consumer.assignment()) must(consumer.resume(it));
  return ends;
}

// IN must hold each record of fill() once and committed, in order within each partition.
double verify(const Workload& work) {
  const Clock::time_point begin = Clock::now();
  Consumer consumer(work.options({"max.poll.records=5000"}));
  must(consumer.subscribe({work.input}));
  const auto ends = ends_of(consumer);
  const auto is_read = [&](const auto& it) { return consumer.position(it.first) >= it.second; };
  const std::string value(100, 'v');
  std::vector<bool> is_seen(work.count);
  std::vector<std::size_t> last(ends.size());
  Batch batch;
  for (std::size_t seen = 0; seen < work.count || !std::ranges::all_of(ends, is_read);) {
    must(consumer.poll(batch, std::chrono::milliseconds(10)));
    for (const ConsumedRecord& record : batch) {
      const std::size_t number = number_of(record);
      expect(number < work.count && !is_seen[number], "a record is duplicated or foreign");
      std::size_t& before = last.at(static_cast<std::size_t>(record.partition));
      expect(before <= number && record.value == value, "a record has moved or changed");
      is_seen[before = number] = true;
    }
    seen += batch.size();
  }
  return ms_since(begin);
}

// The first record waits for the relay to start, and the first fifth warms it up.
double latency(const Workload& work) {
  Producer producer(work.options({"linger.ms=0"}));
  Consumer consumer(work.options({}));
  must(consumer.assign({{work.output, 0}}));
  producer.send(work.input, "0", "first");
  Batch batch;
  while (batch.empty()) must(consumer.poll(batch, std::chrono::seconds(1)));
  const Clock::time_point begin = Clock::now();
  const std::jthread sender([&] {
    for (std::size_t i = 1; i < work.count; ++i) {
      std::this_thread::sleep_until(begin + std::chrono::milliseconds(i));
      producer.send(work.input, std::to_string(i), std::string(100, 'v'));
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
  std::ranges::sort(delays);
  return delays.at(delays.size() * 99 / 100);
}

}  // namespace

int main(int argc, char** argv) try {
  const std::map<std::string, double (*)(const Workload&)> modes{{"fill", fill},
                                                                 {"read", read_all},
                                                                 {"relay", relay},
                                                                 {"verify", verify},
                                                                 {"latency", latency}};
  if (argc < 6 || !modes.contains(argv[1])) return 2;
  const Workload work{argv[2], argv[3], argv[4], std::stoul(argv[5]), {argv + 6, argv + argc}};
  std::printf("%.3f\n", modes.at(argv[1])(work));
} catch (const std::exception& error) {
  std::fprintf(stderr, "%s\n", error.what());
  return 1;
}
