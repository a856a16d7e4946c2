// What an expectation may say about the answers of the verbs in actor_verb_table.cc.
#pragma once

#include <array>

#include "tools/scenario/language/verbs.h"

namespace fencepost::scenario {

namespace actor_verb_results {

constexpr std::array producer_returns{
    ReturnSpec{"producer_id", Shape::number, "the value that the coordinator returned"},
    ReturnSpec{"producer_epoch", Shape::number, "the value that the coordinator returned"}};
constexpr std::array produce_returns{
    ReturnSpec{"offset", Shape::number, "the number of the batch's first record"}};
constexpr std::array coordinator_returns{ReturnSpec{"node", Shape::number, "the broker's id"}};
constexpr ReturnSpec own_member_id{"member_id", Shape::text, "the member id; it is not printed"};
constexpr std::array join_group_returns{
    ReturnSpec{"generation", Shape::number, "the group's generation"},
    ReturnSpec{"leader", Shape::boolean, "whether this member is the leader"}, own_member_id};
constexpr std::array assignment_returns{
    ReturnSpec{"partitions", Shape::list, "the assigned partitions"}};
constexpr std::array join_returns{ReturnSpec{"partitions", Shape::list, "the assigned partitions"},
                                  ReturnSpec{"generation", Shape::number, "the group's generation"},
                                  own_member_id};
constexpr std::array offset_fetch_returns{
    ReturnSpec{"offsets", Shape::map, "the committed offsets, such as {in-0: 10}; -1 means none"}};
constexpr std::array describe_groups_returns{
    ReturnSpec{"state", Shape::text, "Stable, Empty, Dead, ..."},
    ReturnSpec{"members", Shape::number, "the total number"}};
constexpr std::array list_offsets_returns{
    ReturnSpec{"offset", Shape::number, "the offset; -1 if no record is that young"}};
constexpr std::array fetch_returns{
    ReturnSpec{"records", Shape::list,
               "the records as the broker sent them, including aborted ones"},
    ReturnSpec{"aborted", Shape::number,
               "the number of aborted transactions listed in the response"},
    ReturnSpec{"high_watermark", Shape::number, "the partition's current value"},
    ReturnSpec{"last_stable_offset", Shape::number, "the partition's current value"}};
constexpr std::array describe_transactions_returns{
    ReturnSpec{"state", Shape::text, "Ongoing, CompleteCommit, ..."},
    ReturnSpec{"producer_id", Shape::number,
               "the value that the coordinator has for this transactional id"},
    ReturnSpec{"producer_epoch", Shape::number,
               "the value that the coordinator has for this transactional id"},
    ReturnSpec{"partitions", Shape::list, "the partitions in the transaction"}};
constexpr std::array describe_producers_returns{
    ReturnSpec{"open", Shape::list, "first offset of each open transaction"},
    ReturnSpec{"producers", Shape::number,
               "the number of producers that the leader has state for"}};
constexpr std::array delete_records_returns{
    ReturnSpec{"low_watermark", Shape::number, "the new log start offset"}};
constexpr std::array metadata_returns{
    ReturnSpec{"topics", Shape::map, "the number of partitions of each topic, such as {state: 1}"},
    ReturnSpec{"brokers", Shape::number, "the total number"}};
constexpr std::array api_versions_returns{
    ReturnSpec{"transaction_version", Shape::number,
               "the finalized level of transaction.version; 0 if the release has none"}};
constexpr std::array read_returns{ReturnSpec{"records", Shape::list, "[k1=s1]"},
                                  ReturnSpec{"state", Shape::map, "the last value of each key"}};
constexpr std::array recover_returns{
    ReturnSpec{"state", Shape::map, "the last value of each key"},
    ReturnSpec{"records", Shape::number, "the number of records read"},
    ReturnSpec{"target", Shape::number, "the offset up to which recovery had to read"}};
constexpr std::array watermarks_returns{
    ReturnSpec{"high_watermark", Shape::number, "the partition's current value"},
    ReturnSpec{"last_stable_offset", Shape::number, "the partition's current value"}};

}  // namespace actor_verb_results

}  // namespace fencepost::scenario
