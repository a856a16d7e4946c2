#include "fencing/steps/key_placement.h"

#include <algorithm>
#include <format>
#include <utility>

#include "protocol/base/text.h"

namespace fencepost::fencing {

namespace {

constexpr std::size_t stored_keys_max = 64;

constexpr const char* placement_advice =
    ". So this key can have records in two partitions, and would get a partial result in each. "
    "Either the topic got more partitions after this record was written, or its producers use "
    "different partitioners. For exact results, give all producers one partitioner, copy the input "
    "to a new topic with it, and fold that with a new group.id and snapshot topic, or under a new "
    "name of the topology. If your producers place keys in their own way, or you accept partial "
    "results, set input.partitioner=any. If they all use a default that is not named here, set "
    "input.partitioner to that one";

// Whoever accepts added partitions has accepted keys in two of them. A topology does that with
// deployment.accept=STAGE/COUNT, and a stage's group is NAME-STAGE.
bool accepts_growth(const PartitionTaskOptions& options) {
  const auto names_stage = [&options](const std::string& entry) {
    return entry.contains('/') &&
           options.owner.group_id.ends_with("-" + entry.substr(0, entry.find('/')));
  };
  return options.owner.safety.on_added_partitions == AddedPartitions::warn ||
         std::ranges::any_of(options.accepted_changes, names_stage);
}

}  // namespace

void KeyPlacement::begin() {
  is_on_ = !options_.input_partitioners.empty() && !accepts_growth(options_);
  has_state_ = state_.application_keys() > 0;
  partitions_ = 0;
}

std::optional<MisplacedKey> KeyPlacement::narrow(const InputRecord& record,
                                                 std::int32_t partitions) {
  if (std::exchange(partitions_, partitions) != partitions) start_from_stored_keys(record.key);
  if (keep_fitting(record.key)) return std::nullopt;
  return MisplacedKey{{.cause = EventCause::misplaced_key,
                       .detail = describe(record) + placement_advice,
                       .action = EventAction::failed,
                       .offset = record.offset,
                       .key = std::string(record.key)},
                      partitions};
}

// Otherwise a restart would take the key that has stopped it for the first of another partitioner.
// Stored keys that fit no single one, as after an accepted growth, rule none out.
void KeyPlacement::start_from_stored_keys(std::string_view new_key) {
  fitting_ = options_.input_partitioners;
  const auto fits = [&](std::string_view key) {
    return key.empty() || key == watermark_key || key == new_key || keep_fitting(key);
  };
  if (!std::ranges::all_of(state_.table.sample_keys(stored_keys_max), fits))
    fitting_ = options_.input_partitioners;
}

bool KeyPlacement::keep_fitting(std::string_view key) {
  const auto is_elsewhere = [&](const InputPartitioner& candidate) {
    return client::partition_by(candidate.partitioner, key, partitions_) !=
           options_.owner.input.partition;
  };
  if (std::ranges::all_of(fitting_, is_elsewhere)) return false;
  if (fitting_.size() > 1) std::erase_if(fitting_, is_elsewhere);
  return true;
}

std::string KeyPlacement::describe(const InputRecord& record) const {
  std::vector<std::string> places;
  places.reserve(fitting_.size());
  for (const InputPartitioner& candidate : fitting_)
    places.push_back(std::format(
        "{} ({}) puts it in partition {}", candidate.name, candidate.default_of,
        client::partition_by(candidate.partitioner, record.key, partitions_).value_or(-1)));
  return std::format(
      "it is in partition {} of {}, but {}{}", record.partition, partitions_,
      join(places, ", and "),
      fitting_.size() < options_.input_partitioners.size()
          ? ", and no other default partitioner fits the earlier keys of this partition"
          : "");
}

}  // namespace fencepost::fencing
