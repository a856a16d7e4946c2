#include "tools/check/gateway/dependency_gateway.h"

#include <utility>

namespace fencepost::check {

namespace {

// The history keeps every request of a run, so a large upload is cut.
void keep_data(Piece& piece, Call& call) {
  constexpr std::size_t kept_bytes_max = std::size_t{256} << 10;
  if (call.data.size() < kept_bytes_max) call.data += std::exchange(piece.call.data, "");
  call.is_partial = piece.is_partial && call.data.size() < kept_bytes_max;
}

void keep_result(const Piece& response, Call& call) {
  if (response.role == Piece::Role::rest) return;
  call.status = response.call.status;
  call.effect = response.call.effect;
}

}  // namespace

void DependencyGateway::listen(const Addresses& servers) {
  for (const Slot slot : {Slot::a, Slot::b})
    for (const auto& server : servers) {
      const Result<client::Address> address = proxy_.listen(
          {.on_connect = [this, slot, name = server.first] { return admit(slot, name); },
           .on_packet =
               [this](const tools::Packet& packet) {
                 links_.at(packet.connection).stream.take(packet.is_request, packet.frame.text());
               },
           .on_accept_error =
               [](std::error_code error) { throw std::system_error(error, "accept"); },
           .has_frames = false},
          server.second);
      if (!address)
        throw std::system_error(make_error_code(std::errc::io_error), address.error().text);
      addresses_[slot][server.first] = *address;
    }
}

std::optional<std::uint64_t> DependencyGateway::admit(Slot slot, const std::string& dependency) {
  if (processes_[slot].empty()) return std::nullopt;
  ++link_count_;
  links_.emplace(link_count_, Link{slot, dependency, link_count_});
  return link_count_;
}

void DependencyGateway::assign(Slot slot, std::string process) {
  close_if([slot](const Link& it) { return it.slot == slot; });
  processes_[slot] = std::move(process);
}

void DependencyGateway::disconnect(const SharedEntry& entry) {
  close_if([&](const Link& it) { return it.current == entry; });
}

bool DependencyGateway::respond_with_error(const SharedEntry& entry, const DependencyError& error) {
  const auto found =
      std::ranges::find(links_, entry, [](const auto& it) { return it.second.current; });
  if (found == links_.end() || entry->call.protocol != error.protocol) return false;
  Link& link = found->second;
  if (error.protocol != Protocol::http) return link.stream.fail_request(error);
  if (link.stage == Stage::before) {
    link.stream.requests().pop_front();  // the head; the body may arrive after the response
    entry->call.status = error.code;
    entry->call.effect = Effect::refused;
    hooks_.on_outcome(entry);
  } else {
    entry->delivery = Delivery::unanswered;
    entry->note = "the client got " + std::string(error.code);
  }
  const bool has_body = !entry->exchange.starts_with("HEAD-");
  proxy_.send(
      {link.number, false, SharedBytes::copy_of(http_error(error.code, error.text, has_body))});
  // A close would reset a client that is still sending its body, and could discard the response.
  proxy_.send({link.number, false});
  link.stage = Stage::draining;
  link.current.reset();
  return true;
}

bool DependencyGateway::is_waiting(Slot slot) const {
  return std::ranges::any_of(links_, [slot](const auto& it) {
    return it.second.slot == slot && it.second.stage == Stage::in_server;
  });
}

void DependencyGateway::close_if(const std::function<bool(const Link&)>& is_chosen) {
  std::erase_if(links_, [&](const auto& numbered) {
    const Link& link = numbered.second;
    if (!is_chosen(link)) return false;
    proxy_.close(numbered.first);
    if (!link.current) return true;
    link.current->note_closed(link.stage != Stage::before);
    if (link.stage != Stage::after) hooks_.on_outcome(link.current);
    return true;
  });
}

void DependencyGateway::pump() {
  for (auto& [number, link] : links_)
    while (advance(link)) continue;
  // The proxy ends such a connection by itself, when it has written the rest.
  std::erase_if(links_, [](const auto& it) { return it.second.open_streams == 0; });
}

// Moves the link on by one packet or stage. False if it has to wait.
bool DependencyGateway::advance(Link& link) {
  Pieces& requests = link.stream.requests();
  const Pieces& responses = link.stream.responses();
  switch (link.stage) {
    case Stage::idle:
      if (!responses.empty())
        pass_on(link, false);
      else if (requests.empty() || (requests.size() == 1 && requests.front().precedes_body))
        return false;  // the hooks need the body to tell which records a request has
      else if (requests.front().role == Piece::Role::rest)
        pass_on(link, true);
      else
        begin_exchange(link);
      return true;
    case Stage::before:
      for (Piece& it : requests) {
        if (it.role == Piece::Role::head && &it != &requests.front()) break;
        keep_data(it, link.current->call);
      }
      link.current->call.is_abandoned = requests.back().bytes.empty();
      if (hooks_.holds(link.current, Phase::before)) return false;
      pass_on(link, true);
      link.stage = Stage::in_server;
      return true;
    case Stage::in_server:
      return await_response(link);
    case Stage::draining:
      for (; !requests.empty() && requests.front().role == Piece::Role::rest &&
             !requests.front().bytes.empty();
           requests.pop_front())
        keep_data(requests.front(), link.latest->call);
      if (!requests.empty() && requests.back().bytes.empty()) {
        proxy_.close(link.number);
        link.open_streams = 0;
      }
      return false;
    case Stage::after:
      link.current->call.is_abandoned = !requests.empty() && requests.back().bytes.empty();
      if (hooks_.holds(link.current, Phase::after)) return false;
      link.stage = Stage::idle;
      link.current.reset();
      return true;
  }
  return false;
}

// A pipelined request waits for its own exchange.
bool DependencyGateway::await_response(Link& link) {
  if (const Pieces& requests = link.stream.requests(); link.stream.responses().empty()) {
    if (requests.empty() || requests.front().role == Piece::Role::head) return false;
    pass_on(link, true);
    return true;
  }
  const Piece& response = link.stream.responses().front();
  if (response.bytes.empty()) {
    link.stage = Stage::idle;
    link.current->delivery = Delivery::unanswered;
    link.current->note = "the server closed the connection";
    hooks_.on_outcome(std::exchange(link.current, nullptr));
  } else if (response.role == Piece::Role::rest) {
    pass_on(link, false);
  } else {
    link.stage = Stage::after;
    keep_result(response, link.current->call);
    hooks_.on_outcome(link.current);
  }
  return true;
}

void DependencyGateway::begin_exchange(Link& link) {
  link.stage = Stage::before;
  link.latest = link.current = std::make_shared<Entry>();
  Entry& entry = *link.current;
  entry.kind = EntryKind::exchange;
  entry.slot = link.slot;
  entry.process = processes_[link.slot];
  entry.dependency = link.dependency;
  Piece& first = link.stream.requests().front();
  entry.exchange = first.name;
  entry.call = std::exchange(first.call, {});
  entry.call.connection = link.number;
}

void DependencyGateway::pass_on(Link& link, bool is_request) {
  Pieces& pieces = is_request ? link.stream.requests() : link.stream.responses();
  Piece& piece = pieces.front();
  if (link.latest && is_request) keep_data(piece, link.latest->call);
  // PostgreSQL says only at the end of a response whether the transaction is over.
  if (link.latest && !is_request && link.latest->call.effect == Effect::uncommitted)
    keep_result(piece, link.latest->call);
  if (piece.bytes.empty()) --link.open_streams;
  proxy_.send({link.number, is_request, SharedBytes::copy_of(piece.bytes)});
  pieces.pop_front();
}

}  // namespace fencepost::check
