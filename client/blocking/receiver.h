// Joins a GroupMembership to an Assignment for blocking callers. The membership waits in each
// rebalance callback until the application's thread has served it, so a partition never changes
// its owner while the application works on its records.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "client/blocking/assignment.h"
#include "client/blocking/commit_queue.h"
#include "client/blocking/subscription.h"

namespace fencepost::client {

// All calls need the runtime's lock, and may release it. Consumer documents their results.
class Receiver {
 public:
  explicit Receiver(Runtime& runtime);

  Failure subscribe(Lock& lock, const std::vector<std::string>& topics, RebalanceListener listener);
  Failure assign(Lock& lock, const std::vector<TopicPartition>& partitions);
  Failure change_assignment(Lock& lock, const std::vector<TopicPartition>& partitions, bool adds);
  // Gives up all partitions, and leaves the group if it has joined one.
  Failure leave(Lock& lock, Duration timeout);
  // It does not wait if the batch has records of read_ahead(). A rebalance may then orphan those.
  Failure poll(Lock& lock, BatchWriter& writer, Duration timeout);
  // Takes records for the next poll() until `is_over`, and serves no rebalance.
  Failure read_ahead(Lock& lock, BatchWriter& writer, const std::function<bool()>& is_over);
  void wake();
  // Whether poll() has something to do now.
  [[nodiscard]] bool needs_poll() const;
  // Makes the monitor look at needs_poll() when time alone changes it.
  asio::awaitable<void> watch_poll_time();
  // Once the runtime has stopped, runs the commit callbacks that are left.
  void abandon_commits(Lock& lock) { commits_.finish_async(lock, {}); }
  void add_to(Health& health);
  Failure commit(Lock& lock, std::vector<CommittedOffset> offsets);
  Failure commit_positions(Lock& lock, Instant deadline, bool is_automatic = false);
  // Without offsets, it commits the positions.
  Failure commit_async(std::optional<std::vector<CommittedOffset>> offsets,
                       CommitCallback callback);
  Failure store(CommittedOffset offset);
  Failure committed(Lock& lock, const TopicPartition& partition, std::int64_t& offset);
  // For the destructor, which does not commit the last batch. After an exception, a commit()
  // without offsets fails too.
  void abandon_batch(bool has_thrown);

  // Claims the positions for a transaction. Fails if this consumer cannot be bound to one.
  Failure join_transaction();
  // Whether store() has ever succeeded.
  [[nodiscard]] bool has_stored() const { return has_stored_; }
  [[nodiscard]] ConsumerGroupMetadata group_metadata() const;
  // As Assignment::positions(), but they do not pass records that a loop has left unfinished.
  [[nodiscard]] std::vector<CommittedOffset> positions();
  Runtime& runtime() { return runtime_; }
  Assignment& assignment() { return assignment_; }
  // Fails if the client is closed, or inside a callback.
  [[nodiscard]] Failure may_rebalance() const;

 private:
  void stop_membership(Lock& lock, Instant deadline);
  void serve_rebalance(Lock& lock, Instant deadline);
  // The commits before a revocation run in the background, and `then` waits for them.
  void apply(Lock& lock, Subscription::Rebalance rebalance, Instant deadline,
             void (*then)(Subscription&));
  [[nodiscard]] bool may_deliver() const;
  [[nodiscard]] bool has_news() const;
  [[nodiscard]] Instant next_poll() const;
  Failure fence_late_offsets(Lock& lock);

  // In receiver_commits.cc.
  static Problem lost_before_commit();
  // The offsets of a commit() that names none.
  [[nodiscard]] std::vector<CommittedOffset> reached_positions() {
    return assignment_.finished_part(positions(), !is_in_callback());
  }
  [[nodiscard]] bool is_in_callback() const { return subscription_ && subscription_->in_callback; }
  void warn_of_auto_commit(const Problem& problem);
  void commit_if_due();
  void commit_before_unassign(Lock& lock, const std::set<TopicPartition>& partitions);
  Failure await_seeks(Lock& lock, Instant deadline);
  Failure await_commit(Lock& lock, const std::vector<CommittedOffset>& offsets, Instant deadline);
  // The destructor, subscribe() and assign() run on_revoked too, perhaps in the middle of a batch.
  [[nodiscard]] bool is_amid_batch() const {
    return is_in_callback() && assignment_.has_open_batch();
  }
  [[nodiscard]] Committer::Member member() const;
  // Checks offsets of the application, and adds the ids of the topics that it has read.
  [[nodiscard]] Failure adopt(std::span<CommittedOffset> offsets) const;
  // The same, and fails if they pass a record that a loop has not finished.
  Failure may_commit(std::vector<CommittedOffset>& offsets);
  [[nodiscard]] Failure may_commit_positions(bool is_automatic = false) const;
  [[nodiscard]] Failure needs_group(const char* call) const;

  Runtime& runtime_;
  const ReceiverSettings& settings_;
  Assignment assignment_;
  Committer committer_;
  CommitQueue commits_{runtime_, committer_, assignment_};
  std::shared_ptr<Subscription> subscription_;
  std::optional<Instant> auto_commit_at_;
  Instant polled_at_ = runtime_.now();
  std::shared_ptr<std::atomic<bool>> must_rejoin_ = std::make_shared<std::atomic<bool>>(false);
  bool has_thrown_ = false;
  bool is_auto_committing_ = false;
  bool has_auto_commit_failed_ = false;
  bool has_stored_ = false;
  bool is_woken_ = false;
};

}  // namespace fencepost::client
