// Copies a snapshot topic into PostgreSQL, where the state can be queried. Any number of copiers
// may run, stall or be killed, because every write is a compare-and-set; see fencing/POSTGRES.md.
// usage: postgres_copier TOPIC DATABASE_URL bootstrap.servers=HOST:PORT [KEY=VALUE...]
#include <libpq-fe.h>

#include <asio/co_spawn.hpp>
#include <asio/io_context.hpp>
#include <iostream>

#include "client/consumer/partition_reader.h"
#include "client/network/system_clock.h"
#include "client/settings/configuration.h"
#include "fencing/stored_positions.h"
#include "fencing/time/watermarks.h"
#include "fencing/topic_check.h"

using namespace fencepost;
using namespace fencepost::client;
using namespace std::chrono_literals;
using std::to_string;

namespace {

// An index entry is limited to 2.7 kB, so the primary key has the hash of Kafka's key.
constexpr const char* create_tables = R"(DO $$ BEGIN
  PERFORM pg_advisory_xact_lock(hashtext('state_positions'));
  IF to_regclass('state_positions') IS NOT NULL THEN RETURN; END IF;
  CREATE TABLE state_positions (topic text, partition int, version bigint DEFAULT 0,
    topic_id text DEFAULT '', next_offset bigint DEFAULT 0, leader_epoch int DEFAULT -1,
    as_of_ms bigint DEFAULT 0, is_complete bool DEFAULT false, PRIMARY KEY (topic, partition));
  CREATE TABLE state (topic text, partition int, key bytea, value bytea, record_offset bigint,
    key_hash bytea GENERATED ALWAYS AS (sha256(key)) STORED,
    PRIMARY KEY (topic, partition, key_hash));
  CREATE INDEX ON state USING hash (key);
END $$)";

// One statement is one transaction, so a copier holds no lock between two round trips. The version
// is compared in place of the offset, because a rebuild comes by the same offsets again.
// Each tombstone looks its own row up. In a join, the planner would take a topic without statistics
// for one row, and compare all its rows with all changes.
constexpr const char* compare_and_set = R"(WITH advanced AS (
  UPDATE state_positions SET version = txid_current(), topic_id = $4, next_offset = $5,
    leader_epoch = $6, as_of_ms = $7, is_complete = $8
  WHERE topic = $1 AND partition = $2 AND version = $3 RETURNING version
), changes AS (
  SELECT DISTINCT ON (1) decode(k, 'hex') AS key, decode(v, 'hex') AS value, record_offset
  FROM advanced, unnest($9::text[], $10::text[], $11::bigint[]) AS records (k, v, record_offset)
  ORDER BY 1, record_offset DESC
), cleared AS (
  DELETE FROM state USING advanced WHERE $12 AND topic = $1 AND partition = $2
), deleted AS (
  DELETE FROM state WHERE ctid = ANY (ARRAY(
    SELECT (SELECT ctid FROM state
            WHERE topic = $1 AND partition = $2 AND key_hash = sha256(changes.key))
    FROM changes WHERE value IS NULL))
), written AS (
  INSERT INTO state (topic, partition, key, value, record_offset)
  SELECT $1, $2, * FROM changes WHERE value IS NOT NULL ON CONFLICT (topic, partition, key_hash)
  DO UPDATE SET value = excluded.value, record_offset = excluded.record_offset
) SELECT version FROM advanced)";

using Row = std::vector<std::string>;

// Returns the first row of the result, which is empty if there is none. Throws on an error.
Row query(PGconn* database, const char* statement, const Row& parameters = {}) {
  if (PQstatus(database) != CONNECTION_OK) PQreset(database);
  if (PQstatus(database) != CONNECTION_OK) throw std::runtime_error(PQerrorMessage(database));
  std::vector<const char*> values(parameters.size());
  std::ranges::transform(parameters, values.begin(), [](const auto& it) { return it.c_str(); });
  const std::unique_ptr<PGresult, decltype(&PQclear)> result(
      PQexecParams(database, statement, static_cast<int>(values.size()), nullptr, values.data(),
                   nullptr, nullptr, 0),
      PQclear);
  const ExecStatusType status = PQresultStatus(result.get());
  if (status != PGRES_TUPLES_OK && status != PGRES_COMMAND_OK)
    throw std::runtime_error(PQerrorMessage(database));
  Row row;
  for (int i = 0; PQntuples(result.get()) > 0 && i < PQnfields(result.get()); ++i)
    row.emplace_back(PQgetvalue(result.get(), 0, i));
  return row;
}

