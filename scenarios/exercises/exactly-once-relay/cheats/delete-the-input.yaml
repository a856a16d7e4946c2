title: Relay each input exactly once
settings: {offsets.topic.num.partitions: 1, transaction.state.log.num.partitions: 1}
topics:
  in: {}
  out: {}
relay: {from: in, to: out}
always: [each_input_is_output_once]
steps:
  - note: From here on, A and B run in any order.

  - A.consume: {from: in-0, group: g}
  - A.init_producer_id: relay-a
  - A.transform: {to: out-0}
  - A.txn_offset_commit: {offsets: consumed}
  - A.end_txn: commit

  - B.consume: {from: in-0, group: g}
  - B.init_producer_id: relay-b
  - B.transform: {to: out-0}
  - B.txn_offset_commit: {offsets: consumed}
  - B.end_txn: commit
