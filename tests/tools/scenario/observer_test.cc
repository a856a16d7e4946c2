// What the observer learns through requests is what the simulated brokers have in memory, and what
// it cannot see is never reported as holding.
#include <algorithm>
#include <nlohmann/json.hpp>

#include "minibroker/base/internal_topics.h"
#include "protocol/base/text.h"
#include "tests/tools/scenario/hidden_cluster.h"
#include "tools/scenario/stage/stage.h"
#include "tools/scenario/view/cluster_observer.h"

#include "tests/catch.h"

namespace fencepost::scenario {
namespace {

// Cuts a log back to what a client can fetch.
void hide_unreplicated(minibroker::PartitionState& partition) {
  using enum minibroker::BatchState;
  partition.eligible_leader_replicas.clear();
  std::erase_if(partition.batches,
                [&](const auto& it) { return it.base_offset >= partition.high_watermark; });
  std::set<std::int64_t> marked;
  for (auto it = partition.batches.rbegin(); it != partition.batches.rend(); ++it) {
    if (it->state == commit_marker || it->state == abort_marker) marked.insert(it->producer_id);
    if ((it->state == committed || it->state == aborted) && !marked.contains(it->producer_id))
      it->state = open;
  }
}

// By kind and name, without the fields that no response has.
nlohmann::json visible_part(ClusterState state) {
  state.brokers.clear();
  std::ranges::for_each(state.partitions, hide_unreplicated);
  for (minibroker::TransactionState& it : state.transactions) it.has_pending_change = false;
  for (minibroker::GroupState& group : state.groups) {
    if (group.state != "Stable") group.generation = -1;
    std::ranges::sort(group.members);
    std::set<TopicPartition> staged;
    for (const minibroker::CommittedOffset& it : group.offsets)
      if (it.is_pending) staged.insert({it.topic, it.partition});
    std::erase_if(group.offsets, [](const auto& it) { return it.is_pending; });
    for (const TopicPartition& it : staged)
      group.offsets.push_back({it.topic, it.partition, -1, true});
  }
  const nlohmann::ordered_json kinds = changes_between({}, state);
  nlohmann::json things = nlohmann::json::object();
  for (const auto& [kind, named] : kinds.items())
    for (const auto& [name, thing] : named.items())
      things[(kind + " ").append(name)] = thing.dump();
  return things;
}

// Observes a copy of the world after each step, so that the run itself stays as it is.
class ViewComparison {
 public:
  void check(const Scenario& scenario) {
    RunOptions options;
    options.after_step = [&](Stage& stage, int step) {
      if (step == 0) observer_.emplace(stage.used_names());
      INFO(scenario.file << ", step " << step);
      compare(*stage.world().copy());
    };
    run(scenario, options, ReportMode::quiet);
  }

  int looks = 0, compared = 0, hidden = 0;

 private:
  void compare(World& world) {
    minibroker::Cluster& cluster = *world.cluster();
    cluster.faults().clear();
    // Timers may fire while it looks.
    const nlohmann::json before = visible_part(state_of(cluster));
    BrokerLinks links(world);
    observer_->look(links, false);
    ++looks;
    const ClusterView& view = observer_->view();
    const nlohmann::json seen = visible_part(
        {{}, {view.partitions.begin(), view.partitions.end()}, view.transactions, view.groups});
    nlohmann::json all = before;
    all.update(seen);
    for (const auto& item : all.items()) {
      const std::string& name = item.key();
      if (!seen.contains(name) && has_gap(view, name)) {
        ++hidden;
        continue;
      }
      ++compared;
      if (seen.value(name, "") != before.value(name, ""))
        CHECK(seen.value(name, "") == visible_part(state_of(cluster)).value(name, ""));
    }
  }

  static bool has_gap(const ClusterView& view, const std::string& name) {
    return std::ranges::any_of(view.gaps, [&name](const Gap& it) {
      if (it.part == Gap::Part::log)
        return name.starts_with("partitions " + it.partition.topic + "-");
      return name.starts_with(it.part == Gap::Part::group ? "groups " : "transactions ");
    });
  }

