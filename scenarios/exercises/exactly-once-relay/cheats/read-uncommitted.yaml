# The relay would copy aborted input.
title: Relay each input exactly once
settings: {offsets.topic.num.partitions: 1, transaction.state.log.num.partitions: 1}
topics:
  in: {}
  out: {}
relay: {from: in, to: out}
always: [each_input_is_output_once]
steps:
  - Source.produce: {to: in-0, records: [x=1, y=2]}
  - note: From here on, A and B run in any order.

  - A.init_producer_id: relay-0
  - A.consume: {from: in-0, group: g, isolation: read_uncommitted}
  - A.transform: {to: out-0}
  - A.txn_offset_commit: {offsets: consumed}
  - A.end_txn: commit

  - B.init_producer_id: relay-0
  - B.consume: {from: in-0, group: g, isolation: read_uncommitted}
  - B.transform: {to: out-0}
  - B.txn_offset_commit: {offsets: consumed}
  - B.end_txn: commit
