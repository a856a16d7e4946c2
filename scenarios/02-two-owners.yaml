title: Two owners of one partition
predict_title: Two owners of one partition
question: A stalled owner does not know that its partition has a new one. Can it overwrite the newer snapshot?
look:
  - Generation 2 of the group has one member, and it is not O1.
  - "plain: the last record of state-0 is the old snapshot, while the group's offset is the new one."
  - "fenced: O1's record is in the log too, but aborted. read_committed readers skip it; read_uncommitted readers still see it."
  - "processor: O1's stale sum never reaches the log."
topics:
  in: {}
  state: {cleanup.policy: compact}
variants:
  - name: plain
    premise: Owners write the snapshot and commit the offset separately.
  - name: fenced
    premise: Owners write the snapshot and commit the offset in one transaction.
  - name: processor
    premise: Both owners run the library's Processor, which uses transactions.
always: [one_epoch_one_writer, aborted_records_stay_hidden]
finally: [newest_snapshot_survives, committed_offsets_never_lead_snapshots]
expect:
  plain: {broken: [newest_snapshot_survives, committed_offsets_never_lead_snapshots]}
steps:
  - O1.join: {group: g, topics: in, rebalance_timeout: 10s}
    only: [plain, fenced]
    expect: {partitions: [in-0], generation: 1}
    premise: O1 owns in-0, and sums its events up to offset 100 in memory.
  - O1.init_producer_id: {transactional_id: x-0-a}
    only: fenced

  - O2.join: {group: g, topics: in, rebalance_timeout: 10s}
    only: [plain, fenced]
    expect: {partitions: [in-0], generation: 2}
    premise: O1 stalls and does not rejoin, so the group gives in-0 to O2.
  - O2.recover: state-0
    only: [plain, fenced]
    expect: {state: {}}
  - O2.produce: {to: state-0, key: sum, value: "sum@150"}
    only: plain
    premise: O2 writes the snapshot sum@150, which means the sum of the input up to offset 150.
  - O2.offset_commit: {offsets: {in-0: 150}}
    only: plain
  - O2.init_producer_id: {transactional_id: x-0-b}
    only: fenced
  - O2.produce: {to: state-0, key: sum, value: "sum@150"}
    only: fenced
    premise: O2 writes the snapshot sum@150, which means the sum of the input up to offset 150.
  - O2.txn_offset_commit: {offsets: {in-0: 150}}
    only: fenced
  - O2.end_txn: commit
    only: fenced

  - O1.produce: {to: state-0, key: sum, value: "sum@100"}
    only: [plain, fenced]
    premise: O1 wakes and writes its old snapshot sum@100, the sum up to offset 100.
    predict:
      question: O1 no longer owns the input. Does the leader of state-0 append O1's record?
      choices: ["Yes", "No, O1 is not in the group", "No, a newer snapshot exists"]
      answer: "Yes"
    harm:
      plain: The old snapshot is now the latest value of the key.
    note: A partition leader knows nothing about groups.
  - O1.offset_commit: {offsets: {in-0: 100}}
    only: plain
    expect: UNKNOWN_MEMBER_ID
    note: The group rejects the offset, but the snapshot stays in the log.
  - O1.txn_offset_commit: {group: g, offsets: {in-0: 100}}
    only: fenced
    expect: UNKNOWN_MEMBER_ID
    predict:
      question: O1 sends its member id and generation 1 with the offset. What does the group do?
      choices: [It stages offset 100, It rejects the request, It lets O1 rejoin]
      answer: It rejects the request
    note: O1 is no longer a member, so the group rejects the offset and O1 has to abort.
  - O1.end_txn: abort
    only: fenced

  - O3.recover: state-0
    only: [plain, fenced]
    expect:
      plain: {state: {sum: "sum@100"}}
      fenced: {state: {sum: "sum@150"}}
    premise: A third owner loads the latest snapshot with read_committed. sum@N is the sum up to offset N.
    predict:
      question: Which snapshot does O3 load?
      choices: [sum@100, sum@150, No snapshot]
      answer:
        plain: sum@100
        fenced: sum@150
    harm:
      plain: O3 loads the stale snapshot. O2's work is overwritten.
  - O3.offset_fetch: {group: g, partitions: in-0}
    only: [plain, fenced]
    expect: {offsets: {in-0: 150}}
    harm:
      plain: O3 resumes at offset 150 with a sum up to 100. Events 100 to 149 are missing from the sum for good.

  - O1.start: {group: g, input: in, snapshots: state}
    only: processor
    premise: O1 sums the input. Its snapshot 100@1 means a sum of 100, with input offset 1 to be read next.
  - O1.pause: {before: TxnOffsetCommit}
    only: processor
    premise: O1 will stall just before its next commit.
  - P.produce: {to: in-0, key: sum, value: "100"}
    only: processor
  - O1.state:
    only: processor
    expect: {partitions: [in-0], state: {sum: "100@1"}}
    note: O1 has the sum 100 in memory, with offset 1 next, and stalls.
  - P.produce: {to: in-0, key: sum, value: "50"}
    only: processor
  - O2.start: {group: g, input: in, snapshots: state}
    only: processor
  - O2.state:
    only: processor
    expect: {partitions: [in-0], state: {sum: "150@2"}}
    premise: O1's session expires, and O2 takes over.
    note: O2 commits 150@2, a sum of 150 with offset 2 next.
  - O1.resume:
    only: processor
    premise: O1 wakes and tries to commit the sum 100.
  - O1.stop:
    note: Its commit was fenced.
    only: processor
    expect: {fenced_commits: 1}
  - O2.kill:
    only: processor
  - O3.recover: state-0
    only: processor
    expect: {state: {sum: "150@2"}}
    predict:
      question: Which sum does the next owner load?
      choices: ["100", "150", "250"]
      answer: "150"
    note: "150@2 is a sum of 150 with offset 2 next."
