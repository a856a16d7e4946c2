// A channel and what it watches share one state, because a held frame outlives the call that sent
// it.
#include "tools/scenario/traffic/observed_transport.h"

#include "protocol/base/check.h"
#include "protocol/frames.h"
#include "tools/scenario/traffic/used_names.h"
#include "tools/scenario/traffic/wire_text.h"

namespace fencepost::scenario {

using client::Channel;
using client::Task;
using protocol::ApiKey;

struct ObservedTransport::State {
  struct Held {
    std::shared_ptr<Channel> channel;
    Frame frame;
    std::shared_ptr<Exchange> exchange;
  };

  State(client::Transport& used_network, client::Clock& used_clock, TopicNames& used_names)
      : network(used_network), clock(used_clock), names(used_names) {}

  client::Transport& network;
  client::Clock& clock;
  TopicNames& names;
  std::shared_ptr<UsedNames> used;
  std::map<ApiKey, std::string> to_hold;
  std::map<ApiKey, bool> to_lose;
  std::optional<ApiKey> to_abandon;
  AbandonedRequest abandoned;
  std::map<std::string, Held> held;
  std::vector<std::shared_ptr<Exchange>> exchanges;
  bool is_written_down = true;

  bool is_watching() const {
    return is_written_down || !to_hold.empty() || !to_lose.empty() || to_abandon;
  }
};

class ObservedTransport::ObservedChannel : public Channel {
 public:
  ObservedChannel(std::shared_ptr<State> state, std::unique_ptr<Channel> channel, std::string host)
      : state_(std::move(state)), channel_(std::move(channel)), host_(std::move(host)) {}

  Task<void> send(Frame frame) override {
    const std::shared_ptr<Exchange> exchange = note_request(frame.flatten());
    if (exchange != nullptr) {
      if (state_->to_abandon == exchange->key) {
        exchange->is_held = is_abandoned_ = true;
        state_->to_abandon.reset();
        state_->abandoned = {channel_, std::move(frame)};
        co_return Error{ErrorKind::closed, "the request is delayed, and times out"};
      }
      const auto hold = state_->to_hold.find(exchange->key);
      if (hold != state_->to_hold.end()) {
        exchange->is_held = true;
        state_->held[hold->second] = {channel_, std::move(frame), exchange};
        state_->to_hold.erase(hold);
        co_return Result<void>();
      }
      if (state_->to_lose.erase(exchange->key) != 0) exchange->is_answer_lost = true;
    }
    co_return co_await channel_->send(std::move(frame));
  }

  Task<SharedBytes> receive() override {
    Result<SharedBytes> frame = co_await channel_->receive();
    if (!frame) co_return frame;
    if (!note_answer(*frame)) {
      channel_->close();
      co_return Error{ErrorKind::closed, "the response was lost, and the connection closed"};
    }
    co_return frame;
  }

  void close() override {
    if (!is_abandoned_) channel_->close();
  }
  const Channel& below() const { return *channel_; }
  const std::string& host() const { return host_; }

 private:
  std::shared_ptr<Exchange> note_request(const SharedBytes& frame) {
    if (!state_->is_watching()) return nullptr;
    protocol::Reader reader(frame);
    const std::optional<protocol::RequestHeader> header = protocol::read_request_header(reader);
    if (!header) return nullptr;
    const auto key = static_cast<ApiKey>(header->request_api_key);
    const int version = header->request_api_version;
    const SharedBytes body = frame.slice(reader.offset(), reader.remaining());
    if (key == ApiKey::metadata && checks_cluster_id(body, version)) return nullptr;
    auto exchange = std::make_shared<Exchange>();
    exchange->host = host_;
    exchange->key = key;
    exchange->version = version;
    exchange->sent = state_->clock.now();
    in_flight_[header->correlation_id] = exchange;
    if (!state_->is_written_down) return exchange;
    if (state_->used) state_->used->note_request(key, version, body);
    exchange->request = request_text(key, version, body, state_->names);
    state_->exchanges.push_back(exchange);
    return exchange;
  }

  // On a real network the handshake ends with a Metadata request for no topics. It belongs to no
  // step, so it is neither shown, held nor lost.
  bool checks_cluster_id(const SharedBytes& body, int version) {
    if (state_->network.directory() == nullptr || std::exchange(has_sent_metadata_, true))
      return false;
    const auto request = protocol::Codec<protocol::MetadataRequest>::decode(body, version);
    return request.ok() && request->topics.has_value() && request->topics->empty();
  }

