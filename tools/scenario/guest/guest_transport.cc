#include "tools/scenario/guest/guest_transport.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "client/consumer/fetch_session.h"
#include "client/network/address.h"
#include "protocol/frames.h"
#include "protocol/messages/join_group.h"
#include "protocol/messages/produce.h"

namespace fencepost::scenario {

// Channels may outlive their transport.
struct GuestTransport::Shared {
  std::shared_ptr<GuestLedger> ledger;
  std::set<GuardedChannel*> channels = {};
  int connecting = 0;
  std::weak_ptr<client::Event> gate = {};
  Hindrances hindrances = {};
  bool is_cut_off = false;
};

class GuestTransport::GuardedChannel : public client::Channel {
 public:
  GuardedChannel(std::shared_ptr<Shared> shared, std::string address,
                 std::unique_ptr<client::Channel> channel)
      : shared_(std::move(shared)),
        unproven_address_(std::move(address)),
        channel_(std::move(channel)) {
    shared_->channels.insert(this);
  }
  ~GuardedChannel() override { shared_->channels.erase(this); }

  client::Task<void> send(Frame frame) override {
    for (auto gate = shared_->gate.lock(); gate && !gate->is_set(); gate = shared_->gate.lock())
      co_await gate->wait();
    const Result<void> admitted = admit(frame.flatten());
    if (!admitted) co_return admitted;
    const Result<void> sent = co_await channel_->send(std::move(frame));
    if (!sent) note_failure();
    co_return sent;
  }

  client::Task<SharedBytes> receive() override {
    Result<SharedBytes> frame = co_await channel_->receive();
    if (!frame) {
      note_failure();
      in_flight_.clear();
    } else if (const auto sent = in_flight_.extract(protocol::Reader(*frame).int32())) {
      const Sent& request = sent.mapped();
      if (shared_->ledger)
        shared_->ledger->learn(request.key, request.version, request.body, *frame);
      note_response(request, *frame);
    }
    co_return frame;
  }

  void close() override {
    unproven_address_.clear();
    channel_->close();
  }
  void enable_keepalive() override { channel_->enable_keepalive(); }

  // A broker answers in order, so what follows a held request is held too.
  [[nodiscard]] bool is_busy() const {
    if (in_flight_.empty()) return false;
    const auto& [key, version, body] = in_flight_.begin()->second;
    if (key == protocol::ApiKey::join_group) {
      // A new member first gets its id, at once, and only its next request joins (KIP-394).
      const auto join = protocol::Codec<protocol::JoinGroupRequest>::decode(body, version);
      return version >= 4 && join->member_id.empty() && !join->group_instance_id;
    }
    return key != protocol::ApiKey::fetch && key != protocol::ApiKey::sync_group &&
           key != protocol::ApiKey::share_fetch;
  }

 private:
  struct Sent {
    protocol::ApiKey key;
    int version;
    SharedBytes body;
  };

  void note_failure() {
    if (!unproven_address_.empty())
      shared_->hindrances.refusing_addresses.insert(unproven_address_);
  }

  void note_response(const Sent& request, const SharedBytes& frame) {
    unproven_address_.clear();
    Hindrances& all = shared_->hindrances;
    if (request.key == protocol::ApiKey::produce) {
      if (const auto it =
              protocol::decode_response<protocol::ProduceResponse>(frame, request.version))
        all.throttled += milliseconds(it->throttle_time_ms);
    } else if (request.key == protocol::ApiKey::fetch) {
      const auto it = protocol::decode_response<protocol::FetchResponse>(frame, request.version);
      if (!it) return;
      all.throttled += milliseconds(it->throttle_time_ms);
      all.withheld_in_a_row = client::is_withheld(*it) ? all.withheld_in_a_row + 1 : 0;
    }
  }

  Result<void> admit(const SharedBytes& frame) {
    protocol::Reader reader(frame);
    const std::optional<protocol::RequestHeader> header = protocol::read_request_header(reader);
    if (!header) return Error{ErrorKind::not_encodable, "an unknown request cannot be checked"};
    const auto key = static_cast<protocol::ApiKey>(header->request_api_key);
    const int version = header->request_api_version;
    const SharedBytes body = frame.slice(reader.offset(), reader.remaining());
    if (shared_->ledger)
      if (Result<void> admitted = shared_->ledger->admit(key, version, body); !admitted)
        return admitted;
    const bool has_response =
        key != protocol::ApiKey::produce ||
        protocol::Codec<protocol::ProduceRequest>::decode(body, version)->acks != 0;
    if (has_response) in_flight_[header->correlation_id] = {key, version, body};
    return {};
  }

  std::shared_ptr<Shared> shared_;
  std::string unproven_address_;  // empty once the broker has responded, or we have closed
  std::unique_ptr<client::Channel> channel_;
  std::map<std::int32_t, Sent> in_flight_;  // by correlation id
};

GuestTransport::GuestTransport(client::Transport& network, std::shared_ptr<GuestLedger> ledger)
    : network_(network), shared_(std::make_shared<Shared>(Shared{std::move(ledger)})) {}

client::Task<std::unique_ptr<client::Channel>> GuestTransport::connect(std::string host, int port) {
  return guard(shared_, to_string(client::Address{host, port}), network_.connect(host, port));
}

client::Task<std::unique_ptr<client::Channel>> GuestTransport::connect_at(
    const std::string& host, int port, const std::string& ip_address) {
  return guard(shared_, to_string(client::Address{host, port}),
               network_.connect_at(host, port, ip_address));
}

client::Task<std::unique_ptr<client::Channel>> GuestTransport::guard(
    std::shared_ptr<Shared> shared, std::string address,
    client::Task<std::unique_ptr<client::Channel>> connecting) {
  if (shared->is_cut_off)
    co_return Error{ErrorKind::refused, "the run has given its connections up"};
  ++shared->connecting;
  Result<std::unique_ptr<client::Channel>> channel = co_await std::move(connecting);
  --shared->connecting;
  if (channel.ok())
    *channel = std::make_unique<GuardedChannel>(shared, address, std::move(*channel));
  else
    shared->hindrances.refusing_addresses.insert(address);
  co_return channel;
}

void GuestTransport::set_cut_off(bool is_cut_off) {
  shared_->is_cut_off = is_cut_off;
  if (is_cut_off)
    for (GuardedChannel* it : shared_->channels) it->close();
}

void GuestTransport::hold_until(const std::shared_ptr<client::Event>& event) {
  shared_->gate = event;
}

const Hindrances& GuestTransport::hindrances() const {
  return shared_->hindrances;
}

bool GuestTransport::is_busy() const {
  return shared_->connecting > 0 ||
         std::ranges::any_of(shared_->channels, &GuardedChannel::is_busy);
}

}  // namespace fencepost::scenario
