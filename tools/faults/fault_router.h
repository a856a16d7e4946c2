// Applies the simulation's fault rules and link states to real connections. It has no sockets and
// no clock: frames and the time go in, and frames to write come out.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>
#include "minibroker/faults/fault_plan.h"
#include "minibroker/faults/links.h"
#include "protocol/messages/metadata.h"
#include "tools/faults/packet.h"

namespace fencepost::kafka {

using tools::Packet;

// One listener of a node.
struct Route {
  minibroker::sim::Party server;
  bool is_internal = false;  // only brokers connect to it
};

// As in the simulation, later requests overtake a held one, and a held request is delivered even if
// its sender has given up. Brokers keep one request in flight, so they see no reordered response.
class FaultRouter {
 public:
  std::uint64_t connect(Route route);
  void receive(Packet packet, Instant now);
  // The packets to write now, in order.
  std::vector<Packet> take_due(Instant now);
  [[nodiscard]] std::optional<Instant> next_deadline() const;

  minibroker::sim::FaultPlan& rules() { return rules_; }
  minibroker::sim::Links& links() { return links_; }
  // Requests name topics by id, and an injected Metadata error has to list the brokers.
  void set_metadata(protocol::MetadataResponse metadata) { metadata_ = std::move(metadata); }

  // Ends the rule and delivers what it holds. Returns the number of packets.
  std::size_t release(const std::string& name, Instant now);
  // Ends the rule and drops what it holds.
  void discard(const std::string& name, Instant now);
  // The broker whose request the rule holds, if it holds one.
  [[nodiscard]] std::optional<int> held_sender(const std::string& name) const;

  // The requests that a broker is working on, by connection and correlation id. Fetches and
  // requests to the controller are always in flight and are left out, here and in last_activity().
  [[nodiscard]] std::map<std::string, protocol::ApiKey> requests_in_progress() const;
  // In the future while a delayed packet travels.
  [[nodiscard]] Instant last_activity() const { return last_activity_; }
  // Whether a fault may be keeping the cluster from finishing its work.
  [[nodiscard]] bool is_obstructing() const;

 private:
  struct Request {
    protocol::ApiKey api = protocol::ApiKey::api_versions;
    int version = 0;
    std::string transactional_id = {};
    std::optional<minibroker::sim::FaultRule> rule = {};
    bool is_in_progress = false;
  };
  struct Connection {
    Route route;
    minibroker::sim::Party sender = minibroker::sim::Party::client("");
    std::map<std::int32_t, Request> requests = {};
    int undelivered = 0;      // requests and responses
    bool is_polling = false;  // a replica fetcher, or a connection to the controller
    bool has_sender = true;
  };

  void receive_request(Packet packet, Instant now);
  void receive_response(Packet packet, Instant now);
  [[nodiscard]] minibroker::sim::MessageFacts facts_of(const Packet& packet) const;
  void apply(const minibroker::sim::FaultRule& rule, Packet packet, Instant now);
  void hold(const std::string& name, Packet packet);
  std::size_t send_held(const std::string& name, Instant now, Duration delay = {});
  void send(Packet packet, Instant now, Duration delay = {});
  void note_delivery(const Packet& packet, Instant now);

  minibroker::sim::FaultPlan rules_;
  minibroker::sim::Links links_;
  protocol::MetadataResponse metadata_;
  std::map<std::int64_t, std::string> transactional_ids_;  // by producer id, for markers
  std::map<std::uint64_t, Connection> connections_;
  std::map<std::string, std::vector<Packet>> held_;
  std::multimap<Instant, Packet> travelling_;
  std::vector<Packet> stalled_;  // in a cut link
  std::uint64_t last_connection_ = 0;
  Instant last_activity_;
};

}  // namespace fencepost::kafka
