#include "tools/check/judge/warnings.h"

#include "minibroker/config/adjusted_settings.h"
#include "protocol/base/text.h"
#include "tools/check/plan/record_trials.h"
#include "tools/check/wire/exchange_names.h"

namespace fencepost::check {

using protocol::ApiKey;

std::vector<std::string> warnings_about(const Profile& profile, const Options& options) {
  std::vector<std::string> warnings;
  if (!options.kafka) warnings = adjustment_warnings(options.cluster);
  if (options.gives_offsets)
    warnings.emplace_back(
        "the program skips the input of a partition for which its group has no usable offset, as "
        "auto.offset.reset=latest does; the trials cold, add-partition and input-retention show "
        "that loss, and in "
        "all others its group starts with offsets");
  std::set<std::string> unchecked = profile.written_topics;
  std::erase_if(unchecked, [&](const std::string& it) {
    return options.is_output(it) || options.is_dead_letter(it);
  });
  if (!unchecked.empty())
    warnings.push_back("the program also wrote to " + join(unchecked, ", ") +
                       "; only --output topics are compared");
  for (const auto& [name, address] : options.dependencies)
    if (profile.reached_dependencies.contains(name) &&
        std::ranges::count(profile.exchanges, name, &RecurringExchange::dependency) == 0 &&
        std::ranges::count(profile.lookups, name, &RecurringExchange::dependency) == 0)
      warnings.push_back("no exchange with " + name +
                         " recurs while records are processed, so it got no faults");
  if (!profile.contested_ids.empty() && profile.joins_group())
    warnings.push_back("two instances kept fencing each other through the transactional.id " +
                       join(profile.contested_ids, ", ") +
                       ", so only one can work at a time; give each its own id");
  if (!profile.sends(ApiKey::end_txn)) return warnings;
  if (!profile.plainly_written_topics.empty())
    warnings.push_back("the program wrote to " + join(profile.plainly_written_topics, ", ") +
                       " outside its transaction, so a crash can repeat those records");
  if (profile.commits_without_generation && profile.joins_group())
    warnings.emplace_back(
        "the program commits offsets with generation -1, so its group cannot fence an instance "
        "that has lost its partitions");
  if (profile.sends(ApiKey::offset_commit) && !profile.commits_from_checkpoint())
    warnings.emplace_back("the program commits offsets with OffsetCommit, outside its transaction");
  return warnings;
}

std::vector<std::string> notes_on_coverage(const Profile& profile, const Options& options) {
  std::vector<std::string> notes;
  if (options.judges_outside_state() && options.dependencies.empty())
    notes.emplace_back(
        "without --dependency, the program's connections to a database or service got no faults: "
        "no lost response, no closed connection, no stall and no crash between two chosen "
        "statements");
  if (!options.dependencies.empty() && !options.judges_outside_state() &&
      options.verify_command.empty())
    notes.emplace_back(
        "without --observe, what the program did to its dependencies was not compared");
  std::set<std::string> unreadable;
  for (const RecurringExchange& it : profile.exchanges)
    if (!is_readable_exchange(it.name)) unreadable.insert(it.dependency);
  if (!unreadable.empty())
    notes.push_back(
        "exchanges with " + join(unreadable, ", ") +
        " were chosen by their position and size; only HTTP/1, PostgreSQL, MySQL, Redis and "
        "MongoDB are named and get error responses, and only without TLS (sslmode=disable)");
  if (profile.is_share_consumer())
    notes.emplace_back(
        "the check gave the share group share.auto.offset.reset=earliest and, unless the program "
        "set it, share.isolation.level=read_committed; with Kafka's defaults, a group skips "
        "earlier records and delivers aborted ones");
  if (profile.joins_group() && profile.committed_topics.empty() &&
      !profile.commits_from_checkpoint())
    notes.emplace_back(
        "the program committed no offsets to its group; unless it stores them elsewhere, every "
        "start goes by auto.offset.reset");
  if (options.has_plain_input) notes.emplace_back("the input had no transactions (--plain-input)");
  if (!options.ignored_fields.empty())
    notes.push_back("these fields were not compared: " + join(options.ignored_fields, ", "));
  if (!options.ignored_headers.empty())
    notes.push_back("these headers were not compared: " + join(options.ignored_headers, ", "));
  if (!options.normalize_command.empty())
    notes.emplace_back("values were compared as --normalize prints them");
  if (profile.commits_from_checkpoint() && !options.is_source())
    notes.emplace_back(
        "the program keeps its position outside the consumer group, as in a checkpoint");
  if (options.only.empty() && !options.is_source() && poison_trials(options, profile).empty() &&
      (!profile.exchanges.empty() || !profile.written_topics.empty()))
    notes.emplace_back(
        "no record was made to fail alone (poison), because too few input records were recognized "
        "in writes that can get an error response");
  if (profile.files.with_records > stalled_files_max)
    notes.push_back(
        "only the first " + std::to_string(stalled_files_max) + " of " +
        std::to_string(profile.files.with_records) +
        " files with records were stalled; aim at another as in --only slow-kill:before:File/" +
        std::to_string(stalled_files_max + 1));
  if (!profile.files.refusal.empty())
    notes.push_back(
        "the system refused ptrace (" + profile.files.refusal +
        "), so a program that commits offsets before its records are in a file can pass; allow "
        "ptrace, for example with docker run --cap-add SYS_PTRACE, on Linux 5.3 or later");
  return notes;
}

}  // namespace fencepost::check
