// What travels: connections, requests and answers, and the rules that take them on their way.
#include <algorithm>

#include "minibroker/handlers/error_answers.h"
#include "minibroker/sim/message_facts.h"
#include "minibroker/sim/world.h"
#include "protocol/frames.h"
#include "protocol/messages/api_versions.h"

namespace fencepost::minibroker {

using sim::Delivery;
using sim::FaultAction;
using sim::Message;
using sim::MessageKind;
using sim::Party;

// ---- connections

ConnectionId World::connect(int broker_id, security::Origin origin) {
  forget_connections();
  const ConnectionId id = ++last_connection_;
  Connection& connection = connections_[id];
  connection.to_broker = broker_id;
  connection.listener = origin.listener;
  Node& node = nodes_.at(broker_id);
  const bool is_refused = node.state == NodeState::down || node.state == NodeState::starting;
  const Duration throttle_time = is_refused ? Duration{} : throttle_connection(node, origin);
  if (is_refused || throttle_time > Duration{}) {
    connection.is_receiver_gone = true;
    travel({MessageKind::close, id, -1, 0, {}}, throttle_time);
    return id;
  }
  connection.is_anonymous =
      !security::uses_sasl(origin.protocol) && origin.principal == security::anonymous;
  node.broker.connect(id, std::move(origin));
  return id;
}

// Those whose client has left and of which nothing is on its way. To know that takes a look at
// every message: so they are forgotten many at a time.
void World::forget_connections() {
  if (connections_.size() < connections_max_) return;
  std::set<ConnectionId> needed = network_.connections();
  for (const auto& [id, node] : nodes_)
    for (const Message& message : node.waiting) needed.insert(message.connection);
  for (const auto& [correlation, fault] : answer_faults_) needed.insert(correlation.first);
  std::erase_if(connections_, [&](const auto& entry) {
    return !entry.second.is_open && !needed.contains(entry.first);
  });
  connections_max_ = std::max(connections_max_, 2 * connections_.size());
}

// How long a connection that its address has one too many of is left alone before it is closed
// (KIP-612); none for one that is welcome.
Duration World::throttle_connection(Node& node, const security::Origin& origin) {
  const auto limit = quota::limit_of_address(node.metadata->client_quotas, origin.address);
  if (!limit) return {};
  const Duration throttle_time = milliseconds(node.broker.throttle().admit(*limit, 1, now_));
  return std::min<Duration>(throttle_time,
                            std::chrono::seconds(settings_.quota_window_size_seconds));
}

void World::disconnect(ConnectionId connection) {
  const auto found = connections_.find(connection);
  if (found == connections_.end() || !found->second.is_open) return;
  found->second.is_open = false;
  if (history_) history_->connection_closed(connection, now_);
  found->second.last_login = nodes_.at(found->second.to_broker).broker.disconnect(connection);
}

std::size_t World::waiting_bytes(ConnectionId connection) const {
  const auto found = connections_.find(connection);
  if (found == connections_.end() || found->second.is_receiver_gone) return 0;
  return found->second.unheard_bytes +
         nodes_.at(found->second.to_broker).broker.waiting_bytes(connection);
}

bool World::has_to_authenticate(ConnectionId connection) const {
  const auto found = connections_.find(connection);
  if (found == connections_.end() || found->second.is_receiver_gone) return false;
  return nodes_.at(found->second.to_broker).broker.has_to_authenticate(connection);
}

ConnectionId World::broker_connection(int from, int to, Purpose purpose) {
  ConnectionId& id = broker_connections_[{from, to, purpose}];
  if (id == 0) {
    id = ++last_connection_;
    connections_[id].from_broker = from;
    connections_[id].to_broker = to;
    connections_[id].is_replication = purpose == Purpose::replication;
    security::Origin origin;
    origin.is_broker = true;
    nodes_.at(to).broker.connect(id, std::move(origin));
  }
  return id;
}

// ---- what travels

void World::receive(ConnectionId connection, SharedBytes frame, Instant now) {
  const auto found = connections_.find(connection);
  if (found == connections_.end() || !found->second.is_open) return;
  if (found->second.is_deaf) return record_request(connection, Frame(std::move(frame)), nullptr);
  now_ = std::max(now_, now);
  if (found->second.client_id.empty()) found->second.client_id = client_id_of(frame);
  const std::int32_t correlation_id = correlation_id_of(frame);
  const std::size_t size = frame.size();
  found->second.unheard_bytes += size;
  send({MessageKind::request, connection, found->second.to_broker, correlation_id,
        Frame(std::move(frame)), size});
}

// A client's connection does not answer for the request any more: a broker has it, or none will.
void World::discharge(const Message& request) {
  const auto found = connections_.find(request.connection);
  if (found != connections_.end()) found->second.unheard_bytes -= request.charged_bytes;
}

Party World::sender_of(const Message& message) const {
  const Connection& connection = connections_.at(message.connection);
  if (message.kind != MessageKind::request) return Party::broker(connection.to_broker);
  return connection.from_broker < 0 ? Party::client(connection.client_id)
                                    : Party::broker(connection.from_broker);
}

Party World::receiver_of(const Message& message) const {
  const Connection& connection = connections_.at(message.connection);
  if (message.kind == MessageKind::request) return Party::broker(connection.to_broker);
  return connection.from_broker < 0 ? Party::client(connection.client_id)
                                    : Party::broker(connection.from_broker);
}

World::Lane* World::lane_of(const Message& message) {
  if (!settings_.connections_keep_order) return nullptr;
  const auto found = connections_.find(message.connection);
  if (found == connections_.end() || found->second.from_broker >= 0) return nullptr;
  return message.kind == MessageKind::request ? &found->second.requests : &found->second.answers;
}

void World::park(const std::string& name, Message message) {
  show(message, Delivery::held);
  network_.hold(name, std::move(message));
}

// By that name; behind another message by the name of that one.
void World::hold(const std::string& name, Message message) {
  Lane* lane = lane_of(message);
  if (lane == nullptr) return park(name, std::move(message));
  if (!lane->held_as) lane->held_as = name;
  park(*lane->held_as, std::move(message));
}

// On its way, unless an earlier one of its connection is held. A connection can always be closed.
void World::travel(Message message, Duration more) {
  const Lane* lane = lane_of(message);
  if (lane != nullptr && lane->held_as && message.kind != MessageKind::close)
    return park(*lane->held_as, std::move(message));
  depart(std::move(message), more);
}

// As fast as the link allows; into a cut link it waits.
void World::depart(Message message, Duration more) {
  Duration latency = settings_.latency;
  if (!links_.empty()) {
    const Party from = sender_of(message);
    const Party to = receiver_of(message);
    if (links_.is_cut(from, to)) {
      show(message, Delivery::held);
      return network_.stall(std::move(message));
    }
    latency = links_.latency(from, to).value_or(latency);
  }
  Instant arrival = now_ + latency + more;
  if (Lane* lane = lane_of(message))
    arrival = lane->last_arrival = std::max(arrival, lane->last_arrival);
  network_.send(std::move(message), arrival);
}

void World::send(Message message) {
  if (message.kind != MessageKind::request) return travel(std::move(message));
  if (!faults_.has_active()) {
    record_request(message.connection, message.frame, nullptr);
    return travel(std::move(message));
  }
  sim::MessageFacts facts = facts_of(message.frame.flatten(), names(message.to_broker));
  facts.listener = connections_.at(message.connection).listener;
  facts.from_broker = connections_.at(message.connection).from_broker;
  facts.to_broker = message.to_broker;
  send_by_rule(std::move(message), facts);
}

void World::send_by_rule(Message message, const sim::MessageFacts& facts) {
  const std::optional<sim::FaultRule> rule = faults_.take(facts);
  record_request(message.connection, message.frame, rule ? &*rule : nullptr);
  if (!rule) return travel(std::move(message));
  const Correlation correlation{message.connection, message.correlation_id};
  const std::string what =
      std::string(to_string(facts.api_key)) + (rule->name.empty() ? "" : " \"" + rule->name + "\"");
  switch (rule->action) {
    case FaultAction::hold:
      note("held: " + what);
      return hold(rule->name, std::move(message));
    case FaultAction::drop:
      if (lane_of(message) != nullptr) connections_.at(message.connection).is_deaf = true;
      discharge(message);
      show(message, Delivery::lost);
      return note("dropped: " + what);
    case FaultAction::delay:
      note("delayed: " + what);
      return travel(std::move(message), rule->delay);
    case FaultAction::lose_reply:
    case FaultAction::hold_reply:
      answer_faults_[correlation] = {rule->action, rule->name, false};
      return travel(std::move(message));
    case FaultAction::duplicate:
      note("duplicated: " + what);
      answer_faults_[correlation] = {rule->action, rule->name, false};
      travel(message);
      message.charged_bytes = 0;
      return travel(std::move(message));
    case FaultAction::reorder: {
      const std::string place = "reorder " + std::to_string(rule->id);
      if (network_.held_count(place) == 0) return park(place, std::move(message));
      note("out of order: " + what);
      travel(std::move(message));
      for (Message& overtaken : network_.release(place)) travel(std::move(overtaken));
      return;
    }
    case FaultAction::error:
      note("answered " + std::string(to_string(rule->error)) + ": " + what);
      return answer_with_error(std::move(message), *rule);
    case FaultAction::close:
      note("closed: " + what);
      return close(message);
  }
}

void World::answer_with_error(Message request, const sim::FaultRule& rule) {
  const std::shared_ptr<const MetadataImage> image = controller_.image();
  MetadataBrokers brokers;
  for (const BrokerAddress& address : image->brokers) {
    const Endpoint& endpoint = address.on(connections_.at(request.connection).listener);
    brokers.push_back({address.id, endpoint.host, endpoint.port, std::nullopt, {}});
  }
  std::optional<Frame> answer = error_answer(request.frame.flatten(), rule.error, brokers);
  if (!answer) return close(request);
  show(request, Delivery::delivered);
  record_response({request.connection, request.correlation_id}, *answer);
  if (lane_of(request) != nullptr) {
    // In its place goes a question that changes nothing: so the error has its turn, behind what the
    // broker has not answered yet.
    answer_faults_[{request.connection, request.correlation_id}] = {rule.action, rule.name, false,
                                                                    std::move(*answer)};
    request.frame =
        protocol::encode_request(protocol::ApiVersionsRequest{}, 0, request.correlation_id, "");
    return travel(std::move(request));
  }
  discharge(request);
  const int to_broker = connections_.at(request.connection).from_broker;
  travel({MessageKind::response, request.connection, to_broker, request.correlation_id,
          std::move(*answer)});
}

void World::close(const Message& request) {
  show(request, Delivery::lost);
  discharge(request);
  const int to_broker = connections_.at(request.connection).from_broker;
  travel({MessageKind::close, request.connection, to_broker, request.correlation_id, {}});
}

bool World::release(const std::string& name, Instant now) {
  now_ = std::max(now_, now);
  std::vector<Message> messages = network_.release(name);
  for (const Message& message : messages)
    if (Lane* lane = lane_of(message)) lane->held_as.reset();
  for (Message& message : messages) travel(std::move(message));
  return !messages.empty();
}

void World::deliver(Message message) {
  record_arrival(message);
  if (message.to_broker < 0) return deliver_to_client(std::move(message));
  Node& node = nodes_.at(message.to_broker);
  switch (node.state) {
    case NodeState::up:
      return deliver_to_broker(std::move(message));
    case NodeState::paused:
      show(message, Delivery::held);
      return node.waiting.push_back(std::move(message));
    case NodeState::starting:
    case NodeState::down:
      return refuse(message);
  }
}

void World::deliver_to_broker(Message message) {
  const auto connection = connections_.find(message.connection);
  if (connection == connections_.end()) return;
  connection->second.unheard_bytes -= message.charged_bytes;
  Node& node = nodes_.at(message.to_broker);
  Turn turn = turn_of(node);
  const bool is_request = message.kind == MessageKind::request;
  if (is_request ? connection->second.is_receiver_gone : connection->second.is_sender_gone)
    return show(message, Delivery::lost);
  show(message, Delivery::delivered);
  if (is_request) {
    node.broker.receive(turn, message.connection, message.frame.flatten(),
                        connection->second.last_login.get());
  } else {
    std::optional<SharedBytes> answer;
    if (message.kind == MessageKind::response) answer = message.frame.flatten();
    node.broker.receive_answer(turn, static_cast<std::uint64_t>(message.correlation_id), answer,
                               &replicas(connection->second.to_broker));
  }
  collect(message.to_broker);
}

// Nobody listens there: the sender learns it from the machine.
void World::refuse(const Message& message) {
  if (message.kind != MessageKind::request) return show(message, Delivery::lost);
  if (connections_.contains(message.connection)) close(message);
}

void World::deliver_to_client(Message message) {
  const auto found = connections_.find(message.connection);
  if (found == connections_.end() || !found->second.is_open) return show(message, Delivery::lost);
  show(message, Delivery::delivered);
  const bool is_close = message.kind == MessageKind::close;
  if (is_close) disconnect(message.connection);
  output_.push_back({message.connection, std::move(message.frame), is_close});
}

// Sends what a broker wants to say; if it was to crash in this step, only what it said before.
void World::collect(int broker_id) {
  Node& node = nodes_.at(broker_id);
  Broker& broker = node.broker;
  const bool is_cut = broker.is_cut();
  if (is_cut) broker.roll_back_to_cut();
  record_transactions(broker_id);
  for (BrokerAnswer& answer : broker.take_answers()) send_answer(broker_id, std::move(answer));
  for (BrokerRequest& request : broker.take_requests()) send_request(broker_id, std::move(request));
  if (!is_cut) return;
  const std::optional<sim::Cut> cut = cuts_.take_reached();
  CHECK(cut.has_value());
  note("broker " + std::to_string(broker_id) + " crashes at " + cut->point);
  stop(broker_id, node, cut->unsynced);
}

void World::send_answer(int broker_id, BrokerAnswer answer) {
  const auto connection = connections_.find(answer.connection);
  if (connection == connections_.end()) return;
  const int to_broker = connection->second.from_broker;
  if (answer.is_close) connection->second.is_receiver_gone |= !connection->second.is_anonymous;
  if (!answer.is_close) record_response({answer.connection, answer.correlation_id}, answer.frame);
  Message message{answer.is_close ? MessageKind::close : MessageKind::response, answer.connection,
                  to_broker, answer.correlation_id, std::move(answer.frame)};
  const auto fault = answer_faults_.find({answer.connection, answer.correlation_id});
  if (fault == answer_faults_.end()) return send(std::move(message));
  switch (fault->second.action) {
    case FaultAction::hold_reply:
      note("held the answer of broker " + std::to_string(broker_id) + ": \"" + fault->second.name +
           "\"");
      hold(fault->second.name, std::move(message));
      break;
    case FaultAction::lose_reply:
      note("lost the answer of broker " + std::to_string(broker_id) + ": \"" + fault->second.name +
           "\"");
      show(message, Delivery::lost);
      message.kind = MessageKind::close;
      message.frame = {};
      send(std::move(message));
      break;
    case FaultAction::error:
      if (message.kind == MessageKind::response) message.frame = std::move(fault->second.answer);
      send(std::move(message));
      break;
    default:
      if (!fault->second.is_first_delivered) {
        fault->second.is_first_delivered = true;
        return send(std::move(message));
      }
      break;
  }
  answer_faults_.erase(fault);
}

void World::send_request(int broker_id, BrokerRequest request) {
  const ConnectionId connection = broker_connection(broker_id, request.to_broker, request.purpose);
  send({MessageKind::request, connection, request.to_broker,
        static_cast<std::int32_t>(request.token), std::move(request.frame)});
}

}  // namespace fencepost::minibroker
