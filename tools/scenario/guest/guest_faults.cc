#include "tools/scenario/guest/guest_faults.h"

#include <algorithm>
#include <asio/co_spawn.hpp>
#include <asio/detached.hpp>
#include <deque>
#include <map>
#include <utility>

#include "client/network/event.h"
#include "protocol/frames.h"
#include "tools/faults/fault_router.h"

namespace fencepost::scenario {

// One connection. It outlives its client while the router holds one of its requests.
struct GuestFaults::Link {
  std::uint64_t id;
  std::unique_ptr<client::Channel> broker;
  client::Event changed;
  // In both queues, an empty frame ends the stream.
  std::deque<SharedBytes> requests = {};
  std::deque<SharedBytes> responses = {};
  std::map<std::int32_t, int> metadata_versions = {};  // by correlation id
  Result<void>* send_result = nullptr;                 // of a client that waits in send()
  Error end = {ErrorKind::closed, "the connection was closed"};
};

struct GuestFaults::Hub : std::enable_shared_from_this<Hub> {
  Hub(client::Clock& its_clock, const asio::any_io_executor& its_executor, Naming its_naming)
      : clock(its_clock),
        executor(its_executor),
        naming(std::move(its_naming)),
        ended(its_executor) {}

  client::Clock& clock;
  asio::any_io_executor executor;
  Naming naming;
  client::Event ended;
  kafka::FaultRouter router;
  protocol::MetadataResponse metadata;
  std::map<std::uint64_t, std::shared_ptr<Link>> links;
  std::optional<Instant> alarm;

  void pass(tools::Packet packet) {
    if (ended.is_set()) return;
    router.receive(std::move(packet), clock.now());
    deliver_due();
  }

  void deliver_due() {
    for (tools::Packet& packet : router.take_due(clock.now())) {
      const std::shared_ptr<Link> link = links.at(packet.connection);
      if (packet.is_request && packet.frame.empty()) links.erase(link->id);
      (packet.is_request ? link->requests : link->responses).push_back(std::move(packet.frame));
      link->changed.wake();
    }
    const std::optional<Instant> next = router.next_deadline();
    if (std::exchange(alarm, next) != next && next)
      asio::co_spawn(executor, deliver_at(shared_from_this(), *next), asio::detached);
  }

  // Rules name topics, and newer requests have only their ids.
  void learn_topics(Link& link, const SharedBytes& frame) {
    const auto version = link.metadata_versions.extract(protocol::Reader(frame).int32());
    if (version.empty()) return;
    const auto it = protocol::decode_response<protocol::MetadataResponse>(frame, version.mapped());
    if (!it) return;
    metadata.brokers = it->brokers;
    for (const auto& topic : it->topics) {
      std::erase_if(metadata.topics, [&](const auto& known) { return known.name == topic.name; });
      metadata.topics.push_back(topic);
    }
    router.set_metadata(metadata);
  }

  static asio::awaitable<void> deliver_at(std::shared_ptr<Hub> hub, Instant time) {
    const bool has_ended = co_await client::wait_until(hub->ended, hub->clock, time);
    if (!has_ended) hub->deliver_due();
  }

  static asio::awaitable<void> read(std::shared_ptr<Hub> hub, std::shared_ptr<Link> link) {
    while (true) {
      const Result<SharedBytes> frame = co_await link->broker->receive();
      if (!frame) {
        link->end = frame.error();
        hub->pass({link->id, false});
        co_return;
      }
      hub->learn_topics(*link, *frame);
      hub->pass({link->id, false, *frame});
    }
  }

  static asio::awaitable<void> write(std::shared_ptr<Link> link) {
    while (true) {
      while (link->requests.empty()) co_await link->changed.wait();
      if (link->requests.front().empty()) break;
      Frame frame(link->requests.front());
      const Result<void> sent = co_await link->broker->send(std::move(frame));
      // The sender of a late request learns only from a closed connection that it was refused.
      if (!sent && link->send_result == nullptr) link->broker->close();
      if (!sent && link->send_result != nullptr) *link->send_result = sent;
      link->requests.pop_front();
      link->changed.wake();
    }
    link->broker->close();
  }
};

class GuestFaults::RoutedChannel : public client::Channel {
 public:
  RoutedChannel(std::shared_ptr<Hub> hub, std::shared_ptr<Link> link)
      : hub_(std::move(hub)), link_(std::move(link)) {}  // so shared_from_this() cannot throw
  ~RoutedChannel() override { RoutedChannel::close(); }  // NOLINT(bugprone-exception-escape)

  client::Task<void> send(Frame frame) override {
    const std::shared_ptr<Link> link = link_;
    if (is_closed_) co_return link->end;
    pass_request(frame.flatten());
    Result<void> result;
    link->send_result = &result;
    while (!link->requests.empty() && !link->requests.front().empty())
      co_await link->changed.wait();
    link->send_result = nullptr;
    co_return result;
  }

