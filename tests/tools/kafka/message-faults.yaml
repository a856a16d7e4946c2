title: Every message fault has the same effect in the simulation and on a real cluster
topics: {a: {}, b: {}}
steps:
  - drop: {api: Produce, actor: N}
  - {N.produce: {to: a-0, key: k, value: dropped, timeout: 2s}, expect: UNKNOWN_OUTCOME}
  - close: {api: Produce, topic: a}
  - N.produce: {to: b-0, key: k, value: other}
  - {N.produce: {to: a-0, key: k, value: closed}, expect: UNKNOWN_OUTCOME}
  - answer_with: {api: Produce, error: INVALID_RECORD}
  - {N.produce: {to: a-0, key: k, value: rejected}, expect: INVALID_RECORD}
  - lose_reply: {api: Produce}
  - {N.produce: {to: a-0, key: k, value: unanswered}, expect: UNKNOWN_OUTCOME}
  - duplicate: {api: Produce}
  - N.produce: {to: a-0, key: k, value: twice}
  - reorder: {api: Produce}
  - {N.produce: {to: a-0, key: k, value: first}, as: first}
  - M.produce: {to: a-0, key: k, value: second}
  - await: first
  - hold: {api: Produce, as: held}
  - {N.produce: {to: a-0, key: k, value: held}, as: waiting}
  - M.produce: {to: a-0, key: k, value: overtakes}
  - release: held
  - await: waiting
  - delay: {api: Produce, by: 3s}
  - {N.produce: {to: a-0, key: k, value: late, timeout: 1s}, expect: UNKNOWN_OUTCOME}
  - R.read: a-0
    expect: {records: [k=unanswered, k=twice, k=twice, k=second, k=first, k=overtakes, k=held, k=late]}
  - P.init_producer_id: t
  - P.produce: {to: b-0, key: k, value: v}
  - hold: {api: WriteTxnMarkers, transactional_id: t, from_broker: 1, as: marker}
  - P.end_txn: commit
  - {A.describe_transactions: t, expect: {state: PrepareCommit}}
  - release: marker
  - {A.describe_transactions: t, expect: {state: CompleteCommit}}
