// What an operator does to a stopped deployment with Kafka's tools. Each call runs the world until
// it has taken effect, so the faults must be over.
#pragma once

#include <string>

#include "tools/simulation/workloads/processor/context.h"

namespace fencepost::simulation {

void delete_topic_by_hand(Context& context, const std::string& topic);
// As kafka-consumer-groups.sh --all-groups --reset-offsets --to-current, which drops the metadata.
void reset_offsets_by_hand(Context& context);
// As kafka-consumer-groups.sh --all-groups --delete. To a client, the offsets have expired.
void delete_groups_by_hand(Context& context);

}  // namespace fencepost::simulation