// All copiers use the database's clock, because their own clocks may differ.
std::int64_t now_ms(PGconn* database) {
  return std::stoll(query(database, "SELECT (extract(epoch FROM now()) * 1000)::bigint").at(0));
}

template <class T>
T value_of(const Result<T>& result) {
  if (!result) throw std::runtime_error(result.error().text);
  if constexpr (!std::is_void_v<T>) return *result;
}

struct Position {
  TopicPartition partition;
  std::string version;
  std::string topic_id;
  std::int64_t next_offset = 0;
  std::int32_t leader_epoch = -1;
  std::int64_t as_of_ms = 0;  // no tombstone that the rows still need was cleaned before this time
  bool is_complete = false;   // false until a rebuild has reached the end of the partition
};

Position load(PGconn* database, const TopicPartition& partition) {
  const Row name = {partition.topic, to_string(partition.partition)};
  query(database, "INSERT INTO state_positions VALUES ($1, $2) ON CONFLICT DO NOTHING", name);
  const Row row =
      query(database, "SELECT * FROM state_positions WHERE topic = $1 AND partition = $2", name);
  return {partition,         row.at(2),          row[3],       std::stoll(row[4]),
          std::stoi(row[5]), std::stoll(row[6]), row[7] == "t"};
}

// Returns false, and writes nothing, if another copier has written since this version.
bool store(PGconn* database, Position& position, const std::vector<protocol::Record>& records,
           bool clears = false) {
  std::string keys, values, offsets;
  for (const protocol::Record& record : records) {
    if (!record.key || record.key->text() == fencing::watermark_key ||
        fencing::is_position_record(record))
      continue;
    const std::string comma = keys.empty() ? "" : ",";
    keys += comma + '"' + to_hex(as_bytes(record.key->text())) + '"';
    values += comma + (record.value ? '"' + to_hex(as_bytes(record.value->text())) + '"' : "NULL");
    offsets += comma + to_string(record.offset);
  }
  const Row row =
      query(database, compare_and_set,
            {position.partition.topic, to_string(position.partition.partition), position.version,
             position.topic_id, to_string(position.next_offset), to_string(position.leader_epoch),
             to_string(position.as_of_ms), position.is_complete ? "t" : "f", "{" + keys + "}",
             "{" + values + "}", "{" + offsets + "}", clears ? "t" : "f"});
  if (!row.empty()) position.version = row[0];
  return !row.empty();
}

// Returns why the partition needs a rebuild, or null if another copier was quicker.
asio::awaitable<const char*> copy_records(ClusterClient& cluster, PGconn* database,
                                          Position& position) {
  FetchOptions options;  // read_committed
  options.uses_session = false;
  options.call.own_connection = true;
  PartitionReader reader(cluster, position.partition, options);
  reader.expect_topic(parse_uuid(position.topic_id).value_or(Uuid()));
  reader.seek(position.next_offset, position.leader_epoch);
  // `end` was the last stable offset at some moment after `end_ms`.
  for (std::int64_t end = -1, end_ms = now_ms(database), checked_ms = 0, retention_ms = 0;;) {
    const Fetched fetched = value_of(co_await reader.poll());
    if (fetched.error_code == protocol::ErrorCode::offset_out_of_range)
      co_return "the log was truncated or recreated";
    if (fetched.error_code != protocol::ErrorCode::none)
      throw std::runtime_error("Fetch failed with " + to_string(fetched.error_code));
    const std::int64_t fetched_ms = now_ms(database);
    if (fetched_ms - checked_ms > 10'000) {
      const auto topic =
          value_of(co_await fencing::check_snapshot_topic(cluster, position.partition));
      if (!topic.problem.empty()) throw std::runtime_error(topic.problem);
      std::tie(checked_ms, retention_ms) = std::tie(fetched_ms, topic.delete_retention_ms);
    }
    const bool has_moved = fetched.position != position.next_offset;
    const std::int64_t age_ms = fetched_ms - position.as_of_ms;
    if (has_moved && age_ms > retention_ms / 2)
      co_return "the copy is older than half of delete.retention.ms, and may miss a tombstone";
    const bool is_due = has_moved || !position.is_complete || checked_ms == fetched_ms;
    if (end < 0) end = fetched.last_stable_offset;
    if (end >= 0 && fetched.position >= end) {
      position.as_of_ms = std::exchange(end_ms, fetched_ms);
      position.is_complete = true;
      end = -1;
    }
    position.next_offset = fetched.position;
    position.leader_epoch = reader.leader_epoch();
    if (is_due && !store(database, position, fetched.records)) co_return nullptr;
  }
}

