// Runs a fold and its timers on one partition without a broker, for unit tests. It uses the
// Processor's own code for the order of the calls, the time and the bad records. It has no topics,
// so nothing is refused for its size or age, its key's partition, or a missing topic or partition.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "fencing/processor.h"

namespace fencepost::fencing {

struct TestRecord {
  std::optional<std::string> key;
  std::optional<std::string> value;
  std::int64_t timestamp = protocol::no_timestamp;  // milliseconds
  std::vector<protocol::RecordHeader> headers = {};
  // The wall clock when the record is read; default: its timestamp. Set it for a record from a
  // fast clock, which would otherwise move the driver's clock too.
  std::optional<std::int64_t> read_at_ms = std::nullopt;
};

struct TestOutput {
  std::string topic;
  std::optional<std::string> key;
  std::optional<std::string> value;
  std::int64_t timestamp = protocol::no_timestamp;
  std::vector<protocol::RecordHeader> headers = {};
  std::optional<std::int32_t> partition = std::nullopt;  // if the call chose one
  bool operator==(const TestOutput&) const = default;
};

class TestDriver {
 public:
  // Takes the arguments of a Processor. It needs neither bootstrap.servers nor group.id, does not
  // call before_commit, and logs nothing unless options.log is set.
  TestDriver(const ProcessorOptions& options, Fold fold);
  TestDriver(const ProcessorOptions& options, ContextFold fold, TimerCallback on_timer);
  ~TestDriver();
  TestDriver(const TestDriver&) = delete;
  TestDriver& operator=(const TestDriver&) = delete;

  // Fires the timers that are due before the record, folds it, and fires those that are due then.
  // The wall clock moves forward to `read_at_ms`. Errors: invalid_argument or io for a
  // wrong setting; refused for a bad record or timer under the policies stop and pause. That one
  // has no effect: after a bad record the test may go on, but a bad timer stays due, and so does a
  // bad record that has waited for its turn. RetryLater acts alike under every policy, and returns
  // stalled. Also stalled, once a call has fired 100,000 more timers than there are keys; the rest
  // is left undone.
  Result<void> feed(const TestRecord& record);
  // Fires the timers up to that time. In event time it acts as records that confirm the time, so
  // the grace applies; otherwise it sets the wall clock. Errors: as feed().
  Result<void> advance_time(std::int64_t time_ms);
  // Moves this driver's wall clock forward without input, so that time.idle.ms applies. Errors: as
  // feed().
  Result<void> wait_until(std::int64_t wall_ms);

  // From now on, `next` folds what this driver writes to its input topic, with the watermarks, and
  // take_output() leaves that out. The calls above also return the errors of later stages, and
  // `next` must outlive them. Drivers with one group.id are that group's partitions, in the order
  // of these calls, and share its input by key; connect all before the first record. Error:
  // invalid_argument for a cycle, or if time.downstream.topics and time.upstream.groups do not
  // match.
  Result<void> connect(TestDriver& next);

  // The output and the dead letters since the last call, in their order.
  std::vector<TestOutput> take_output();
  [[nodiscard]] std::optional<std::string> state(std::string_view key) const;
  [[nodiscard]] std::map<std::string, std::string> states() const;
  [[nodiscard]] std::optional<std::int64_t> timer(std::string_view key) const;
  [[nodiscard]] const ProcessorCounters& counters() const;

 private:
  struct Partition;
  std::unique_ptr<Partition> partition_;
};

}  // namespace fencepost::fencing
