// Where one variant runs: in the simulation, on a cluster that is started for the run, or on an
// existing one that it visits. Each kind answers for itself, so the engine never asks which it has.
#pragma once

#include "tools/scenario/guest/guest_topics.h"
#include "tools/scenario/report/watch.h"
#include "tools/scenario/run/engine.h"
#include "tools/scenario/run/world_source.h"

namespace fencepost::scenario {

// All three must outlive whatever takes them.
struct RunRequest {
  const Scenario& scenario;
  const Variant& variant;
  const RunOptions& options;
};

// How long a run waits for timeouts after its last step, and how often it looks.
struct TimeoutWait {
  Duration limit;
  Duration interval;
  bool is_shortened = false;
};

// The defaults are those of a real cluster.
class ClusterKind : protected RunRequest {
 public:
  explicit ClusterKind(const RunRequest& request) : RunRequest(request) {}
  virtual ~ClusterKind() = default;

  // The API version or feature level that the variant needs and the cluster lacks.
  [[nodiscard]] std::optional<std::string> missing_offer() const;
  // Why the variant cannot run here, if it cannot.
  [[nodiscard]] std::optional<std::string> skip_reason() const;
  [[nodiscard]] std::string replay_command() const;

  // An error means that no cluster is available.
  virtual Result<OpenedWorld> open() = 0;
  // Lines for the head of the report.
  [[nodiscard]] virtual std::vector<std::string> notes() const { return {}; }
  // Fits the stage to the cluster, and creates the file's topics unless the world has them.
  virtual TopicSetup set_up(Stage& stage, bool has_topics);
  virtual std::unique_ptr<Watch> watch(Stage& stage, const Report& report, bool has_properties);
  [[nodiscard]] virtual TimeoutWait timeout_wait(Duration needed) const;
  // 0 if the cluster's state cannot be seen.
  virtual std::uint64_t digest(Stage&) const { return 0; }

  // Adds the retriable errors that will not go away on this cluster.
  virtual void add_final_errors(const Step&, std::vector<std::string>&) const {}
  // Adds a remedy to a step's answer.
  virtual void explain(const Step&, Answer&) const {}
  // Takes each step with the time when it began. Returns why its mismatch is no finding, if so.
  virtual std::optional<std::string> excuse(const StepReport&, Instant, const Stage&) {
    return std::nullopt;
  }
  // Called after the last step.
  virtual Refusal finish() { return Refusal::none; }

 protected:
  // Nothing if it is unknown.
  [[nodiscard]] virtual std::optional<ClusterOffer> offer() const = 0;
  // What keeps a variant from running although the cluster offers what it needs.
  [[nodiscard]] virtual std::optional<std::string> obstacle() const = 0;
  [[nodiscard]] virtual std::string replay_arguments() const = 0;
  [[nodiscard]] std::string release_argument() const;
};

std::unique_ptr<ClusterKind> simulated_cluster_for(const RunRequest& request);
std::unique_ptr<ClusterKind> started_cluster_for(const RunRequest& request);
std::unique_ptr<ClusterKind> visited_cluster_for(const RunRequest& request);
// The one of these that the options name.
std::unique_ptr<ClusterKind> cluster_for(const RunRequest& request);

// Why the variant cannot run on a real cluster. `own` is that cluster's own objection, if any.
std::optional<std::string> real_cluster_obstacle(const RunRequest& request,
                                                 std::optional<std::string> own);

}  // namespace fencepost::scenario
