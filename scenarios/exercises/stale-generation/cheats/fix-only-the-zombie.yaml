title: Let the group reject the zombie
settings: {offsets.topic.num.partitions: 1, transaction.state.log.num.partitions: 1}
topics:
  in: {}
  state: {cleanup.policy: compact}
variants:
  - {name: new_group}
  - {name: used_group}
always: [newest_snapshot_survives]
steps:
  - Earlier.join: {group: g, topics: in, rebalance_timeout: 10s}
    only: used_group
  - Earlier.leave_group:
    only: used_group
  - note: The service starts.
  - Old.join: {group: g, topics: in, rebalance_timeout: 10s}
  - note: Old owns the partition. New can take it over at any moment.

  - Old.init_producer_id: sum-0
  - Old.produce: {to: state-0, key: sum, value: sum@100}
  - Old.txn_offset_commit: {group: g, offsets: {in-0: 100}}
  - Old.end_txn: commit

  - New.join: {group: g, topics: in, rebalance_timeout: 10s}
  - New.init_producer_id: sum-0
  - New.produce: {to: state-0, key: sum, value: sum@150}
  - New.txn_offset_commit: {group: g, offsets: {in-0: 150}, generation: -1, member_id: ""}
  - New.end_txn: commit
