// Reads the run's partitions with Metadata, ListOffsets and read_uncommitted Fetch requests. The
// markers in the log decide what is committed, and not the broker's list of aborted transactions.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "protocol/messages/fetch.h"
#include "tools/scenario/traffic/used_names.h"
#include "tools/scenario/view/broker_links.h"

namespace fencepost::scenario {

class LogObserver {
 public:
  // `names` must outlive it. The topics that it has now must exist.
  explicit LogObserver(const UsedNames& names) : names_(names), known_topics_(names.topics) {}

  // Returns whether anything has changed since the last look.
  bool look(BrokerLinks& links, std::vector<Gap>& gaps);

  [[nodiscard]] const std::vector<minibroker::PartitionState>& partitions() const {
    return partitions_;
  }
  // Those that could not be read are included.
  [[nodiscard]] const std::set<TopicPartition>& listed() const { return listed_; }
  [[nodiscard]] const std::map<int, client::Address>& brokers() const { return brokers_; }
  // The partitions that changed since the last call, each with its number of unchanged batches.
  std::map<TopicPartition, std::size_t> take_changes() { return std::exchange(changes_, {}); }

 private:
  using Fetched = Result<protocol::FetchResponse::PartitionData>;
  struct Progress {
    std::map<std::int64_t, std::vector<std::size_t>> open;  // batches, by producer id
    std::int64_t size_bytes = 0;
    std::int64_t credit_bytes = 0;  // for reading it from its start again
  };
  // One partition during a look.
  struct Reading {
    minibroker::PartitionState now;
    minibroker::PartitionState before = {};
    bool is_from_start = true;
    std::int64_t offset = 0;  // of its first Fetch
    Fetched first = Error{ErrorKind::malformed, "the Fetch response leaves it out"};
  };
  using Readings = std::map<TopicPartition, Reading>;

  Readings list_partitions(BrokerLinks& links, std::vector<Gap>& gaps);
  void resume(Readings& readings);
  void fetch_together(BrokerLinks& links, Readings& readings) const;
  Fetched fetch(BrokerLinks& links, const minibroker::PartitionState& state,
                std::int64_t offset) const;
  Result<std::int64_t> list_offset(BrokerLinks& links, const minibroker::PartitionState& state,
                                   std::int64_t timestamp) const;
  // Reads up to the high watermark of the first response, into `now`. Returns the bytes read.
  Result<std::int64_t> read_on(BrokerLinks& links, Reading& reading) const;
  // Leaves the whole log in `now`. Returns the number of batches that are as before.
  Result<std::size_t> complete(BrokerLinks& links, Reading& reading, Progress& progress) const;

  const UsedNames& names_;
  std::set<std::string> known_topics_;  // they exist, unless the run deletes them
  std::map<int, client::Address> brokers_;
  std::set<TopicPartition> listed_;
  std::vector<minibroker::PartitionState> partitions_;
  std::map<TopicPartition, Progress> progress_;
  std::map<TopicPartition, std::size_t> changes_;
};

}  // namespace fencepost::scenario
