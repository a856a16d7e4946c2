// Commits and reads a consumer's offsets. Each call has its retries and its deadline.
#pragma once

#include "client/blocking/runtime.h"
#include "client/group/offset_reader.h"
#include "client/group/offset_topics.h"

namespace fencepost::client {

class Committer {
 public:
  // Who commits, asked before each attempt. Empty for a consumer that has not subscribed.
  using Member = std::function<GroupMetadata()>;

  Committer(Runtime& runtime, PartitionSource assigned)
      : runtime_(runtime),
        assigned_(std::move(assigned)),
        group_(runtime.cluster(), runtime.settings().receiver.membership.member) {}

  // An offset whose topic is gone fails the commit, but does not keep the others from being stored.
  asio::awaitable<Failure> commit(std::vector<CommittedOffset> offsets, Member member,
                                  Instant deadline);
  asio::awaitable<Failure> read(TopicPartition partition, std::shared_ptr<std::int64_t> offset,
                                Instant deadline);

 private:
  Task<protocol::OffsetCommitResponse> commit_once(const std::vector<CommittedOffset>& offsets,
                                                   const Member& member, CallOptions call);
  [[nodiscard]] RetryPolicy policy(const char* step, Instant deadline) const;

  Runtime& runtime_;
  PartitionSource assigned_;
  GroupMember group_;                                // never joins
  std::map<TopicPartition, Instant> missing_since_;  // so that only one commit waits for each
};

}  // namespace fencepost::client
