title: Recover every committed snapshot
settings: {offsets.topic.num.partitions: 1, transaction.state.log.num.partitions: 1}
topics:
  state: {cleanup.policy: compact}
always: [recovery_is_complete]
steps:
  - A.init_producer_id: {transactional_id: a, transaction_timeout: 10s}
  - A.produce: {to: state-0, key: a, value: 1}
  - A.crash:
  - B.init_producer_id: b
  - B.produce: {to: state-0, key: b, value: 2}
  - B.end_txn: commit
  - R.recover: {from: state-0, bound: last_stable_offset}
