// The exporter's memory, on a model of one log and its consumer. The model knows which records were
// really read. exporter_alerts.py does the same with brokers and the rules.
#include <algorithm>
#include <cstdlib>

#include "client/admin/lag_verdict.h"
#include "protocol/base/random.h"
#include "tests/catch.h"
#include "tools/probe/exporter/exporter_metrics.h"
#include "tools/probe/exporter/state_file.h"

namespace fencepost::tools::txn {
namespace {

// The group "g" on the topic "t". Its state goes through the file's format after every check.
struct WatchedLog {
  [[nodiscard]] std::int64_t end() const { return std::ssize(log); }
  [[nodiscard]] std::int64_t unread(std::int64_t from, std::int64_t to) const {
    return std::count(log.begin() + std::min(from, to), log.begin() + to, 'r');
  }
  void sample() {
    now += milliseconds(1500);
    if (committed >= 0) points.push_back({now, committed, end(), end(), start});
  }

  [[nodiscard]] client::PartitionLag lag_of(int index) const {
    client::CommittedOffsets offsets;
    if (committed >= 0) offsets.offsets[{"t", index}] = committed;
    client::PartitionLag lag =
        client::bounded_lag({"t", index}, {start, open_from.value_or(end()), end()}, offsets);
    lag.verdict = verdict;
    if (is_offline) lag.bounds.reset();
    if (!may_read && lag.lag > 0) lag.read_failure = client::read_limit_reached();
    if (!may_read) return lag;
    lag.counts.readable = 0;
    for (std::int64_t offset = end() - 1; offset >= std::max(start, committed); --offset)
      if (log.begin()[offset] != '-') {
        ++lag.counts.readable;
        lag.counts.oldest_readable = client::DatedOffset{offset};
      }
    return lag;
  }

  void check() {
    GroupChecks checks;
    checks.now_ms = to_timestamp(now);
    checks.ended = now;
    checks.gaps = gaps;
    checks.offsets_retention_ms = retention_ms;
    if (!is_listed && gaps.empty()) checks.absent_groups.insert("g");
    if (is_listed) {
      GroupCheck& it = checks.groups.emplace_back();
      it.description = {.group = "g",
                        .type = type,
                        .protocol_type = protocol_type,
                        .state = has_members ? "Stable" : "Empty"};
      for (int index = 0; index < partitions; ++index) {
        it.lag.partitions.push_back(lag_of(index));
        it.points[{"t", index}] = points;
      }
      if (is_denied) {
        it.description.error_code = protocol::ErrorCode::group_authorization_failed;
        it.lag.partitions.clear();
        it.lag.unlisted = Error{ErrorKind::refused, "denied"};
      }
      if (is_deleted) {
        it.description.state = "Dead";
        it.lag.partitions.clear();
        it.lag.unlisted = Error{ErrorKind::refused, "there is no group g"};
      }
    }
    points.clear();
    remember_check(checks, client::MetadataCache(), limits, groups);
    groups = decode_memories(encode_memories(groups)).value_or(GroupMemories());
    metrics = progress_metrics(groups, checks);
  }

  // Checks once a minute, and returns the cause and severity of the finding, if there is one.
  std::string after(int minutes, std::int64_t step = 0) {
    for (int minute = 0; minute < minutes; ++minute) {
      committed += step;
      now += milliseconds(58'500);
      sample();
      check();
    }
    const std::size_t at = metrics.find("cause=");
    if (at == std::string::npos) return "";
    const std::string labels = metrics.substr(at + 7, metrics.find('}', at) - at - 7);
    return labels.substr(0, labels.find('"')) +
           (labels.ends_with("critical\"") ? " pages" : " warns");
  }
  TopicMemory& topic() { return groups.at("g").topics.at("t"); }

  // 'r' is a record, 'x' one that was read, and '-' a marker or an aborted record.
  std::string log = std::string(200, 'r');
  std::int64_t start = 0;
  std::int64_t committed = 100;
  std::optional<std::int64_t> open_from = {};  // of a transaction
  client::LagVerdict verdict = client::LagVerdict::behind;
  int partitions = 1;
  bool has_members = true;
  bool may_read = true;
  bool is_offline = false;
  bool is_listed = true;
  bool is_deleted = false;  // but named by --group
  bool is_denied = false;
  std::string type = "consumer";
  std::string protocol_type = "consumer";
  StallLimits limits = {};
  std::optional<std::int64_t> retention_ms = {};
  std::vector<Error> gaps = {};
  Instant now{std::chrono::hours(1000)};
  std::vector<client::OffsetPoint> points = {};
  GroupMemories groups = {};
  std::string metrics = {};
};

// It fetches ahead, and applies auto.offset.reset only when its buffer is empty.
struct BufferingConsumer {
  std::int64_t speed;  // offsets per sample
  std::int64_t buffer;
  bool resets_to_latest;
  std::int64_t position = 0;
  std::int64_t fetched = 0;
  std::int64_t processed = 0;  // the offset after the last record

