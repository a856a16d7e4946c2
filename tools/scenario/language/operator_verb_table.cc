// The verbs of an operator; their coroutines are in operator_verbs.cc.
#include <array>

#include "tools/scenario/language/request_arguments.h"
#include "tools/scenario/language/verb_traits_table.h"

namespace fencepost::scenario {

namespace {

namespace of_operator {

using protocol::ApiKey;
using enum ArgumentType;
using request_arguments::timeout;
using request_arguments::version;

constexpr ArgumentSpec the_partition{"partition", partition, "the partition", true};
constexpr ArgumentSpec config_topic{"topic", text, "the topic that has the setting"};
constexpr auto config_broker =
    ArgumentSpec{"broker", int32, "the broker that has the setting"}.by_default(
        "all brokers, unless there is a topic");

constexpr std::array list_transactions{
    ArgumentSpec{
        "state", choice, "only transactions in this state", false,
        "Empty|Ongoing|PrepareCommit|PrepareAbort|CompleteCommit|CompleteAbort|PrepareEpochFence"}
        .by_default("all"),
    ArgumentSpec{"producer_id", int64, "only transactions of this producer id"}.by_default("all"),
    ArgumentSpec{"older_than", duration,
                 "only transactions that have been open for longer than this"}
        .by_default("all"),
    timeout, version};
constexpr std::array delete_topics{ArgumentSpec{"topics", topics, "the topics to delete", true},
                                   timeout, version};
constexpr std::array create_partitions{
    ArgumentSpec{"topic", text, "the topic", true},
    ArgumentSpec{"partitions", int32, "the new total number of partitions", true}, timeout,
    version};
constexpr std::array delete_groups{ArgumentSpec{"group", text, "the group id", true}, timeout,
                                   version};
constexpr std::array alter_configs{
    ArgumentSpec{"set", settings, "the new values; null removes one", true}, config_topic,
    config_broker, timeout, version};
constexpr std::array describe_configs{ArgumentSpec{"key", text, "the name of the setting", true},
                                      config_topic, config_broker, timeout, version};
constexpr std::array update_features{
    ArgumentSpec{"feature", text, "the name of the feature, such as transaction.version", true},
    ArgumentSpec{"level", int16, "the new feature level", true},
    ArgumentSpec{"downgrade", boolean, "must be true to lower the level"}.by_default("false"),
    timeout, version};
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
constexpr std::array any_request{
    ArgumentSpec{"api", text, "Kafka's name of the API, such as OffsetForLeaderEpoch", true},
    ArgumentSpec{"fields", fields, "the request's fields, which `fencepost api NAME` lists"}
        .by_default("the default of each field"),
    ArgumentSpec{"broker", int32, "the broker to send it to"}.by_default(
        "the leader or coordinator"),
    ArgumentSpec{"version", int16, "the exact API version"}.by_default(
        "the newest that has these fields"),
    timeout};

constexpr std::array listed_transactions{
    ReturnSpec{"transactions", Shape::map, "the state of each transactional id"}};
constexpr std::array described_config{
    ReturnSpec{"value", Shape::text, "the value, as Kafka prints it"}};
constexpr std::array listed_reassignment{
    ReturnSpec{"replicas", Shape::list,
               "the old and the new replicas; empty if no reassignment is in progress"},
    ReturnSpec{"adding", Shape::list, "the replicas being added"},
    ReturnSpec{"removing", Shape::list, "the replicas being removed"}};

constexpr std::array verbs{
    VerbSpec{traits_of(Verb::list_transactions), VerbKind::wire, ApiKey::list_transactions,
             "lists the transactions of all brokers", "state", list_transactions,
             listed_transactions},
    VerbSpec{traits_of(Verb::delete_topics),
             VerbKind::wire,
             ApiKey::delete_topics,
             "deletes topics",
             "topics",
             delete_topics,
             {}},
    VerbSpec{traits_of(Verb::create_partitions),
             VerbKind::wire,
             ApiKey::create_partitions,
             "adds partitions to a topic",
             "",
             create_partitions,
             {}},
    VerbSpec{traits_of(Verb::delete_groups),
             VerbKind::wire,
             ApiKey::delete_groups,
             "deletes an empty group with its offsets",
             "group",
             delete_groups,
             {}},
    VerbSpec{traits_of(Verb::alter_configs),
             VerbKind::wire,
             ApiKey::incremental_alter_configs,
             "changes settings with IncrementalAlterConfigs",
             "",
             alter_configs,
             {}},
    VerbSpec{traits_of(Verb::describe_configs), VerbKind::wire, ApiKey::describe_configs,
             "reads one setting", "", describe_configs, described_config},
    VerbSpec{traits_of(Verb::update_features),
             VerbKind::wire,
             ApiKey::update_features,
             "changes a feature level",
             "",
             update_features,
             {}},
    VerbSpec{traits_of(Verb::elect_leaders),
             VerbKind::wire,
             ApiKey::elect_leaders,
             "triggers a leader election",
             "partition",
             elect_leaders,
             {}},
    VerbSpec{traits_of(Verb::alter_partition_reassignments),
             VerbKind::wire,
             ApiKey::alter_partition_reassignments,
             "moves a partition to other brokers",
             "partition",
             alter_reassignments,
             {}},
    VerbSpec{traits_of(Verb::list_partition_reassignments), VerbKind::wire,
             ApiKey::list_partition_reassignments, "shows a reassignment in progress", "partition",
             list_reassignments, listed_reassignment},
    VerbSpec{traits_of(Verb::request),
             VerbKind::wire,
             {},
             "sends [any request](REQUESTS.md); its results are the fields of the response",
             "api",
             any_request,
             {}},
};

}  // namespace of_operator

}  // namespace

std::span<const VerbSpec> operator_verbs() {
  return of_operator::verbs;
}

}  // namespace fencepost::scenario
