#include "tools/torture/input.h"

#include <algorithm>
#include <memory>

#include "client/producer/partitioner.h"
#include "client/producer/transactional_producer.h"
#include "protocol/base/digest.h"
#include "protocol/base/text.h"
#include "tools/simulation/record_generator.h"

namespace fencepost::tools {

namespace {

constexpr std::string_view payload_header_name = "payload";
constexpr std::string_view number_header_name = "event";

// The example services accept only numbers as values, so the generated value goes into a header.
protocol::NewRecord draw_event(const TortureInput& input, Random& random,
                               simulation::RecordGenerator& generator) {
  protocol::NewRecord record;
  if (input.is_under_quota) {
    record.key = SharedBytes::copy_of("k" + std::to_string(random.below(input.keys)));
  } else {
    record = to_new_record(generator.next());
    record.headers.push_back({std::string(payload_header_name), record.value});
  }
  record.value = SharedBytes::copy_of(std::to_string(1 + random.below(9)));
  return record;
}

std::string_view text_or_empty(const protocol::OptionalBytes& bytes) {
  return bytes.has_value() ? bytes->text() : std::string_view();
}

std::string_view last_header(const std::vector<protocol::RecordHeader>& headers,
                             std::string_view name) {
  std::string_view value;
  for (const protocol::RecordHeader& it : headers)
    if (it.key == name) value = text_or_empty(it.value);
  return value;
}

// A sound broker may replace the timestamp, and a proxy may add headers.
template <class Record>
std::uint64_t event_digest(const Record& record) {
  Digest digest;
  for (const std::string_view it : {text_or_empty(record.key), text_or_empty(record.value),
                                    last_header(record.headers, payload_header_name)}) {
    digest.add(static_cast<std::int64_t>(it.size()));
    digest.add(it);
  }
  return digest.value();
}

struct AwaitedBatch {
  std::shared_ptr<client::BatchReceipt> receipt;
  std::vector<SentEvent>* events;  // of its partition
  std::int64_t number_minus_index;
};

void send_event(client::ProducePipeline& pipeline, const TopicPartition& partition,
                protocol::NewRecord record, Instant now, SentInput& sent,
                std::vector<AwaitedBatch>& awaited) {
  std::vector<SentEvent>& events = sent.partitions[static_cast<std::size_t>(partition.partition)];
  const std::int64_t number = std::ssize(events);
  record.headers.push_back(
      {std::string(number_header_name), SharedBytes::copy_of(std::to_string(number))});
  events.push_back({.digest = event_digest(record), .sent_at = now});
  ++sent.unacknowledged;
  client::ProduceBatch* batch = pipeline.enqueue(partition, record);
  if (batch == nullptr || batch->receipt != nullptr) return;
  batch->receipt = std::make_shared<client::BatchReceipt>();
  awaited.push_back({batch->receipt, &events, number - batch->last_index()});
}

// Few or skewed keys would leave a partition without the events that show that it works.
std::int32_t partition_by_key(protocol::NewRecord& record, std::int32_t drawn,
                              const SentInput& sent, Instant now) {
  const auto count = static_cast<std::int32_t>(sent.partitions.size());
  const std::vector<SentEvent>& events = sent.partitions[static_cast<std::size_t>(drawn)];
  const bool is_idle = events.empty() || now - events.back().sent_at > std::chrono::seconds(2);
  for (int i = 0;; ++i) {
    const std::int32_t partition = client::partition_of_key(text_or_empty(record.key), count);
    if (!is_idle || partition == drawn) return partition;
    record.key = SharedBytes::copy_of("idle" + std::to_string(i));
  }
}

Error input_refusal(const client::ProducerOutcome& outcome, const TortureInput& input) {
  using enum protocol::ErrorCode;
  Error error = client::error_of(outcome);
  if (outcome.error_code == cluster_authorization_failed)
    error.text +=
        "; an idempotent producer needs the ACL WRITE on Topic, and before Kafka 2.8 "
        "IDEMPOTENT_WRITE on Cluster";
  else if (!input.codec && client::cause_of(outcome.error_code) == client::Cause::invalid)
    error.text += "; if the cluster allows only one codec, name it with -X compression.type";
  return error;
}

// `flush` has the events of this flush that no receipt has accounted for yet.
void take_receipt(const AwaitedBatch& batch, FailedWrite& flush, SentInput& sent) {
  for (const auto& [first_index, part] : batch.receipt->parts) {
    flush.events -= part.record_count;
    if (part.failure != nullptr) {
      sent.failures.push_back({flush.sent_at, flush.failed_at, part.failure->error_code,
                               part.record_count, part.failure->text});
      continue;
    }
    sent.acknowledged += part.record_count;
    sent.unacknowledged -= part.record_count;
    for (std::int64_t i = 0; i < part.record_count; ++i) {
      SentEvent& event =
          batch.events->at(static_cast<std::size_t>(batch.number_minus_index + first_index + i));
      event.is_acknowledged = true;
      event.offset = part.base_offset < 0 ? -1 : part.base_offset + i;
    }
  }
}

}  // namespace

client::Task<SentInput> produce_events(client::ClusterClient& cluster,
                                       asio::any_io_executor executor, TortureTopics topics,
                                       TortureInput input, InputStop should_stop) {
  constexpr int rounds_per_second = 50;
  std::vector<std::unique_ptr<client::TransactionalProducer>> producers;  // by codec
  for (int id = 0; protocol::compression_of(id); ++id) {
    client::TransactionalProducerOptions options;
    options.pipeline.compression = static_cast<protocol::CompressionType>(id);
    options.pipeline.compression_level = input.compression_level;
    producers.push_back(
        std::make_unique<client::TransactionalProducer>(executor, cluster, options));
  }
  Random random(input.seed, "events");
  simulation::RecordGenerator generator(input.seed, {.key_count = input.keys});
  SentInput sent;
  sent.partitions.resize(static_cast<std::size_t>(topics.partitions));
  do {
    client::TransactionalProducer& producer =
        *producers[static_cast<std::size_t>(input.codec.value_or(generator.codec()))];
    std::vector<AwaitedBatch> awaited;
    const Instant now = cluster.clock().now();
    const int count = std::max(input.events_per_second / rounds_per_second, 1);
    for (int i = 0; i < count; ++i) {
      const auto drawn = static_cast<std::int32_t>(random.below(sent.partitions.size()));
      protocol::NewRecord record = draw_event(input, random, generator);
      const std::int32_t partition = partition_by_key(record, drawn, sent, now);
      send_event(producer.pipeline(), {topics.input, partition}, std::move(record), now, sent,
                 awaited);
    }
    const client::ProducerOutcome outcome = co_await producer.flush();
    if (outcome.verdict == client::Verdict::refused) co_return input_refusal(outcome, input);
    FailedWrite flush{now, cluster.clock().now(), outcome.error_code, count, outcome.text};
    for (const AwaitedBatch& it : awaited) take_receipt(it, flush, sent);
    if (flush.events > 0) sent.failures.push_back(std::move(flush));
    co_await cluster.clock().sleep_until(cluster.clock().now() +
                                         milliseconds(1000 / rounds_per_second));
  } while (!should_stop(sent));
  co_return sent;
}

SeenEvent seen_event(const protocol::Record& record) {
  return {record.offset,
          std::string(text_or_empty(record.key)),
          std::string(text_or_empty(record.value)),
          record.leader_epoch,
          record.timestamp,
          parse_number<std::int64_t>(last_header(record.headers, number_header_name)).value_or(-1),
          event_digest(record)};
}

}  // namespace fencepost::tools
