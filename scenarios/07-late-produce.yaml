title: A late produce slips into the next transaction
predict_title: A batch arrives during the next transaction
question: A batch of an aborted transaction arrives after its producer has begun the next one. What happens to it?
look:
  - "3.5 and 3.9: the batch has a valid producer id, epoch and sequence. Checking with the coordinator does not help, because the partition is in a transaction again."
  - "4.4: the abort raises the epoch (KIP-890 part 2). The late batch has the old epoch and is rejected."
topics:
  a: {}
variants:
  - {name: "3.5", as_version: "3.5"}
  - {name: "3.9", as_version: "3.9"}
  - {name: "4.4", as_version: "4.4"}
always: [last_stable_offset_never_moves_back, last_stable_offset_waits_for_open_transactions, decisions_are_final]
steps:
  - P.init_producer_id: t
  - P.produce: {to: a-0, key: k, value: m1}
    hold: late
    premise: m1, the only batch of the first transaction, is held in the network.
  - P.end_txn: abort
    premise: P aborts the first transaction, and goes on to the next.
  - P.add_partitions_to_txn: a-0
    only: ["3.5", "3.9"]
  - release: late
    expect: {"4.4": INVALID_PRODUCER_EPOCH, otherwise: {offset: 1}}
    premise: The held batch reaches the leader.
    predict:
      question: What happens to m1?
      choices: [It is appended as aborted, It joins the second transaction, It is rejected]
      answer:
        "4.4": It is rejected
        otherwise: It joins the second transaction
  - P.produce: {to: a-0, key: k, value: m2}
  - P.end_txn: commit
  - R.read: {from: a-0, isolation: read_committed}
    expect:
      "4.4": {records: [k=m2]}
      otherwise: {records: [k=m1, k=m2]}
    predict:
      question: P aborted m1 and committed m2. What does a read_committed reader receive?
      choices: [No records, Only m2, m1 and m2]
      answer:
        "4.4": Only m2
        otherwise: m1 and m2
    harm:
      "3.5": m1 is delivered as committed, although P aborted it.
      "3.9": m1 is delivered as committed, although P aborted it.
