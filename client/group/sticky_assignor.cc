// Members keep what they own, the rest goes to those with the least, and partitions then move for
// as long as that evens the shares out. What is still in other hands is taken out again.
#include "client/group/sticky_assignor.h"

#include <algorithm>
#include <set>
#include <utility>

namespace fencepost::client {

namespace {

struct Share {
  const Subscriber* member = nullptr;
  std::set<std::string_view> topics;
  std::vector<TopicPartition> partitions = {};  // those that it owns come first
};

// The owner of each partition: of several who claim it, the one of the newest generation.
std::map<TopicPartition, Share*> owners_of(std::vector<Share>& shares) {
  std::map<TopicPartition, Share*> owners;
  for (Share& share : shares)
    for (const TopicPartition& partition : share.member->owned) {
      Share*& owner = owners[partition];
      if (owner == nullptr || owner->member->generation < share.member->generation) owner = &share;
    }
  return owners;
}

// The member with the fewest partitions that subscribes to the topic.
Share* least_loaded(std::vector<Share>& shares, const std::string& topic) {
  Share* chosen = nullptr;
  for (Share& it : shares)
    if ((chosen == nullptr || it.partitions.size() < chosen->partitions.size()) &&
        it.topics.contains(topic))
      chosen = &it;
  return chosen;
}

bool pass_one_on(Share& giver, std::vector<Share>& shares) {
  for (auto it = giver.partitions.rbegin(); it != giver.partitions.rend(); ++it) {
    if (it != giver.partitions.rbegin() && it->topic == it.base()->topic) continue;
    Share& taker = *least_loaded(shares, it->topic);
    if (taker.partitions.size() + 1 >= giver.partitions.size()) continue;
    taker.partitions.push_back(std::move(*it));
    giver.partitions.erase(std::prev(it.base()));
    return true;
  }
  return false;
}

// The largest shares give first. A move can enable one for a larger share, hence the outer loop.
void even_out(std::vector<Share>& shares) {
  for (bool has_moved = true; std::exchange(has_moved, false);) {
    std::size_t size = 0;
    for (const Share& it : shares) size = std::max(size, it.partitions.size());
    for (; size > 1; --size)
      for (auto it = shares.rbegin(); it != shares.rend(); ++it)
        if (it->partitions.size() == size && pass_one_on(*it, shares)) has_moved = true;
  }
}

}  // namespace

std::map<std::string, std::vector<TopicPartition>> assign_cooperatively(
    std::vector<Subscriber> subscribers, const std::map<std::string, int>& partition_counts,
    std::map<std::string, std::vector<TopicPartition>>* moving) {
  std::ranges::sort(subscribers, {}, &Subscriber::member_id);
  std::vector<Share> shares;
  shares.reserve(subscribers.size());
  for (const Subscriber& it : subscribers)
    shares.push_back({&it, {it.topics.begin(), it.topics.end()}});
  std::map<TopicPartition, Share*> owners = owners_of(shares);
  // A topic with few subscribers has the fewest choices, so it is placed first.
  std::multimap<std::ptrdiff_t, TopicPartition> unowned;
  for (const auto& [topic, count] : partition_counts) {
    TopicPartition id{topic, 0};
    const auto takers = std::ranges::count_if(
        shares, [&](const Share& it) { return it.topics.contains(id.topic); });
    for (; takers > 0 && id.partition < count; ++id.partition) {
      if (Share* owner = owners[id]; owner != nullptr && owner->topics.contains(topic))
        owner->partitions.push_back(id);
      else
        unowned.emplace(takers, id);
    }
  }
  for (const auto& [takers, id] : unowned) least_loaded(shares, id.topic)->partitions.push_back(id);
  even_out(shares);
  std::map<std::string, std::vector<TopicPartition>> assigned;
  for (Share& share : shares) {
    // Its owner learns from this assignment that it has to give it up; then the group rebalances.
    std::erase_if(share.partitions, [&](const TopicPartition& it) {
      const bool moves = owners[it] && owners[it] != &share;
      if (moves && moving != nullptr) (*moving)[owners[it]->member->member_id].push_back(it);
      return moves;
    });
    std::ranges::sort(share.partitions);
    assigned[share.member->member_id] = std::move(share.partitions);
  }
  return assigned;
}

}  // namespace fencepost::client
