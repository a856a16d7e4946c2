title: Two owners of one partition
question: A stalled owner does not know that its partition has a new one. Can it overwrite the newer snapshot?
look:
  - "The group line: generation 2 has one member, and it is not O1."
  - In the variant plain, the last record of state-0 is the old one, while the group's offset is the new one.
  - In the variant fenced, O1's record is in the log as well, but aborted, so no read_committed reader sees it.
  - In the variant processor, both owners are the library's real Processor. O1's stale sum never reaches the log.
topics:
  in: {}
  state: {cleanup.policy: compact}
variants:
  - {name: plain}
  - {name: fenced}
  - {name: processor}
always: [one_epoch_one_writer, aborted_records_stay_hidden]
finally: [newest_snapshot_survives, committed_offsets_never_lead_snapshots]
expect:
  plain: {broken: [newest_snapshot_survives, committed_offsets_never_lead_snapshots]}
steps:
  - O1.join: {group: g, topics: in, rebalance_timeout: 10s}
    note: O1 owns in-0 and folds its events up to offset 100, in memory.
    only: [plain, fenced]
    expect: {partitions: [in-0], generation: 1}
  - O1.init_producer_id: {transactional_id: x-0-a}
    only: fenced

  - O2.join: {group: g, topics: in, rebalance_timeout: 10s}
    note: O1 stalls. It does not rejoin, so the group goes on without it.
    only: [plain, fenced]
    expect: {partitions: [in-0], generation: 2}
  - O2.recover: state-0
    only: [plain, fenced]
    expect: {state: {}}
  - O2.produce: {to: state-0, key: sum, value: "sum@150"}
    note: O2 folds up to 150, and writes its snapshot and its offset.
    only: plain
  - O2.offset_commit: {offsets: {in-0: 150}}
    only: plain
  - O2.init_producer_id: {transactional_id: x-0-b}
    note: O2 folds up to 150, and writes its snapshot and its offset in one transaction.
    only: fenced
  - O2.produce: {to: state-0, key: sum, value: "sum@150"}
    only: fenced
  - O2.txn_offset_commit: {offsets: {in-0: 150}}
    only: fenced
  - O2.end_txn: commit
    only: fenced

  - O1.produce: {to: state-0, key: sum, value: "sum@100"}
    note: O1 wakes and writes what it has.
    only: [plain, fenced]
  - O1.offset_commit: {offsets: {in-0: 100}}
    note: The group refuses its offset, but nothing takes back its snapshot.
    only: plain
    expect: UNKNOWN_MEMBER_ID
  - O1.txn_offset_commit: {group: g, offsets: {in-0: 100}}
    note: Member id and generation travel in the transaction. O1 is no member any more, so the group refuses, and O1 has to abort.
    only: fenced
    expect: UNKNOWN_MEMBER_ID
  - O1.end_txn: abort
    only: fenced

  - O3.recover: state-0
    note: The next owner loads this, and reads on from the committed offset.
    only: [plain, fenced]
    expect:
      plain: {state: {sum: "sum@100"}}
      fenced: {state: {sum: "sum@150"}}
  - O3.offset_fetch: {group: g, partitions: in-0}
    only: [plain, fenced]
    expect: {offsets: {in-0: 150}}

  - O1.start: {group: g, input: in, snapshots: state}
    note: O1 is a real Processor. It sums the input, and stores each sum as SUM@NEXT_OFFSET.
    only: processor
  - O1.pause: {before: TxnOffsetCommit}
    note: O1 will stall just before its next commit.
    only: processor
  - P.produce: {to: in-0, key: sum, value: "100"}
    only: processor
  - O1.state:
    note: O1 has folded the record in memory, and stalls.
    only: processor
    expect: {partitions: [in-0], state: {sum: "100@1"}}
  - P.produce: {to: in-0, key: sum, value: "50"}
    only: processor
  - O2.start: {group: g, input: in, snapshots: state}
    only: processor
  - O2.state:
    note: O1's session expires. O2 takes over, folds both records and commits.
    only: processor
    expect: {partitions: [in-0], state: {sum: "150@2"}}
  - O1.resume:
    note: O1 wakes and tries to commit the sum 100.
    only: processor
  - O1.stop:
    note: Its commit was fenced.
    only: processor
    expect: {fenced_commits: 1}
  - O2.kill:
    only: processor
  - O3.recover: state-0
    note: The next owner loads the newer sum.
    only: processor
    expect: {state: {sum: "150@2"}}
