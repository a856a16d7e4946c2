#include "client/blocking/statuses.h"

#include "protocol/base/terminal_text.h"

namespace fencepost::client {

namespace {

const char* usual_advice(NextStep next) {
  switch (next) {
    case NextStep::none:
      return "";
    case NextStep::retry:
      return "try again";
    case NextStep::abort:
      return "call abort(), and send the records in a new transaction";
    case NextStep::poll:
      return "call poll() to take part in the rebalance";
    case NextStep::fix:
      return "correct this before trying again";
    case NextStep::verify:
      return "it may have taken effect, so check before repeating it";
    case NextStep::close:
      return "close this client";
  }
  return "";
}

}  // namespace

NextStep next_step_of(const Problem& problem) {
  if (problem.may_have_happened) return NextStep::verify;
  if (problem.scope == Scope::client) return NextStep::close;
  if (needs_repair(problem.cause)) return NextStep::fix;
  if (problem.scope == Scope::transaction) return NextStep::abort;
  return problem.cause == Cause::rebalanced ? NextStep::poll : NextStep::retry;
}

Status status_of(const Failure& failure) {
  if (!failure) return {};
  const NextStep next = next_step_of(*failure);
  return {next, failure->code,
          escape_controls(failure->detail) + "; " +
              (failure->remedy ? failure->remedy : usual_advice(next))};
}

Problem voided_records() {
  return wrong_call("the records that were polled before abort() or rewind() are void",
                    "call abort(), and poll before you send or commit: the records come again");
}

Problem unfinished_loop(const TopicPartition& partition) {
  return wrong_call(
      "the commit would include records of " + to_string(partition) +
          " that a loop has not finished, so nothing is committed",
      "let the loop reach its end first, and search with an algorithm; after an early "
      "exit, abort the transaction, seek to the next record, or drop the rest with "
      "Batch::skip_rest()");
}

Problem seek_behind_commit(const TopicPartition& partition, std::int64_t committed) {
  return wrong_call("a consumer in transactions cannot seek behind offset " +
                        std::to_string(committed) + " of " + to_string(partition) +
                        ", where its uncommitted input begins",
                    "to process old records again, call replay(); to look at them, as for a cache, "
                    "use a second consumer");
}

Failure after_closing(Failure failure, const char* remedy) {
  if (!failure || failure->may_have_happened || needs_repair(failure->cause)) return failure;
  failure->scope = Scope::client;
  failure->remedy = remedy;
  return failure;
}

}  // namespace fencepost::client
