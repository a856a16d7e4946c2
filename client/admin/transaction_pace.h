// Decides, without I/O, whether an open transaction is on schedule. Flink and Kafka Connect keep
// one open for minutes, so its age alone would have an operator fence a healthy producer.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "protocol/records/record_batch.h"

namespace fencepost::client {

enum class Pace {
  writing,       // its producer was seen to write
  usual,         // it is idle, and earlier commits took about as long
  undetermined,  // it is idle, and too little is known about earlier commits
  late,          // it has been idle for much longer than its producer needs to commit
  overdue,       // it is still open after its timeout
};

// The committed transactions in a stretch of a log.
struct EarlierCommits {
  std::int64_t count = 0;
  std::int64_t records = 0;
  std::int64_t longest_ms = 0;  // from the first record that was seen to the marker
};

struct PaceEvidence {
  std::int64_t timeout_ms = 0;
  std::int64_t open_ms = 0;
  std::int64_t idle_ms = 0;  // since its newest record, and at most `open_ms`
  bool has_written = false;  // between two samples
  EarlierCommits own = {};
  // Of other producers on its partition. A Flink sink has a new producer id for each checkpoint.
  EarlierCommits others = {};
  std::optional<Error> read_failure = {};  // why commits may be missing

  [[nodiscard]] const EarlierCommits& schedule() const { return own.count > 0 ? own : others; }
  [[nodiscard]] Pace pace() const;
  [[nodiscard]] bool is_on_schedule() const { return pace() < Pace::undetermined; }
};

// Measures how long the transactions in a log took to commit.
class CommitTimer {
 public:
  // The time after `idle_since_ms`, the open transaction's last write, does not count. Otherwise a
  // commit that was held up beside it, such as one that an operator completed, would excuse it.
  explicit CommitTimer(std::int64_t idle_since_ms) : idle_since_ms_(idle_since_ms) {}

  // Takes each batch in order, and adds the commit that it completes to the producer's evidence.
  void take(const protocol::RecordBatchView& batch, std::int64_t producer_id,
            PaceEvidence& evidence);
  // Whether a transaction of another producer has begun and not ended.
  [[nodiscard]] bool awaits_other_than(std::int64_t producer_id) const {
    return open_.size() > open_.count(producer_id);
  }

 private:
  struct Open {
    std::int64_t began_ms = 0;
    std::int64_t records = 0;
  };

  std::int64_t idle_since_ms_;
  std::map<std::int64_t, Open> open_;               // by producer id
  std::map<std::int64_t, std::int64_t> marker_ms_;  // of each producer's last marker
};

}  // namespace fencepost::client
