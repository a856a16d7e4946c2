// One verdict for the five ways in which a group refuses who is not, or not now, its member.
#include "fencing/generation_fence.h"

#include "client/routing/response_error.h"

namespace fencepost::fencing {

using protocol::ErrorCode;

std::string_view to_string(FenceOutcome outcome) {
  switch (outcome) {
    case FenceOutcome::accepted:
      return "accepted";
    case FenceOutcome::unknown_generation:
      return "unknown_generation";
    case FenceOutcome::fenced:
      return "fenced";
    case FenceOutcome::refused:
      return "refused";
  }
  return "";
}

FenceVerdict verdict_of(ErrorCode code) {
  switch (code) {
    case ErrorCode::none:
      return {FenceOutcome::accepted, code};
    case ErrorCode::illegal_generation:
    case ErrorCode::unknown_member_id:
    case ErrorCode::fenced_instance_id:
    case ErrorCode::stale_member_epoch:
    case ErrorCode::group_id_not_found:
      return {FenceOutcome::fenced, code};
    default:
      return {FenceOutcome::refused, code};
  }
}

namespace {

FenceVerdict check_generation(const client::GroupMetadata& shown) {
  return {shown.generation < 0 ? FenceOutcome::unknown_generation : FenceOutcome::accepted};
}

}  // namespace

FenceVerdict GenerationFence::check() const {
  return check_generation(live_());
}

asio::awaitable<FencedBegin> GenerationFence::begin(client::TransactionalProducer& producer,
                                                    std::vector<client::CommittedOffset> offsets) {
  FencedBegin begun;
  begun.shown = live_();
  begun.verdict = check_generation(begun.shown);
  if (begun.verdict.outcome != FenceOutcome::accepted) {
    begun.outcome.verdict = client::Verdict::abort;
    begun.outcome.text = "the member of group " + begun.shown.group_id +
                         " has no generation: it has not joined yet, or was removed from the group";
    co_return begun;
  }
  begun.outcome = co_await producer.begin();
  if (begun.outcome.ok())
    begun.outcome = co_await producer.commit_offsets(begun.shown, std::move(offsets));
  begun.verdict = verdict_of(begun.outcome.error_code);
  if (!begun.outcome.ok() && begun.verdict.outcome == FenceOutcome::accepted)
    begun.verdict.outcome = FenceOutcome::refused;
  co_return begun;
}

bool GenerationFence::has_newer_generation(const FencedBegin& refused) const {
  const ErrorCode code = refused.verdict.error_code;
  return (code == ErrorCode::illegal_generation || code == ErrorCode::stale_member_epoch) &&
         live_().generation != refused.shown.generation;
}

client::Task<FenceVerdict> GenerationFence::commit(client::TransactionalSession& session,
                                                   std::vector<client::CommittedOffset> offsets,
                                                   client::ProducerOverrides overrides) {
  client::GroupMetadata shown = live_();
  const FenceVerdict verdict = check_generation(shown);
  if (verdict.outcome != FenceOutcome::accepted) co_return verdict;
  Result<protocol::TxnOffsetCommitResponse> response =
      co_await session.txn_offset_commit(std::move(shown), std::move(offsets), overrides);
  if (!response) co_return response.error();
  co_return verdict_of(client::first_error(response.value()));
}

}  // namespace fencepost::fencing
