// Topics, groups and transactional ids as the cluster knows them: on a real one each run has names
// of its own, so that it can be repeated. The coordinators' two topics keep theirs, to be read.
#pragma once

#include <string>

#include <map>
#include "protocol/topic_partition.h"

namespace fencepost::scenario {

class Naming {
 public:
  explicit Naming(std::string prefix) : prefix_(std::move(prefix)) {}
  // Puts a tag of letters, digits and dashes between the prefix and this name. The hash of the
  // whole name chooses its coordinator.
  void add_tag(const std::string& name, std::string tag) { tags_[name] = std::move(tag); }
  [[nodiscard]] std::string real(const std::string& name) const;
  [[nodiscard]] TopicPartition real(const TopicPartition& partition) const;
  // The text with the names as the file has them.
  [[nodiscard]] std::string shown(std::string text) const;
  // The same two for a regular expression, which then matches only names of the run.
  [[nodiscard]] std::string real_pattern(const std::string& pattern) const;
  [[nodiscard]] std::string shown_pattern(const std::string& pattern) const;

 private:
  std::string prefix_;
  std::map<std::string, std::string> tags_;
};

}  // namespace fencepost::scenario
