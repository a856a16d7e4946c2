#include "client/blocking/bound_consumer.h"

#include "client/blocking/statuses.h"

namespace fencepost::client {

Failure BoundConsumer::bind(bool begins) {
  has_begun_ = begins;
  const Lock lock = monitor_->enter();
  interruptions_ = receiver_->assignment().interruptions();
  return receiver_->join_transaction();
}

Failure BoundConsumer::take_offsets(std::uint64_t last_abort, std::vector<CommittedOffset>& offsets,
                                    ConsumerGroupMetadata& group) const {
  const Lock lock = monitor_->enter();
  if (monitor_->is_closed() || monitor_->is_nested())
    return wrong_call("the transaction's consumer is closed, or is in its log callback",
                      "call abort(); commit before you close the consumer");
  if (std::uncaught_exceptions() > exceptions_)
    return wrong_call("an exception may have interrupted the last batch", "call abort()");
  Assignment& assignment = receiver_->assignment();
  assignment.claim();
  assignment.return_to_unfinished();
  offsets = assignment.delivered_positions(false);
  group = receiver_->group_metadata();
  if (const std::optional<TopicPartition>& id = assignment.orphaned())
    return Problem{
        Scope::transaction, Cause::rebalanced,
        to_string(*id) +
            " was unassigned, as in a rebalance, or recreated before its records were committed"};
  if (assignment.interruptions() != interruptions_)
    return Problem{Scope::transaction, Cause::rebalanced,
                   "the consumer lost its group session, or was rewound, during the transaction"};
  for (const CommittedOffset& it : offsets) {
    const Checkpoint::Work work = assignment.find(it.partition)->checkpoint->state().work;
    if (!work.is_uncommitted()) continue;
    if (work.first_poll < last_abort && assignment.last_poll() < last_abort)
      return voided_records();
    if (work.first_poll < last_abort)
      return Problem{Scope::transaction, Cause::aborted,
                     "abort() came before the consumer was bound, and could not rewind " +
                         to_string(it.partition)};
    if (receiver_->has_stored() && !work.is_handed_back && work.finished_end < work.end)
      return wrong_call(
          "begin(consumer) commits every polled record, but store_offset() has left "
          "out some of " +
              to_string(it.partition),
          "call abort(); before a commit, seek to the first unprocessed record of each partition");
  }
  return {};
}

void BoundConsumer::rewind() const {
  const Lock lock = monitor_->enter();
  if (monitor_->is_closed() || receiver_->join_transaction()) return;
  if (!has_begun_ && !receiver_->assignment().has_uncommitted()) return;
  receiver_->assignment().rewind(true);
  // A scope guard's abort() would otherwise repeat a filtered batch for ever, in silence.
  if (!has_begun_)
    receiver_->runtime().cluster().warn(
        "failed batch",
        "abort() was called while polled records were in no transaction, so they come again; if "
        "they need no output, call begin(consumer) and commit() before abort()",
        WarningCause::transaction);
}

bool BoundConsumer::is_closed() const {
  const Lock lock = monitor_->enter();
  return monitor_->is_closed();
}

}  // namespace fencepost::client