// Starts from the stored position, so it does not matter whether an earlier write took effect.
asio::awaitable<void> resume(ClusterClient& cluster, PGconn* database, TopicPartition partition) {
  Position position = load(database, partition);
  const auto counts =
      value_of(co_await fencing::count_partitions(cluster, partition.topic, partition.topic));
  const bool exists = partition.partition < counts.input;
  const std::string topic_id = to_string(cluster.topic_id(partition.topic));
  const char* reason = position.topic_id == topic_id ? nullptr : "the topic is new";
  if (!reason && exists) reason = co_await copy_records(cluster, database, position);
  // A partition that a recreated topic lacks stays empty, and only its time advances.
  if (!reason && (exists || position.next_offset != 0)) co_return;
  position = {partition, position.version, topic_id, 0, -1, now_ms(database), !exists};
  if (exists)
    position.next_offset = value_of(co_await list_offset_within(
        cluster, partition, earliest_timestamp, IsolationLevel::read_committed, 10s));
  if (store(database, position, {}, true) && reason)
    std::cerr << to_string(partition) << ": copying from the start, because " << reason << '\n';
}

asio::awaitable<void> follow_partition(ClusterClient& cluster, PGconn* database,
                                       TopicPartition partition) {
  while (true) {
    try {
      co_await resume(cluster, database, partition);
    } catch (const std::exception& error) {
      std::cerr << to_string(partition) << ": retrying: " << error.what() << '\n';
    }
    co_await cluster.clock().sleep_until(cluster.clock().now() + 500ms);
  }
}

void rethrow(const std::exception_ptr& error) {
  if (error) std::rethrow_exception(error);
}

// `count` includes the stored partitions, because a recreated topic may have fewer.
asio::awaitable<void> follow_topic(ClusterClient& cluster, PGconn* database, std::string topic,
                                   std::int32_t count) {
  const auto executor = co_await asio::this_coro::executor;
  for (std::int32_t next = 0;;) {
    const auto counts = co_await fencing::count_partitions(cluster, topic, topic);
    if (counts || next == 0) count = std::max(count, value_of(counts).input);
    for (; next < count; ++next)
      asio::co_spawn(executor, follow_partition(cluster, database, {topic, next}), rethrow);
    co_await cluster.clock().sleep_until(cluster.clock().now() + 5s);
  }
}

}  // namespace

int main(int argc, char** argv) try {
  if (argc < 4) {
    std::cerr
        << "usage: postgres_copier TOPIC DATABASE_URL bootstrap.servers=HOST:PORT [KEY=VALUE...]\n";
    return 2;
  }
  Configuration settings;
  for (int i = 3; i < argc; ++i) value_of(settings.set(argv[i]));
  const std::unique_ptr<PGconn, decltype(&PQfinish)> database(PQconnectdb(argv[2]), PQfinish);
  if (PQstatus(database.get()) != CONNECTION_OK)
    throw std::runtime_error(PQerrorMessage(database.get()));
  query(database.get(), create_tables);
  const Row stored = query(
      database.get(),
      "SELECT coalesce(max(partition) + 1, 0) FROM state_positions WHERE topic = $1", {argv[1]});
  TcpTransport transport(value_of(settings.tls()));
  SystemClock clock;
  asio::io_context context;
  ClusterClient cluster(transport, clock, value_of(settings.bootstrap_servers()),
                        {.connection = value_of(settings.connection())});
  asio::co_spawn(context, follow_topic(cluster, database.get(), argv[1], std::stoi(stored.at(0))),
                 rethrow);
  context.run();
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
