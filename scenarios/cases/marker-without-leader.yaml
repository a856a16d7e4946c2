# Known from KAFKA-20734.
title: The marker of a partition without a leader is dropped
question: A producer commits while one of its partitions has no leader. Does that partition ever get its marker?
look:
  - "3.9 to 4.2: the coordinator stays in PrepareCommit until the leader is back, and then writes the marker."
  - "4.3 and 4.4: the coordinator takes the partition for deleted and completes. Readers see half of the commit, and the other half hangs."
brokers: 3
topics:
  a: {partitions: 2}
variants:
  - {name: "3.9", as_version: "3.9"}
  - {name: "4.0", as_version: "4.0"}
  - {name: "4.1", as_version: "4.1"}
  - {name: "4.2", as_version: "4.2"}
  - {name: "4.3", as_version: "4.3"}
  - {name: "4.4", as_version: "4.4"}
steps:
  - P.init_producer_id: {transactional_id: t, transaction_timeout: 15m}
  - P.produce: {to: a-0, key: k, value: m0}
  - P.produce: {to: a-1, key: k, value: m1}
  - crash: 2
    note: Broker 2 has the only replica of a-1.
  - clock.advance: 15s
    note: Its session expires, and a-1 has no leader.
  - P.end_txn: commit
  - clock.advance: 3s
  - A.describe_transactions: t
    expect:
      "3.9": {state: PrepareCommit}
      "4.0": {state: PrepareCommit}
      "4.1": {state: PrepareCommit}
      "4.2": {state: PrepareCommit}
      "4.3": {state: CompleteCommit}
      "4.4": {state: CompleteCommit}
  - restart: 2
  - clock.advance: 10s
  - R.read: a-0
    expect: {records: [k=m0]}
  - R.read: a-1
    expect:
      "3.9": {records: [k=m1]}
      "4.0": {records: [k=m1]}
      "4.1": {records: [k=m1]}
      "4.2": {records: [k=m1]}
      "4.3": {records: []}
      "4.4": {records: []}
  - A.describe_producers: a-1
    only: ["4.3", "4.4"]
    note: No timeout ends this transaction, because the coordinator is done with it.
    expect: {open: [0]}
