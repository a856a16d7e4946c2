// Feeds the history and the observer with what travels, and resolves the numbers by which requests
// name things.
#include "minibroker/sim/world.h"

namespace fencepost::minibroker {

void World::keep_history(std::size_t bytes_max, std::int64_t last_id) {
  history_.reset();
  if (bytes_max == 0) return;
  history_.emplace(bytes_max, last_id);
  // What the logs hold already is not news.
  for (const auto& [id, node] : nodes_) transaction_tail_.read(id, node.broker.replicas());
}

NamesByNumber World::names(int broker_id) {
  NamesByNumber lookup;
  lookup.topic = [this](const Uuid& id) {
    const TopicImage* topic = controller_.image()->find_topic(id);
    return topic == nullptr ? std::string() : topic->name;
  };
  lookup.transactional_id = [this](std::int64_t producer_id) {
    if (const std::string* id = transaction_tail_.find_prepared(producer_id)) return *id;
    for (const TransactionState& it : transactions())
      if (it.producer_id == producer_id) return it.transactional_id;
    return std::string();
  };
  lookup.fetched_partitions = [this, broker_id](std::int32_t session_id) {
    return nodes_.at(broker_id).broker.fetch_sessions().partitions_of(session_id);
  };
  return lookup;
}

void World::show(const sim::Message& message, sim::Delivery delivery) const {
  sim::Observer* observer = cuts_.observer();
  if (observer == nullptr || !connections_.contains(message.connection)) return;
  // The request that only keeps an injected error's place in line is not the client's.
  const auto fault = answer_faults_.find({message.connection, message.correlation_id});
  if (message.kind == sim::MessageKind::request && fault != answer_faults_.end() &&
      fault->second.action == sim::FaultAction::error)
    return;
  observer->on_message(message, sender_of(message), receiver_of(message), delivery);
}

void World::record_request(ConnectionId id, const Frame& frame, const sim::FaultRule* rule) {
  if (!history_) return;
  const Connection& connection = connections_.at(id);
  // Followers fetch all the time, which would crowd out everything else.
  if (connection.is_replication && rule == nullptr) return;
  sim::RecordedRequest sent{sim::summarize_request(frame.flatten(), names(connection.to_broker)),
                            id, connection.from_broker, connection.to_broker, connection.listener};
  if (!sent.request.is_readable && has_to_authenticate(id)) return;  // a raw SASL token
  if (connection.is_deaf) sent.fault = sim::FaultAction::drop;
  if (rule != nullptr) {
    sent.fault = rule->action;
    sent.fault_id = rule->id;
  }
  history_->add(std::move(sent), now_);
}

void World::record_response(Correlation correlation, const Frame& frame) {
  if (!history_) return;
  history_->responded(correlation, frame, names(connections_.at(correlation.first).to_broker));
}

void World::record_arrival(const sim::Message& message) {
  if (!history_ || message.kind == sim::MessageKind::request) return;
  const auto found = connections_.find(message.connection);
  const bool is_heard =
      found != connections_.end() && found->second.is_open && !found->second.is_sender_gone;
  const Correlation correlation{message.connection, message.correlation_id};
  if (is_heard && message.kind == sim::MessageKind::response)
    history_->response_delivered(correlation, now_);
  else
    history_->response_undeliverable(correlation, now_);
}

void World::record_transactions(int broker_id) {
  if (!history_) return;
  for (TransactionState& state : transaction_tail_.read(broker_id, replicas(broker_id)))
    history_->add(sim::RecordedTransaction{broker_id, std::move(state)}, now_);
}

}  // namespace fencepost::minibroker
