#include "fencing/runtime/policy_settings.h"

#include <map>

#include "fencing/steps/step_context.h"
#include "protocol/base/terminal_text.h"

namespace fencepost::fencing {

namespace {

template <class Policy>
void read_policy(client::SettingReader& reader, std::string_view key,
                 const std::map<std::string, Policy>& names, Policy& policy) {
  if (const auto found = names.find(reader.word(key)); found != names.end()) policy = found->second;
}

void read_dead_letters(const ProcessorOptions& options, client::SettingReader& reader,
                       PartitionTaskOptions& task) {
  const std::string topic =
      reader.is_set("dead.letters") ? reader.text({"dead.letters"}) : options.dead_letters;
  const bool is_needed = task.on_bad_record == BadRecordPolicy::dead_letter;
  // An operator may turn the dead letters of a program off.
  if (!is_needed && reader.is_set("on.bad.record")) return;
  if (topic.empty() == is_needed)
    reader.fail(invalid_argument(
        "set a dead-letter topic and the policy dead_letter together, or neither; their settings "
        "are dead.letters and on.bad.record"));
  else if (topic == options.input || topic == options.snapshots)
    reader.fail(
        invalid_argument("the dead-letter topic cannot be the input or the snapshot topic"));
  else if (is_needed && !is_writable_topic(topic))
    reader.fail(invalid_argument("dead letters cannot go to a topic named '" +
                                 escape_controls(topic) + "'"));
  task.dead_letters = topic;
}

}  // namespace

void read_policies(const ProcessorOptions& options, client::SettingReader& reader,
                   PartitionTaskOptions& task) {
  task.on_bad_record = options.on_bad_record;
  read_policy(reader, "on.bad.record",
              {{"stop", BadRecordPolicy::stop},
               {"pause", BadRecordPolicy::pause},
               {"skip", BadRecordPolicy::skip},
               {"dead_letter", BadRecordPolicy::dead_letter}},
              task.on_bad_record);
  read_dead_letters(options, reader, task);
  SafetyPolicy& safety = task.owner.safety = options.safety;
  const std::map<std::string, OffsetReset> resets{{"refuse", OffsetReset::refuse},
                                                  {"earliest", OffsetReset::earliest},
                                                  {"latest", OffsetReset::latest}};
  read_policy(reader, "on.missing.offset", resets, safety.on_missing_offset);
  read_policy(reader, "on.data.loss", resets, safety.on_data_loss);
  read_policy(reader, "on.added.partitions",
              {{"refuse", AddedPartitions::refuse}, {"warn", AddedPartitions::warn}},
              safety.on_added_partitions);
  if (reader.settings().find("requires.compaction") != nullptr)
    safety.requires_compaction = reader.boolean("requires.compaction");
}

}  // namespace fencepost::fencing
