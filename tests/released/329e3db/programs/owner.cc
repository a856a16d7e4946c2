// fencing/ as its README shows it, the happy path only: joins group g, takes in-0 over, counts the
// events of one fetch by key, prints the counts, leaves. No retry, rebalance or truncation
// handling. usage: owner HOST:PORT
#include <asio/co_spawn.hpp>
#include <asio/detached.hpp>
#include <asio/io_context.hpp>
#include <iostream>
#include <sstream>

#include "client/consumer/partition_reader.h"
#include "client/group/group_membership.h"
#include "client/network/system_clock.h"
#include "client/network/tcp_transport.h"
#include "fencing/partition_owner.h"

using namespace fencepost;

asio::awaitable<void> count(fencing::PartitionOwner& owner, client::ClusterClient& cluster,
                            client::GroupMembership& member, int& exit_code) {
  auto taken = co_await owner.take_over();
  if (!taken) throw std::runtime_error(taken.error().text);
  std::map<std::string, std::pair<long, long>> state;  // count, offset behind the last event
  for (const auto& [key, value] : taken->recovery.snapshots)
    std::istringstream(std::string(value.text())) >> state[key].first >> state[key].second;
  client::PartitionReader reader(cluster, {"in", 0});
  reader.seek(taken->position.offset, taken->position.leader_epoch);
  auto fetched = co_await reader.poll();
  for (const protocol::Record& record : fetched.value().records) {
    auto& [events, next] = state[std::string(record.key.value().text())];
    if (record.offset < next) continue;  // in the snapshot already
    next = record.offset + 1;
    const auto value = SharedBytes::copy_of(std::to_string(++events) + " " + std::to_string(next));
    auto outcome = co_await owner.writer().write({*record.key, value});
    if (!outcome.ok()) throw std::runtime_error(outcome.text);
    owner.writer().advance(next);
  }
  std::cout << "from " << taken->position.offset;
  for (const auto& [key, value] : state) std::cout << ' ' << key << '=' << value.first;
  std::cout << std::endl;
  exit_code = 0;
  member.stop();
}

asio::awaitable<void> release(fencing::PartitionOwner& owner) {
  co_await owner.release();  // NOLINT(clang-diagnostic-unused-*): as released
}

int main(int, char** argv) {
  int exit_code = 1;
  client::TcpTransport transport;
  client::SystemClock clock;
  asio::io_context io;
  const auto bootstrap = client::parse_addresses(argv[1]).value();
  client::ClusterClient data(transport, clock, bootstrap), group(transport, clock, bootstrap);
  std::optional<client::GroupMembership> member;
  fencing::PartitionOwner owner(io.get_executor(), data, [&] { return member->metadata(); },
                                {.group_id = "g", .input = {"in", 0}, .snapshots = {"state", 0}});
  // NOLINTBEGIN(performance-unnecessary-value-param): as released
  member.emplace(group, client::GroupMembershipOptions{.member = {"g", {"in"}}},
                 client::RebalanceCallbacks{
                     [&](auto) { return count(owner, data, *member, exit_code); },
                     [&](auto) { return release(owner); }, [&](auto) { return owner.abandon(); }});
  // NOLINTEND(performance-unnecessary-value-param)
  asio::co_spawn(io, member->run(), [&](const std::exception_ptr&, const Result<void>& ended) {
    if (!ended) std::cerr << ended.error().text << '\n';
    data.close(), group.close();
  });
  io.run();
  return exit_code;
}
