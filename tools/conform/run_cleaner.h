// `fencepost run --clean`: removes what a run has created, also when the run is interrupted.
#pragma once

#include <memory>

#include "tools/cli/cluster_command.h"
#include "tools/scenario/guest/guest_ledger.h"

namespace fencepost::tools {

class RunCleaner {
 public:
  // From now on, the first SIGINT, SIGTERM, SIGHUP or SIGPIPE is deferred until
  // exit_if_interrupted().
  RunCleaner(ClusterOptions cluster, std::shared_ptr<scenario::GuestLedger> ledger);

  // Aborts the run's open transactions, and deletes its groups and topics. Kafka cannot delete a
  // transactional id. Returns false, with a message for each, if anything else is left.
  [[nodiscard]] bool clean() const;
  // Any thread may ask.
  static bool is_interrupted();
  // After a signal, cleans and ends the process by that signal.
  void exit_if_interrupted() const;

 private:
  ClusterOptions cluster_;
  std::shared_ptr<scenario::GuestLedger> ledger_;
};

}  // namespace fencepost::tools
