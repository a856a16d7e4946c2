title: A late EndTxn decides a later transaction
predict_title: A commit request arrives twice
question: A commit is sent twice, because the first copy seemed lost. What does the first copy do when it arrives?
look:
  - "3.5: nothing in EndTxn tells one transaction of a producer from the next. The late copy commits the first half of the second transaction."
  - "4.4: the first commit raises the epoch, so the late copy is rejected."
topics:
  a: {}
  b: {}
variants:
  - {name: "3.5", as_version: "3.5"}
  - {name: "4.4", as_version: "4.4"}
always: [last_stable_offset_never_moves_back, last_stable_offset_waits_for_open_transactions, decisions_are_final]
steps:
  - P.init_producer_id: t
  - P.produce: {to: a-0, key: k, value: a1}
  - P.end_txn: commit
    hold: late
    premise: P's commit request is held in the network.
  - P.end_txn: commit
    premise: P retries the commit, and this copy arrives.
  - P.produce: {to: a-0, key: k, value: b1}
    premise: The second transaction is to write two records, b1 and b2.
  - release: late
    expect: {"3.5": NONE, "4.4": PRODUCER_FENCED}
    premise: The held commit request reaches the coordinator.
    predict:
      question: What does the coordinator do?
      choices: [It ignores it as a duplicate, It commits the second transaction, It rejects it]
      answer:
        "3.5": It commits the second transaction
        "4.4": It rejects it
    harm:
      "3.5": b1 is committed, although P has not finished its transaction.
  - P.produce: {to: b-0, key: k, value: b2}
  - P.end_txn: abort
    premise: P aborts, and expects that both b1 and b2 are discarded.
  - R.read: {from: a-0, isolation: read_committed}
    expect:
      "3.5": {records: [k=a1, k=b1]}
      "4.4": {records: [k=a1]}
    predict:
      question: What does a read_committed reader receive from a-0?
      choices: [No records, Only a1, a1 and b1]
      answer:
        "3.5": a1 and b1
        "4.4": Only a1
    harm:
      "3.5": b1 is delivered and b2 is not. The transaction was not atomic.
  - R.read: {from: b-0, isolation: read_committed}
    expect: {records: []}
