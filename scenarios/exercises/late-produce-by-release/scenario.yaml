title: A late write on three Kafka releases
settings: {offsets.topic.num.partitions: 1, transaction.state.log.num.partitions: 1}
topics:
  out: {}
variants:
  - {name: "3.5", as_version: "3.5"}
  - {name: "3.9", as_version: "3.9"}
  - {name: "4.4", as_version: "4.4"}
steps:
  - P.init_producer_id: t
  - P.produce: {to: out-0, key: k, value: first}
  - P.produce: {to: out-0, key: k, value: second}
    hold: late
  - P.end_txn: abort
  - release: late
    expect: [NONE, TRANSACTION_ABORTABLE, INVALID_PRODUCER_EPOCH]
  - Q.produce: {to: out-0, key: q, value: plain}
  - clock.advance: 5m
  - R.watermarks: out-0
