title: A transactional id for each owner
question: The generation is checked when the offset is committed. What keeps the new owner from overtaking a transaction that has passed this check?
look:
  - The new owner fetches a stable offset, and so waits for that transaction. After a crash, the wait lasts until its timeout.
settings: {offsets.topic.num.partitions: 1, transaction.state.log.num.partitions: 1}
topics:
  in: {}
  state: {cleanup.policy: compact}
variants:
  - {name: unique}
  - {name: no_offset_fetch}
always: [newest_snapshot_survives, all_or_nothing]
explore: {breaks: {no_offset_fetch: newest_snapshot_survives}}
steps:
  - O1.join: {group: g, topics: in, rebalance_timeout: 10s}
  - O1.init_producer_id: x-0-a
  - note: O1 has folded up to 100.

  - O1.txn_offset_commit: {group: g, offsets: {in-0: 100}}
  - O1.produce: {to: state-0, key: sum, value: "sum@100"}
  - O1.end_txn: commit
  - O2.join: {group: g, topics: in, rebalance_timeout: 10s}
  - O2.init_producer_id: x-0-b
  - O2.offset_fetch: {partitions: in-0}
    only: unique
  - O2.recover: state-0
  - O2.txn_offset_commit: {group: g, offsets: {in-0: 150}}
  - O2.produce: {to: state-0, key: sum, value: "sum@150"}
  - O2.end_txn: commit
