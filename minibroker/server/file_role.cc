#include "minibroker/server/file_role.h"

#include "minibroker/base/internal_topics.h"
#include "minibroker/disk/meta_properties.h"
#include "minibroker/log/checkpoints.h"

namespace fencepost::minibroker::server {

FileRole role_of_file(std::string_view path) {
  if (path.ends_with(".log")) {
    std::string_view topic = path.substr(0, path.rfind('-'));
    topic.remove_prefix(topic.rfind('/') + 1);
    if (topic == cluster_metadata_topic) return FileRole::authority;
    return topic == transaction_state_topic ? FileRole::transaction_log : FileRole::log;
  }
  if (path.ends_with("index") || path.ends_with(leader_epoch_checkpoint)) return FileRole::derived;
  if (path.ends_with("-offset-checkpoint") || path.ends_with(meta_properties_file))
    return FileRole::authority;
  return FileRole::other;
}

}  // namespace fencepost::minibroker::server
