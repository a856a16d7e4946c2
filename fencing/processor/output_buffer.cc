#include "fencing/processor/output_buffer.h"

#include <algorithm>

#include "client/producer/partitioner.h"
#include "protocol/base/terminal_text.h"

namespace fencepost::fencing {

std::size_t OutputBuffer::add(const OutputRecord& record) {
  Item& item = items_.emplace_back();
  item.topic = static_cast<std::size_t>(std::ranges::find(topics_, record.topic) - topics_.begin());
  item.adds_topic = item.topic == topics_.size();
  if (item.adds_topic) topics_.emplace_back(record.topic);
  item.partition = record.partition;
  item.record.timestamp = record.timestamp;
  const auto copy = [this, &item](std::string_view text) {
    item.bytes += text.size();
    return arena_.copy(text);
  };
  if (record.key) item.record.key = copy(*record.key);
  if (record.value) item.record.value = copy(*record.value);
  for (const protocol::RecordHeader& header : record.headers) {
    item.bytes += header.key.size();
    item.record.headers.push_back(
        {header.key, header.value ? std::optional(copy(header.value->text())) : std::nullopt});
  }
  bytes_ += item.bytes;
  return item.bytes;
}

void OutputBuffer::truncate(std::size_t count) {
  for (; items_.size() > count; items_.pop_back()) {
    bytes_ -= items_.back().bytes;
    if (items_.back().adds_topic) topics_.pop_back();
  }
}

std::vector<std::int32_t> OutputBuffer::partitions_needed() const {
  std::vector<std::int32_t> counts(topics_.size(), 1);
  for (const Item& item : items_)
    if (item.partition && *item.partition >= counts[item.topic])
      counts[item.topic] = std::min(*item.partition, INT32_MAX - 1) + 1;
  return counts;
}

Result<OutputRecords> OutputBuffer::route(const std::vector<std::int32_t>& partition_counts,
                                          std::int32_t input_partition) const {
  std::map<std::pair<std::size_t, std::int32_t>, std::vector<protocol::NewRecord>> routed;
  for (const Item& item : items_) {
    const std::int32_t count = partition_counts[item.topic];
    std::int32_t partition = input_partition % count;
    if (item.partition)
      partition = *item.partition;
    else if (item.record.key)
      partition = client::partition_of_key(item.record.key->text(), count);
    if (partition < 0 || partition >= count)
      return Error{ErrorKind::refused, "a record was emitted to partition " +
                                           std::to_string(partition) + " of topic " +
                                           escape_controls(topics_[item.topic]) + ", which has " +
                                           std::to_string(count)};
    routed[{item.topic, partition}].push_back(item.record);
  }
  OutputRecords output;
  for (auto& [place, records] : routed)
    output[{topics_[place.first], place.second}] = std::move(records);
  return output;
}

}  // namespace fencepost::fencing
