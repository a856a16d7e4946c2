#include "tools/scenario/report/timeline/message_recorder.h"

#include <fmt/format.h>

#include "minibroker/base/internal_topics.h"
#include "minibroker/sim/world.h"
#include "protocol/frames.h"
#include "tools/scenario/traffic/wire_text.h"
#include "tools/scenario/view/broker_links.h"

namespace fencepost::scenario {

namespace {

using minibroker::sim::Delivery;
using protocol::ApiKey;

// Some requests never get a response, and connections come and go.
constexpr std::size_t remembered_requests_max = 4096;
constexpr std::size_t decoded_frame_bytes_max = 16384;
constexpr std::size_t message_text_max = 240;

std::string fate_name(Delivery delivery) {
  if (delivery == Delivery::delivered) return "";
  return delivery == Delivery::held ? "held" : "lost";
}

// The role in which a broker sends a request to another.
std::string sending_role(ApiKey key, const std::string& text) {
  const bool is_for_offsets = key == ApiKey::add_partitions_to_txn &&
                              text.find(minibroker::consumer_offsets_topic) != std::string::npos;
  return role_name(is_for_offsets ? protocol::BrokerRole::group_coordinator
                                  : traits_of(key).sender);
}

// A fetch that acknowledges records takes effect on arrival, however long it then waits.
bool carries_acknowledgements(ApiKey key, const SharedBytes& frame) {
  if (key != ApiKey::share_fetch) return false;
  for (const auto& it : minibroker::sim::summarize_request(frame).partitions)
    if (!it.acknowledged.empty()) return true;
  return false;
}

}  // namespace

const TopicNames& MessageRecorder::topic_names() {
  const minibroker::Controller& controller = cluster_.world().controller();
  if (std::exchange(names_version_, controller.version()) == controller.version()) return names_;
  for (const std::string& name : differences(named_topics_, controller.topics())) {
    if (const auto* topic = named_topics_.find(name)) names_.forget(topic->id);
    if (const auto* topic = controller.topics().find(name)) names_.learn(topic->id, name);
  }
  named_topics_ = controller.topics();
  return names_;
}

void MessageRecorder::on_request(const minibroker::sim::Message& message,
                                 const minibroker::sim::Party& from, Delivery delivery) {
  const SharedBytes frame = message.frame.flatten();
  protocol::Reader reader(frame);
  const std::optional<protocol::RequestHeader> header = protocol::read_request_header(reader);
  if (!header) return;
  const auto key = static_cast<ApiKey>(header->request_api_key);
  if (protocol::find_api(key) == nullptr) return;
  const bool is_from_broker = from.kind == minibroker::sim::Party::Kind::broker;
  const protocol::ApiTraits traits = traits_of(key);
  const bool is_replication = is_from_broker && traits.sender == protocol::BrokerRole::follower;
  // Followers of a dead leader retry without end.
  if (is_replication && delivery == Delivery::lost) return;
  if (pending_.size() >= remembered_requests_max) pending_.erase(pending_.begin());
  Pending& pending = pending_[{message.connection, message.correlation_id}];
  pending.key = key;
  pending.version = header->request_api_version;
  pending.is_routine = is_replication || traits.use == protocol::ApiUse::lookup ||
                       from.client_id == observer_client_id;
  TimelineEvent& event = pending.request;
  event = {TimelineEvent::Kind::request, std::string(to_string(key))};
  if (frame.size() > decoded_frame_bytes_max)
    event.text = fmt::format("{} bytes", frame.size());
  else if (!pending.is_routine)
    event.text =
        clipped(request_text(key, pending.version, frame.slice(reader.offset(), reader.remaining()),
                             topic_names()),
                message_text_max);
  event.lane = is_from_broker ? fmt::format("{}:{}", sending_role(key, event.text), from.broker_id)
                              : "client:" + clipped(from.client_id, message_text_max);
  event.to = fmt::format("{}:{}", role_for(key), message.to_broker);
  event.fate = fate_name(delivery);
  pending.is_shown |= !event.fate.empty() || (!pending.is_routine && !traits.is_polled()) ||
                      carries_acknowledgements(key, frame);
  if (pending.is_shown) sink_(event);
}

void MessageRecorder::describe_response(const Pending& pending,
                                        const minibroker::sim::Message& message,
                                        TimelineEvent& event) {
  if (message.kind == minibroker::sim::MessageKind::close) {
    event.text = event.error = "connection closed";
    return;
  }
  if (message.frame.size() > decoded_frame_bytes_max) {
    event.text = fmt::format("{} bytes", message.frame.size());
    return;
  }
  const SharedBytes frame = message.frame.flatten();
  protocol::Reader reader(frame);
  protocol::ResponseHeader header;
  const auto version =
      protocol::response_header_version(*protocol::find_api(pending.key), pending.version);
  if (!protocol::Codec<protocol::ResponseHeader>::decode(reader, version, header)) return;
  const ShownAnswer shown =
      shown_answer(pending.key, pending.version, frame.slice(reader.offset(), reader.remaining()),
                   topic_names());
  event.text = clipped(shown.text, message_text_max);
  if (shown.error != protocol::ErrorCode::none) event.error = to_string(shown.error);
}

void MessageRecorder::on_response(const minibroker::sim::Message& message, Delivery delivery) {
  const bool is_close = message.kind == minibroker::sim::MessageKind::close;
  // A close that answers no particular request ends the oldest one of its connection.
  const auto found = is_close && message.correlation_id == 0
                         ? pending_.lower_bound({message.connection, 0})
                         : pending_.find({message.connection, message.correlation_id});
  if (found == pending_.end() || found->first.first != message.connection) return;
  const Pending pending = found->second;
  if (delivery == Delivery::held)
    found->second.is_shown = true;
  else
    pending_.erase(found);
  const bool is_optional = !pending.is_shown && delivery == Delivery::delivered;
  if (is_optional && pending.is_routine) return;
  const TimelineEvent& request = pending.request;
  TimelineEvent event{TimelineEvent::Kind::response,
                      request.label,
                      "",
                      request.to,
                      request.lane,
                      fate_name(delivery)};
  describe_response(pending, message, event);
  if (is_optional) {
    if (polls_.size() >= remembered_requests_max) polls_.clear();
    const std::string poll = request.text + event.text;
    if (std::exchange(polls_[{message.connection, pending.key}], poll) == poll) return;
  }
  if (!pending.is_shown) sink_(request);
  sink_(std::move(event));
}

}  // namespace fencepost::scenario
