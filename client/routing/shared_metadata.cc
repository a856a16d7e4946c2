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
  std::set<std::string> creatable;
  Instant start = Instant::max();
  Event changed;
  Event done;
  Result<SharedMetadata> outcome = closed_meanwhile();
};

Task<ClusterClient::SharedMetadata> ClusterClient::join_round(std::vector<std::string> topics,
                                                              Instant latest, bool creates) {
  const asio::any_io_executor executor = co_await asio::this_coro::executor;
  const bool is_first = next_round_ == nullptr;
  if (is_first) next_round_ = std::make_shared<MetadataRound>(executor);
  const std::shared_ptr<MetadataRound> round = next_round_;
  round->topics.insert(topics.begin(), topics.end());
  for (const std::string& it : topics)
    if (creates && (!options_.uses_topic || options_.uses_topic(it))) round->creatable.insert(it);
  round->start = std::min(round->start, latest);
  round->changed.set();
  if (!is_first) {
    co_await round->done.wait();
    co_return round->outcome;
  }
  const bool has_duplicates = topics.size() != round->topics.size();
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
    if (has_duplicates || topics.size() != round->topics.size())
      topics.assign(round->topics.begin(), round->topics.end());
    // A request allows the creation of all its topics, or of none.
    const bool creates_all = !topics.empty() && round->creatable == round->topics;
    Result<protocol::MetadataResponse> response =
        co_await ask_for_metadata(std::move(topics), creates_all);
    std::vector<std::string> missing;
    for (const std::string& it : round->creatable)
      if (metadata_->partition_count(it) == 0) missing.push_back(it);
    if (response.ok() && !creates_all && !missing.empty())
      (void)co_await ask_for_metadata(std::move(missing), true);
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
  const Result<SharedMetadata> shared =
      co_await join_round(std::move(topics), latest, options_.creates_topics);
  co_return shared.ok() ? Result<void>() : shared.error();
}

Task<protocol::MetadataResponse> ClusterClient::refresh_metadata(
    std::optional<std::vector<std::string>> topics) {
  if (!topics.has_value()) co_return co_await ask_for_metadata(std::move(topics));
  const Result<SharedMetadata> shared = co_await join_round(*topics, {}, options_.creates_topics);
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
    const Result<SharedMetadata> refreshed =
        co_await join_round(metadata_->existing_topics(), {}, false);
    if (refreshed) continue;
    next_refresh_ = std::min(next_refresh_, clock_.now() + warning_grace);
    break;
  }
}

}  // namespace fencepost::client