  client::Task<SharedBytes> receive() override {
    const std::shared_ptr<Link> link = link_;
    while (link->responses.empty()) co_await link->changed.wait();
    if (link->responses.front().empty()) co_return link->end;
    SharedBytes frame = std::move(link->responses.front());
    link->responses.pop_front();
    co_return frame;
  }

  void close() override {
    if (std::exchange(is_closed_, true) || hub_->ended.is_set()) return;
    link_->responses.emplace_front();
    link_->changed.wake();
    hub_->pass({link_->id, true});
  }

 private:
  // Logging in and checking the cluster id belong to no step, so no rule may see them.
  bool is_handshake(protocol::ApiKey key, int version, const SharedBytes& body) {
    if (key != protocol::ApiKey::metadata)
      return key == protocol::ApiKey::sasl_handshake || key == protocol::ApiKey::sasl_authenticate;
    if (std::exchange(has_sent_metadata_, true)) return false;
    const auto request = protocol::Codec<protocol::MetadataRequest>::decode(body, version);
    return request.ok() && request->topics.has_value() && request->topics->empty();
  }

  void pass_request(const SharedBytes& frame) {
    protocol::Reader reader(frame);
    std::optional<minibroker::sim::FaultPlan> suspended;
    if (const auto header = protocol::read_request_header(reader)) {
      const auto key = static_cast<protocol::ApiKey>(header->request_api_key);
      const int version = header->request_api_version;
      if (key == protocol::ApiKey::metadata)
        link_->metadata_versions[header->correlation_id] = version;
      if (is_handshake(key, version, frame.slice(reader.offset(), reader.remaining())))
        suspended = std::exchange(hub_->router.rules(), {});
    }
    hub_->pass({link_->id, true, frame});
    if (suspended) hub_->router.rules() = std::move(*suspended);
  }

  std::shared_ptr<Hub> hub_;
  std::shared_ptr<Link> link_;
  bool is_closed_ = false;
  bool has_sent_metadata_ = false;
};

GuestFaults::GuestFaults(client::Transport& network, client::Clock& clock,
                         const asio::any_io_executor& executor, const Naming& naming)
    : network_(network), hub_(std::make_shared<Hub>(clock, executor, naming)) {}

GuestFaults::~GuestFaults() {
  hub_->ended.set();
  for (const auto& [id, link] : hub_->links) {
    link->broker->close();
    link->requests.emplace_back();
    link->responses.emplace_back();
    link->changed.wake();
  }
}

client::Task<std::unique_ptr<client::Channel>> GuestFaults::connect(std::string host, int port) {
  return route(hub_, network_.connect(std::move(host), port));
}

client::Task<std::unique_ptr<client::Channel>> GuestFaults::connect_at(
    const std::string& host, int port, const std::string& ip_address) {
  return route(hub_, network_.connect_at(host, port, ip_address));
}

client::Task<std::unique_ptr<client::Channel>> GuestFaults::route(
    std::shared_ptr<Hub> hub, client::Task<std::unique_ptr<client::Channel>> connecting) {
  Result<std::unique_ptr<client::Channel>> channel = co_await std::move(connecting);
  if (!channel) co_return channel;
  // A guest's rules name no broker, so any id will do.
  const std::uint64_t id = hub->router.connect({Party::broker(1)});
  const auto link =
      std::make_shared<Link>(Link{id, std::move(*channel), client::Event(hub->executor)});
  hub->links[id] = link;
  asio::co_spawn(hub->executor, Hub::read(hub, link), asio::detached);
  asio::co_spawn(hub->executor, Hub::write(link), asio::detached);
  *channel = std::make_unique<RoutedChannel>(hub, link);
  co_return channel;
}

std::uint64_t GuestFaults::add_rule(minibroker::sim::FaultRule rule) {
  longest_delay_ = std::max(longest_delay_, rule.delay);
  if (rule.topic) rule.topic = hub_->naming.real(*rule.topic);
  if (rule.transactional_id) rule.transactional_id = hub_->naming.real(*rule.transactional_id);
  return hub_->router.rules().add(std::move(rule));
}

bool GuestFaults::cancel(const PlannedFault& fault) {
  const minibroker::sim::FaultRule* rule = hub_->router.rules().find(fault.id);
  const bool is_idle = rule != nullptr && rule->hits == 0;
  hub_->router.rules().remove(fault.id);
  return is_idle;
}

std::size_t GuestFaults::release(const std::string& name) {
  const std::size_t count = hub_->router.release(name, hub_->clock.now());
  hub_->deliver_due();
  return count;
}

bool GuestFaults::is_delaying() const {
  return hub_->router.next_deadline().has_value();
}

}  // namespace fencepost::scenario
