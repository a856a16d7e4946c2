#include "tools/conform/clean_up.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "client/routing/explained.h"
#include "protocol/messages/delete_topics.h"

namespace fencepost::conform {

client::Task<int> delete_topics(client::ClusterClient& cluster, std::string prefix) {
  constexpr std::size_t at_once = 100;  // one request has to be answered in time
  constexpr int names_until = 5;
  const std::optional<std::vector<std::string>> all_topics;
  const Result<protocol::MetadataResponse> metadata = co_await cluster.refresh_metadata(all_topics);
  if (!metadata) co_return metadata.error();
  std::vector<std::string> names;
  for (const auto& topic : metadata->topics)
    if (topic.name.has_value() && topic.name->starts_with(prefix)) names.push_back(*topic.name);
  std::optional<Error> refusal;
  client::CallOptions options;
  options.version_max = names_until;
  for (std::size_t at = 0; at < names.size(); at += at_once) {
    protocol::DeleteTopicsRequest request;
    request.timeout_ms = 10'000;
    for (std::size_t i = at; i < std::min(at + at_once, names.size()); ++i)
      request.topic_names.push_back(names[i]);
    const Result<protocol::DeleteTopicsResponse> deleted =
        co_await cluster.call_any(std::move(request), options);
    if (!deleted) co_return deleted.error();
    for (const auto& topic : deleted->responses)
      if (topic.error_code != protocol::ErrorCode::none && !refusal.has_value())
        refusal = client::error_of("DeleteTopics of " + topic.name.value_or(""), topic.error_code);
  }
  if (refusal.has_value()) co_return *refusal;
  co_return static_cast<int>(names.size());
}

}  // namespace fencepost::conform
