#include "minibroker/server/control/expiry.h"

#include <algorithm>

namespace fencepost::minibroker::server {

namespace {

Error unknown_id(const std::string& field, const std::string& id) {
  return {ErrorKind::invalid_argument, "no coordinator knows '" + id + "'", 0, field};
}

}  // namespace

Result<void> expire_transaction_now(ControlledCluster& controlled,
                                    const std::string& transactional_id) {
  Cluster& cluster = controlled.cluster();
  if (cluster.expire_transaction(transactional_id, controlled.now())) return {};
  const std::vector<TransactionState> all = cluster.transactions();
  const auto found = std::ranges::find(all, transactional_id, &TransactionState::transactional_id);
  if (found == all.end()) return unknown_id("transactional_id", transactional_id);
  const std::string subject = "the transaction of '" + transactional_id + "'";
  if (found->state != "Ongoing")
    return invalid_argument(subject + " is " + found->state + ", not Ongoing");
  return invalid_argument(subject + " has a change pending, or its coordinator is paused");
}

Result<std::vector<std::string>> expire_members_now(ControlledCluster& controlled,
                                                    const std::string& group_id,
                                                    const std::optional<std::string>& member_id) {
  Cluster& cluster = controlled.cluster();
  bool is_group_known = false;
  std::vector<std::string> members;
  // A paused former coordinator lists the group too.
  for (const GroupState& group : cluster.groups()) {
    if (group.group_id != group_id) continue;
    is_group_known = true;
    for (const std::string& id : group.members)
      if (!member_id || id == *member_id) members.push_back(id);
  }
  if (!is_group_known) return unknown_id("group_id", group_id);
  if (members.empty() && member_id) return unknown_id("member_id", *member_id);
  if (members.empty()) return invalid_argument("the group '" + group_id + "' has no members");
  std::vector<std::string> expired;
  for (const std::string& id : members)
    if (cluster.expire_member(group_id, id, controlled.now())) expired.push_back(id);
  if (!expired.empty()) return expired;
  return invalid_argument(
      "a member cannot expire while it waits for a rebalance, or while its coordinator is paused");
}

}  // namespace fencepost::minibroker::server