  void work(WatchedLog& it) {
    if (position == fetched && position < it.start)
      position = fetched = resets_to_latest ? it.end() : it.start;
    const std::int64_t goal = position + speed;
    if (fetched >= it.start) fetched = std::min(it.end(), goal + buffer);
    for (; position < std::min(goal, fetched); ++position)
      if (it.log.begin()[position] == 'r') {
        it.log.begin()[position] = 'x';
        processed = position + 1;
      }
  }
};

std::int64_t drawn_from(Random& random, std::initializer_list<int> values) {
  return values.begin()[random.below(values.size())];
}

TEST_CASE("The counter has the records that a slow consumer never read", "[exporter]") {
  int losses = 0;
  for (std::uint64_t seed = 0; seed < 150; ++seed) {
    CAPTURE(seed);
    Random random(seed, "loss");
    WatchedLog it{.log = "", .committed = 0};
    const char* pattern = random.below(2) == 0 ? "rrrrrr" : "rr-r--";
    BufferingConsumer consumer{6, drawn_from(random, {0, 30, 200, 2000}), random.below(2) == 0};
    const std::int64_t commit_interval = drawn_from(random, {1, 3});
    const auto deletion = static_cast<int>(60 + random.below(20));
    const std::int64_t death = drawn_from(random, {50, 90, 999, 999});
    bool is_order_visible = false;
    while (it.end() < 1500) it.log += pattern;
    for (int tick = 0; tick <= 240; ++tick) {
      it.log += pattern;
      if (tick == deletion) it.start = consumer.position + drawn_from(random, {400, 700});
      if (tick < death) consumer.work(it);
      if (tick % commit_interval == 0) it.committed = consumer.processed;
      it.sample();
      is_order_visible = is_order_visible || it.committed < it.start;
      if (tick % 20 == 0) it.check();
    }
    const std::int64_t lost = it.unread(0, it.start);
    CAPTURE(lost, it.topic().lost_records);
    const RecordLoss recent = it.topic().recent_loss;
    REQUIRE(recent.is_sure == (lost > 0 && is_order_visible));
    const std::int64_t reported = is_order_visible ? it.topic().lost_records : recent.suspected;
    REQUIRE(std::abs(reported - lost) <= consumer.speed * commit_interval);
    if (lost > 0) ++losses;
  }
  CHECK((losses > 50 && losses < 140));
}

TEST_CASE("An application that deletes what it has read loses nothing", "[exporter]") {
  for (std::uint64_t seed = 0; seed < 150; ++seed) {
    CAPTURE(seed);
    Random random(seed, "purge");
    WatchedLog it{.log = std::string(random.below(2) * 2000, 'r'), .committed = 0};
    BufferingConsumer consumer{drawn_from(random, {20, 5000}), 0, false};
    const std::int64_t commit_interval = drawn_from(random, {1, 3, 20});
    const std::int64_t outage = drawn_from(random, {60, 999});
    const bool speeds_up = random.below(3) == 0;
    for (int tick = 0; tick <= 200; ++tick) {
      if (speeds_up) consumer.speed = tick < 170 ? 2 : 1000;
      if (random.below(3) == 0) it.log += std::string(random.below(20) == 0 ? 300 : 2, 'r') + "-";
      // The commit and the deletion may fall between the two requests of a sample.
      it.sample();
      consumer.work(it);
      if (tick % commit_interval == 0) it.committed = consumer.processed;
      if (speeds_up || random.below(10) == 0)
        it.start = std::max(it.start, it.committed - drawn_from(random, {0, 1}));
      if (!speeds_up && random.below(2) == 0) it.points.back().log_start_offset = it.start;
      if (tick > outage && tick < outage + 90) {
        it.points.clear();
      } else if (tick % 20 == 0) {
        it.sample();
        it.check();
        REQUIRE(it.topic().lost_records == 0);
        REQUIRE(it.metrics.find(speeds_up ? "critical" : "severity=") == std::string::npos);
      }
    }
    REQUIRE(it.start > 0);
  }
}

TEST_CASE("Markers and aborted records neither wait nor get lost", "[exporter]") {
  WatchedLog it{.log = "xx-----", .committed = 2};
  CHECK(it.after(15).empty());
  it.start = it.end();
  CHECK(it.after(15).empty());
  CHECK(it.topic().lost_records == 0);
}

TEST_CASE("Records that are deleted in the middle of a check are lost", "[exporter]") {
  LossLedger ledger;
  client::PartitionLag lag;
  lag.counts = {.readable = 50, .oldest_readable = client::DatedOffset{10}};
  ledger.take_sample(-1, 10, 0, 0);
  ledger.take_counts(10, lag, {0, 60, 60});
  lag.counts = {.readable = 20, .removed = 30, .oldest_readable = client::DatedOffset{40}};
  ledger.take_counts(10, lag, {0, 60, 60});
  for (const std::int64_t now_ms : {1000, 2000}) ledger.take_sample(10, 10, 40, now_ms);
  CHECK(ledger.give_up(10, 2000).records == 30);
}

TEST_CASE("A stall without a known cause pages, until the group advances", "[exporter]") {
  WatchedLog it{.verdict = client::LagVerdict::unknown};
  CHECK(it.after(11).empty());
  CHECK(it.after(1) == "unknown pages");
  SECTION("the partition is offline") {
    it.is_offline = true;
  }
  SECTION("the log cannot be read") {
    it.may_read = false;
  }
  SECTION("the records are deleted") {
    it.start = it.end();
  }
  SECTION("the offset goes back") {
    it.committed = 50;
  }
  SECTION("the offset leaves the log") {
    it.committed = 5000;
  }
  SECTION("the consumer commits the new log start") {
    it.start = 150;
    it.after(1);
    it.committed = 150;
  }
  SECTION("a new log grows past the old offset") {
    it.log.resize(20);
    it.after(1);
    it.log.resize(200, 'r');
  }
  SECTION("the listener leaves") {
    it.verdict = client::LagVerdict::unsubscribed;
  }
  SECTION("the group cannot be listed") {
    it.is_listed = false;
    it.gaps.push_back({ErrorKind::stalled, "no leader"});
  }
  for (int minute = 0; minute < 90; ++minute) REQUIRE(it.after(1).ends_with("pages"));
  it = {.log = it.log + "rrr",
        .start = it.start,
        .committed = 201,
        .now = it.now,
        .groups = it.groups};
  CHECK(it.after(1).empty());
}

TEST_CASE("A replay warns, and pages once it stops or repeats", "[exporter]") {
  for (const bool repeats : {false, true}) {
    WatchedLog it;
    it.after(1);
    it.committed = 50;
    it.after(1);
    it.committed = 0;
    CHECK(it.after(30, 1) == "replaying warns");
    if (repeats) it.committed = 0;
    CHECK(it.after(12, repeats ? 1 : 0) == (repeats ? "rewinding pages" : "stuck pages"));
  }
}

TEST_CASE("A topic that was given up is a warning while the group has members", "[exporter]") {
  WatchedLog it{.verdict = client::LagVerdict::unsubscribed};
  CHECK(it.after(12) == "unsubscribed warns");
  it.verdict = client::LagVerdict::behind;  // A rebalance hides the subscription.
  CHECK(it.after(30) == "unsubscribed warns");
  it.verdict = client::LagVerdict::no_member;
  it.has_members = false;
  CHECK(it.after(5) == "unsubscribed warns");
  CHECK(it.after(7) == "no_member pages");
}

TEST_CASE("A log that was emptied before the first check is no evidence of progress",
          "[exporter]") {
  WatchedLog it{.start = 200};
  it.after(60);
  CHECK_FALSE(it.topic().is_progress_known);
  it.after(1, 100);
  CHECK(it.topic().is_progress_known);
}

TEST_CASE("One record that stays unread pages only if the group was caught up before it",
          "[exporter]") {
  WatchedLog low{.committed = 199};
  CHECK(low.after(30) == "one_too_low warns");
  low.log += "r";
  CHECK(low.after(12) == "stuck pages");
  WatchedLog poisoned{.committed = 200};
  poisoned.after(1);
  poisoned.log += "r";
  CHECK(poisoned.after(12) == "stuck pages");
}

TEST_CASE("Records below an offset that the log has overtaken wait, and are lost if it moves on",
          "[exporter]") {
  const std::int64_t next = GENERATE(0, 1100);
  WatchedLog it{.committed = 1000, .has_members = false};
  it.after(2);
  it.log.resize(1000, 'r');
  CHECK(it.after(12) == "offset_out_of_range pages");
  it.log.resize(1100, 'r');
  it.committed = next;
  it.after(1);
  CHECK(it.topic().lost_records == (next == 0 ? 0 : 1000));
  CHECK(it.topic().recent_loss.suspected == 0);
}

TEST_CASE("A running consumer that commits one offset too high loses nothing", "[exporter]") {
  WatchedLog it{.committed = 201};
  for (int minute = 0; minute < 5; ++minute) {
    it.after(1);
    it.log += "rr";
    it.after(1);
    it.committed += 2;
  }
  CHECK(it.metrics.find("recently_lost_records{") == std::string::npos);
}

TEST_CASE("A first offset that passes the records of a page is a warning", "[exporter]") {
  const std::int64_t first = GENERATE(0, 201);
  WatchedLog it{.committed = -1};
  it.after(1);
  it.topic().standing.has_offsets = true;  // on another partition
  it.log += "r";
  CHECK(it.after(13).ends_with("pages"));
  it.committed = first;
  it.after(1);
  CHECK(it.topic().recent_loss.suspected == first);
}

TEST_CASE("A page outlasts the expiry of its offsets, until the group reads again", "[exporter]") {
  const std::int64_t next = GENERATE(100, 200);
  WatchedLog it{.has_members = false};
  it.after(12);
  it.now += std::chrono::hours(7 * 24);
  it.is_listed = false;
  CHECK(it.after(60) == "offsets_expired pages");
  CHECK(it.metrics.find("partition=\"0\"} 100\n") != std::string::npos);
  it.is_listed = true;
  it.committed = next;
  it.after(1);
  CHECK(it.topic().recent_loss.suspected == next - 100);
  CHECK(it.after(1, next == 100 ? 1 : 0).empty());
}

TEST_CASE("Offsets expire by the rule of the group's type, and are deleted before", "[exporter]") {
  const std::string type = GENERATE("classic", "assign", "consumer", "streams", "share");
  const bool was_classic = GENERATE(false, true);
  const bool is_reset = GENERATE(false, true);
  const int vanishes_at = GENERATE(70, 102, 132, 152);
  CAPTURE(type, was_classic, is_reset, vanishes_at);
  // The last commit is in minute 2, the last member leaves in 32, and an operator resets in 52.
  WatchedLog it{.has_members = type != "assign", .retention_ms = 100 * 60'000};
  const std::string last_type = type == "assign" ? "classic" : type;
  it.type = was_classic ? "classic" : last_type;
  if (type == "assign") it.protocol_type.clear();
  it.after(2, 1);
  it.after(20);
  it.type = last_type;
  it.after(10);
  it.has_members = false;
  it.after(19);
  it.after(1, is_reset ? 1 : 0);
  it.after(vanishes_at - 52);
  it.is_listed = false;
  const int expires_at = 100 + (type == "classic" ? 32 : is_reset ? 52 : 2);
  const bool has_expired = type != "share" && vanishes_at >= expires_at;
  CHECK(it.after(15) == (has_expired ? "offsets_expired pages" : ""));
}

StallLimits limits_of(const std::vector<std::string>& values) {
  return StallLimits::parse(values, std::chrono::seconds(30)).value();
}

TEST_CASE("The first limit that names a group applies, also to its page", "[exporter]") {
  WatchedLog it{.limits = limits_of({"other=1h", "gg=standby", "3m"})};
  CHECK(it.after(5) == "stuck pages");
  it.limits = limits_of({"3m", "[fg]=2h", "g=1m"});
  forget_unwanted({}, it.limits, to_timestamp(it.now), it.groups);
  CHECK(it.limits.unused({"g"}) == std::set<std::string>{"g=1m"});
  CHECK(it.after(110).empty());
  CHECK(it.after(10) == "stuck pages");
}

TEST_CASE("A standby group is judged only while it has members", "[exporter]") {
  WatchedLog it{.has_members = false};
  CHECK(it.after(12) == "stuck pages");
  it.limits = limits_of({"g=standby"});
  CHECK(it.after(1).empty());
  it.start = 150;
  CHECK(it.after(30).empty());
  CHECK(it.metrics.find("lost_records{") == std::string::npos);
  CHECK(it.metrics.find("fencepost_topic_lag{") != std::string::npos);
  it.committed = 160;
  it.has_members = true;
  CHECK(it.after(9).empty());
  CHECK(it.after(3) == "stuck pages");
}

TEST_CASE("The oldest unread record has an age only if that is known", "[exporter]") {
  WatchedLog it;
  it.after(1);
  CHECK(it.metrics.find("age_seconds{") == std::string::npos);
  it.after(1, 100);
  CHECK(it.metrics.find("age_seconds{group=\"g\",topic=\"t\"} 0\n") != std::string::npos);
}

TEST_CASE("A single offset that cannot be read is a warning", "[exporter]") {
  CHECK(WatchedLog{.committed = 199, .may_read = false}.after(30) == "unchecked_lag warns");
  CHECK(WatchedLog{.committed = 150, .may_read = false}.after(30) == "stuck pages");
}

TEST_CASE("A single offset after an open transaction is a warning", "[exporter]") {
  CHECK(WatchedLog{.log = "xx-", .committed = 2, .open_from = 0}.after(30) ==
        "unchecked_lag warns");
  CHECK(WatchedLog{.log = "xr-", .committed = 1, .open_from = 0}.after(30) == "stuck pages");
}

TEST_CASE("A consumer that started at the end owes a commit only for a new record", "[exporter]") {
  WatchedLog it{.committed = -1};
  it.after(1);
  it.topic().standing.has_offsets = true;  // on another partition
  it.log += "--";
  CHECK(it.after(30) == "no_committed_offset warns");
  it.log += "r-";
  CHECK(it.after(12) == "stuck pages");
}

TEST_CASE("Records that are deleted before their replay are a suspected loss", "[exporter]") {
  WatchedLog it{.committed = 200};
  it.after(1);
  it.committed = 10;
  it.after(1);
  it.start = 200;
  it.after(3);
  CHECK(it.topic().recent_loss.suspected == 190);
  CHECK(it.topic().lost_records == 0);
}

TEST_CASE("The deletion of the only watched group ends its stall", "[exporter]") {
  WatchedLog it;
  it.after(12);
  it.is_deleted = true;
  CHECK(it.after(2) == "stuck pages");
  CHECK(it.after(1).empty());
}

TEST_CASE("A denied group is given up after an hour, unless it pages", "[exporter]") {
  const bool is_dead = GENERATE(false, true);
  WatchedLog it;
  it.after(12, is_dead ? 0 : 1);
  it.is_denied = true;
  it.after(59);
  CHECK(it.groups.at("g").has_seen_topics());
  CHECK(it.after(3) == (is_dead ? "stuck pages" : ""));
  CHECK(it.groups.at("g").has_seen_topics() == is_dead);
}

TEST_CASE("After a truncation, lower offsets are progress", "[exporter]") {
  WatchedLog it;
  it.after(1);
  it.log.resize(60);
  it.committed = 0;
  CHECK(it.after(30, 1).empty());
}

TEST_CASE("A deleted group is forgotten, and one that never committed after an hour",
          "[exporter]") {
  WatchedLog deleted;
  deleted.after(12);
  deleted.is_listed = false;
  CHECK(deleted.after(2) == "stuck pages");
  CHECK(deleted.after(1).empty());
  CHECK(deleted.metrics.find("lost_records_total{") != std::string::npos);
  deleted.after(16);
  CHECK(deleted.groups.empty());
  for (const int known_partitions : {0, 1}) {
    WatchedLog crashed{.committed = -1, .partitions = known_partitions, .has_members = false};
    crashed.after(2);
    crashed.is_listed = false;
    CHECK(crashed.after(10) == "no_committed_offset warns");
    CHECK(crashed.after(62).empty());
    crashed.after(16);
    CHECK(crashed.groups.empty());
  }
}

TEST_CASE("Progress is unknown until a slow group has been watched for long", "[exporter]") {
  WatchedLog it;
  it.after(15, 1);
  CHECK_FALSE(it.topic().is_progress_known);
  it.after(8, 1);
  CHECK(it.topic().is_progress_known);
}

TEST_CASE("The number of series does not grow with the partitions", "[exporter]") {
  const auto lines = [](int partitions) {
    WatchedLog it{.partitions = partitions};
    REQUIRE(it.after(12) == "stuck pages");
    return std::ranges::count(it.metrics, '\n');
  };
  CHECK(lines(100) == lines(10));
}

TEST_CASE("A state file keeps any name, and is refused if it is cut off", "[exporter]") {
  WatchedLog it;
  it.after(12);
  it.groups["\" \\\n\xff end"] = it.groups.at("g");
  const std::string text = encode_memories(it.groups);
  CHECK(progress_metrics(decode_memories(text).value_or(GroupMemories()), {}) ==
        progress_metrics(it.groups, {}));
  for (std::size_t size = 0; size + 1 < text.size(); ++size)
    REQUIRE_FALSE(decode_memories(text.substr(0, size)).has_value());
}

}  // namespace
}  // namespace fencepost::tools::txn
