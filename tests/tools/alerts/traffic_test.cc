// What the exporter downloads, and that remembered counts equal those of a fresh read.
#include "client/admin/lag_counter.h"
#include "client/group/group_member.h"
#include "client/producer/transactional_session.h"
#include "client/routing/response_error.h"
#include "protocol/base/random.h"
#include "tests/catch.h"
#include "tests/live_cluster.h"
#include "tools/probe/exporter/group_memory.h"

namespace fencepost::tests {
namespace {

minibroker::ClusterSettings backlog_settings() {
  minibroker::ClusterSettings settings;
  settings.topics.push_back({"data", 1, 1});
  settings.offsets_topic_num_partitions = settings.transaction_state_log_num_partitions = 1;
  return settings;
}

struct Backlog : LiveCluster {
  explicit Backlog(const minibroker::ClusterSettings& settings = backlog_settings())
      : LiveCluster(scenario::make_simulated_world(settings)) {
    must(producer.init_producer_id(std::chrono::minutes(10)));
  }

  template <class Response>
  void must(client::Task<Response> call) {
    const Result<Response> response = run(std::move(call));
    REQUIRE(to_string(client::first_error(response.value())) == "NONE");
  }
  void write(std::int64_t records, bool commits = true) {
    client::ProduceCall call;
    call.partition = {"data", 0};
    call.records.resize(static_cast<std::size_t>(records));
    for (protocol::NewRecord& record : call.records) {
      record.key = SharedBytes::copy_of(std::string("k"));
      record.value = SharedBytes::copy_of(std::string(1000, 'v'));
    }
    must(producer.produce(call));
    must(producer.end_txn(commits));
    world->advance(milliseconds(50));
    end += records + 1;
  }
  void commit(const std::string& name, std::int64_t offset) {
    client::GroupMember member(client, {name, {"data"}});
    must(member.offset_commit({{{"data", 0}, offset}}));
  }
  // Returns the bytes of the records that it has fetched.
  std::int64_t check() {
    checks = {};
    REQUIRE(run(check_and_remember(client, &options, &limits, &groups, &checks)).ok());
    return options.read_bytes_max - checks.budget.bytes_left;
  }
  [[nodiscard]] const client::PartitionLag& lag() const {
    return checks.groups.at(0).lag.partitions.at(0);
  }

