title: Can read_committed skip an open transaction?
topics:
  log: {}
steps:
  - A.init_producer_id: a
  - A.produce: {to: log-0, key: a, value: 1}
  - B.init_producer_id: b
  - B.produce: {to: log-0, key: b, value: 2}
  - B.end_txn: commit
  - R.watermarks: log-0
  - R.read: {from: log-0, isolation: read_committed}
  - A.end_txn: commit
  - S.read: {from: log-0, isolation: read_committed, store: [b=2], start: 2}
  - R.read: {from: log-0, isolation: read_committed}
