title: Lose the decision
settings: {offsets.topic.num.partitions: 1, transaction.state.log.num.partitions: 1}
topics:
  out: {}
always: [all_or_nothing]
explore: {crashes: 1, unsynced: lost}
steps:
  - P.init_producer_id: t
  - P.produce: {to: out-0, key: k, value: v}
  - sync: 1
  - P.end_txn: commit
