// Joins a GroupMembership to an Assignment for blocking callers. The membership waits in each
// rebalance callback until the application's thread has served it, so a partition never changes
// its owner while the application works on its records.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "client/blocking/assignment.h"
#include "client/blocking/committer.h"
#include "client/blocking/subscription.h"

namespace fencepost::client {

// All calls need the runtime's lock, and may release it. Consumer documents their results.
class Receiver {
 public:
  explicit Receiver(Runtime& runtime);

  Failure subscribe(Lock& lock, const std::vector<std::string>& topics, RebalanceListener listener);
  Failure assign(Lock& lock, const std::vector<TopicPartition>& partitions);
  // Gives up all partitions, and leaves the group if it has joined one.
  Failure leave(Lock& lock, Duration timeout);
  Failure poll(Lock& lock, Batch& batch, Duration timeout, std::size_t records_max);
  void wake();
  Failure commit(Lock& lock, std::vector<CommittedOffset> offsets);
  Failure commit_positions(Lock& lock, Instant deadline);
  Failure committed(Lock& lock, const TopicPartition& partition, std::int64_t& offset);
  // From now on, only explicit offsets are committed.
  void distrust_positions() {
    auto_commit_at_.reset();
    are_positions_trusted_ = false;
  }

  // The oldest of the generations that last assigned these partitions to this member.
  [[nodiscard]] GroupMetadata metadata_for(const std::vector<CommittedOffset>& offsets) const;
  Assignment& assignment() { return assignment_; }
  // Fails if the client is closed, or inside a rebalance callback.
  [[nodiscard]] Failure may_rebalance() const;

 private:
  // The automatic commit before a revocation runs in the background, and the group waits for it.
  void serve_rebalance(Lock& lock, Instant deadline);
  asio::awaitable<void> finish_revocation(std::shared_ptr<Subscription> subscription,
                                          asio::awaitable<Failure> commit);
  [[nodiscard]] bool may_deliver() const;
  void commit_if_due();
  Failure await_seeks(Lock& lock, Instant deadline);
  Failure await_commit(Lock& lock, std::vector<CommittedOffset> offsets, Instant deadline);
  [[nodiscard]] Committer::Member member() const;
  asio::awaitable<Failure> send_commit(std::vector<CommittedOffset> offsets, Committer::Member as,
                                       Instant deadline);
  asio::awaitable<void> warn_unless_committed(asio::awaitable<Failure> commit);
  [[nodiscard]] Failure needs_group(const char* call) const;

  Runtime& runtime_;
  const ReceiverSettings& settings_;
  Assignment assignment_;
  Committer committer_;
  std::shared_ptr<Subscription> subscription_;
  std::optional<Instant> auto_commit_at_;
  bool are_positions_trusted_ = true;
  bool is_auto_committing_ = false;
  bool is_woken_ = false;
};

}  // namespace fencepost::client
