#include "tools/simulation/record_generator.h"

#include <algorithm>
#include <bit>
#include <string_view>

namespace fencepost::simulation {

namespace {

void append_json_item(std::string& text, std::uint64_t bits) {
  static constexpr std::string_view events[] = {"created", "paid", "shipped", "returned"};
  static constexpr std::string_view cities[] = {"Lagos", "Zürich", "São Paulo", "東京"};
  text += R"({"id":)";
  text += std::to_string(bits >> 40);
  text += R"(,"event":")";
  text += events[bits & 3];
  text += R"(","city":")";
  text += cities[(bits >> 2) & 3];
  text += R"(","cents":)";
  text += std::to_string((bits >> 4) & 0x3fff);
  text += '}';
}

}  // namespace

RecordGenerator::RecordGenerator(std::uint64_t seed, RecordGeneratorOptions options)
    : random_(seed, "records"), options_(options) {
  FENCEPOST_CHECK(options.key_count > 0);
}

DrawnRecord RecordGenerator::next() {
  DrawnRecord record;
  if (random_.below(32) != 0) record.key = key();
  if (random_.below(64) != 0) record.value = value();
  record.headers = headers();
  return record;
}

std::uint64_t RecordGenerator::key_index() {
  // Each range from one power of two to the next is equally likely. Integers, unlike pow(), give
  // the same result everywhere.
  const auto ranges = static_cast<std::uint64_t>(64 - std::countl_zero(options_.key_count));
  while (true) {
    const std::uint64_t first = std::uint64_t{1} << random_.below(ranges);
    const std::uint64_t index = first - 1 + random_.below(first);
    if (index < options_.key_count) return index;
  }
}

std::string RecordGenerator::key() {
  return "key-" + std::to_string(key_index());
}

std::size_t RecordGenerator::value_size() {
  const std::size_t limit = options_.value_bytes_max;
  if (random_.below(64) == 0) return 0;
  // Whatever the limit is, these values add less than 32 bytes to the mean.
  if (random_.below(32 + limit / 32) == 0) return limit - random_.below(limit / 50 + 1);
  std::size_t bound = 256;
  while (bound < limit && random_.below(3) == 0) bound *= 2;
  return random_.below(std::min(bound, limit) + 1);
}

std::string RecordGenerator::value() {
  const std::size_t size = value_size();
  return random_.below(4) == 0 ? binary(size) : json(size);
}

std::vector<protocol::RecordHeader> RecordGenerator::headers() {
  static constexpr const char* names[] = {"trace-id", "schema", "source", "retry"};
  if (random_.below(2) == 0) return {};
  std::vector<protocol::RecordHeader> drawn(1 + random_.below(4));
  for (protocol::RecordHeader& header : drawn) {
    header.key = names[random_.below(4)];
    if (random_.below(16) != 0) header.value = SharedBytes::copy_of(binary(random_.below(17)));
  }
  return drawn;
}

protocol::CompressionType RecordGenerator::codec() {
  return static_cast<protocol::CompressionType>(random_.below(5));
}

std::string RecordGenerator::json(std::size_t size) {
  constexpr std::string_view opening = R"({"items":[)";
  constexpr std::string_view middle = R"(],"note":")";
  constexpr std::string_view closing = R"("})";
  constexpr std::size_t item_bytes_max = 72;
  std::string text;
  text.reserve(size);
  if (size < opening.size() + middle.size() + closing.size()) {
    while (text.size() < size) text += static_cast<char>('1' + random_.below(9));
    return text;
  }
  text += opening;
  while (text.size() + item_bytes_max + middle.size() + closing.size() <= size) {
    if (text.back() == '}') text += ',';
    append_json_item(text, random_.next());
  }
  text += middle;
  static constexpr std::string_view words[] = {"leave ", "at ",   "the ",    "door ",
                                               "ring ",  "gift ", "before ", "noon "};
  while (text.size() + closing.size() < size)
    text += words[random_.below(8)].substr(0, size - closing.size() - text.size());
  text += closing;
  return text;
}

std::string RecordGenerator::binary(std::size_t size) {
  std::string bytes((size + 7) / 8 * 8, '\0');
  for (std::size_t at = 0; at < size; at += 8)
    store_big_endian(reinterpret_cast<std::uint8_t*>(&bytes[at]), random_.next());
  bytes.resize(size);
  return bytes;
}

protocol::NewRecord to_new_record(const DrawnRecord& record) {
  protocol::NewRecord converted;
  if (record.key) converted.key = SharedBytes::copy_of(*record.key);
  if (record.value) converted.value = SharedBytes::copy_of(*record.value);
  converted.headers = record.headers;
  return converted;
}

}  // namespace fencepost::simulation
