#include "client/blocking/bound_consumer.h"

namespace fencepost::client {

Failure BoundConsumer::bind(std::uint64_t event, std::uint64_t last_abort) const {
  const Lock lock = monitor_->enter();
  receiver_->failed_batch().note_binding(last_abort);
  return receiver_->join_transaction(event);
}

Failure BoundConsumer::begin(std::uint64_t event, std::uint64_t last_abort) {
  begin_event_ = event;
  const Lock lock = monitor_->enter();
  receiver_->failed_batch().note_binding(last_abort);
  receiver_->failed_batch().note_begin();
  interruptions_ = receiver_->assignment().interruptions();
  return receiver_->join_transaction(event);
}

Failure BoundConsumer::take_offsets(std::uint64_t first_output, std::uint64_t output_count,
                                    std::vector<CommittedOffset>& offsets,
                                    ConsumerGroupMetadata& group) const {
  const Lock lock = monitor_->enter();
  if (monitor_->is_closed() || monitor_->is_nested())
    return wrong_call("the transaction's consumer is closed, or is in its log callback",
                      "call abort(); commit before you close the consumer");
  if (std::uncaught_exceptions() > exceptions_)
    return wrong_call("an exception may have interrupted the last batch", "call abort()");
  Assignment& assignment = receiver_->assignment();
  assignment.claim(begin_event_, first_output);
  Failure unsettled = receiver_->failed_batch().settle(first_output, output_count);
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
  if (first_output != 0 && assignment.awaits_poll())
    return wrong_call("the consumer was rewound, so its last records will come again",
                      "call abort(), and poll instead of sending their output again");
  if (unsettled) return unsettled;
  for (const CommittedOffset& it : offsets) {
    const Checkpoint::Work work = assignment.find(it.partition)->checkpoint->state().work;
    if (!work.is_uncommitted()) continue;
    if (receiver_->has_stored() && !work.is_handed_back && work.stored_end < work.end)
      return wrong_call(
          "begin(consumer) commits every polled record, but store_offset() has left "
          "out some of " +
              to_string(it.partition),
          "call abort(); before a commit, seek to the first unprocessed record of each partition");
  }
  return {};
}

void BoundConsumer::rewind(std::uint64_t first_output) const {
  const Lock lock = monitor_->enter();
  if (!monitor_->is_closed() && !receiver_->join_transaction(begin_event_, first_output))
    receiver_->rewind(true);
}

bool BoundConsumer::has_uncommitted() const {
  const Lock lock = monitor_->enter();
  return !monitor_->is_closed() && receiver_->assignment().has_uncommitted();
}

bool BoundConsumer::has_polled_since(std::uint64_t event) const {
  const Lock lock = monitor_->enter();
  return !monitor_->is_closed() && receiver_->assignment().last_poll() >= event;
}

void BoundConsumer::fail_batch(std::uint64_t abort, FailedBatch::Blame blame,
                               bool is_demanded) const {
  const Lock lock = monitor_->enter();
  if (!monitor_->is_closed() && !receiver_->join_transaction(between_transactions))
    receiver_->failed_batch().mark(abort, blame, is_demanded);
}

}  // namespace fencepost::client
