title: Takeover by a stable transactional id
predict_title: An owner dies in a transaction
question: An owner dies in the middle of a transaction. How long does the next one wait for its snapshots?
look:
  - "stable: InitProducerId aborts the dead owner's transaction. The client gets CONCURRENT_TRANSACTIONS and retries until the abort is complete."
  - "unique: the transaction stays open until the coordinator finds that it has timed out."
  - A recovery that cannot wait that long fails with an error that names the open transaction.
topics:
  state: {cleanup.policy: compact}
variants:
  - name: unique
    premise: Each owner has its own transactional id.
  - name: stable
    premise: Both owners use the transactional id x-0.
always: [aborted_records_stay_hidden, last_stable_offset_never_moves_back, one_epoch_one_writer]
finally: recovery_is_complete
steps:
  - O1.init_producer_id: {transactional_id: x-0-a, transaction_timeout: 60s}
    only: unique
  - O1.init_producer_id: {transactional_id: x-0, transaction_timeout: 60s}
    only: stable
  - O1.produce: {to: state-0, key: k1, value: s1}
  - O1.end_txn: commit
  - O1.produce: {to: state-0, key: k1, value: s2}
  - O1.crash:
    premise: O1 dies before it ends its second transaction.

  - O2.init_producer_id: {transactional_id: x-0-b, transaction_timeout: 60s}
    only: unique
    predict:
      question: What does this request do to O1's open transaction?
      choices: [Nothing, It aborts it, It commits it]
      answer: Nothing
  - O2.init_producer_id: {transactional_id: x-0, transaction_timeout: 60s}
    only: stable
    predict:
      question: What does this request do to O1's open transaction?
      choices: [Nothing, It aborts it, It commits it]
      answer: It aborts it
  - O2.watermarks: state-0
    expect:
      unique: {high_watermark: 3, last_stable_offset: 2}
      stable: {high_watermark: 4, last_stable_offset: 4}
  - O2.recover: {from: state-0, stall_timeout: 30s}
    expect:
      unique: STALLED
      stable: {state: {k1: s1}}
    predict:
      question: O2 reads up to the high watermark, and waits at most 30 seconds. What happens?
      choices: [It recovers k1=s1 at once, It recovers k1=s2 at once, It gives up after 30 seconds]
      answer:
        unique: It gives up after 30 seconds
        stable: It recovers k1=s1 at once
    harm:
      unique: O2 cannot start work until O1's transaction times out.
  - O2.recover: state-0
    expect: {state: {k1: s1}}
    note: Both variants recover the same state in the end. Compare the times.
