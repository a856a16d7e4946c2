// Applies fault rules to the run's own requests, inside this process. It sits above the guest's
// transport, so the ledger judges a held or delayed request at the moment when it is really sent.
#pragma once

#include <memory>
#include <string>

#include "client/network/clock.h"
#include "client/network/transport.h"
#include "tools/faults/fault_target.h"
#include "tools/scenario/language/naming.h"

namespace fencepost::scenario {

class GuestFaults : public client::Transport, public FaultTarget {
 public:
  // Rules name topics and transactional ids as the file does.
  GuestFaults(client::Transport& network, client::Clock& clock,
              const asio::any_io_executor& executor, const Naming& naming);
  // Closes every connection. What is still held is never sent.
  ~GuestFaults() override;

  client::Task<std::unique_ptr<client::Channel>> connect(std::string host, int port) override;
  client::Task<std::unique_ptr<client::Channel>> connect_at(const std::string& host, int port,
                                                            const std::string& ip_address) override;
  client::Directory* directory() override { return network_.directory(); }

  std::uint64_t add_rule(minibroker::sim::FaultRule rule) override;
  bool cancel(const PlannedFault& fault) override;
  std::size_t release(const std::string& name) override;
  // Whether a delayed request has yet to be sent.
  [[nodiscard]] bool is_delaying() const;
  [[nodiscard]] Duration longest_delay() const { return longest_delay_; }

  // A guest controls no broker and no link. Variants with these steps are skipped before they run.
  std::uint64_t crash_at(minibroker::sim::Cut) override { return 0; }
  void cut(const Party&, const Party&) override {}
  void slow(const Party&, const Party&, Duration) override {}
  bool heal(const Party&, const Party&) override { return false; }
  void heal_all() override {}
  bool crash(int, minibroker::sim::Unsynced) override { return false; }
  bool stop(int) override { return false; }
  bool restart(int) override { return false; }
  bool pause(int) override { return false; }
  bool resume(int) override { return false; }
  bool sync(int) override { return false; }
  bool truncate(int, const TopicPartition&, std::int64_t) override { return false; }
  Result<protocol::ErrorCode> elect(const TopicPartition&, minibroker::Election, int) override {
    return Error{ErrorKind::refused, "a guest cannot elect leaders"};
  }
  int coordinator_partition(protocol::CoordinatorType, const std::string&) override { return 0; }

 private:
  struct Link;
  struct Hub;
  class RoutedChannel;

  static client::Task<std::unique_ptr<client::Channel>> route(
      std::shared_ptr<Hub> hub, client::Task<std::unique_ptr<client::Channel>> connecting);

  client::Transport& network_;
  std::shared_ptr<Hub> hub_;
  Duration longest_delay_{};
};

}  // namespace fencepost::scenario
