title: A late produce opens a transaction that nobody will ever end
predict_title: A batch arrives after the abort
question: A batch is stuck in the network while its transaction is aborted. What happens when it arrives?
look:
  - "3.5: the leader appends the batch after the ABORT marker. That opens a transaction that the coordinator does not know, so the last stable offset stops there."
  - "3.9: the leader checks with the coordinator before it appends (KIP-890 part 1), and rejects the batch."
  - "4.4: the abort raises the epoch (KIP-890 part 2). The late batch has the old epoch and is rejected."
topics:
  a: {}
variants:
  - {name: "3.5", as_version: "3.5"}
  - {name: "3.9", as_version: "3.9"}
  - {name: "4.4", as_version: "4.4"}
always: [aborted_records_stay_hidden, last_stable_offset_never_moves_back]
steps:
  - P.init_producer_id: {transactional_id: t, transaction_timeout: 60s}
  - P.produce: {to: a-0, key: k, value: m1}
  - P.produce: {to: a-0, key: k, value: m2}
    hold: late
    premise: The batch with m2 is held in the network.
  - P.end_txn: abort
    premise: P gives up and aborts.
  - release: late
    expect: {"3.5": NONE, "3.9": TRANSACTION_ABORTABLE, "4.4": INVALID_PRODUCER_EPOCH}
    premise: The held batch reaches the leader.
    predict:
      question: What does the leader do with m2?
      choices: [It appends it, "It asks the coordinator, then rejects it", It rejects it because its epoch is old]
      answer:
        "3.5": It appends it
        "3.9": It asks the coordinator, then rejects it
        "4.4": It rejects it because its epoch is old
    harm:
      "3.5": m2 opens a transaction that the coordinator does not know and will not time out.
  - A.describe_transactions: t
    expect: {state: CompleteAbort}
  - A.describe_producers: a-0
    expect: {"3.5": {open: [2]}, otherwise: {open: []}}

  - clock.advance: 30m
    premise: Thirty minutes pass, far more than the transaction timeout.
  - Q.init_producer_id: {transactional_id: q}
    premise: Another producer, Q, writes m3 and commits.
  - Q.produce: {to: a-0, key: k, value: m3}
  - Q.end_txn: commit
  - R.watermarks: a-0
    expect:
      "3.5": {high_watermark: 5, last_stable_offset: 2}
      otherwise: {high_watermark: 4, last_stable_offset: 4}
  - R.read: {from: a-0, isolation: read_committed}
    expect:
      "3.5": {records: []}
      otherwise: {records: [k=m3]}
    predict:
      question: What does a read_committed reader receive?
      choices: [No records, Only m3, m2 and m3]
      answer:
        "3.5": No records
        otherwise: Only m3
    harm:
      "3.5": m3 is committed, but read_committed readers are stuck at the hanging transaction before it.
