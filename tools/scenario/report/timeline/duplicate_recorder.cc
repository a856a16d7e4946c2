#include "tools/scenario/report/timeline/duplicate_recorder.h"

#include <fmt/format.h>

#include "minibroker/sim/world.h"
#include "protocol/frames.h"
#include "protocol/messages/produce.h"
#include "protocol/records/record_batch.h"

namespace fencepost::scenario {

namespace {

// A request whose connection closes never gets a response.
constexpr std::size_t unanswered_produces_max = 4096;

std::string produced_topic_name(const minibroker::Cluster& cluster,
                                const protocol::ProduceRequest::TopicProduceData& data) {
  if (!data.name.empty()) return data.name;
  const minibroker::TopicImage* topic = cluster.world().controller().find_topic(data.topic_id);
  return topic == nullptr ? "" : topic->name;
}

}  // namespace

void DuplicateRecorder::on_request(const minibroker::sim::Message& message) {
  const SharedBytes frame = message.frame.flatten();
  protocol::Reader reader(frame);
  const std::optional<protocol::RequestHeader> header = protocol::read_request_header(reader);
  if (!header || header->request_api_key != static_cast<int>(protocol::ApiKey::produce)) return;
  SentRequest sent{message.to_broker, header->request_api_version};
  protocol::ProduceRequest request;
  if (!protocol::Codec<protocol::ProduceRequest>::decode(reader, sent.version, request)) return;
  const auto& replicas = cluster_.world().replicas(sent.broker_id).all();
  for (const auto& topic : request.topic_data) {
    const std::string name = produced_topic_name(cluster_, topic);
    for (const auto& data : topic.partition_data) {
      const auto replica = replicas.find({name, data.index});
      if (replica == replicas.end() || !data.records) continue;
      const auto batches = protocol::open_batches(data.records->bytes);
      if (!batches || batches->empty() || !batches->front().header().has_producer_id()) continue;
      const protocol::RecordBatchHeader& batch = batches->front().header();
      sent.batches.push_back({replica->first, topic.topic_id, batch.producer_id,
                              batch.base_sequence, replica->second.log.log_end_offset()});
    }
  }
  if (sent.batches.empty()) return;
  if (unanswered_.size() >= unanswered_produces_max) unanswered_.erase(unanswered_.begin());
  unanswered_[{message.connection, message.correlation_id}] = std::move(sent);
}

std::vector<TimelineEvent> DuplicateRecorder::on_response(const minibroker::sim::Message& message) {
  const auto entry = unanswered_.extract({message.connection, message.correlation_id});
  if (!entry || message.kind == minibroker::sim::MessageKind::close) return {};
  const SentRequest& sent = entry.mapped();
  const Result<SharedBytes> body = protocol::skip_response_header(
      message.frame.flatten(), protocol::ApiKey::produce, sent.version);
  if (!body) return {};
  const auto response = protocol::Codec<protocol::ProduceResponse>::decode(*body, sent.version);
  if (!response) return {};
  std::vector<TimelineEvent> notices;
  for (const auto& topic : response->responses) {
    for (const auto& it : topic.partition_responses) {
      const auto batch = std::ranges::find_if(sent.batches, [&](const SentBatch& one) {
        return one.partition.partition == it.index &&
               (topic.name.empty() ? one.topic_id == topic.topic_id
                                   : one.partition.topic == topic.name);
      });
      if (batch == sent.batches.end() || it.error_code != protocol::ErrorCode::none) continue;
      if (it.base_offset < 0 || it.base_offset >= batch->log_end_offset) continue;
      notices.push_back(
          {.label = "Duplicate: not appended",
           .text = fmt::format("The leader of {} recognises a duplicate: it has sequence {} of "
                               "producer id {} at offset {}, and appends nothing.",
                               to_string(batch->partition), batch->base_sequence,
                               batch->producer_id, it.base_offset),
           .lane = fmt::format("leader:{}", sent.broker_id)});
    }
  }
  return notices;
}

}  // namespace fencepost::scenario
