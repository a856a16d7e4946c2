// Waits until a real cluster has done what the simulation does between two steps: markers are
// written, metadata has spread, and coordinators are loaded. It polls instead of sleeping, so that
// a busy machine makes a run slower but does not change its result.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>
#include "tools/real_cluster/admin_channel.h"

namespace fencepost::kafka {

class Settler {
 public:
  Settler(scenario::World& world, LocalCluster& cluster, AdminChannel& admin,
          Duration session_timeout)
      : world_(world), cluster_(cluster), admin_(admin), session_timeout_(session_timeout) {}

  // A fault can block work for good, so each piece of work is awaited for a limited time, once.
  void settle();
  // A fault has ended: awaits blocked work again.
  void expect_progress() { first_seen_.clear(); }
  // Polls `condition`. After a timeout, the cluster fails with `problem`. False if it has failed.
  bool wait_for(const std::function<bool()>& condition, const std::string& problem);
  // The time until the session of a failed broker ends; negative if it has ended.
  Duration session_left(int broker);

 private:
  // Descriptions of unfinished work, and how long to wait for each.
  using Work = std::map<std::string, Duration>;

  Work unfinished_work();
  void check_membership(const protocol::MetadataResponse& metadata, Work& work);
  void check_leaderships(int broker, const protocol::MetadataResponse& metadata, Work& work);
  void check_transactions(int broker, Work& work);
  void check_traffic(Work& work);

  scenario::World& world_;
  LocalCluster& cluster_;
  AdminChannel& admin_;
  Duration session_timeout_;
  std::vector<int> healthy_;
  Duration timeout_{};        // for work that a fault may block
  Duration longest_delay_{};  // of a packet in the proxy
  std::map<std::string, Instant> first_seen_;
  std::map<int, Instant> failed_at_;
  std::map<int, std::string> served_views_;  // the metadata under which a broker last served
};

}  // namespace fencepost::kafka
