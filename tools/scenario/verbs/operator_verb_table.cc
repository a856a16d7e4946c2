// The verbs of an operator; their coroutines are in operator_verbs.cc.
#include <array>

#include "tools/scenario/verbs/request_arguments.h"

namespace fencepost::scenario {

namespace {

namespace of_operator {

using protocol::ApiKey;
using enum ArgumentType;
using request_arguments::timeout;
using request_arguments::version;

constexpr ArgumentSpec the_partition{"partition", partition, "the partition", true};
constexpr ArgumentSpec config_topic{"topic", text, "the topic whose config it is"};
constexpr auto config_broker =
    ArgumentSpec{"broker", int32, "the broker whose config it is"}.by_default(
        "all brokers, unless there is a topic");

constexpr std::array list_transactions{
    ArgumentSpec{
        "state", choice, "only transactions in this state", false,
        "Empty|Ongoing|PrepareCommit|PrepareAbort|CompleteCommit|CompleteAbort|PrepareEpochFence"}
        .by_default("all"),
    ArgumentSpec{"producer_id", int64, "only those of this producer"}.by_default("all"),
    ArgumentSpec{"older_than", duration, "only those that began longer ago"}.by_default("all"),
    timeout, version};
constexpr std::array delete_topics{ArgumentSpec{"topics", topics, "what to delete", true}, timeout,
                                   version};
constexpr std::array create_partitions{ArgumentSpec{"topic", text, "the topic", true},
                                       ArgumentSpec{"partitions", int32, "the new total", true},
                                       timeout, version};
constexpr std::array delete_groups{ArgumentSpec{"group", text, "the group id", true}, timeout,
                                   version};
constexpr std::array alter_configs{
    ArgumentSpec{"set", settings, "the new values; null removes one", true}, config_topic,
    config_broker, timeout, version};
constexpr std::array describe_configs{ArgumentSpec{"key", text, "the name of the setting", true},
                                      config_topic, config_broker, timeout, version};
constexpr std::array update_features{
    ArgumentSpec{"feature", text, "its name, such as transaction.version", true},
    ArgumentSpec{"level", int16, "the new level", true},
    ArgumentSpec{"downgrade", boolean, "needed for a lower level"}.by_default("false"), timeout,
    version};
constexpr std::array elect_leaders{
    the_partition,
    ArgumentSpec{"kind", choice, "the election type", false, "preferred|unclean"}.by_default(
        "preferred"),
    timeout, version};
constexpr std::array alter_reassignments{
    the_partition,
    ArgumentSpec{"replicas", brokers, "the new replicas"}.by_default("cancels the reassignment"),
    timeout, version};
constexpr std::array list_reassignments{the_partition, timeout, version};

constexpr std::array listed_transactions{
    ReturnSpec{"transactions", Shape::map, "the state of each transactional id"}};
constexpr std::array described_config{ReturnSpec{"value", Shape::text, "as Kafka prints it"}};
constexpr std::array listed_reassignment{
    ReturnSpec{"replicas", Shape::list, "old and new ones; empty when none are moving"},
    ReturnSpec{"adding", Shape::list, "replicas that join"},
    ReturnSpec{"removing", Shape::list, "replicas that leave"}};

constexpr std::array verbs{
    VerbSpec{"list_transactions", VerbKind::wire, ApiKey::list_transactions,
             "asks every broker for its transactions", "state", list_transactions,
             listed_transactions},
    VerbSpec{"delete_topics",
             VerbKind::wire,
             ApiKey::delete_topics,
             "deletes topics",
             "topics",
             delete_topics,
             {}},
    VerbSpec{"create_partitions",
             VerbKind::wire,
             ApiKey::create_partitions,
             "adds partitions to a topic",
             "",
             create_partitions,
             {}},
    VerbSpec{"delete_groups",
             VerbKind::wire,
             ApiKey::delete_groups,
             "deletes an empty group with its offsets",
             "group",
             delete_groups,
             {}},
    VerbSpec{"alter_configs",
             VerbKind::wire,
             ApiKey::incremental_alter_configs,
             "changes settings with IncrementalAlterConfigs",
             "",
             alter_configs,
             {}},
    VerbSpec{"describe_configs", VerbKind::wire, ApiKey::describe_configs, "reads one setting", "",
             describe_configs, described_config},
    VerbSpec{"update_features",
             VerbKind::wire,
             ApiKey::update_features,
             "changes a feature level",
             "",
             update_features,
             {}},
    VerbSpec{"elect_leaders",
             VerbKind::wire,
             ApiKey::elect_leaders,
             "asks for a leader election",
             "partition",
             elect_leaders,
             {}},
    VerbSpec{"alter_partition_reassignments",
             VerbKind::wire,
             ApiKey::alter_partition_reassignments,
             "moves a partition to other brokers",
             "partition",
             alter_reassignments,
             {}},
    VerbSpec{"list_partition_reassignments", VerbKind::wire, ApiKey::list_partition_reassignments,
             "shows a reassignment in progress", "partition", list_reassignments,
             listed_reassignment},
};

}  // namespace of_operator

}  // namespace

std::span<const VerbSpec> operator_verbs() {
  return of_operator::verbs;
}

}  // namespace fencepost::scenario
