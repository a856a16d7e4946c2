// Lets concurrent callers share Metadata requests. A caller never joins a request that is already
// under way: its response may be older than the error that made the caller ask.
#include <algorithm>
#include <asio/this_coro.hpp>
#include <set>

#include "client/network/event.h"
#include "client/routing/cluster_client.h"

namespace fencepost::client {

// One request. Its first caller sends it for all.
struct ClusterClient::MetadataRound {
  explicit MetadataRound(const asio::any_io_executor& executor)
      : changed(executor), done(executor) {}
  std::set<std::string> topics;
  Instant start = Instant::max();
  Event changed;
  Event done;
  Result<SharedMetadata> outcome = closed_meanwhile();
};

Task<ClusterClient::SharedMetadata> ClusterClient::join_round(std::vector<std::string> topics,
                                                              Instant latest) {
  const asio::any_io_executor executor = co_await asio::this_coro::executor;
  const bool is_first = next_round_ == nullptr;
  if (is_first) next_round_ = std::make_shared<MetadataRound>(executor);
  const std::shared_ptr<MetadataRound> round = next_round_;
  round->topics.insert(topics.begin(), topics.end());
  round->start = std::min(round->start, latest);
  round->changed.set();
  if (!is_first) {
    co_await round->done.wait();
    co_return round->outcome;
  }
  // close() takes the round away.
  while (next_round_ == round) {
    Instant start = round->start;
    if (const auto last = last_round_.lock(); last != nullptr && !last->done.is_set())
      start = std::max(start, last->start + slow_response);
    if (clock_.now() >= start) break;
    round->changed.reset();
    co_await pause_until(round->changed, start);
  }
  if (next_round_ == round) {
    last_round_ = std::exchange(next_round_, nullptr);
    round->start = clock_.now();
    if (topics.size() != round->topics.size())
      topics.assign(round->topics.begin(), round->topics.end());
    Result<protocol::MetadataResponse> response = co_await ask_for_metadata(std::move(topics));
    if (response.ok())
      round->outcome = std::make_shared<const protocol::MetadataResponse>(std::move(*response));
    else
      round->outcome = response.error();
  }
  round->done.set();
  if (next_round_ != nullptr) next_round_->changed.set();
  co_return round->outcome;
}

Task<void> ClusterClient::look_up(std::vector<std::string> topics, Instant latest) {
  const Result<SharedMetadata> shared = co_await join_round(std::move(topics), latest);
  co_return shared.ok() ? Result<void>() : shared.error();
}

Task<protocol::MetadataResponse> ClusterClient::refresh_metadata(
    std::optional<std::vector<std::string>> topics) {
  if (!topics.has_value()) co_return co_await ask_for_metadata(std::move(topics));
  const Result<SharedMetadata> shared = co_await join_round(*topics, {});
  if (!shared) co_return shared.error();
  protocol::MetadataResponse response = **shared;
  const std::set<std::string> wanted(topics->begin(), topics->end());
  std::erase_if(response.topics,
                [&](const auto& it) { return it.name && !wanted.contains(*it.name); });
  co_return response;
}

asio::awaitable<void> ClusterClient::refresh_if_aged() {
  if (clock_.now() < next_refresh_) co_return;
  next_refresh_ = clock_.now() + options_.metadata_max_age;
  if (!has_reached_cluster()) co_return;
  // Two brokers, because one that is cut off cannot tell that it has been replaced.
  for (std::size_t asked = 0; asked < std::clamp<std::size_t>(brokers().size(), 1, 2); ++asked) {
    if (asked > 0) try_last(to_string(candidates().front()));
    const Result<void> refreshed = co_await look_up(metadata_->existing_topics());
    if (refreshed) continue;
    next_refresh_ = std::min(next_refresh_, clock_.now() + warning_grace);
    break;
  }
}

}  // namespace fencepost::client
