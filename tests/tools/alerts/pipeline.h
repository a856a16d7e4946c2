// A transactional producer and the group "g" that reads its topic "data". Both are coroutines that
// retry as real clients do, and work until a test breaks them.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "client/group/consumer_member.h"
#include "client/group/group_member.h"
#include "client/producer/transactional_session.h"
#include "tests/live_cluster.h"
#include "tests/tools/incidents/operator_network.h"

namespace fencepost::tests {

struct PipelinePlan {
  Duration commit_interval{};
  Duration write_interval{};  // within a transaction
  Duration timeout{};
  int batch_records = 1;
  std::size_t record_bytes = 10;
  bool has_old_timestamps = false;
  bool changes_id = false;  // with each transaction, as Flink does
  Duration offsets_interval{};
  bool joins = true;                   // false: the consumer uses assign()
  bool commits_position = false;       // past markers and aborted records, as the Java client does
  bool has_consumer_protocol = false;  // of KIP-848, if it joins
};

enum class ProducerFate { works, dies, loses_marker, finishes };
enum class ConsumerFate { works, freezes, dies, rejoins, rewinds, leaves_topic };

// What really became of a record. A time of -1 means never.
struct RecordFate {
  std::int64_t written_ms = -1;
  std::int64_t committed_ms = -1;
  std::int64_t read_ms = -1;  // for the first time
};

class Pipeline {
 public:
  Pipeline(scenario::World& world, PipelinePlan drawn);

  // Each returns the number of its commits, if it dies.
  asio::awaitable<int> produce();
  asio::awaitable<int> consume();
  void note_read(int index, std::int64_t offset);
  [[nodiscard]] std::int64_t position(int index) { return offsets_[index]; }
  // Commits this offset as an administrator, and lets the consumer start there.
  asio::awaitable<bool> move_offset(int index, std::int64_t offset);

  PipelinePlan plan;
  ProducerFate producer_fate = ProducerFate::works;
  ConsumerFate consumer_fate = ConsumerFate::works;
  bool ends_transactions = true;
  bool aborts = false;
  // If set, this many aborts follow each commit, and only they write to partition 1.
  int rollbacks = 0;
  bool commits_too_low = false;
  int commits = 0;
  int offset_commits = 0;
  int partitions = 2;  // that the producer knows of; the consumer never learns of more
  std::map<int, std::map<std::int64_t, RecordFate>> records;  // by partition and offset

 private:
  asio::awaitable<bool> send(client::TransactionalSession* producer,
                             const client::ProduceCall* call);
  asio::awaitable<bool> write(client::TransactionalSession* producer, int index);
  asio::awaitable<bool> run_transaction(client::TransactionalSession* producer);
  asio::awaitable<void> stay_in_group(client::GroupMember& member);
  asio::awaitable<void> send_heartbeat();
  asio::awaitable<bool> commit_offset(int index, std::int64_t offset);
  asio::awaitable<bool> read_and_commit(int index);

  scenario::World& world_;
  OperatorNetwork network_{world_.network()};
  client::ClusterClient producing_;
  client::ClusterClient consuming_;
  client::GroupMember member_;
  client::GroupMember other_listener_;
  client::ConsumerMember consumer_member_{{"data"}, std::chrono::seconds(30), "member", {}, 0, {},
                                          {}};
  std::vector<RecordFate*> uncommitted_;
  std::map<int, std::int64_t> offsets_;  // after the last record that was read
};

}  // namespace fencepost::tests
