// Connects the program to its dependencies through a Proxy, and can hold any exchange before or
// after it takes effect. An exchange is an HTTP request with its final response. In other
// protocols, it is what the client sends until the server responds, and that response.
#pragma once

#include <deque>
#include <functional>
#include <map>

#include "tools/check/history/history.h"
#include "tools/check/options.h"
#include "tools/check/plan/fault.h"
#include "tools/check/wire/conversation.h"
#include "tools/faults/proxy.h"

namespace fencepost::check {

class DependencyGateway {
 public:
  // As those of Gateway.
  struct Hooks {
    std::function<void(const SharedEntry&)> on_outcome;
    std::function<bool(const SharedEntry&, Phase)> holds;
  };

  DependencyGateway(const asio::any_io_executor& executor, Hooks hooks)
      : hooks_(std::move(hooks)), proxy_(executor) {}

  // Opens a port for each server and slot. Throws std::system_error if it cannot.
  void listen(const Addresses& servers);
  [[nodiscard]] const Addresses& addresses(Slot slot) { return addresses_[slot]; }

  // Closes the slot's connections and attributes new ones to `process`. Empty refuses them.
  void assign(Slot slot, std::string process);
  // Closes the connection of a held exchange. What was held never arrives.
  void disconnect(const SharedEntry& entry);
  // Makes a held exchange end in that error. False if it cannot have it.
  bool respond_with_error(const SharedEntry& entry, const DependencyError& error);
  // Whether a server has yet to respond to a request of that instance.
  [[nodiscard]] bool is_waiting(Slot slot) const;
  // Passes on all that is not held. Call it after the executor has run.
  void pump();

 private:
  enum class Stage { idle, before, in_server, after, draining };
  struct Link {
    Slot slot = Slot::a;
    std::string dependency;
    std::uint64_t number = 0;
    Conversation stream = {};
    Stage stage = Stage::idle;
    SharedEntry current = {};
    SharedEntry latest = {};  // also after its response has begun
    int open_streams = 2;
  };

  std::optional<std::uint64_t> admit(Slot slot, const std::string& dependency);
  void close_if(const std::function<bool(const Link&)>& is_chosen);
  bool advance(Link& link);
  void begin_exchange(Link& link);
  bool await_response(Link& link);
  void pass_on(Link& link, bool is_request);

  Hooks hooks_;
  std::map<Slot, Addresses> addresses_;
  std::map<Slot, std::string> processes_;
  std::map<std::uint64_t, Link> links_;
  std::uint64_t link_count_ = 0;
  tools::Proxy proxy_;
};

}  // namespace fencepost::check
