#include "tools/scenario/guest/guest_plan.h"

#include <algorithm>
#include <array>
#include <set>

#include "minibroker/base/internal_topics.h"
#include "protocol/base/text.h"
#include "tools/scenario/language/request/request_fields.h"

namespace fencepost::scenario {

namespace {

constexpr const char* processor_ids = "fencepost*";

struct AclResource {
  std::string_view name;
  std::string_view label;
  std::string_view error;
};

constexpr std::array acl_resources{
    AclResource{"Topic", "topics", "TOPIC_AUTHORIZATION_FAILED"},
    AclResource{"Group", "groups", "GROUP_AUTHORIZATION_FAILED"},
    AclResource{"TransactionalId", "transactional ids", "TRANSACTIONAL_ID_AUTHORIZATION_FAILED"},
    AclResource{"Cluster", "", "CLUSTER_AUTHORIZATION_FAILED"},
};

using ByAclResource = std::array<std::set<std::string>, acl_resources.size()>;

// Verbs, and the operations that they need on each resource above. Spaces separate the words.
struct VerbAcls {
  std::string_view verbs;
  std::array<std::string_view, acl_resources.size()> operations;
};

constexpr std::array verb_acls{
    VerbAcls{"init_producer_id end_txn", {"", "", "WRITE"}},
    VerbAcls{"add_partitions_to_txn produce transform snapshot", {"WRITE", "", "WRITE"}},
    VerbAcls{"add_offsets_to_txn txn_offset_commit", {"READ", "READ", "WRITE"}},
    VerbAcls{"join join_group sync_group heartbeat leave_group offset_commit consume "
             "consumer_group_heartbeat share_group_heartbeat share_fetch share_acknowledge "
             "alter_share_group_offsets",
             {"READ", "READ"}},
    VerbAcls{"offset_fetch describe_groups consumer_group_describe list_groups "
             "share_group_describe describe_share_group_offsets",
             {"DESCRIBE", "DESCRIBE"}},
    VerbAcls{"offset_delete delete_share_group_offsets", {"READ", "DELETE"}},
    VerbAcls{"delete_groups", {"", "DELETE"}},
    VerbAcls{"fetch read recover describe_producers", {"READ"}},
    VerbAcls{"list_offsets watermarks metadata offset_for_leader_epoch describe_topic_partitions",
             {"DESCRIBE"}},
    VerbAcls{"find_coordinator", {"", "DESCRIBE", "DESCRIBE"}},
    VerbAcls{"describe_transactions list_transactions", {"DESCRIBE", "", "DESCRIBE"}},
    VerbAcls{"create_topics", {"CREATE"}},
    VerbAcls{"create_partitions", {"ALTER"}},
    VerbAcls{"delete_topics delete_records", {"DELETE"}},
    VerbAcls{"alter_configs incremental_alter_configs", {"ALTER_CONFIGS"}},
    VerbAcls{"describe_configs", {"DESCRIBE_CONFIGS", "", "", "DESCRIBE_CONFIGS"}},
    VerbAcls{"write_txn_markers elect_leaders alter_partition_reassignments",
             {"DESCRIBE", "", "", "ALTER"}},
    VerbAcls{"list_partition_reassignments describe_log_dirs describe_quorum describe_acls "
             "describe_user_scram_credentials",
             {"", "", "", "DESCRIBE"}},
    VerbAcls{"describe_client_quotas list_config_resources", {"", "", "", "DESCRIBE_CONFIGS"}},
    VerbAcls{"start state stop", {"READ WRITE DESCRIBE_CONFIGS", "READ", "WRITE"}},
};

void add_verb_acls(std::string_view verb, ByAclResource& operations) {
  for (const VerbAcls& row : verb_acls) {
    if (std::ranges::count(split_at(row.verbs, ' '), verb) == 0) continue;
    for (std::size_t i = 0; i < operations.size(); ++i)
      for (const std::string& it : split_at(row.operations[i], ' '))
        if (!it.empty()) operations[i].insert(it);
  }
}

ByAclResource names_in(const Scenario& scenario, const Variant& variant) {
  ByAclResource names;
  auto& [topics, groups, transactional_ids, cluster] = names;
  for (const minibroker::TopicSettings& it : scenario.topics) topics.insert(it.name);
  for (const Step& step : scenario.steps) {
    if (step.verb->kind == VerbKind::world || !step.runs_in(variant.name)) continue;
    if (step.verb->id == Verb::create_topics)
      topics.insert(step.arguments.text("name").value_or(""));
    if (const auto group = step.arguments.text("group")) groups.insert(*group);
    if (const auto id = step.arguments.text("transactional_id")) transactional_ids.insert(*id);
    topics.insert(step.request.topics.begin(), step.request.topics.end());
    groups.insert(step.request.groups.begin(), step.request.groups.end());
    transactional_ids.insert(step.request.transactional_ids.begin(),
                             step.request.transactional_ids.end());
    if (step.verb->id == Verb::start) transactional_ids.insert(processor_ids);
  }
  std::erase_if(topics, minibroker::is_internal_topic);
  return names;
}

// A run's prefix ends in numbers that are new each time, so an ACL for all of it would not help.
std::string lasting_part(const std::string& prefix) {
  const std::size_t dash = prefix.find('-', prefix.find_last_not_of("0123456789abcdef-"));
  return dash == std::string::npos ? prefix : prefix.substr(0, dash + 1);
}

}  // namespace

std::vector<std::string> real_name_lines(const Scenario& scenario, const Variant& variant,
                                         const Naming& naming) {
  const ByAclResource names = names_in(scenario, variant);
  std::vector<std::string> lines;
  for (std::size_t i = 0; i < names.size(); ++i) {
    std::vector<std::string> real;
    for (const std::string& it : names[i]) real.push_back(naming.real(it));
    if (!real.empty())
      lines.push_back(std::string(acl_resources[i].label) + ": " + fencepost::join(real, ", "));
  }
  return lines;
}

PlannedDuties duties_in(const Scenario& scenario, const Variant& variant) {
  const auto [topics, groups, transactional_ids, cluster] = names_in(scenario, variant);
  PlannedDuties plan{{}, topics.size() > scenario.topics.size() || !variant.workers.empty()};
  for (const minibroker::TopicSettings& it : scenario.topics)
    for (int i = 0; i < it.partition_count; ++i)
      plan.duties.insert({BrokerRole::leader, to_string(TopicPartition{it.name, i})});
  // Workers and Processors derive their ids, and one name cannot choose two coordinators.
  for (const std::string& it : transactional_ids) {
    if (!variant.workers.empty() || it == processor_ids || groups.contains(it))
      plan.has_others = true;
    else if (!it.empty())
      plan.duties.insert({BrokerRole::transaction_coordinator, it});
  }
  for (const std::string& it : groups)
    if (!it.empty()) plan.duties.insert({BrokerRole::group_coordinator, it});
  return plan;
}

std::string needed_acls(const Scenario& scenario, const Variant& variant) {
  const ByAclResource names = names_in(scenario, variant);
  ByAclResource operations;
  add_verb_acls("create_topics", operations);
  if (!scenario.always.empty() || !scenario.finally.empty()) add_verb_acls("fetch", operations);
  for (const Step& step : scenario.steps)
    if (step.verb->kind != VerbKind::world && step.runs_in(variant.name))
      add_verb_acls(acl_verb_of(step), operations);
  std::vector<std::string> parts;
  for (std::size_t i = 0; i < names.size(); ++i)
    if (!operations[i].empty() && (!names[i].empty() || acl_resources[i].label.empty()))
      parts.push_back(fencepost::join(operations[i], ", ") + " on " +
                      std::string(acl_resources[i].name));
  const auto is_idempotent = [&variant](const Step& it) {
    return it.verb->id == Verb::init_producer_id && it.runs_in(variant.name) &&
           it.arguments.is_null("transactional_id");
  };
  if (std::ranges::any_of(scenario.steps, is_idempotent))
    parts.emplace_back("before Kafka 2.8, IDEMPOTENT_WRITE on Cluster");
  return parts.empty() ? "none" : fencepost::join(parts, "; ");
}

std::string acl_verb_of(const Step& step) {
  return protocol::snake_case(step.verb->is_request() ? requested_api(step).name : step.verb->name);
}

std::string missing_acl(std::string_view verb, const std::string& failure,
                        const std::string& prefix) {
  ByAclResource operations;
  add_verb_acls(verb, operations);
  for (std::size_t i = 0; i < operations.size(); ++i) {
    const AclResource& resource = acl_resources[i];
    if (failure.find(resource.error) == std::string::npos) continue;
    // An idempotent producer without a transactional id is checked against the cluster.
    if (operations[i].empty())
      operations[i].insert(resource.label.empty() ? "IDEMPOTENT_WRITE" : "DESCRIBE");
    std::string text = "the user needs the ACL " + fencepost::join(operations[i], ", ") + " on " +
                       std::string(resource.name);
    if (resource.label.empty()) return text;
    return text.append(" ").append(lasting_part(prefix)).append("*");
  }
  return "";
}

}  // namespace fencepost::scenario
