#include "minibroker/group/topic_directory.h"

namespace fencepost::minibroker {

TopicDirectory::Changes TopicDirectory::update(const TopicUpdates& topics, std::int64_t version) {
  Changes changes;
  const bool is_first = version_ < 0;
  version_ = version;
  if (is_first) version_with_new_topics_ = version;
  for (const auto& [name, facts] : topics) {
    const TopicFacts* known = find(name);
    if (known == nullptr ? !facts : facts == *known) continue;
    changes.changed.insert(name);
    if (known != nullptr && (!facts || facts->id != known->id)) {
      changes.deleted.insert(name);
      names_.erase(known->id);
      topics_.erase(name);
    }
    if (!facts || !topics_.insert_or_assign(name, *facts).second) continue;
    names_[facts->id] = name;
    version_with_new_topics_ = version;
  }
  changes.has_any = !changes.changed.empty();
  return changes;
}

}  // namespace fencepost::minibroker
