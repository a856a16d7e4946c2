// Which topic an id stands for, learned from the Metadata answers that pass by: newer requests name
// topics by id alone, and a person wants the name.
#pragma once

#include <map>
#include <string>

#include "protocol/base/uuid.h"
#include "protocol/messages/metadata.h"

namespace fencepost::scenario {

class TopicNames {
 public:
  void learn(const protocol::MetadataResponse& metadata) {
    for (const auto& topic : metadata.topics)
      if (topic.name && !topic.name->empty()) learn(topic.topic_id, *topic.name);
  }
  void learn(const Uuid& id, const std::string& name) { known_.try_emplace(id, name); }
  void forget(const Uuid& id) { known_.erase(id); }
  std::string name(const std::string& name, const Uuid& id) const {
    if (!name.empty()) return name;
    const auto found = known_.find(id);
    return found == known_.end() ? "?" : found->second;
  }

 private:
  std::map<Uuid, std::string> known_;
};

}  // namespace fencepost::scenario
