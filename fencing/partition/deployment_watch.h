// Checks a stage in with its topology's DeploymentLog after every assignment, once for all its
// partitions. No partition may be taken over until that has succeeded. It also notes there
// which recorded stages nobody runs, so that this instance can start again without them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "client/consumer/fetcher.h"
#include "fencing/deployment_log.h"
#include "fencing/task_options.h"

namespace fencepost::fencing {

// Why an instance of a replaced deployment stops.
ProcessorEvent replaced_deployment_event();

// The cluster client and the fetcher must outlive it. Call stop() before the fetcher's shut_down().
class DeploymentWatch {
 public:
  // Without a deployment that has a log, every assignment is admitted.
  DeploymentWatch(client::ClusterClient& cluster, client::Fetcher& fetcher,
                  const PartitionTaskOptions& options);

  // The member has got partitions, and may have been out of the group before.
  void note_assignment() { ++assignments_; }
  // Checks in, in the background, if there was an assignment or the generation has risen.
  void look(std::int32_t generation);
  void stop() { is_stopped_ = true; }

  // Whether a check-in that began after the last assignment has found the deployment in force.
  [[nodiscard]] bool is_admitted() const { return !log_ || admitted_ == assignments_; }
  // The error of the last check-in, which look() repeats.
  [[nodiscard]] const std::optional<Error>& problem() const { return problem_; }
  // Set once the deployment has been replaced, or its log cannot be used any more.
  [[nodiscard]] const std::optional<ProcessorEvent>& refusal() const { return refusal_; }

 private:
  asio::awaitable<void> check_in(DeploymentLog& log, std::int32_t generation);
  asio::awaitable<void> note_absences(DeploymentLog& log);
  [[nodiscard]] bool is_replaced_by(const DeploymentStamp& record) const;

  client::ClusterClient& cluster_;
  client::Clock& clock_;
  client::Fetcher& fetcher_;
  std::optional<DeploymentLog> log_;
  std::optional<DeploymentLog> absence_log_;  // a second reader, so that no check-in waits for it
  std::shared_ptr<const Deployment> deployment_;
  std::string group_;
  LogCallback log_line_;
  Instant absences_due_at_ = Instant::min();  // Instant::max() during note_absences()
  Instant read_due_at_ = Instant::min();      // of absence_log_
  std::int64_t assignments_ = 1;
  std::int64_t admitted_ = 0;
  std::int32_t generation_ = 0;      // of the last successful check-in
  Instant due_at_ = Instant::min();  // Instant::max() during a check-in
  bool is_stopped_ = false;
  std::optional<Error> problem_;
  std::optional<ProcessorEvent> refusal_;
};

}  // namespace fencepost::fencing
