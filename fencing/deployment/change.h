// Decides whether a topology may start after what ran before it. A renamed or retired stage leaves
// its state and its waiting records behind while every other stage looks healthy, so only this
// check can tell. What could not be read counts against the change. There is no I/O here.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "fencing/deployment/shape.h"
#include "fencing/partition/group_progress.h"

namespace fencepost::fencing {

// Unread records are counted up to this number.
inline constexpr std::int64_t unread_records_max = 1'000;

// A stage as the cluster has it. An empty optional is unknown: it was not needed, or not readable.
struct FoundStage {
  StageShape shape;  // with the present partition count; 0 if the topic is missing
  std::string group;
  std::string snapshots;
  std::int32_t snapshot_partitions = 0;
  std::optional<GroupProgress> progress = std::nullopt;
  bool has_lost_offsets = false;  // it has written snapshots, and its group has no offset
  std::optional<bool> has_members = std::nullopt;
  std::optional<std::int64_t> unread = std::nullopt;  // at or above its offsets, without watermarks
  bool is_stateless = false;    // by its snapshots, which are read if the offsets do not tell
  bool has_lost_input = false;  // its input begins above its offsets
  // By its safety policy.
  bool accepts_added_partitions = false;
  bool accepts_data_loss = false;
  bool starts_at_end = false;          // by auto.offset.reset
  bool has_unread_of_dropped = false;  // an unread record may come from dropped_sources()

  [[nodiscard]] std::optional<std::int64_t> keys() const {
    if (is_stateless) return 0;
    return progress && !has_lost_offsets ? progress->keys(shape.is_later()) : std::nullopt;
  }
  [[nodiscard]] bool has_topics() const { return shape.partitions > 0 && snapshot_partitions > 0; }
  [[nodiscard]] bool has_run() const {
    return has_lost_offsets || (progress && progress->has_offsets());
  }
  [[nodiscard]] bool may_have_read() const {
    return has_lost_offsets || !progress || progress->has_read();
  }
};

struct Survey {
  std::string name;
  std::vector<FoundStage> stages = {};  // those that are about to start
  std::vector<FoundStage> gone = {};    // those of `earlier` whose name or input is not among them
  // The shape in force, and then those of instances that do not obey the record.
  std::vector<Shape> earlier = {};
  DeploymentStamp newest = {};
  std::int32_t partitions = 0;                   // Topology::partitions
  std::set<std::string> accepted = {};           // deployment.accept
  std::vector<StageShape> spared = {};           // unconnected stages that stay in the record
  std::set<std::string> absent_groups = {};      // as the DeploymentLog has them
  std::optional<Shape> replaced = std::nullopt;  // the shape before the last change of the edges
  std::vector<std::string> retired = {};         // unconnected stages that leave the record

  // Of `stages` and `spared`, as the next record would have them.
  [[nodiscard]] Shape shape() const;
  // The stage in the shape in force; nullptr if it is new, or has another input.
  [[nodiscard]] const StageShape* stored(const FoundStage& stage) const;
  // How many input partitions the stage was allowed to use; 0 if nothing tells.
  [[nodiscard]] std::int32_t allowed_partitions(const FoundStage& stage) const;
  [[nodiscard]] bool has_grown(const FoundStage& stage) const {
    return allowed_partitions(stage) > 0 && stage.shape.partitions > allowed_partitions(stage);
  }
  // Whether Topology::partitions asks for more than the stage has.
  [[nodiscard]] bool should_grow(const FoundStage& stage) const;
  // A stage that its waiting records would miss or reach twice; nullptr if there is none.
  [[nodiscard]] const FoundStage* rerouted_from(const FoundStage& stage) const;
  // The upstream stages whose watermarks it would no longer wait for. None if it gains another,
  // because it then reads all earlier records before its time moves.
  [[nodiscard]] std::vector<std::string> dropped_sources(const FoundStage& stage) const;
  // A new stage that would repeat or skip input of that gone one; nullptr if there is none.
  [[nodiscard]] const FoundStage* successor_of(const FoundStage& stage) const;
  // Whether instances of that shape and of this one would give wrong results side by side.
  [[nodiscard]] bool excludes(const Shape& other) const;
  [[nodiscard]] bool needs_stop() const;
  [[nodiscard]] bool is_any_running() const;
  // Whether the topology has run on without that stage, and nobody has run the stage since.
  [[nodiscard]] bool is_absent(const FoundStage& stage) const {
    return absent_groups.contains(stage.group) && stage.has_members != true;
  }
};

// Completes `newest` and `earlier` with the stamps that these stages have committed.
void read_earlier_shapes(Survey& survey, const std::vector<FoundStage>& stages);

enum class Harm {
  stranded_state,
  stranded_records,
  repeated_records,
  other_input,
  moved_keys,
  lost_topic,
  still_running,
  unknown,
};

struct Objection {
  Harm harm = Harm::unknown;
  std::string text;       // what is at stake, and the safe steps
  std::string accept;     // the entry of deployment.accept that overrides it
  bool may_pass = false;  // once the running instances have stopped or committed
};

struct ChangeVerdict {
  std::vector<Objection> objections = {};  // empty: it may start
  std::vector<std::string> warnings = {};
  std::map<std::string, std::int32_t> growth = {};  // the partition counts that topics need
  Shape shape = {};                                 // after that growth
  bool fences = false;  // instances of the shape in force may not work beside it
};

ChangeVerdict judge_change(const Survey& survey);
// It has a new number if the shape differs from the one in force.
DeploymentStamp next_stamp(const Survey& survey, const ChangeVerdict& verdict, bool is_recorded);

}  // namespace fencepost::fencing
