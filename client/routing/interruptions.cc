// The waits of a ClusterClient that interrupt() ends early.
#include <algorithm>
#include <asio/this_coro.hpp>

#include "client/network/event.h"
#include "client/routing/cluster_client.h"

namespace fencepost::client {

void ClusterClient::interrupt() {
  close();
  for (const auto& it : std::exchange(interruptions_, {}))
    if (const Interruption interruption = it.lock(); interruption && *interruption)
      (*interruption)();
}

void ClusterClient::set_offline(bool is_offline) {
  is_offline_ = is_offline;
  if (is_offline) interrupt();
}

Interruption ClusterClient::new_interruption() {
  if (interruptions_.size() == interruptions_.capacity())
    std::erase_if(interruptions_, [](const auto& it) { return it.expired(); });
  Interruption interruption = std::make_shared<std::function<void()>>();
  interruptions_.push_back(interruption);
  return interruption;
}

asio::awaitable<void> ClusterClient::pause_until(Event& event, Instant end) {
  const Interruption interruption = new_interruption();
  *interruption = [&event] { event.set(); };
  co_await wait_until(event, clock_, end);
}

}  // namespace fencepost::client
