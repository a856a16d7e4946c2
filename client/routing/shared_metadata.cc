// Lets concurrent callers share Metadata requests. A caller never joins a request that is already
// under way: its response may be older than the error that made the caller ask.
#include <asio/this_coro.hpp>

#include "client/cluster_client.h"
#include "client/network/event.h"

namespace fencepost::client {

struct ClusterClient::MetadataQueue {
  // A few callers are served faster by pipelining than by waiting for the next request.
  static constexpr int in_flight_max = 4;

  // The request that waits for its turn. The first caller sends it for all.
  struct Next {
    explicit Next(const asio::any_io_executor& executor) : turn(executor), done(executor) {}
    Event turn;
    Event done;
    std::optional<Result<SharedMetadata>> outcome;
  };

  int in_flight = 0;
  std::shared_ptr<Next> next;
};

Task<protocol::MetadataResponse> ClusterClient::refresh_metadata(
    std::optional<std::vector<std::string>> topics) {
  const Result<SharedMetadata> shared = co_await share_metadata(std::move(topics));
  if (!shared) co_return shared.error();
  co_return **shared;
}

Task<ClusterClient::SharedMetadata> ClusterClient::share_metadata(TopicNames topics) {
  std::shared_ptr<MetadataQueue>& place = metadata_queues_[topics];
  if (place == nullptr) place = std::make_shared<MetadataQueue>();
  const std::shared_ptr<MetadataQueue> queue = place;
  std::shared_ptr<MetadataQueue::Next> shared = queue->next;
  if (shared != nullptr) {
    co_await shared->done.wait();
    co_return *shared->outcome;
  }
  const int closings = closings_;
  if (queue->in_flight >= MetadataQueue::in_flight_max) {
    const asio::any_io_executor executor = co_await asio::this_coro::executor;
    queue->next = shared = std::make_shared<MetadataQueue::Next>(executor);
    co_await shared->turn.wait();
    queue->next = nullptr;
  }
  ++queue->in_flight;
  Result<SharedMetadata> outcome = Error{ErrorKind::closed, "the cluster client was closed"};
  if (closings == closings_) {
    Result<protocol::MetadataResponse> response = co_await ask_for_metadata(topics);
    if (response.ok())
      outcome = std::make_shared<const protocol::MetadataResponse>(std::move(*response));
    else
      outcome = response.error();
  }
  --queue->in_flight;
  if (queue->next != nullptr)
    queue->next->turn.set();
  else if (queue->in_flight == 0)
    metadata_queues_.erase(topics);
  if (shared != nullptr) {
    shared->outcome = outcome;
    shared->done.set();
  }
  co_return outcome;
}

}  // namespace fencepost::client
