// The waits of a ClusterClient that interrupt() ends early.
#include <algorithm>
#include <asio/this_coro.hpp>

#include "client/cluster_client.h"
#include "client/network/event.h"

namespace fencepost::client {

void ClusterClient::interrupt() {
  close();
  for (const auto& it : std::exchange(interruptions_, {}))
    if (const Interruption interruption = it.lock(); interruption && *interruption)
      (*interruption)();
}

Interruption ClusterClient::new_interruption() {
  if (interruptions_.size() == interruptions_.capacity())
    std::erase_if(interruptions_, [](const auto& it) { return it.expired(); });
  Interruption interruption = std::make_shared<std::function<void()>>();
  interruptions_.push_back(interruption);
  return interruption;
}

asio::awaitable<void> ClusterClient::back_off(Duration* backoff) {
  constexpr Duration lookup_backoff_max = std::chrono::seconds(1);
  const Instant until = clock_.now() + *backoff;
  *backoff = std::min(*backoff * 2, lookup_backoff_max);
  Event interrupted(co_await asio::this_coro::executor);
  const Interruption interruption = new_interruption();
  *interruption = [&interrupted] { interrupted.set(); };
  co_await wait_until(interrupted, clock_, until);
}

}  // namespace fencepost::client
