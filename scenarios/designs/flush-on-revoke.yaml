title: A timer flushes the state, and so does a revocation
topics: {in: {}, state: {cleanup.policy: compact}}
workers:
  W:
    instances: 2
    join: {group: g, topics: in}
    on_assigned:
      - init_producer_id: sum-$partition
      - recover: state-$partition
    loop:
      - consume: in-$partition
      - fold:
    on_timer: &flush
      - snapshot: state-$partition
      - txn_offset_commit: {offsets: consumed}
      - end_txn: commit
    on_revoked: *flush
variants:
  - name: eager
  - name: cooperative
    workers: {W: {join: {assignor: cooperative_sticky}}}
  - name: consumer
    workers: {W: {join: {protocol: consumer}}}
explore:
  actor_crashes: 1
  stalls: 1
  lost_replies: 1
  faults: 2
steps:
  - S.produce: {to: in-0, key: a, value: 1}
  - S.produce: {to: in-0, key: a, value: 2}
