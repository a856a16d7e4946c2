// The log line or the error of each event in fencing/events.h.
#include "fencing/events.h"

#include "fencing/steps/bad_steps.h"

namespace fencepost::fencing {

namespace {

constexpr const char* adoption_advice =
    ". If you have moved or corrected this state on purpose, check the group's offsets, and set "
    "state.adopt to a new label instead";

constexpr const char* growth_advice =
    ". If the input still has every record, you can compute exact results again, which repeats all "
    "output: copy it to a new topic that is partitioned by key, and fold that with a new group.id "
    "and snapshot topic, or under a new name of the topology. To let moved keys start again "
    "without their state, add the partitions to the snapshot topic, and run once with the policy "
    "on_added_partitions set to warn (on.added.partitions=warn). A topology prints the setting for "
    "that when you restart it";

std::string remedy_for(EventCause cause) {
  std::string policy =
      "; to continue anyway, set the policy on_data_loss to earliest or latest (the setting is "
      "on.data.loss)";
  switch (cause) {
    case EventCause::missing_offset:
      return "";  // it depends on the offsets, so the detail has it
    case EventCause::added_partitions:
      return growth_advice;
    case EventCause::recreated_input:
      return policy + "; with earliest, records that were copied from the old topic count twice" +
             adoption_advice;
    case EventCause::checksum_mismatch:
    case EventCause::recreated_snapshots:
      return policy + adoption_advice;
    default:
      return policy;
  }
}

std::string describe_cause(const ProcessorEvent& event) {
  switch (event.cause) {
    case EventCause::fold_failed:
      return "the fold failed" + describe_bad_step(event);
    case EventCause::timer_failed:
      return "the callback failed" + describe_bad_step(event);
    case EventCause::event_time_failed:
      return "event_time failed" + describe_bad_step(event);
    case EventCause::write_refused:
      return "a write was refused" + describe_bad_step(event);
    case EventCause::write_too_large:
      return "a write is too large" + describe_bad_step(event);
    case EventCause::misplaced_key:
      return event.offset < 0 ? event.detail
                              : "a new key is in the wrong partition" + describe_bad_step(event);
    default:
      return event.detail;
  }
}

}  // namespace

std::string to_string(const ProcessorEvent& event) {
  std::string text = describe_cause(event);
  const std::string policy =
      event.cause == EventCause::missing_offset ? "on_missing_offset" : "on_data_loss";
  switch (event.action) {
    case EventAction::refused:
      return text + remedy_for(event.cause);
    case EventAction::resumed:
      return text + "; " + to_string(TopicPartition{event.topic, event.partition}) +
             " resumes at offset " + std::to_string(event.offset) + " by the policy " + policy;
    case EventAction::paused:
      return text + "; the partition is paused";
    case EventAction::blocked:
      return text + "; the partition is blocked, and keeps trying";
    case EventAction::skipped:
      return text + "; skipped";
    case EventAction::dead_lettered:
      return text + "; written to " + event.topic;
    default:
      return text;
  }
}

}  // namespace fencepost::fencing
