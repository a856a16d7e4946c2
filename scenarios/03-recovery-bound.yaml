title: Recovery bounded by the last stable offset misses committed snapshots
predict_title: Recovery while a transaction is open
question: One transaction is open on the snapshot topic. Does a recovery find the records committed after it?
look:
  - The last stable offset stays at the first record of the open transaction, whatever is committed after it.
  - Only a recovery up to the high watermark includes k2=s2. It has to wait until the open transaction ends.
topics:
  state: {cleanup.policy: compact}
always: [aborted_records_stay_hidden, last_stable_offset_never_moves_back]
steps:
  - P1.init_producer_id: {transactional_id: x-0-a, transaction_timeout: 10s}
  - P1.produce: {to: state-0, key: k1, value: s1}
    premise: P1 writes k1=s1 and stalls. It never ends its transaction.
  - P2.init_producer_id: {transactional_id: x-0-b}
  - P2.produce: {to: state-0, key: k2, value: s2}
  - P2.end_txn: commit
    predict:
      question: Where is the last stable offset after P2 commits?
      choices: ["0", "1", "3"]
      answer: "0"
  - R.watermarks: state-0
    expect: {high_watermark: 3, last_stable_offset: 0}
  - R.recover: {from: state-0, bound: last_stable_offset}
    expect: {state: {}, target: 0}
    predict:
      question: R reads up to the last stable offset. What does it recover?
      choices: [Nothing, Only k2=s2, k1=s1 and k2=s2]
      answer: Nothing
    harm: The committed snapshot k2=s2 is missing, and no error says so.
  - R.recover: {from: state-0, bound: high_watermark}
    as: recovery
  - await: recovery
    expect: {state: {k2: s2}, target: 3}
    predict:
      question: R reads up to the high watermark with read_committed. What happens?
      choices: [It gets k2=s2 at once, It gets k2=s2 after P1's transaction times out, It gets both records, It waits forever]
      answer: It gets k2=s2 after P1's transaction times out
    note: The coordinator checks for timeouts every 10 seconds. It aborts P1's transaction, and R can read on.
  - R.watermarks: state-0
    expect: {high_watermark: 4, last_stable_offset: 4}
