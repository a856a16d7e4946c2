// Questions about the history around one fault, from which the postconditions are built.
#pragma once

#include <functional>
#include <span>

#include "tools/check/history/history.h"
#include "tools/check/plan/input.h"

namespace fencepost::check {

struct Evidence {
  const History& history;
  const Options& options;
  const Profile& fault_free;
  std::size_t burst_needed = 0;
  const Input* input = nullptr;
};

// Offsets from `begin` up to, but without, `end`.
struct OffsetRange {
  TopicPartition partition;
  std::int64_t begin = 0;
  std::int64_t end = 0;
};

// Whether the client learns from this response that its group rebalances.
bool announces_rebalance(const Entry& entry);

// Whether only a commit shows that a successor is not waiting for a lock of the frozen instance.
inline bool must_successor_commit(const Evidence& run) {
  return run.options.has_outside_state() && run.fault_free.commits_promptly();
}

class Scene {
 public:
  using Test = std::function<bool(const Entry&)>;
  using Entries = std::span<const SharedEntry>;

  // The entry with that index must announce a fault.
  Scene(const Evidence& run, std::size_t index);
  // The first fault from that index on.
  static std::optional<Scene> from(const Evidence& run, std::size_t index);
  [[nodiscard]] std::optional<Scene> next() const { return from(*run_, index_ + 1); }

  [[nodiscard]] const Evidence& run() const { return *run_; }
  [[nodiscard]] const Entry& strike() const { return *run_->history[index_]; }
  [[nodiscard]] const Fault& fault() const { return fault_; }
  // Null for a fault without a request.
  [[nodiscard]] const Entry* target() const { return strike().target.get(); }
  // The note that the fault has run its course; null if there is none yet.
  [[nodiscard]] const Entry* completion() const;
  // From the strike to that note; zero without it.
  [[nodiscard]] Duration length() const {
    return completion() == nullptr ? Duration() : completion()->at - strike().at;
  }

  [[nodiscard]] Entries before() const { return Entries(run_->history).first(index_); }
  [[nodiscard]] Entries after() const { return Entries(run_->history).subspan(index_ + 1); }
  // Up to the fault's completion, or else the next fault.
  [[nodiscard]] Entries during() const { return after().first(end_ - index_ - 1); }

  // Whether the process then had input for which it had not asked to commit. What arrives while it
  // waits for a commit does not count, because only its client has that.
  [[nodiscard]] bool has_uncommitted_work(const std::string& process, Duration moment) const;
  // The input that the struck process had fetched and not yet committed, when it sent the fault's
  // request. That request may be their commit, or the Fetch that brings them.
  [[nodiscard]] std::vector<OffsetRange> in_flight() const;
  // Whether committed offsets, by the end of the fault, cover the input that was fetched by its
  // start.
  [[nodiscard]] bool has_committed_past() const;
  // Whether the fault ended because the program wrote elsewhere, where the next one strikes.
  [[nodiscard]] bool has_led_to_next() const;
  // The first request from which the struck process learns of a rebalance; null if there is none.
  [[nodiscard]] const Entry* rebalance_notice() const;

 private:
  const Evidence* run_;
  std::size_t index_;
  std::size_t end_;
  Fault fault_;
};

inline Scene::Test has_mark(Mark mark) {
  return [mark](const Entry& it) { return it.mark == mark; };
}
// Null if no entry passes the test.
const Entry* first_in(Scene::Entries entries, const Scene::Test& test);
inline bool any_in(Scene::Entries entries, const Scene::Test& test) {
  return first_in(entries, test) != nullptr;
}
// Whether the entry has made offsets or a transaction final.
bool is_accepted_commit(const Entry& entry);

}  // namespace fencepost::check
