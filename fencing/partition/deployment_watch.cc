#include "fencing/partition/deployment_watch.h"

#include <algorithm>
#include <map>

#include "client/admin/group_description.h"
#include "protocol/base/text.h"

namespace fencepost::fencing {

namespace {

constexpr Duration absence_poll_interval = milliseconds(500);
// An instance that runs only a new stage causes no rebalance here, and so no check-in.
constexpr Duration record_poll_interval = std::chrono::seconds(5);

// The group of each stage in the text of a Shape, with its input if it is a first stage.
std::map<std::string, std::string> recorded_inputs(const DeploymentStamp& record) {
  std::map<std::string, std::string> inputs;
  const std::vector<std::string> words = split_at(record.shape, ' ');
  for (std::size_t i = 1; i < words.size(); ++i) {
    std::vector<std::string> names =
        split_at(words[i].substr(0, words[i].find_first_of("@/")), '<');
    names.resize(2);
    inputs[words[0] + "-" + names[0]] = names[1];
  }
  return inputs;
}

}  // namespace

ProcessorEvent replaced_deployment_event() {
  return {EventCause::newer_deployment,
          "a later deployment has changed the stages, their edges or their partitions; restart "
          "this instance with the current topology",
          EventAction::failed};
}

DeploymentWatch::DeploymentWatch(client::ClusterClient& cluster, client::Fetcher& fetcher,
                                 const PartitionTaskOptions& options)
    : cluster_(cluster),
      clock_(cluster.clock()),
      fetcher_(fetcher),
      deployment_(options.deployment),
      group_(options.owner.group_id),
      log_line_(options.log) {
  if (deployment_ && !deployment_->log_topic.empty())
    log_.emplace(cluster, deployment_->log_topic, [this] { return is_stopped_; });
}

// A cooperative rebalance may leave a member its partitions without any callback.
void DeploymentWatch::look(std::int32_t generation) {
  if (log_ && !refusal_ && is_admitted() && clock_.now() >= absences_due_at_) {
    absences_due_at_ = Instant::max();
    if (!absence_log_) absence_log_.emplace(*log_);
    fetcher_.run_in_background(note_absences(*absence_log_));
  }
  if (!log_ || refusal_ || (is_admitted() && generation <= generation_) || clock_.now() < due_at_)
    return;
  due_at_ = Instant::max();
  fetcher_.run_in_background(check_in(*log_, generation));
}

asio::awaitable<void> DeploymentWatch::check_in(DeploymentLog& log, std::int32_t generation) {
  const std::int64_t assignment = assignments_;
  const Result<void> checked = co_await log.check_in(group_);
  due_at_ = clock_.now() + milliseconds(checked ? 0 : 500);
  problem_.reset();
  if (!checked) {
    const std::string text = "cannot check the deployment's record: " + checked.error().text;
    problem_ = Error{checked.error().kind, text};
    if (!is_retriable(checked.error()))
      refusal_ = ProcessorEvent{EventCause::lookup_failed, text, EventAction::failed};
  } else if (is_replaced_by(log.record())) {
    refusal_ = replaced_deployment_event();
  } else {
    admitted_ = assignment;
    generation_ = generation;
    read_due_at_ = Instant::min();
  }
}

// The retirement of an unconnected stage replaces only the instances that have it.
bool DeploymentWatch::is_replaced_by(const DeploymentStamp& record) const {
  const std::map<std::string, std::string> inputs = recorded_inputs(record);
  const auto is_retired = [&](const auto& own) {
    const auto found = inputs.find(own.first);
    return found == inputs.end() ||
           (!found->second.empty() && !deployment_->input_partitions.contains(found->second));
  };
  const std::int64_t number = deployment_->stamp.number;
  return number < record.oldest ||
         (number < record.number && std::ranges::any_of(deployment_->first_partitions, is_retired));
}

// Whatever fails here is repeated. A group that this principal may not describe counts as absent.
asio::awaitable<void> DeploymentWatch::note_absences(DeploymentLog& log) {
  if (clock_.now() >= read_due_at_) {
    read_due_at_ = clock_.now() + record_poll_interval;
    const Result<void> read = co_await log.read();
    if (!read && is_retriable(read.error())) read_due_at_ = Instant::min();
  }
  const std::map<std::string, std::string> inputs = recorded_inputs(log.record());
  for (const auto& it : inputs) {
    const std::string& group = it.first;
    if (is_stopped_ || deployment_->first_partitions.contains(group) ||
        log.absent_groups().contains(group) || is_replaced_by(log.record()))
      continue;
    const Result<client::GroupDescription> found =
        co_await client::describe_group(cluster_, group, std::string());
    if (found ? found->has_members() || protocol::is_retriable(found->error_code)
              : is_retriable(found.error()))
      continue;
    const Result<void> noted = co_await log.note_absence(group);
    if (noted)
      log_line_(LogLevel::info, "this instance lacks the stage of group " + group +
                                    ", and finds no other that runs it");
    else
      read_due_at_ = Instant::min();
  }
  absences_due_at_ = clock_.now() + absence_poll_interval;
}

}  // namespace fencepost::fencing
