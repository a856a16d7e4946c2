// The one place through which all requests of `run --bootstrap` pass, including those of its
// Processors. It sends only what the ledger admits.
#pragma once

#include <memory>
#include <string>

#include <set>
#include "client/network/event.h"
#include "client/network/transport.h"
#include "tools/scenario/guest/guest_ledger.h"

namespace fencepost::scenario {

// What the cluster's quotas and limits have done to a run so far.
struct Hindrances {
  Duration throttled{};       // the sum of the throttle times of Produce and Fetch
  int withheld_in_a_row = 0;  // of the latest Fetch responses
  // "host:port", where a connection failed before its first response.
  std::set<std::string> refusing_addresses = {};
};

class GuestTransport : public client::Transport {
 public:
  // Without a ledger, it admits everything. That is for the run's own lookups and clean-up.
  GuestTransport(client::Transport& network, std::shared_ptr<GuestLedger> ledger);

  // A refused request fails with not_encodable, and leaves its connection usable.
  client::Task<std::unique_ptr<client::Channel>> connect(std::string host, int port) override;
  client::Task<std::unique_ptr<client::Channel>> connect_at(const std::string& host, int port,
                                                            const std::string& ip_address) override;
  client::Directory* directory() override { return network_.directory(); }

  // Whether a connection is being opened, or a request awaits its response. Requests that a broker
  // holds on purpose do not count.
  [[nodiscard]] bool is_busy() const;
  [[nodiscard]] const Hindrances& hindrances() const;
  // While it is true, every connection is closed, and new ones fail with `refused`.
  void set_cut_off(bool is_cut_off);
  // No request is sent until this event is set.
  void hold_until(const std::shared_ptr<client::Event>& event);

 private:
  struct Shared;
  class GuardedChannel;

  static client::Task<std::unique_ptr<client::Channel>> guard(
      std::shared_ptr<Shared> shared, std::string address,
      client::Task<std::unique_ptr<client::Channel>> connecting);

  client::Transport& network_;
  std::shared_ptr<Shared> shared_;
};

}  // namespace fencepost::scenario
