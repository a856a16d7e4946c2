// How a step of a producer ended: done, or what the application has to do about it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "client/routing/problem.h"
#include "protocol/base/result.h"
#include "protocol/error_code.h"
#include "protocol/records/record_batch.h"
#include "protocol/topic_partition.h"

namespace fencepost::client {

enum class Verdict {
  done,
  abort,    // the transaction is lost and nothing of it will be seen: abort it, begin anew
  refused,  // the same, and another one will end the same way: an ACL, a topic, a setting
  // This producer is over: a newer one has its transactional.id, or its transaction took longer
  // than transaction.timeout.ms.
  fenced,
  unknown_outcome,  // no reply: it may or may not have taken effect; init() settles which
};

std::string_view to_string(Verdict verdict);

// A record for whose own fault a broker refused a batch (KIP-467).
struct RefusedRecord {
  TopicPartition partition;
  // Counts from 0 the records appended to that partition since begin(). Without a transactional.id,
  // it counts since init() or the last flush() that failed.
  std::int64_t index = 0;
  protocol::NewRecord record;
  std::string reason;  // the broker's words; may be empty
};

struct ProducerOutcome {
  Verdict verdict = Verdict::done;
  protocol::ErrorCode error_code = protocol::ErrorCode::none;  // none: not a broker's answer
  std::string text = {};                                       // one sentence, empty when done
  // The records of the refused batch that the broker named, or its only record if that was too
  // large or invalid. Empty when no record is known to be at fault. Other batches may hold more.
  std::vector<RefusedRecord> refused_records = {};
  bool ok() const { return verdict == Verdict::done; }
};

// Whether a request that ended so may have been carried out, or still be: it was sent, and its
// answer did not come or cannot be read.
bool may_have_taken_effect(const Error& error);

// What a final answer within a transaction, behind all retries, means. `step` ("EndTxn by x-0")
// begins the text. A code that only says "not now" has been asked about for long enough: abort. So
// do the codes by which a group refuses an offset: they say nothing against the producer.
ProducerOutcome outcome_of(const std::string& step, protocol::ErrorCode code);
// The same for no answer. What is not committed yet is as good as aborted, so that only a decision
// (`is_decision`) can have an unknown outcome.
ProducerOutcome outcome_of(const std::string& step, const Error& error, bool is_decision);
// The caller knows whether the write may have happened.
Problem problem_of(Scope scope, const ProducerOutcome& outcome);
// For who cannot go on without: refused, or stalled when it may go well later.
Error error_of(const ProducerOutcome& outcome);

}  // namespace fencepost::client