  // False when this answer is to be lost.
  bool note_answer(const SharedBytes& frame) {
    if (in_flight_.empty()) return true;
    protocol::Reader reader(frame);
    protocol::ResponseHeader header;
    if (!protocol::Codec<protocol::ResponseHeader>::decode(reader, 0, header)) return true;
    const auto at = in_flight_.find(header.correlation_id);
    if (at == in_flight_.end()) return true;
    const std::shared_ptr<Exchange> exchange = at->second;
    in_flight_.erase(at);
    if (!state_->is_written_down) return !exchange->is_answer_lost;
    const protocol::Api* api = protocol::find_api(exchange->key);
    protocol::Reader again(frame);
    if (!protocol::Codec<protocol::ResponseHeader>::decode(
            again, protocol::response_header_version(*api, exchange->version), header))
      return true;
    const SharedBytes body = frame.slice(again.offset(), again.remaining());
    if (state_->used) state_->used->note_response(exchange->key, exchange->version, body);
    ShownAnswer shown = shown_answer(exchange->key, exchange->version, body, state_->names);
    exchange->answer = std::move(shown.text);
    exchange->error = shown.error;
    exchange->answered = state_->clock.now();
    if (exchange->key == ApiKey::metadata)
      if (const auto metadata =
              protocol::Codec<protocol::MetadataResponse>::decode(body, exchange->version))
        state_->names.learn(*metadata);
    return !exchange->is_answer_lost;
  }

  std::shared_ptr<State> state_;
  std::shared_ptr<Channel> channel_;
  std::string host_;
  std::map<std::int32_t, std::shared_ptr<Exchange>> in_flight_;
  bool is_abandoned_ = false;
  bool has_sent_metadata_ = false;
};

ObservedTransport::ObservedTransport(client::Transport& network, client::Clock& clock,
                                     TopicNames& names)
    : state_(std::make_shared<State>(network, clock, names)) {}

ObservedTransport::ObservedTransport(const ObservedTransport& other, client::Transport& network,
                                     client::Clock& clock, TopicNames& names)
    : ObservedTransport(network, clock, names) {
  CHECK(!other.is_holding());
  state_->to_hold = other.state_->to_hold;
  state_->to_lose = other.state_->to_lose;
  state_->is_written_down = other.state_->is_written_down;
}

ObservedTransport::~ObservedTransport() = default;

// Every channel that this transport is asked for is one that its original has made.
std::unique_ptr<Channel> ObservedTransport::copy_of(const Channel& original,
                                                    asio::any_io_executor executor) {
  const auto& observed = static_cast<const ObservedChannel&>(original);
  std::unique_ptr<Channel> channel = state_->network.copy_of(observed.below(), std::move(executor));
  if (channel == nullptr) return nullptr;
  return std::make_unique<ObservedChannel>(state_, std::move(channel), observed.host());
}

Task<std::unique_ptr<Channel>> ObservedTransport::connect(std::string host, int port) {
  return observe(state_, state_->network.connect(host, port), host);
}

Task<std::unique_ptr<Channel>> ObservedTransport::connect_at(const std::string& host, int port,
                                                             const std::string& ip_address) {
  return observe(state_, state_->network.connect_at(host, port, ip_address), host);
}

client::Directory* ObservedTransport::directory() {
  return state_->network.directory();
}

Task<std::unique_ptr<Channel>> ObservedTransport::observe(std::shared_ptr<State> state,
                                                          Task<std::unique_ptr<Channel>> connecting,
                                                          std::string host) {
  Result<std::unique_ptr<Channel>> channel = co_await std::move(connecting);
  if (!channel) co_return channel.error();
  co_return std::unique_ptr<Channel>(std::make_unique<ObservedChannel>(
      std::move(state), std::move(channel).value(), std::move(host)));
}

void ObservedTransport::hold_next(ApiKey key, std::string name) {
  state_->to_hold[key] = std::move(name);
}

void ObservedTransport::lose_next_answer(ApiKey key) {
  state_->to_lose[key] = true;
}

void ObservedTransport::abandon_next(ApiKey key) {
  state_->to_abandon = key;
}

AbandonedRequest ObservedTransport::disarm() {
  state_->to_abandon.reset();
  state_->to_lose.clear();
  return std::exchange(state_->abandoned, {});
}

Task<bool> ObservedTransport::release(std::string name) {
  const std::shared_ptr<State> state = state_;
  const auto at = state->held.find(name);
  if (at == state->held.end()) co_return false;
  State::Held held = std::move(at->second);
  state->held.erase(at);
  held.exchange->is_held = false;
  state->exchanges.push_back(held.exchange);
  Result<void> sent = co_await held.channel->send(std::move(held.frame));
  // Its sender waits for a response, and learns only from a closed connection that none will come.
  if (!sent) held.channel->close();
  if (!sent) co_return sent.error();
  co_return true;
}

bool ObservedTransport::is_holding(const std::string& name) const {
  return state_->held.count(name) != 0;
}

bool ObservedTransport::is_holding() const {
  return !state_->held.empty();
}

void ObservedTransport::collect_names(std::shared_ptr<UsedNames> used) {
  state_->used = std::move(used);
}

std::shared_ptr<UsedNames> ObservedTransport::used_names() const {
  return state_->used;
}

void ObservedTransport::write_nothing_down() {
  state_->is_written_down = false;
}

std::vector<std::shared_ptr<Exchange>> ObservedTransport::take_exchanges() {
  return std::exchange(state_->exchanges, {});
}

}  // namespace fencepost::scenario
