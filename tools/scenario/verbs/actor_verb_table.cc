// The verbs of actors. A new one is one row here, its arguments, and its coroutine in one of the
// files *_verbs.cc.
#include "tools/scenario/verbs/verbs.h"

#include <array>
#include <vector>

#include "tools/scenario/verbs/reader_mistakes.h"
#include "tools/scenario/verbs/request_arguments.h"

namespace fencepost::scenario {

namespace {

using protocol::ApiKey;
using enum ArgumentType;
using request_arguments::timeout;
using request_arguments::version;

constexpr std::string_view isolation_levels = "read_uncommitted|read_committed";
constexpr std::string_view results = "commit|abort";

constexpr auto transactional_id =
    ArgumentSpec{"transactional_id", nullable_text, "the transactional id"}.by_default(
        "remembered");
constexpr auto producer_id =
    ArgumentSpec{"producer_id", int64, "the producer id to send"}.by_default("remembered");
constexpr auto producer_epoch =
    ArgumentSpec{"producer_epoch", int16, "the producer epoch to send"}.by_default("remembered");
constexpr auto group = ArgumentSpec{"group", text, "the group id"}.by_default("remembered");
constexpr auto member_id =
    ArgumentSpec{"member_id", text, "the member id to send"}.by_default("remembered");
constexpr auto generation =
    ArgumentSpec{"generation", int32, "the generation to send"}.by_default("remembered");
constexpr auto instance_id =
    ArgumentSpec{"group_instance_id", nullable_text, "of a static member"}.by_default("remembered");
constexpr auto session_timeout =
    ArgumentSpec{"session_timeout", duration, "the group session timeout"}.by_default("45s");
constexpr auto rebalance_timeout =
    ArgumentSpec{"rebalance_timeout", duration, "how long a rebalance waits for this member"}
        .by_default("60s");
constexpr auto assignor =
    ArgumentSpec{"assignor", choice, "the partition assignor", false, "range|cooperative_sticky"}
        .by_default("range");
constexpr ArgumentSpec owned{"owned", partitions,
                             "what it says that it owns, for cooperative_sticky"};
constexpr auto isolation =
    ArgumentSpec{"isolation", choice, "what is visible", false, isolation_levels}.by_default(
        "read_uncommitted");
constexpr auto acks = ArgumentSpec{"acks", int16, "-1, 0 or 1"}.by_default("-1");

constexpr std::array init_producer_id_arguments{
    ArgumentSpec{"transactional_id", nullable_text, "null: idempotent only", true},
    ArgumentSpec{"transaction_timeout", duration, "after which the coordinator aborts"}.by_default(
        "60s"),
    ArgumentSpec{"producer_id", int64, "to keep (KIP-360)"}.by_default("-1"),
    ArgumentSpec{"producer_epoch", int16, "to keep (KIP-360)"}.by_default("-1"),
    ArgumentSpec{"enable_2pc", boolean, "transactions never time out (KIP-939)"}.by_default(
        "false"),
    ArgumentSpec{"keep_prepared_txn", boolean, "do not abort the open transaction (KIP-939)"}
        .by_default("false"),
    timeout,
    version};
constexpr std::array add_partitions_to_txn_arguments{
    ArgumentSpec{"partitions", partitions, "what to add", true},
    transactional_id,
    producer_id,
    producer_epoch,
    timeout,
    version};
constexpr std::array produce_arguments{
    ArgumentSpec{"to", partition, "where to", true},
    ArgumentSpec{"key", nullable_text, "of a single record"}.by_default("null"),
    ArgumentSpec{"value", nullable_text, "of a single record; null is a tombstone"},
    ArgumentSpec{
        "records", records,
        "several records in one batch, instead of key and value; a key without = is a tombstone"},
    ArgumentSpec{"add_partitions", boolean,
                 "false: do not send AddPartitionsToTxn first where the version needs it"}
        .by_default("true"),
    ArgumentSpec{"transactional", boolean, "sets the transactional flag of the batch"}.by_default(
        "whether the actor has a transactional id"),
    ArgumentSpec{"base_sequence", int32, "of the first record"}.by_default("the next one"),
    ArgumentSpec{"age", duration, "how old its records say that they are"}.by_default("0s"),
    acks,
    transactional_id,
    producer_id,
    producer_epoch,
    timeout,
    version};
constexpr std::array add_offsets_to_txn_arguments{group,          transactional_id, producer_id,
                                                  producer_epoch, timeout,          version};
constexpr std::array txn_offset_commit_arguments{
    ArgumentSpec{"offsets", offsets, "{in-0: 10}: the next offset to read", true},
    group,
    generation,
    member_id,
    instance_id,
    ArgumentSpec{"add_offsets", boolean,
                 "false: do not send AddOffsetsToTxn first where the version needs it"}
        .by_default("true"),
    ArgumentSpec{"fence", boolean, "true: our client refuses an unknown generation"}.by_default(
        "the variant's fence"),
    transactional_id,
    producer_id,
    producer_epoch,
    timeout,
    version};
constexpr std::array end_txn_arguments{ArgumentSpec{"result", choice, "how it ends", true, results},
                                       transactional_id,
                                       producer_id,
                                       producer_epoch,
                                       timeout,
                                       version};
constexpr std::array find_coordinator_arguments{
    ArgumentSpec{"key", text, "a transactional id or a group id", true},
    ArgumentSpec{"type", choice, "what the key is", false, "transaction|group"}.by_default(
        "transaction"),
    timeout, version};
constexpr std::array join_group_arguments{
    group,
    ArgumentSpec{"topics", topics, "what it subscribes to"}.by_default("remembered"),
    session_timeout,
    rebalance_timeout,
    assignor,
    owned,
    ArgumentSpec{"generation", int32, "in which it owned that"}.by_default("the remembered one"),
    member_id,
    instance_id,
    timeout.by_default("a little more than rebalance_timeout"),
    version};
constexpr std::array member_arguments{group, generation, member_id, instance_id, timeout, version};
constexpr std::array offset_commit_arguments{
    ArgumentSpec{"offsets", offsets, "{in-0: 10}: the next offset to read", true},
    group,
    generation,
    member_id,
    instance_id,
    timeout,
    version};
constexpr std::array offset_fetch_arguments{
    ArgumentSpec{"partitions", partitions, "whose offsets", true}, group,
    ArgumentSpec{"require_stable", boolean, "refuse while a transaction is pending"}.by_default(
        "true"),
    timeout, version};
constexpr std::array offset_delete_arguments{
    ArgumentSpec{"partitions", partitions, "whose offsets", true}, group, timeout, version};
constexpr std::array describe_groups_arguments{ArgumentSpec{"group", text, "which one", true},
                                               timeout, version};
constexpr std::array list_offsets_arguments{
    ArgumentSpec{"of", partition, "the partition", true},
    ArgumentSpec{"at", choice, "which end of the log", false, "earliest|latest"}.by_default(
        "latest"),
    isolation, timeout, version};
constexpr auto fetch_bytes =
    ArgumentSpec{"fetch_bytes", int32, "of one Fetch; 1: a batch at a time"}.by_default("1 MiB");
constexpr std::array fetch_arguments{
    ArgumentSpec{"from", partition, "the partition", true},
    ArgumentSpec{"offset", int64, "the first offset to read"}.by_default("0"),
    isolation,
    fetch_bytes,
    timeout,
    version};
constexpr std::array describe_transactions_arguments{
    ArgumentSpec{"transactional_id", text, "which one", true}, timeout, version};
constexpr std::array describe_producers_arguments{
    ArgumentSpec{"of", partition, "the partition", true}, timeout, version};
constexpr std::array write_txn_markers_arguments{
    ArgumentSpec{"to", partitions, "where to", true},
    ArgumentSpec{"result", choice, "which marker", true, results},
    ArgumentSpec{"coordinator_epoch", int32, "written into the marker"}.by_default("0"),
    ArgumentSpec{"transaction_version", int8, "0 or 2 (version 2 of the API)"}.by_default("0"),
    producer_id,
    producer_epoch,
    timeout,
    version};
constexpr std::array create_topics_arguments{
    ArgumentSpec{"name", text, "the topic", true},
    ArgumentSpec{"partitions", int32, "how many"}.by_default("1"),
    ArgumentSpec{"replication_factor", int16, "replicas of each partition"}.by_default("1"),
    timeout, version};
constexpr std::array delete_records_arguments{
    ArgumentSpec{"of", partition, "the partition", true},
    ArgumentSpec{"before", int64, "the first offset that stays", true}, timeout, version};
constexpr std::array metadata_arguments{
    ArgumentSpec{"topics", topics, "which topics"}.by_default("all that the scenario declares"),
    timeout, version};
constexpr std::array api_versions_arguments{timeout, version};

constexpr std::array join_arguments{
    ArgumentSpec{"group", text, "the group id", true},
    ArgumentSpec{"topics", topics, "what it subscribes to", true},
    session_timeout,
    rebalance_timeout,
    assignor,
    owned,
    instance_id,
    ArgumentSpec{"protocol", choice, "the rebalance protocol", false, "classic|consumer"}
        .by_default("classic")};
constexpr std::array read_arguments{
    ArgumentSpec{"from", partition, "the partition", true},
    ArgumentSpec{"isolation", choice, "what is visible", false, isolation_levels}.by_default(
        "read_committed"),
    ArgumentSpec{"start", int64, "where it begins"}.by_default("the first offset"),
    ArgumentSpec{"store", records, "what it has already, as from a checkpoint"},
    ArgumentSpec{"mistake", choice, "how it gets answers wrong", false, reader_mistake_choices},
    fetch_bytes};
constexpr std::array recover_arguments{
    ArgumentSpec{"from", partition, "the snapshot partition", true},
    ArgumentSpec{"bound", choice, "where the read may stop", false,
                 "high_watermark|last_stable_offset"}
        .by_default("high_watermark"),
    ArgumentSpec{"stall_timeout", duration, "without progress"}.by_default("3m")};
constexpr std::array watermarks_arguments{ArgumentSpec{"of", partition, "the partition", true}};

constexpr ArgumentSpec input{"from", partition, "the input partition", true};
constexpr ArgumentSpec output{"to", partition, "the output partition", true};
constexpr auto max_records =
    ArgumentSpec{"max_records", int32, "the most records to consume"}.by_default("500");
constexpr auto stable_offset =
    ArgumentSpec{"require_stable", boolean, "wait while a transaction has an offset pending"}
        .by_default("true");
constexpr auto append =
    ArgumentSpec{"append", text, "added to the end of each value"}.by_default("nothing");
constexpr std::array consume_arguments{
    input,
    group,
    max_records,
    stable_offset,
    isolation.by_default("read_committed"),
    ArgumentSpec{"start", int64, "the first offset to read"}.by_default(
        "the committed offset, or the earliest"),
    ArgumentSpec{"stall_timeout", duration, "how long to wait for a stable offset"}.by_default(
        "3m")};
constexpr std::array transform_arguments{output, append, acks, timeout, version};
constexpr std::array relay_arguments{
    input,
    output,
    group,
    max_records,
    stable_offset,
    isolation.by_default("read_committed"),
    append,
    generation,
    member_id,
    ArgumentSpec{"version", int16, "of TxnOffsetCommit, where 2 sends no generation"}.by_default(
        "the newest"),
    ArgumentSpec{"result", choice, "how the transaction ends", false, results}.by_default(
        "commit")};

constexpr std::array producer_returns{
    ReturnSpec{"producer_id", Shape::number, "what it was given"},
    ReturnSpec{"producer_epoch", Shape::number, "what it was given"}};
constexpr std::array produce_returns{ReturnSpec{"offset", Shape::number, "of the first record"}};
constexpr std::array coordinator_returns{ReturnSpec{"node", Shape::number, "the broker's id"}};
constexpr std::array join_group_returns{
    ReturnSpec{"generation", Shape::number, "of the group"},
    ReturnSpec{"leader", Shape::boolean, "whether this member is the leader"}};
constexpr std::array assignment_returns{ReturnSpec{"partitions", Shape::list, "assigned ones"}};
constexpr std::array join_returns{ReturnSpec{"partitions", Shape::list, "assigned ones"},
                                  ReturnSpec{"generation", Shape::number, "of the group"}};
constexpr std::array offset_fetch_returns{
    ReturnSpec{"offsets", Shape::map, "{in-0: 10}; -1: none committed"}};
constexpr std::array describe_groups_returns{
    ReturnSpec{"state", Shape::text, "Stable, Empty, Dead, ..."},
    ReturnSpec{"members", Shape::number, "how many"}};
constexpr std::array list_offsets_returns{ReturnSpec{"offset", Shape::number, "the answer"}};
constexpr std::array fetch_returns{
    ReturnSpec{"records", Shape::list, "as sent by the broker, aborted ones included"},
    ReturnSpec{"aborted", Shape::number, "entries in the list of aborted transactions"},
    ReturnSpec{"high_watermark", Shape::number, "of the partition"},
    ReturnSpec{"last_stable_offset", Shape::number, "of the partition"}};
constexpr std::array describe_transactions_returns{
    ReturnSpec{"state", Shape::text, "Ongoing, CompleteCommit, ..."},
    ReturnSpec{"producer_id", Shape::number, "of the transaction"},
    ReturnSpec{"producer_epoch", Shape::number, "of the transaction"},
    ReturnSpec{"partitions", Shape::list, "in the transaction"}};
constexpr std::array describe_producers_returns{
    ReturnSpec{"open", Shape::list, "first offset of each open transaction"},
    ReturnSpec{"producers", Shape::number, "that the leader remembers"}};
constexpr std::array delete_records_returns{
    ReturnSpec{"low_watermark", Shape::number, "the first offset that is left"}};
constexpr std::array metadata_returns{
    ReturnSpec{"topics", Shape::map, "{state: 1}: partitions of each"},
    ReturnSpec{"brokers", Shape::number, "how many"}};
constexpr std::array api_versions_returns{
    ReturnSpec{"transaction_version", Shape::number, "the finalized feature; 0 without it"}};
constexpr std::array read_returns{ReturnSpec{"records", Shape::list, "[k1=s1]"},
                                  ReturnSpec{"state", Shape::map, "the last value of each key"}};
constexpr std::array recover_returns{
    ReturnSpec{"state", Shape::map, "the last value of each key"},
    ReturnSpec{"records", Shape::number, "how many were read"},
    ReturnSpec{"target", Shape::number, "the bound when it began"}};
constexpr std::array watermarks_returns{
    ReturnSpec{"high_watermark", Shape::number, "of the partition"},
    ReturnSpec{"last_stable_offset", Shape::number, "of the partition"}};

constexpr std::array start_arguments{
    group,
    ArgumentSpec{"input", text, "the input topic; its values are whole numbers", true},
    ArgumentSpec{"snapshots", text, "the compacted topic for the sums", true},
    ArgumentSpec{"protocol", choice, "the rebalance protocol", false, "eager|cooperative|consumer"}
        .by_default("eager"),
    ArgumentSpec{"session_timeout", duration, "the group session timeout"}.by_default("6s"),
    ArgumentSpec{"fence", choice, "what its commits carry", false, "generation|none"}.by_default(
        "generation")};
constexpr std::array pause_arguments{
    ArgumentSpec{"before", choice, "pause just before the next request of this API", false,
                 "InitProducerId|TxnOffsetCommit|Produce|EndTxn|Fetch"}
        .by_default("now")};
constexpr std::array state_arguments{
    ArgumentSpec{"timeout", duration, "how long to wait"}.by_default("2m")};
constexpr ReturnSpec fenced{"fenced_commits", Shape::number, "how many of its commits were fenced"};
constexpr std::array state_returns{
    ReturnSpec{"state", Shape::map, "SUM@NEXT_OFFSET of each key, in its memory"},
    ReturnSpec{"partitions", Shape::list, "the partitions that it believes it owns"}, fenced};
constexpr std::array stop_returns{fenced};

constexpr VerbSpec of_client(std::string_view name, std::string_view meaning,
                             std::string_view shorthand, std::span<const ArgumentSpec> arguments,
                             std::span<const ReturnSpec> returns, Needs needs = Needs::nothing) {
  return {name, VerbKind::composite, {}, meaning, shorthand, arguments, returns, needs};
}

constexpr VerbSpec of_processor(std::string_view name, std::string_view meaning,
                                std::span<const ArgumentSpec> arguments = {},
                                std::span<const ReturnSpec> returns = {}) {
  return {name, VerbKind::processor, {}, meaning, "", arguments, returns};
}

constexpr std::array all_verbs{
    VerbSpec{"init_producer_id", VerbKind::wire, ApiKey::init_producer_id,
             "gets a producer id and epoch; a transactional id fences its earlier owner",
             "transactional_id", init_producer_id_arguments, producer_returns},
    VerbSpec{"add_partitions_to_txn",
             VerbKind::wire,
             ApiKey::add_partitions_to_txn,
             "adds partitions to the transaction",
             "partitions",
             add_partitions_to_txn_arguments,
             {},
             Needs::producer},
    VerbSpec{"produce", VerbKind::wire, ApiKey::produce, "writes one batch", "", produce_arguments,
             produce_returns},
    VerbSpec{"add_offsets_to_txn",
             VerbKind::wire,
             ApiKey::add_offsets_to_txn,
             "adds the group's offsets partition to the transaction",
             "group",
             add_offsets_to_txn_arguments,
             {},
             Needs::producer},
    VerbSpec{"txn_offset_commit",
             VerbKind::wire,
             ApiKey::txn_offset_commit,
             "commits offsets inside the transaction",
             "",
             txn_offset_commit_arguments,
             {},
             Needs::producer},
    VerbSpec{"end_txn", VerbKind::wire, ApiKey::end_txn, "commits or aborts", "result",
             end_txn_arguments, producer_returns, Needs::producer},
    VerbSpec{"find_coordinator", VerbKind::wire, ApiKey::find_coordinator,
             "asks which broker coordinates", "key", find_coordinator_arguments,
             coordinator_returns},
    VerbSpec{"join_group", VerbKind::wire, ApiKey::join_group,
             "one JoinGroup request; MEMBER_ID_REQUIRED is retried like a retriable error", "",
             join_group_arguments, join_group_returns, Needs::group},
    VerbSpec{"sync_group", VerbKind::wire, ApiKey::sync_group,
             "one SyncGroup request; the leader assigns", "", member_arguments, assignment_returns,
             Needs::group},
    VerbSpec{"heartbeat",
             VerbKind::wire,
             ApiKey::heartbeat,
             "one Heartbeat request",
             "",
             member_arguments,
             {},
             Needs::group},
    VerbSpec{"leave_group",
             VerbKind::wire,
             ApiKey::leave_group,
             "one LeaveGroup request",
             "",
             member_arguments,
             {},
             Needs::group},
    VerbSpec{"offset_commit",
             VerbKind::wire,
             ApiKey::offset_commit,
             "commits offsets outside of any transaction",
             "",
             offset_commit_arguments,
             {},
             Needs::group},
    VerbSpec{"offset_fetch", VerbKind::wire, ApiKey::offset_fetch, "asks for committed offsets", "",
             offset_fetch_arguments, offset_fetch_returns, Needs::group},
    VerbSpec{"offset_delete",
             VerbKind::wire,
             ApiKey::offset_delete,
             "forgets committed offsets",
             "",
             offset_delete_arguments,
             {},
             Needs::group},
    VerbSpec{"describe_groups", VerbKind::wire, ApiKey::describe_groups,
             "asks the coordinator about a group", "group", describe_groups_arguments,
             describe_groups_returns},
    VerbSpec{"list_offsets", VerbKind::wire, ApiKey::list_offsets, "asks where a log ends", "of",
             list_offsets_arguments, list_offsets_returns},
    VerbSpec{"fetch", VerbKind::wire, ApiKey::fetch, "one Fetch request", "from", fetch_arguments,
             fetch_returns},
    VerbSpec{"describe_transactions", VerbKind::wire, ApiKey::describe_transactions,
             "asks the coordinator about a transactional id", "transactional_id",
             describe_transactions_arguments, describe_transactions_returns},
    VerbSpec{"describe_producers", VerbKind::wire, ApiKey::describe_producers,
             "asks a leader about the producers of a partition", "of", describe_producers_arguments,
             describe_producers_returns},
    VerbSpec{"write_txn_markers",
             VerbKind::wire,
             ApiKey::write_txn_markers,
             "writes markers, as the abort tool does",
             "",
             write_txn_markers_arguments,
             {},
             Needs::producer},
    VerbSpec{"create_topics",
             VerbKind::wire,
             ApiKey::create_topics,
             "creates a topic",
             "name",
             create_topics_arguments,
             {}},
    VerbSpec{"delete_records", VerbKind::wire, ApiKey::delete_records,
             "deletes the beginning of a log", "", delete_records_arguments,
             delete_records_returns},
    VerbSpec{"metadata", VerbKind::wire, ApiKey::metadata, "asks for topics and leaders", "topics",
             metadata_arguments, metadata_returns},
    VerbSpec{"api_versions", VerbKind::wire, ApiKey::api_versions, "asks what a broker offers", "",
             api_versions_arguments, api_versions_returns},

    of_client("join", "JoinGroup and SyncGroup until it has an assignment", "", join_arguments,
              join_returns),
    of_client("read", "all records that an isolation level shows", "from", read_arguments,
              read_returns),
    of_client("recover", "reads a snapshot partition read_committed up to a bound", "from",
              recover_arguments, recover_returns),
    of_client("watermarks", "ListOffsets under both isolation levels", "of", watermarks_arguments,
              watermarks_returns),

    of_client("consume", "reads from the group's committed offset and remembers the records",
              "from", consume_arguments, read_returns),
    VerbSpec{"transform", VerbKind::wire, ApiKey::produce,
             "writes the consumed records as one batch", "to", transform_arguments,
             produce_returns},
    of_client("relay", "four steps: consume, transform, txn_offset_commit and end_txn", "",
              relay_arguments, producer_returns, Needs::producer),

    VerbSpec{"crash",
             VerbKind::actor,
             {},
             "its connections close, and it forgets everything",
             "",
             {},
             {}},

    of_processor("start", "starts a real fencing::Processor that sums the input by key",
                 start_arguments),
    of_processor("pause", "freezes its Processor, as SIGSTOP does", pause_arguments),
    of_processor("resume", "lets its paused Processor continue"),
    of_processor("kill", "ends its Processor at once, as SIGKILL does"),
    of_processor("stop", "shuts its Processor down and waits for the end", {}, stop_returns),
    of_processor("state", "waits until its Processor has committed all input, or is paused",
                 state_arguments, state_returns),
};

}  // namespace

std::span<const VerbSpec> actor_verbs() {
  static const std::vector<VerbSpec> verbs = [] {
    std::vector<VerbSpec> joined(all_verbs.begin(), all_verbs.end());
    for (const VerbSpec& verb : operator_verbs()) joined.push_back(verb);
    return joined;
  }();
  return verbs;
}

}  // namespace fencepost::scenario
