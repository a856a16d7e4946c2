// Makes the calls that it reads, one "CLIENT VERB ARGUMENT..." on each line. It answers each with
// the NextStep, the number of warnings about transactions so far, and any results. It has to
// compile with the headers of every release that tests/long/client-releases names. usage: driver
// KEY=VALUE...
#include <algorithm>
#include <atomic>
#include <cstdlib>
#include <iostream>
#include <iterator>
#include <map>
#include <sstream>

#include "client/consumer.h"
#include "client/producer.h"

namespace fencepost::client {
namespace {

using Words = std::vector<std::string>;

class Driver {
 public:
  explicit Driver(Words settings) : settings_(std::move(settings)) {}

  std::string answer(const Words& words) {
    results_.clear();
    const Status status = call(words.at(0), words.at(1), {words.begin() + 2, words.end()});
    if (status.next == NextStep::fix) return "fix 0 " + status.text;
    if (!status && status.next != NextStep::abort) return "error 0 " + status.text;
    return (status ? "ok " : "abort ") + std::to_string(warnings_) + results_;
  }

 private:
  Status call(const std::string& name, const std::string& verb, const Words& words) {
    if (consumers_.contains(name)) return call(consumers_.at(name), verb, words);
    if (producers_.contains(name)) return call(producers_.at(name), verb, words);
    ClientOptions options{.settings = settings_};
    options.settings.insert(options.settings.end(), words.begin(), words.end());
    options.on_log = [this](const LogEntry& it) {
      if (it.cause == WarningCause::transaction) ++warnings_;
    };
    if (verb == "consumer") consumers_.emplace(name, options);
    if (verb == "producer") producers_.emplace(name, options);
    return {};
  }

  Status call(Consumer& consumer, const std::string& verb, const Words& words) {
    if (verb == "subscribe")
      return consumer.subscribe({words.at(0)}, {[&](auto&) { serve_only(consumer, {}); }});
    if (verb == "rewind") return consumer.rewind();
    if (verb == "poll") return poll(consumer, std::stol(words.at(0)));
    const TopicPartition partition{words.at(0), std::stoi(words.at(1))};
    if (verb == "assign") return consumer.incremental_assign({partition});
    if (verb == "seek") return consumer.seek(partition, std::stol(words.at(2)));
    if (verb == "commit") return consumer.commit({{partition, std::stol(words.at(2))}});
    if (verb != "committed") std::abort();
    std::int64_t offset = -1;
    Status status = consumer.committed(partition, offset);
    results_ = " " + std::to_string(offset);
    return status;
  }

  static void serve_only(Consumer& consumer, const TopicPartition& chosen) {
    const std::vector<TopicPartition> all = consumer.assignment();
    for (const TopicPartition& it : all)
      (void)(all.size() == 1 || it == chosen ? consumer.resume(it) : consumer.pause(it));
  }

  // Waits for records of the partition with the lowest position, unless that is at the end. So no
  // result depends on a timeout, or on which Fetch returns first.
  Status poll(Consumer& consumer, std::int64_t end) {
    const auto position = [&](const TopicPartition& it) {
      return consumer.position(it).value_or(-1);
    };
    serve_only(consumer, {});
    for (int polls = 0; polls < 6'000; ++polls) {
      Batch batch;
      Status status = consumer.poll(batch, std::chrono::milliseconds(polls == 0 ? 0 : 5));
      for (const ConsumedRecord& it : batch) results_.append(" ").append(it.value.value_or(""));
      if (!status || !batch.empty()) return status;
      const std::vector<TopicPartition> all = consumer.assignment();
      const auto is_known = [&](const TopicPartition& it) { return position(it) >= 0; };
      if (all.empty() || !std::ranges::all_of(all, is_known)) continue;
      const TopicPartition& lowest = *std::ranges::min_element(all, {}, position);
      if (position(lowest) >= end) return status;
      serve_only(consumer, lowest);
    }
    return {.next = NextStep::retry, .text = "the consumer gets no records"};
  }

  Status call(Producer& producer, const std::string& verb, const Words& words) {
    if (verb == "commit") return producer.commit();
    if (verb == "abort") return producer.abort();
    if (verb == "flush") return producer.flush();
    if (verb == "create")
      return producer.admin().create_topic({words.at(0), std::stoi(words.at(1))});
    if (verb == "send") {
      for (const std::string& it : std::span(words).subspan(2))
        producer.send({.topic = words[0], .value = it, .partition = std::stoi(words[1])});
      return {};
    }
    if (words.empty()) return verb == "init" ? producer.init() : producer.begin();
    Consumer& consumer = consumers_.at(words[0]);
    if (verb == "init") return producer.init(consumer);
    if (verb == "begin") return producer.begin(consumer);
    if (verb != "send_offsets") std::abort();
    return producer.send_offsets(consumer.positions(), consumer.group_metadata());
  }

  Words settings_;
  std::atomic<int> warnings_ = 0;
  std::map<std::string, Consumer> consumers_;
  std::map<std::string, Producer> producers_;
  std::string results_;
};

}  // namespace
}  // namespace fencepost::client

int main(int argc, char** argv) try {
  fencepost::client::Driver driver({argv + 1, argv + argc});
  for (std::string line; std::getline(std::cin, line);) {
    std::istringstream words(line);
    std::cout << driver.answer({std::istream_iterator<std::string>(words), {}}) << '\n'
              << std::flush;
  }
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 2;
}
