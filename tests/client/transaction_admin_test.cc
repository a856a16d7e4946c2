// Asking every coordinator and every leader, of whom some do not answer.
#include "client/admin/transaction_admin.h"

#include "tests/client/world.h"

#include "tests/catch.h"

using namespace fencepost;
using namespace fencepost::client;
using protocol::ErrorCode;

namespace {

// Brokers 1 and 2, which lead one partition each.
void serve_two_brokers(World& world) {
  world.broker.on<protocol::MetadataRequest>([](const auto&, int) {
    protocol::MetadataResponse response;
    auto& topic = response.topics.emplace_back();
    topic.name = "state";
    for (const int node : {1, 2}) {
      auto& broker = response.brokers.emplace_back();
      broker.node_id = node;
      broker.host = "b";
      broker.port = node;
      auto& partition = topic.partitions.emplace_back();
      partition.partition_index = node - 1;
      partition.leader_id = node;
    }
    return std::optional(response);
  });
}

}  // namespace

TEST_CASE("A coordinator that cannot be reached hides none of the others' transactions",
          "[client][transaction_admin]") {
  World world;
  serve_two_brokers(world);
  world.broker.on<protocol::ListTransactionsRequest>([](const auto&, int) {
    protocol::ListTransactionsResponse response;
    response.transaction_states.emplace_back().transactional_id = "t";
    return std::optional(response);
  });
  world.broker.unreachable.insert("b:2");

  const auto listed = world.run(list_transactions(world.cluster, TransactionFilter())).value();
  REQUIRE(listed.size() == 2);
  CHECK_FALSE(listed[0].failure.has_value());
  CHECK(listed[0].transactions.size() == 1);
  REQUIRE(listed[1].failure.has_value());
  CHECK(listed[1].failure->text == "cannot connect to b:2");
}

TEST_CASE("A coordinator that still loads is asked again", "[client][transaction_admin]") {
  World world;
  world.serve_topic("state", 1);
  int answers = 0;
  world.broker.on<protocol::ListTransactionsRequest>([&answers](const auto&, int) {
    protocol::ListTransactionsResponse response;
    if (++answers < 3) response.error_code = ErrorCode::coordinator_load_in_progress;
    return std::optional(response);
  });

  const auto listed = world.run(list_transactions(world.cluster, TransactionFilter())).value();
  CHECK(answers == 3);
  REQUIRE(listed.size() == 1);
  CHECK_FALSE(listed[0].failure.has_value());
}

TEST_CASE("A leader that cannot be reached hides none of the others' producers",
          "[client][transaction_admin]") {
  World world;
  serve_two_brokers(world);
  world.broker.on<protocol::DescribeProducersRequest>(
      [](const protocol::DescribeProducersRequest& request, int) {
        protocol::DescribeProducersResponse response;
        auto& topic = response.topics.emplace_back();
        topic.name = request.topics.at(0).name;
        for (const std::int32_t index : request.topics.at(0).partition_indexes)
          topic.partitions.emplace_back().partition_index = index;
        return std::optional(response);
      });
  world.broker.unreachable.insert("b:2");

  const std::vector<TopicPartition> both{state_0, state_1};
  const auto described = world.run(describe_producers(world.cluster, both)).value();
  REQUIRE(described.size() == 2);
  for (const PartitionProducers& it : described)
    CHECK(it.failure.has_value() == (it.partition == state_1));
}
