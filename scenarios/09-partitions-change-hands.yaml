title: Partitions change hands, transactional ids do not
predict_title: Two instances process one record
question: Each instance has its own transactional id. What fences the one that lost its partition?
look:
  - An epoch fences producers that share a transactional id. C1 and C2 have different ids, so neither fences the other.
  - "with_generation: TxnOffsetCommit carries the member id and generation (KIP-447), and the group rejects the member that it removed."
topics:
  in: {}
  out: {}
variants:
  - name: without_generation
    premise: C1 uses TxnOffsetCommit v2, which has no member id or generation.
  - name: with_generation
    premise: C1 sends its member id and generation in TxnOffsetCommit.
always: [aborted_records_stay_hidden, decisions_are_final]
steps:
  - C1.join: {group: g, topics: in, rebalance_timeout: 10s}
    expect: {generation: 1}
  - C1.init_producer_id: i1
  - C2.join: {group: g, topics: in, rebalance_timeout: 10s}
    expect: {partitions: [in-0], generation: 2}
    premise: C1 reads record 10 and stalls. The group gives in-0 to C2.
  - C2.init_producer_id: i2
  - C2.produce: {to: out-0, key: "10", value: by-C2}
    premise: C2 also reads record 10, and commits its output with the next offset.
  - C2.txn_offset_commit: {offsets: {in-0: 11}}
  - C2.end_txn: commit

  - C1.produce: {to: out-0, key: "10", value: by-C1}
    premise: C1 wakes and writes its own output for record 10.
    predict:
      question: Does the leader append C1's record?
      choices: ["Yes", "No, C2 has a newer epoch", "No, C1 is not in the group"]
      answer: "Yes"
  - C1.txn_offset_commit: {offsets: {in-0: 11}, version: 2}
    only: without_generation
    predict:
      question: What does the group do with C1's offset?
      choices: [It stages it, It rejects it]
      answer: It stages it
  - C1.end_txn: commit
    only: without_generation
  - C1.txn_offset_commit: {offsets: {in-0: 11}}
    only: with_generation
    expect: UNKNOWN_MEMBER_ID
    predict:
      question: What does the group do with C1's offset?
      choices: [It stages it, It rejects it]
      answer: It rejects it
  - C1.end_txn: abort
    only: with_generation
  - R.read: {from: out-0, isolation: read_committed}
    expect:
      without_generation: {records: ["10=by-C2", "10=by-C1"]}
      with_generation: {records: ["10=by-C2"]}
    predict:
      question: Whose output for record 10 does a read_committed reader receive?
      choices: [Only C1's, Only C2's, Both]
      answer:
        without_generation: Both
        otherwise: Only C2's
    harm:
      without_generation: Record 10 is output twice.
