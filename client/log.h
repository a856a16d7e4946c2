// What a client tells ClientOptions::on_log: warnings with a cause, and the debug log.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace fencepost::client {

// Later releases may add causes.
enum class WarningCause {
  retrying,       // a request keeps failing, and is retried
  unreachable,    // a broker or a token source cannot be reached
  tls,            // one side does not accept the other's certificate, or a renewed one is unusable
  login,          // the credentials are refused
  throttled,      // by a quota
  topic_missing,  // a subscribed topic does not exist, or lacks an ACL
  topic_recreated,   // so its positions start over
  offset_reset,      // a position was out of range or truncated, so records may be skipped
  poll_overdue,      // the member has missed max.poll.interval.ms, and loses its partitions
  commit_failed,     // an automatic commit, or an asynchronous one without a callback
  transaction,       // a transaction is repeated, holds up a partition, or makes the member rejoin
  closing,           // leaving the group or closing has failed
  settings,          // a setting has no effect
  unfinished_batch,  // a loop has left its batch early, so the rest comes again
};

// It never has a password, a token, or the key or value of a record.
struct LogEntry {
  std::optional<WarningCause> cause;  // nothing for a line of the debug log
  std::string_view subject;  // a word of the setting `debug`, or "warning"; a static string
  std::string text;          // one line
};

}  // namespace fencepost::client
