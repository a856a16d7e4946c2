#include "tools/check/run/gateway.h"

#include <asio/write.hpp>
#include <deque>

#include "minibroker/handlers/error_answers.h"
#include "minibroker/server/frame_reader.h"

namespace fencepost::check {

using asio::ip::tcp;

namespace {

constexpr const char* loopback_host = "127.0.0.1";
constexpr std::size_t request_bytes_max = std::size_t{100} << 20;

std::string listener_name(Slot slot) {
  return slot == Slot::a ? minibroker::security::plaintext_listener : "SECOND";
}

minibroker::ClusterSettings starting_at(minibroker::ClusterSettings settings, Instant start) {
  settings.start = start;
  return settings;
}

}  // namespace

struct Gateway::Link {
  enum class Stage { idle, before, in_cluster, after, writing, closed };

  Link(tcp::socket accepted, const Listener& from, minibroker::ConnectionId connection)
      : socket(std::move(accepted)), slot(from.slot), broker(from.broker), id(connection) {}

  tcp::socket socket;
  Slot slot;
  int broker;
  minibroker::ConnectionId id;
  minibroker::server::FrameReader reader{request_bytes_max};
  std::deque<SharedBytes> queued;
  Stage stage = Stage::idle;
  SharedEntry current;
  SharedBytes response;
  std::array<std::uint8_t, 4> response_length{};
};

Gateway::Gateway(minibroker::ClusterSettings settings, Hooks hooks)
    : cluster_(starting_at(std::move(settings), clock_.now())), hooks_(std::move(hooks)) {
  names_.topic = cluster_.names(1).topic;
  const tcp::endpoint any_port(asio::ip::address_v4::loopback(), 0);
  for (const Slot slot : {Slot::a, Slot::b})
    for (const int broker : cluster_.broker_ids()) {
      listeners_.push_back({slot, broker, tcp::acceptor(context_, any_port, false)});
      const int port = listeners_.back().acceptor.local_endpoint().port();
      cluster_.set_advertised(broker, loopback_host, port, listener_name(slot));
      accept(listeners_.back());
    }
}

std::string Gateway::bootstrap(Slot slot) const {
  const auto listener = std::ranges::find(listeners_, slot, &Listener::slot);
  return loopback_host + (":" + std::to_string(listener->acceptor.local_endpoint().port()));
}

void Gateway::assign(Slot slot, std::string process) {
  for (const auto& [id, link] : links_)
    if (link->slot == slot) close(*link);
  processes_[slot].clear();
  context_.poll();  // refuses what the previous process left in the accept queue
  processes_[slot] = std::move(process);
}

bool Gateway::has_connections(Slot slot) const {
  return std::ranges::any_of(links_, [&](const auto& it) { return it.second->slot == slot; });
}

void Gateway::step(Duration wait) {
  if (const std::optional<Instant> deadline = cluster_.next_deadline())
    wait = std::min(wait, *deadline - now());
  context_.run_one_for(wait);
  context_.poll();
  pump();
}

void Gateway::disconnect(const SharedEntry& entry) {
  for (const auto& [id, link] : links_)
    if (link->current == entry) close(*link);
}

bool Gateway::respond_with_error(const SharedEntry& entry, protocol::ErrorCode error) {
  const auto found =
      std::ranges::find(links_, entry, [](const auto& it) { return it.second->current; });
  const std::optional<Frame> response = minibroker::error_answer(entry->frame, error);
  if (found == links_.end() || !response) return false;
  Link& link = *found->second;
  if (link.stage == Link::Stage::before) {
    take_response(link, *response);
  } else {
    entry->note = "the client got " + to_string(error);
    link.response = response->flatten();
  }
  return true;
}

std::optional<SharedBytes> Gateway::call(int broker, SharedBytes request) {
  const minibroker::ConnectionId id = cluster_.connect(broker, loopback_host);
  cluster_.receive(id, std::move(request), now());
  pump();
  while (!own_responses_.contains(id)) step(milliseconds(20));
  cluster_.disconnect(id);
  const minibroker::Output output = std::exchange(own_responses_, {}).at(id);
  if (output.is_close) return std::nullopt;
  return output.frame.flatten();
}

void Gateway::accept(Listener& listener) {
  listener.acceptor.async_accept([this, &listener](std::error_code error, tcp::socket socket) {
    if (error) throw std::system_error(error, "accept");
    accept(listener);
    if (processes_[listener.slot].empty()) return;
    socket.set_option(tcp::no_delay(true), error);
    const minibroker::ConnectionId id = cluster_.connect(
        listener.broker, minibroker::security::Origin{.listener = listener_name(listener.slot)});
    read(links_[id] = std::make_shared<Link>(std::move(socket), listener, id));
  });
}

void Gateway::read(const SharedLink& link) {
  const auto on_bytes = [this, link](std::error_code error, std::size_t count) {
    if (error || link->stage == Link::Stage::closed) {
      while (advance(link)) continue;  // a client may send its last requests and close at once
      return close(*link);
    }
    link->reader.commit(count);
    while (true) {
      const Result<std::optional<SharedBytes>> next = link->reader.next();
      if (!next) return close(*link);
      const std::optional<SharedBytes>& frame = *next;
      if (!frame) return read(link);
      link->queued.push_back(*frame);
    }
  };
  const std::span<std::uint8_t> space = link->reader.space();
  link->socket.async_read_some(asio::buffer(space.data(), space.size()), on_bytes);
}

void Gateway::write(const SharedLink& link) {
  link->stage = Link::Stage::writing;
  link->current.reset();
  store_big_endian(link->response_length.data(), static_cast<std::int32_t>(link->response.size()));
  const std::array<asio::const_buffer, 2> pieces{
      asio::buffer(link->response_length),
      asio::buffer(link->response.data(), link->response.size())};
  asio::async_write(link->socket, pieces, [this, link](std::error_code error, std::size_t) {
    if (error) close(*link);
    if (link->stage == Link::Stage::writing) link->stage = Link::Stage::idle;
  });
}

void Gateway::close(Link& link) {
  const Link::Stage stage = std::exchange(link.stage, Link::Stage::closed);
  std::error_code ignored;
  link.socket.close(ignored);
  cluster_.disconnect(link.id);
  const SharedEntry entry = std::exchange(link.current, nullptr);
  if (!entry) return;
  entry->is_closed = true;
  entry->note = stage == Link::Stage::before ? "never arrived" : "response lost";
  if (stage != Link::Stage::after) hooks_.on_outcome(entry);
}

// Moves the link on by one stage. False if it has to wait.
bool Gateway::advance(const SharedLink& link) {
  SharedEntry& entry = link->current;
  switch (link->stage) {
    case Link::Stage::idle:
      if (link->queued.empty()) return false;
      entry = std::make_shared<Entry>();
      entry->process = processes_[link->slot];
      entry->slot = link->slot;
      entry->broker = link->broker;
      entry->frame = std::move(link->queued.front());
      entry->request = minibroker::sim::summarize_request(entry->frame, names_);
      link->queued.pop_front();
      link->stage = Link::Stage::before;
      hooks_.on_request(entry);
      return true;
    case Link::Stage::before:
      if (hooks_.holds(entry, Phase::before)) return false;
      cluster_.receive(link->id, entry->frame, now());
      link->stage = entry->request.expects_response ? Link::Stage::in_cluster : Link::Stage::idle;
      if (link->stage == Link::Stage::idle) hooks_.on_outcome(std::exchange(entry, nullptr));
      return true;
    case Link::Stage::after:
      if (!hooks_.holds(entry, Phase::after)) write(link);
      return false;
    case Link::Stage::in_cluster:
    case Link::Stage::writing:
    case Link::Stage::closed:
      break;
  }
  return false;
}

void Gateway::take_response(Link& link, const Frame& response) {
  link.stage = Link::Stage::after;
  link.response = response.flatten();
  link.current->response = summarize_response(link.current->request, link.response, names_);
  hooks_.on_outcome(link.current);
}

void Gateway::pump() {
  cluster_.advance_to(now());
  for (bool has_moved = true; std::exchange(has_moved, false);) {
    for (const auto& [id, link] : links_)
      while (advance(link)) continue;
    for (minibroker::Output& output : cluster_.take_output()) {
      has_moved = true;
      const auto found = links_.find(output.connection);
      if (found == links_.end())
        own_responses_[output.connection] = output;
      else if (output.is_close)
        close(*found->second);
      else if (found->second->stage == Link::Stage::in_cluster)
        take_response(*found->second, output.frame);
    }
  }
  std::erase_if(links_, [](const auto& it) { return it.second->stage == Link::Stage::closed; });
  cluster_.take_events();
}

}  // namespace fencepost::check
