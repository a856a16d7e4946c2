// Where Kafka turns the partitions of a request or an answer into a map: one that stands there
// twice counts as it stands there last, a topic has one place, and one without partitions none.
#pragma once

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <map>
#include <set>
#include <utility>
#include <vector>

namespace fencepost::minibroker {

struct ByName {
  template <class Topic>
  const auto& operator()(const Topic& topic) const {
    return topic.name;
  }
};

// Of partitions that are the same, the last one stays. `is_new` is asked from the back.
template <class Partition, class IsNew>
void keep_last(std::vector<Partition>& partitions, IsNew is_new) {
  const auto is_replaced = [&](const Partition& it) { return !is_new(it); };
  partitions.erase(partitions.begin(),
                   std::remove_if(partitions.rbegin(), partitions.rend(), is_replaced).base());
}

// `topics` as such a map has them: each with its `partitions`, which are told apart by `index`.
template <class Topic, class Partition, class KeyOf = ByName>
void make_map(std::vector<Topic>& topics, std::vector<Partition> Topic::*partitions,
              std::int32_t Partition::*index, KeyOf key_of = {}) {
  if (topics.size() == 1 && (topics.front().*partitions).size() == 1) return;
  std::vector<Topic> kept;
  std::map<std::decay_t<decltype(key_of(topics.front()))>, std::size_t> places;
  for (Topic& topic : topics) {
    std::vector<Partition> named = std::exchange(topic.*partitions, {});
    if (named.empty()) continue;
    const auto [place, is_new] = places.try_emplace(key_of(topic), kept.size());
    if (is_new) kept.push_back(std::move(topic));
    std::ranges::move(named, std::back_inserter(kept[place->second].*partitions));
  }
  for (Topic& topic : kept) {
    std::set<std::int32_t> seen;
    keep_last(topic.*partitions,
              [&](const Partition& it) { return seen.insert(it.*index).second; });
  }
  topics = std::move(kept);
}

}  // namespace fencepost::minibroker
