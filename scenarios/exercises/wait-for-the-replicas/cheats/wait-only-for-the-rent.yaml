title: Survive the loss of the leader
brokers: 2
settings:
  offsets.topic.num.partitions: 1
  transaction.state.log.num.partitions: 1
topics:
  payments: {replication_factor: 2}
always: [operations_are_linearizable]
steps:
  - close: {api: Fetch, from_broker: 2}

  - P.produce: {to: payments-0, key: food, value: 20, acks: 1}
    require: {offset: 0}
  - P.produce: {to: payments-0, key: rent, value: 500, acks: all}
    require: {offset: 1}

  - crash: 1
  - clock.advance: 10s
  - R.read: {from: payments-0, isolation: read_uncommitted}
