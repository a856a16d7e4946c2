# Known from KIP-939.
title: Recovery waits behind a two-phase transaction
question: A restore waits for an open transaction to time out. What if its producer asked for two-phase commit?
look:
  - "ordinary: the coordinator aborts the transaction after its timeout, and the restore ends by itself."
  - "restarted, decided: with Enable2Pc there is no timeout. The restore waits until somebody ends the transaction."
  - "restarted: Kafka 4.4.0 refuses KeepPreparedTxn, so a restarted producer that initializes loses what it had prepared."
as_version: "4.4"
settings:
  unstable.api.versions.enable: true
  transaction.two.phase.commit.enable: true
  transaction.abort.timed.out.transaction.cleanup.interval.ms: 1s
topics:
  state: {}
variants:
  - {name: ordinary}
  - {name: restarted}
  - {name: decided}
steps:
  - P.init_producer_id: {transactional_id: old, transaction_timeout: 5s}
    only: ordinary
  - P.init_producer_id: {transactional_id: old, transaction_timeout: 5s, enable_2pc: true}
    only: [restarted, decided]
  - P.produce: {to: state-0, key: k1, value: prepared}
    note: P now waits for the decision of an external coordinator.
  - Q.init_producer_id: new
  - Q.produce: {to: state-0, key: k2, value: later}
  - Q.end_txn: commit
  - R.recover: {from: state-0, bound: high_watermark}
    as: recovery
  - clock.advance: 10s
    note: The timeout passes, and several sweeps run.
  - A.describe_transactions: old
    expect:
      ordinary: {state: CompleteAbort}
      restarted: {state: Ongoing}
      decided: {state: Ongoing}
  - A.watermarks: state-0
    only: [restarted, decided]
    expect: {high_watermark: 3, last_stable_offset: 0}
  - N.init_producer_id: {transactional_id: old, enable_2pc: true, keep_prepared_txn: true}
    only: restarted
    expect: UNSUPPORTED_VERSION
  - N.init_producer_id: {transactional_id: old, enable_2pc: true}
    only: restarted
  - P.end_txn: commit
    only: decided
  - await: recovery
    expect:
      ordinary: {state: {k2: later}}
      restarted: {state: {k2: later}}
      decided: {state: {k1: prepared, k2: later}}