  client::TransactionalSession producer{client, "t"};
  std::int64_t end = 0;
  tools::txn::GroupCheckOptions options{.read_bytes_max = 64 << 20};
  tools::txn::StallLimits limits;
  tools::txn::GroupMemories groups;
  tools::txn::GroupChecks checks;
};

auto facts_of(const client::PartitionLag& lag) {
  const client::DatedOffset oldest = lag.oldest_unread.value_or(client::DatedOffset{-1});
  return std::vector{lag.counts.readable, lag.counts.markers, lag.counts.aborted,
                     lag.counts.removed,  oldest.offset,      oldest.timestamp_ms};
}

TEST_CASE("A forgotten backlog is downloaded once, even if it exceeds the budget", "[exporter]") {
  Backlog it;
  it.options.read_bytes_max = GENERATE(64 << 20, 1 << 20);
  for (int count = 0; count < 300; ++count) it.write(10);
  it.commit("g", 0);
  CHECK(it.check() > 500'000);
  CHECK(it.lag().counts.is_estimate == (it.options.read_bytes_max == 1 << 20));
  const client::PartitionLag first = it.lag();
  CHECK(it.check() == 0);
  CHECK(it.lag().counts.is_estimate == first.counts.is_estimate);
  CHECK(std::abs(it.lag().counts.readable - 3000) <= (first.counts.is_estimate ? 60 : 0));
  CHECK(facts_of(it.lag()).back() == facts_of(first).back());
  it.write(10);
  CHECK(it.check() < 11'000);
}

TEST_CASE("A producer that commits costs one marker, and one that aborts is followed",
          "[exporter]") {
  Backlog it;
  const auto aborted_after = [&it](std::int64_t records, bool commits) {
    it.write(records, commits);
    it.commit("g", it.end);
    const std::int64_t bytes = it.check();
    if (commits) CHECK(bytes <= 128);
    const tools::txn::AbortedTails& tails = it.checks.groups.at(0).aborted;
    return tails.empty() ? 0 : tails.begin()->second.records;
  };
  CHECK(aborted_after(100, true) == 0);
  CHECK(it.check() == 0);
  CHECK(aborted_after(30, false) == 0);
  CHECK(aborted_after(30, false) == 60);
  CHECK(it.check() == 0);
  CHECK(aborted_after(1, false) == 61);
  it.write(1);
  CHECK(aborted_after(30, false) == 0);
  CHECK(aborted_after(100, true) == 0);
}

TEST_CASE("An estimate does not drift on an idle log", "[exporter]") {
  Backlog it;
  it.options.read_bytes_max = 1 << 20;
  for (int count = 0; count < 200; ++count) it.write(30, count % 12 == 0);
  it.commit("g", 0);
  it.check();
  const client::LagCounts first = it.lag().counts;
  REQUIRE((first.is_estimate && first.readable > 0));
  for (int turn = 0; turn < 10; ++turn) CHECK(it.check() == 0);
  CHECK(std::abs(it.lag().counts.readable - first.readable) <= 16);
}

TEST_CASE("The counts follow compaction within a quarter of an hour", "[exporter]") {
  minibroker::ClusterSettings settings = backlog_settings();
  settings.topics[0].config = {
      {"cleanup.policy", "compact"}, {"segment.ms", "1000"}, {"min.cleanable.dirty.ratio", "0"}};
  Backlog it(settings);
  for (int count = 0; count < 20; ++count) it.write(5);
  it.commit("g", 0);
  it.check();
  REQUIRE(it.lag().counts.readable == 100);
  it.world->advance(std::chrono::seconds(5));
  it.write(1);
  it.world->advance(std::chrono::minutes(16));
  it.check();
  it.check();
  CHECK(it.lag().counts.readable == 2);
}

TEST_CASE("Remembered counts are those of a fresh read, however groups move", "[exporter]") {
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    Random random(seed, "backlog");
    const auto below = [&random](std::int64_t end) {
      return static_cast<std::int64_t>(random.below(static_cast<std::uint64_t>(end)));
    };
    Backlog it;
    for (int turn = 0; turn < 30; ++turn) {
      CAPTURE(seed, turn);
      for (std::int64_t count = turn == 1 ? 200 : 1 + below(4); count > 0; --count)
        it.write(1 + below(5), below(3) > 0);
      it.commit(std::to_string(below(3)), below(it.end + 1));
      it.check();
      const tools::txn::GroupCheckOptions options{.read_bytes_max = 64 << 20};
      tools::txn::GroupChecks fresh;
      REQUIRE(it.run(check_groups(it.client, &options, &fresh)).ok());
      for (std::size_t i = 0; i < fresh.groups.size(); ++i)
        REQUIRE(facts_of(it.checks.groups.at(i).lag.partitions.at(0)) ==
                facts_of(fresh.groups[i].lag.partitions.at(0)));
    }
  }
}

TEST_CASE("The memory of a log stays small, and ends with a truncation or a new topic",
          "[exporter]") {
  client::CountedLog log;
  log.begin({0}, 200'000);
  for (std::int64_t offset = 0; offset < 200'000; ++offset)
    log.add(offset, {offset + 1, {.readable = offset % 2, .markers = 1 - offset % 2}});
  CHECK(log.runs.size() < 400);
  CHECK(client::LagCounter({0}, 200'000, &log)
            .counts_from(0)
            .value_or(client::LagCounts())
            .readable == 100'000);
  if (GENERATE(false, true))
    log.begin({0}, 199'999);
  else
    log.expire(Uuid{{1}}, {});
  CHECK(log.runs.empty());
}

}  // namespace
}  // namespace fencepost::tests
