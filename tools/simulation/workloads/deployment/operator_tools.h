// What an operator does to a stopped deployment with Kafka's tools. Each call runs the world until
// it has taken effect, so the faults must be over.
#pragma once

#include <string>

#include "client/admin/new_topic.h"
#include "tools/simulation/workloads/processor/context.h"

namespace fencepost::simulation {

void create_topic_by_hand(Context& context, const client::NewTopic& topic);
void grow_topic_by_hand(Context& context, const std::string& topic, int partitions);
void produce_by_hand(Context& context, const TopicPartition& partition,
                     const std::vector<protocol::NewRecord>& records);
// As a transactional producer that crashes after its first record.
void leave_transaction_open(Context& context, const TopicPartition& partition);
void delete_records_by_hand(Context& context, const TopicPartition& partition, std::int64_t end);
void set_offset_by_hand(Context& context, const std::string& group, const TopicPartition& partition,
                        std::int64_t offset);
void delete_topic_by_hand(Context& context, const std::string& topic);
// As kafka-consumer-groups.sh --all-groups --reset-offsets --to-current, which drops the metadata.
void reset_offsets_by_hand(Context& context);
// As kafka-consumer-groups.sh --all-groups --delete. To a client, the offsets have expired.
void delete_groups_by_hand(Context& context);

}  // namespace fencepost::simulation
