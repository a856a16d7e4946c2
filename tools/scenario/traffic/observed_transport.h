// A client's transport that writes down what passes, and that can hold a request back or lose an
// answer. It stands between the client and whichever network there is, so that both worlds share
// it.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "client/network/clock.h"
#include "client/network/transport.h"
#include "protocol/api.h"
#include "protocol/error_code.h"
#include "tools/scenario/traffic/topic_names.h"

namespace fencepost::scenario {

struct UsedNames;

// One request and its answer.
struct Exchange {
  std::string actor;  // who has sent it
  std::string host;   // and to whom: "broker-1" in the simulated cluster
  protocol::ApiKey key = protocol::ApiKey::api_versions;
  int version = 0;
  std::string request;
  Instant sent;
  std::string answer;                                     // empty as long as there is none
  protocol::ErrorCode error = protocol::ErrorCode::none;  // the first one in the answer
  std::optional<Instant> answered;
  bool is_held = false;
  bool is_answer_lost = false;
};

// A request whose sender has given up on it, with the connection on which it can still arrive.
struct AbandonedRequest {
  std::shared_ptr<client::Channel> channel;
  Frame frame;
};

class ObservedTransport : public client::Transport {
 public:
  ObservedTransport(client::Transport& network, client::Clock& clock, TopicNames& names);
  // In a copy of the network of `other`, which holds nothing.
  ObservedTransport(const ObservedTransport& other, client::Transport& network,
                    client::Clock& clock, TopicNames& names);
  ~ObservedTransport() override;

  client::Task<std::unique_ptr<client::Channel>> connect(std::string host, int port) override;
  client::Task<std::unique_ptr<client::Channel>> connect_at(const std::string& host, int port,
                                                            const std::string& ip_address) override;
  client::Directory* directory() override;

  std::unique_ptr<client::Channel> copy_of(const client::Channel& original,
                                           asio::any_io_executor executor) override;

  // Holds the next request of that API until release() of the name.
  void hold_next(protocol::ApiKey key, std::string name);
  // The next request of that API takes effect; its connection closes when the answer comes.
  void lose_next_answer(protocol::ApiKey key);
  // The next request of that API is not sent, and its sender sees the connection fail.
  void abandon_next(protocol::ApiKey key);
  // Returns that request if it has come, and cancels the faults that have not struck.
  AbandonedRequest disarm();
  // Sends what is held under that name. False when nothing is.
  client::Task<bool> release(std::string name);
  bool is_holding(const std::string& name) const;
  bool is_holding() const;

  // From now on only what is held or lost is looked at; take_exchanges() gives nothing.
  void write_nothing_down();
  // Adds the names in what it writes down from now on to `used`, unless that is null.
  void collect_names(std::shared_ptr<UsedNames> used);
  std::shared_ptr<UsedNames> used_names() const;
  // The exchanges since the last call, in the order of sending.
  std::vector<std::shared_ptr<Exchange>> take_exchanges();

 private:
  struct State;
  class ObservedChannel;

  static client::Task<std::unique_ptr<client::Channel>> observe(
      std::shared_ptr<State> state, client::Task<std::unique_ptr<client::Channel>> connecting,
      std::string host);

  std::shared_ptr<State> state_;
};

}  // namespace fencepost::scenario