  std::optional<ClusterObserver> observer_;
};

TEST_CASE("The observer sees the direct view after every step of every shipped scenario",
          "[tools][observer][shipped]") {
  ViewComparison comparison;
  const std::filesystem::path root = std::filesystem::path(FENCEPOST_SOURCE_ROOT) / "scenarios";
  for (const auto& entry : std::filesystem::recursive_directory_iterator(root)) {
    const std::filesystem::path& path = entry.path();
    const bool is_exercise = *path.lexically_relative(root).begin() == "exercises";
    if (is_exercise ? path.filename() == "scenario.yaml" : path.extension() == ".yaml")
      comparison.check(from_file(path));
  }
  CHECK(comparison.looks > 2000);
  CHECK(comparison.compared > 50 * comparison.hidden);
}

TEST_CASE("The observer follows a long log through deletion and truncation", "[tools][observer]") {
  const auto writes = [](int count) {
    std::string steps;
    for (int i = 0; i < count; ++i)
      steps += "  - P.produce: {to: a-0, key: k, value: " + std::string(20000, 'v') + "}\n" +
               (i % 3 == 2 ? "  - P.end_txn: commit\n" : "");
    return steps;
  };
  ViewComparison comparison;
  comparison.check(in_a_small_world(
      "", "  - P.init_producer_id: t\n" + writes(6) +
              "  - O.delete_records: {of: a-0, before: 2}\n" + "  - sync: 1\n" + writes(3) +
              "  - crash: {broker: 1, unsynced: lost}\n  - restart: 1\n  - clock.advance: 15s\n"));
  CHECK(comparison.looks == 19);
  CHECK(comparison.hidden <= 8);
}

constexpr const char* observed_commit =
    "  - P.init_producer_id: t\n  - P.produce: {to: a-0, key: k, value: v}\n"
    "  - P.txn_offset_commit: {group: g, offsets: {in-0: 1}}\n  - P.end_txn: commit\n";

// Refuses the observer's requests of one API in the steps from `first` to `last`.
ClusterMeddling refusing(protocol::ApiKey key, protocol::ErrorCode error, int first, int last) {
  return [=](minibroker::Cluster& cluster, Instant, int step) {
    minibroker::sim::FaultRule rule;
    rule.action = minibroker::sim::FaultAction::error;
    rule.api_key = key;
    rule.error = error;
    rule.client_id = observer_client_id;
    rule.count = -1;
    if (step == first - 1) cluster.faults().add(rule);
    if (step == last) cluster.faults().clear();
  };
}

TEST_CASE("An observed run draws its logs, transactions and offsets", "[tools][observer]") {
  const Scenario scenario = in_a_small_world("", observed_commit);
  const Ran ran = run_observed(scenario);
  CHECK(contains(ran, "[0 k=v open 0/0]  LSO 0  HW 1"));
  CHECK(contains(ran, "in-0=? (pending)"));
  CHECK(contains(ran, "[0 k=v committed 0/0] [1 COMMIT 0/1]  LSO 2  HW 2"));
  const auto logs = [](const Ran& it, std::size_t step) {
    return nlohmann::json::parse(split_at(it.text, '\n').at(step)).at("changes").at("partitions");
  };
  for (const std::size_t step : {0U, 1U, 3U})
    CHECK(logs(run_observed(scenario, {}, ReportMode::json), step) ==
          logs(run(scenario, {}, ReportMode::json), step));
}

TEST_CASE("A property is not checked if, and only if, it needs what was hidden",
          "[tools][observer]") {
  using enum protocol::ApiKey;
  using enum protocol::ErrorCode;
  struct Row {
    std::string head;
    ClusterMeddling meddling;
    std::string verdict;
  };
  const ClusterMeddling no_acl = refusing(fetch, topic_authorization_failed, 1, 9);
  const ClusterMeddling no_group = refusing(offset_fetch, group_authorization_failed, 1, 9);
  const std::string no_log =
      "not checked: a-0 cannot be seen: Fetch returned TOPIC_AUTHORIZATION_FAILED";
  for (const Row& row : std::vector<Row>{
           {"always: all_or_nothing", no_acl, no_log},
           {"always: aborted_records_stay_hidden", no_acl, no_log},
           {"finally: recovery_is_complete", no_acl, no_log},
           {"finally: some_transaction_commits", no_acl, no_log},
           {"always: all_or_nothing", refusing(metadata, unknown_topic_or_partition, 4, 9),
            "not checked: topic a"},
           {"always: one_epoch_one_writer", no_acl, "holds"},
           {"always: all_or_nothing", no_group, "holds"},
           {"finally: everything_is_decided", no_group, "not checked: group g cannot be seen"},
           {"as_version: '2.8'\nalways: all_or_nothing", {}, "holds"},
           {"as_version: '2.8'\nfinally: everything_is_decided", {}, "not checked: transaction t"},
           {"always: decisions_are_final", refusing(fetch, not_leader_or_follower, 2, 4), "holds"},
           {"always: decisions_are_final", refusing(fetch, not_leader_or_follower, 2, 9),
            "not checked: a-0"},
           {"always: decisions_are_final", refusing(fetch, topic_authorization_failed, 2, 4),
            "not checked: after step 2, a-0"},
           {"finally: recovery_is_complete", refusing(fetch, not_leader_or_follower, 4, 4),
            "not checked: the high watermark"},
           {"defect: marker_sent_twice\nalways: markers_come_once",
            refusing(fetch, topic_authorization_failed, 2, 4), "broken"},
       }) {
    const Ran ran = run_observed(
        in_a_small_world(row.head + "\n", std::string(observed_commit) + "  - R.recover: a-0\n"),
        row.meddling);
    CHECK(contains(ran, ": " + row.verdict));
    CHECK(contains(ran, "all green") == (row.verdict == "holds"));
    CHECK(ran.ok == (row.verdict != "broken"));
  }
}

TEST_CASE("A partition that ends without a leader is not checked in either view",
          "[tools][observer]") {
  const Scenario scenario = parsed(
      "title: t\nbrokers: 2\ntopics: {a: {partitions: 2}}\nalways: "
      "last_stable_offset_never_moves_back\n"
      "steps:\n  - P.produce: {to: a-1, key: k, value: v}\n  - stop: 2\n");
  for (const Ran& ran : {run(scenario), run_observed(scenario)}) {
    CHECK(contains(ran, "not checked: a-1 has no leader"));
    CHECK(contains(ran, "0 green, 0 red, 1 unknown, 1 property not checked"));
  }
}

TEST_CASE("The observer awaits a silent broker once, and sees it again when it is back",
          "[tools][observer]") {
  std::vector<Instant> ends;
  const Ran ran = run_observed(
      in_a_small_world("", std::string(observed_commit) +
                               "  - pause: 1\n  - note: a\n  - note: b\n  - resume: 1\n"
                               "  - P.produce: {to: b-0, key: back, value: v}\n"),
      [&ends](minibroker::Cluster&, Instant now, int) { ends.push_back(now); });
  CHECK(ends.at(5) - ends.at(4) < std::chrono::seconds(6));
  CHECK(ends.at(7) - ends.at(5) < milliseconds(100));
  CHECK(contains(ran, "[0 back=v open"));
}

TEST_CASE("Observing creates no topic and renews no session", "[tools][observer]") {
  std::string steps = "  - C.join: {group: g, topics: in, session_timeout: 6s}\n";
  for (int i = 0; i < 4; ++i) steps += "  - clock.advance: 2s\n";
  steps += "  - C.heartbeat:\n    expect: UNKNOWN_MEMBER_ID\n  - O.delete_topics: b\n  - note: n\n";
  bool has_topic = true;
  const Ran ran =
      run_observed(in_a_small_world("", steps), [&](minibroker::Cluster& cluster, Instant, int) {
        has_topic = cluster.partition("run-b", 0).has_value();
      });
  CHECK(contains(ran, "all green"));
  CHECK_FALSE(has_topic);
}

}  // namespace
}  // namespace fencepost::scenario
