// One assigned partition: take it over, then fetch, fold and flush until it is revoked. A flush
// holds every changed key and the exact input position, so the committed state is always the fold
// of a prefix of the input.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "client/partition_reader.h"
#include "fencing/processor/state_store.h"
#include "fencing/processor/state_table.h"

namespace fencepost::fencing {

struct PartitionTaskOptions {
  PartitionOwnerOptions owner;  // the task sets its callbacks and its commit interval
  Fold fold;
  SourceInValue source_in_value;
  FlushPolicy flush;
  Duration fetch_wait = milliseconds(100);
  LogCallback log = [](LogLevel, const std::string&) {};
};

using StoreFactory = std::function<std::unique_ptr<StateStore>(const PartitionOwnerOptions&)>;

// The cluster client and the counters must outlive the task.
class PartitionTask {
 public:
  // `make_store` is called for each takeover. `live` is the metadata that the stores commit with.
  PartitionTask(const asio::any_io_executor& executor, client::ClusterClient& cluster,
                PartitionTaskOptions options, GenerationFence::LiveMetadata live,
                StoreFactory make_store, ProcessorCounters& counters);

  // Runs until stop(), retrying transient failures. After a permanent error the partition is given
  // up without a flush.
  client::Task<void> run();
  // Ends run(), with a last flush unless the partition `is_lost` to another owner already.
  void stop(bool is_lost);
  asio::awaitable<void> wait_until_stopped() { return ended_.wait(); }

  [[nodiscard]] const StateTable& table() const { return table_; }
  // The input offset below which everything is folded and flushed; nothing during a takeover, or
  // while there are unflushed changes.
  [[nodiscard]] std::optional<std::int64_t> flushed_offset() const {
    return is_processing_ && table_.changed_keys() == 0 ? std::optional(position_.offset)
                                                        : std::nullopt;
  }
  [[nodiscard]] bool is_stopping() const { return stopping_.is_set(); }

 private:
  enum class Next { go_on, back_off, wait_for_group, take_over };

  asio::awaitable<bool> has_snapshot_partition();
  asio::awaitable<bool> take_over();
  bool adopt(const TakenOver& taken);
  asio::awaitable<void> process();
  asio::awaitable<Next> step();
  asio::awaitable<Next> fetch();
  asio::awaitable<Next> fold_fetched();
  asio::awaitable<WriteOutcome> flush();
  asio::awaitable<Next> handle_missing_records(std::optional<client::Truncation> truncation);
  asio::awaitable<void> release();
  asio::awaitable<void> sleep(Duration duration);
  void seek(InputPosition position);
  [[nodiscard]] bool is_flush_due() const;
  [[nodiscard]] bool is_topic_recreated() const;
  Next after(const WriteOutcome& outcome);
  Next after(const Error& error);
  void log(LogLevel level, const std::string& text) const;
  void warn_once(const std::string& text);

  client::ClusterClient& cluster_;
  PartitionTaskOptions options_;
  GenerationFence::LiveMetadata live_;
  StoreFactory make_store_;
  ProcessorCounters& counters_;
  std::unique_ptr<StateStore> store_;
  StateTable table_;
  client::PartitionReader reader_;
  TopicIds topic_ids_;
  std::vector<protocol::Record> fetched_;
  std::size_t folded_count_ = 0;     // of fetched_
  InputPosition position_ = 0;       // the table holds all input below it
  InputPosition sought_ = 0;         // where reading began
  InputPosition newest_source_ = 0;  // behind the newest record in the recovered snapshots
  Instant flush_deadline_{};
  Instant topics_checked_at_{};
  bool is_slice_over_ = false;  // the fold last stopped because its time slice ended
  bool is_processing_ = false;
  bool is_lost_ = false;
  std::optional<Error> failure_;  // permanent
  std::string last_warning_;
  client::Event stopping_;
  client::Event ended_;
};

}  // namespace fencepost::fencing
