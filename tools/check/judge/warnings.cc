#include "tools/check/judge/warnings.h"

#include "protocol/base/text.h"

namespace fencepost::check {

using protocol::ApiKey;

std::vector<std::string> warnings_about(const Profile& profile, const Options& options) {
  std::vector<std::string> warnings;
  std::set<std::string> unchecked = profile.written_topics;
  std::erase_if(unchecked, [&](const std::string& it) { return options.is_output(it); });
  if (!unchecked.empty())
    warnings.push_back("the program also wrote to " + join(unchecked, ", ") +
                       "; only --output topics are compared");
  if (!profile.sends(ApiKey::end_txn)) return warnings;
  if (!profile.plainly_written_topics.empty())
    warnings.push_back("the program wrote to " + join(profile.plainly_written_topics, ", ") +
                       " outside its transaction, so a crash can repeat those records");
  if (profile.commits_without_generation && profile.joins_group())
    warnings.emplace_back(
        "the program commits offsets with generation -1, so its group cannot fence an instance "
        "that has lost its partitions");
  if (profile.sends(ApiKey::offset_commit))
    warnings.emplace_back("the program commits offsets with OffsetCommit, outside its transaction");
  return warnings;
}

}  // namespace fencepost::check
