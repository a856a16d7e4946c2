// Writes and verifies generated records with the blocking client, for tests/long/batches and the
// benchmarks. All modes draw the same records from a seed, and use partition 0.
// usage: records MODE SEED COUNT ARGUMENT...
//   print KEY_END VALUE_END   keys and values with these delimiters, for kcat
//   fill BOOTSTRAP TOPIC      full batches, whose codec changes; prints the bytes of all values
//   verify-fill BOOTSTRAP TOPIC   compares the keys and values
//   sweep BOOTSTRAP TOPIC CODEC   batches of all small sizes, and then of random sizes
//   verify-sweep BOOTSTRAP TOPIC  compares the headers too
#include <iostream>
#include <stdexcept>

#include "client/consumer.h"
#include "client/producer.h"
#include "tools/simulation/record_generator.h"

namespace fencepost {

namespace {

using simulation::DrawnRecord;
using simulation::RecordGenerator;

// The other clients flush after a record whose last header has this name.
constexpr const char* flush_header_name = "flush";
constexpr std::size_t swept_sizes = 1'100;

void must(const client::Status& status) {
  if (!status) throw std::runtime_error(status.text);
}

DrawnRecord swept_record(RecordGenerator& generator, std::size_t index) {
  constexpr std::size_t largest = simulation::RecordGeneratorOptions().value_bytes_max;
  DrawnRecord record = generator.next();
  if (index < swept_sizes) record = {.value = generator.json(index)};
  if (index == swept_sizes) record.value = generator.json(largest);
  if (index == swept_sizes + 1) record.value = generator.binary(largest);
  // Every other run of 1,000 records is one batch, which spans several blocks of its codec.
  if (index < swept_sizes + 2 || (index / 1'000 % 2 == 0 && generator.key_index() == 0))
    record.headers.push_back({flush_header_name, std::nullopt});
  return record;
}

client::Producer make_producer(const std::string& bootstrap, std::string_view codec) {
  return client::Producer({{"bootstrap.servers=" + bootstrap, "linger.ms=100",
                            "compression.type=" + std::string(codec)}});
}

void send(client::Producer& producer, const std::string& topic, const DrawnRecord& record) {
  std::vector<client::Header> headers;
  headers.reserve(record.headers.size());
  for (const protocol::RecordHeader& it : record.headers)
    headers.push_back({it.key, it.value ? it.value->text() : client::NullableBytes()});
  producer.send({topic, record.key, record.value, headers, 0});
  if (!headers.empty() && headers.back().key == flush_header_name) must(producer.flush());
}

bool is_same_header(const client::Header& read, const protocol::RecordHeader& drawn) {
  return read.key == drawn.key && (drawn.value ? read.value == drawn.value->text() : !read.value);
}

struct Records {
  RecordGenerator generator;
  std::size_t count;

  void print(const std::string& key_end, const std::string& value_end) {
    for (std::size_t i = 0; i < count; ++i) {
      const DrawnRecord record = generator.next();
      std::cout << record.key.value_or("") << key_end << record.value.value_or("") << value_end;
    }
  }

  void fill(const std::string& bootstrap, const std::string& topic) {
    std::size_t value_bytes = 0;
    for (std::size_t codec = 0, sent = 0; codec < 5; ++codec) {
      client::Producer producer =
          make_producer(bootstrap, to_string(static_cast<protocol::CompressionType>(codec)));
      for (; sent < count * (codec + 1) / 5; ++sent) {
        const DrawnRecord record = generator.next();
        value_bytes += record.value ? record.value->size() : 0;
        send(producer, topic, record);
      }
      must(producer.flush());
    }
    std::cout << value_bytes << '\n';
  }

  void sweep(const std::string& bootstrap, const std::string& topic, const std::string& codec) {
    client::Producer producer = make_producer(bootstrap, codec);
    for (std::size_t i = 0; i < count; ++i) send(producer, topic, swept_record(generator, i));
    must(producer.flush());
  }

  void verify(const std::string& bootstrap, const std::string& topic, bool is_sweep) {
    client::Consumer consumer({{"bootstrap.servers=" + bootstrap, "auto.offset.reset=earliest"}});
    must(consumer.assign({{topic, 0}}));
    client::Batch batch;
    // The last poll looks for surplus records.
    for (std::size_t seen = 0; seen < count || !batch.empty();) {
      must(consumer.poll(batch, std::chrono::milliseconds(seen < count ? 30'000 : 100)));
      if (batch.empty() && seen < count)
        throw std::runtime_error(topic + " ends after " + std::to_string(seen) + " records");
      for (const client::ConsumedRecord& it : batch) {
        const DrawnRecord drawn = is_sweep ? swept_record(generator, seen) : generator.next();
        if (++seen > count || it.key != drawn.key || it.value != drawn.value ||
            (is_sweep && !std::ranges::equal(it.headers, drawn.headers, is_same_header)))
          throw std::runtime_error(topic + " differs at offset " + std::to_string(it.offset));
      }
    }
  }
};

}  // namespace

}  // namespace fencepost

int main(int argc, char** argv) try {
  if (argc < 6) throw std::invalid_argument("usage: records MODE SEED COUNT ARGUMENT...");
  const std::string mode = argv[1];
  fencepost::Records records{fencepost::RecordGenerator(std::stoull(argv[2])), std::stoul(argv[3])};
  if (mode == "print")
    records.print(argv[4], argv[5]);
  else if (mode == "fill")
    records.fill(argv[4], argv[5]);
  else if (mode == "sweep" && argc == 7)
    records.sweep(argv[4], argv[5], argv[6]);
  else if (mode == "verify-fill" || mode == "verify-sweep")
    records.verify(argv[4], argv[5], mode == "verify-sweep");
  else
    throw std::invalid_argument("unknown mode or wrong arguments: " + mode);
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
