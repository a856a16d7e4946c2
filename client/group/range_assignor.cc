// Pure functions over members, partition counts and bytes.
#include "client/group/range_assignor.h"

#include <algorithm>
#include <tuple>

#include <set>
#include "protocol/base/check.h"
#include "protocol/base/digest.h"
#include "protocol/codec.h"
#include "protocol/records/consumer_protocol.h"

namespace fencepost::client {

namespace {

using protocol::ConsumerProtocolAssignment;
using protocol::ConsumerProtocolSubscription;

constexpr int consumer_protocol_version = 3;
constexpr std::string_view rejoin_user_data = "fencepost.rejoin";
constexpr std::string_view basis_prefix = "fencepost.basis.";

template <class Message>
SharedBytes encode(const Message& message) {
  protocol::Writer writer;
  writer.int16(consumer_protocol_version);
  const Result<void> written =
      protocol::Codec<Message>::encode(writer, message, consumer_protocol_version);
  CHECK(written.ok());
  return writer.finish().flatten();
}

// Versions above ours are read as ours: later ones only add fields at the end.
template <class Message>
Result<Message> decode(const SharedBytes& bytes) {
  protocol::Reader reader(bytes);
  const int version = std::min<int>(reader.int16(), consumer_protocol_version);
  Message message;
  if (!reader.failed() && version < 0) reader.fail("version " + std::to_string(version));
  if (reader.failed() || !protocol::Codec<Message>::decode(reader, version, message))
    return reader.error();
  return message;
}

template <class Topics>
void append_by_topic(const std::vector<TopicPartition>& partitions, Topics* topics) {
  for (const TopicPartition& it : partitions) {
    if (topics->empty() || topics->back().topic != it.topic)
      topics->emplace_back().topic = it.topic;
    topics->back().partitions.push_back(it.partition);
  }
}

// Members with an instance id come first, by it; the others by their member id.
auto rank(const Subscriber& member) {
  return std::tuple(!member.group_instance_id.has_value(),
                    member.group_instance_id.value_or(std::string()), member.member_id);
}

}  // namespace

std::map<std::string, std::vector<TopicPartition>> assign_ranges(
    std::vector<Subscriber> subscribers, const std::map<std::string, int>& partition_counts) {
  std::sort(subscribers.begin(), subscribers.end(),
            [](const auto& a, const auto& b) { return rank(a) < rank(b); });
  std::map<std::string, std::vector<TopicPartition>> assignment;
  for (const Subscriber& member : subscribers) assignment[member.member_id];
  for (const auto& [topic, partition_count] : partition_counts) {
    std::vector<const Subscriber*> members;
    for (const Subscriber& member : subscribers)
      if (std::find(member.topics.begin(), member.topics.end(), topic) != member.topics.end())
        members.push_back(&member);
    if (members.empty()) continue;
    const int member_count = static_cast<int>(members.size());
    int next = 0;
    for (int i = 0; i < member_count; ++i) {
      const int share =
          partition_count / member_count + (i < partition_count % member_count ? 1 : 0);
      std::vector<TopicPartition>& own =
          assignment[members[static_cast<std::size_t>(i)]->member_id];
      for (int end = next + share; next < end; ++next) own.push_back(TopicPartition{topic, next});
    }
  }
  return assignment;
}

std::map<std::string, std::vector<TopicPartition>> assign_round_robin(
    std::vector<Subscriber> subscribers, const std::map<std::string, int>& partition_counts) {
  std::ranges::sort(subscribers, {}, rank);
  std::map<std::string, std::vector<TopicPartition>> assignment;
  std::map<std::string, std::set<std::size_t>> readers;  // by topic
  for (std::size_t i = 0; i < subscribers.size(); ++i) {
    assignment[subscribers[i].member_id];
    for (const std::string& topic : subscribers[i].topics) readers[topic].insert(i);
  }
  std::size_t next = 0;
  for (const auto& [topic, count] : partition_counts) {
    const std::set<std::size_t>& members = readers[topic];
    for (int partition = 0; partition < count && !members.empty(); ++partition) {
      next = *members.lower_bound(next > *members.rbegin() ? 0 : next);
      assignment[subscribers[next++].member_id].push_back({topic, partition});
    }
  }
  return assignment;
}

SharedBytes encode_subscription(const std::vector<std::string>& topics,
                                const std::vector<TopicPartition>& owned, std::int32_t generation) {
  ConsumerProtocolSubscription subscription;
  subscription.topics = topics;
  append_by_topic(owned, &subscription.owned_partitions);
  subscription.generation_id = generation;
  // Java 2.8 to 3.3 reads the generation from here. Without it, such a leader ignores what the
  // member owns and reassigns it at once.
  if (generation >= 0) {
    protocol::Writer user_data;
    user_data.int32(generation);
    subscription.user_data = user_data.finish().flatten();
  }
  return encode(subscription);
}

Result<Subscriber> decode_subscription(const SharedBytes& bytes) {
  Result<ConsumerProtocolSubscription> subscription = decode<ConsumerProtocolSubscription>(bytes);
  if (!subscription) return subscription.error();
  Subscriber subscriber;
  subscriber.topics = std::move(subscription->topics);
  for (const auto& topic : subscription->owned_partitions)
    for (const std::int32_t partition : topic.partitions)
      subscriber.owned.push_back(TopicPartition{topic.topic, partition});
  subscriber.generation = subscription->generation_id;
  // Before version 2, sticky assignors put the generation at the end of the user data.
  const auto& user_data = subscription->user_data;
  if (subscriber.generation < 0 && user_data && user_data->size() >= sizeof(std::int32_t))
    subscriber.generation = load_big_endian<std::int32_t>(user_data->view().last<4>().data());
  return subscriber;
}

SharedBytes encode_assignment(const std::vector<TopicPartition>& partitions, bool asks_to_rejoin,
                              const std::string& basis) {
  ConsumerProtocolAssignment assignment;
  if (!basis.empty()) assignment.user_data = SharedBytes::copy_of(basis);
  if (asks_to_rejoin) assignment.user_data = SharedBytes::copy_of(rejoin_user_data);
  append_by_topic(partitions, &assignment.assigned_partitions);
  return encode(assignment);
}

// The user data continues with the moving partitions.
SharedBytes encode_handover(std::vector<TopicPartition> staying,
                            std::vector<TopicPartition> moving) {
  staying.insert(staying.end(), moving.begin(), moving.end());
  std::ranges::sort(staying);
  std::ranges::sort(moving);
  ConsumerProtocolAssignment assignment;
  assignment.user_data =
      SharedBytes::copy_of(std::string(rejoin_user_data).append(encode_assignment(moving).text()));
  append_by_topic(staying, &assignment.assigned_partitions);
  return encode(assignment);
}

std::vector<TopicPartition> moving_in(const SharedBytes& assignment) {
  if (!assignment_asks_to_rejoin(assignment)) return {};
  const SharedBytes data = *decode<ConsumerProtocolAssignment>(assignment)->user_data;
  Result<std::vector<TopicPartition>> moving =
      decode_assignment(data.slice(rejoin_user_data.size(), data.size() - rejoin_user_data.size()));
  return moving ? std::move(*moving) : std::vector<TopicPartition>();
}

bool assignment_asks_to_rejoin(const SharedBytes& bytes) {
  const Result<ConsumerProtocolAssignment> assignment = decode<ConsumerProtocolAssignment>(bytes);
  return assignment && assignment->user_data &&
         assignment->user_data->text().starts_with(rejoin_user_data);
}

std::string basis_of(std::vector<std::string> topics,
                     const std::map<std::string, int>& partition_counts) {
  std::ranges::sort(topics);
  Digest digest;
  for (const std::string& topic : topics) {
    digest.add(topic);
    digest.add(partition_counts.at(topic));
  }
  return std::string(basis_prefix) + std::to_string(digest.value());
}

std::string basis_in(const SharedBytes& assignment) {
  const Result<ConsumerProtocolAssignment> decoded = decode<ConsumerProtocolAssignment>(assignment);
  const std::string_view data = decoded && decoded->user_data ? decoded->user_data->text() : "";
  return std::string(data.starts_with(basis_prefix) ? data : "");
}

Result<std::vector<TopicPartition>> decode_assignment(const SharedBytes& bytes) {
  std::vector<TopicPartition> partitions;
  if (bytes.empty()) return partitions;
  Result<ConsumerProtocolAssignment> assignment = decode<ConsumerProtocolAssignment>(bytes);
  if (!assignment) return assignment.error();
  for (const auto& topic : assignment->assigned_partitions)
    for (const std::int32_t partition : topic.partitions)
      partitions.push_back(TopicPartition{topic.topic, partition});
  return partitions;
}

}  // namespace fencepost::client
