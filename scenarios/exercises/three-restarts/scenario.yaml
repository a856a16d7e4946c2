title: Restart after COMPLETE, after PREPARE and with a torn tail
settings: {offsets.topic.num.partitions: 1, transaction.state.log.num.partitions: 1}
topics:
  out: {}
variants:
  - {name: after_complete}
  - {name: after_prepare}
  - {name: torn_tail}
steps:
  - P.init_producer_id: {transactional_id: t, transaction_timeout: 60s}
  - P.produce: {to: out-0, key: k, value: v}
  - sync: 1
  - crash_at: {point: after_complete_commit, of: t}
    only: after_complete
  - crash_at: {point: after_prepare_commit, of: t}
    only: after_prepare
  - crash_at: {point: after_prepare_commit, of: t, unsynced: lost}
    only: torn_tail
  - P.end_txn: commit
    retry: false
    expect: [NONE, UNKNOWN_OUTCOME]
  - restart: 1
  - clock.advance: 10s
  - R.describe_transactions: t
  - clock.advance: 71s
  - R.read: {from: out-0, isolation: read_committed}
