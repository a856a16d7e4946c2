title: Lose a write that all replicas acknowledged
brokers: 2
settings:
  offsets.topic.num.partitions: 1
  transaction.state.log.num.partitions: 1
  min.insync.replicas: 1
topics:
  payments: {replication_factor: 2}
always: [operations_are_linearizable]
explore: {crashes: 2, crash_at: between_steps, unsynced: lost}
steps:
  - P.produce: {to: payments-0, key: rent, value: 500, acks: -1}
  - R.read: {from: payments-0, isolation: read_uncommitted}
