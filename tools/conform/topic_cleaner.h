// `fencepost run --clean`: deletes the topics of a run, also when the run is interrupted.
#pragma once

#include <string>
#include "tools/cli/cluster_command.h"

namespace fencepost::tools {

class TopicCleaner {
 public:
  // From now on, the first SIGINT or SIGTERM is deferred until exit_if_interrupted().
  TopicCleaner(ClusterOptions cluster, std::string prefix);

  // Deletes the topics that have the prefix. False, with a message, if any are left.
  [[nodiscard]] bool clean() const;
  // After a signal, cleans and ends the process by that signal.
  void exit_if_interrupted() const;

 private:
  ClusterOptions cluster_;
  std::string prefix_;
};

}  // namespace fencepost::tools
