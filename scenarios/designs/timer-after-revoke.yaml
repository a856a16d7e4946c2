title: A revocation has to stop the timer of its partition
topics: {in: {}, state: {cleanup.policy: compact}}
workers:
  W:
    instances: 2
    join: {group: g, topics: in}
    on_assigned:
      - init_producer_id: sum-$unique
      - recover: state-$partition
    loop:
      - consume: in-$partition
      - fold: skip
    on_timer:
      - snapshot: state-$partition
      - txn_offset_commit: {offsets: consumed}
      - end_txn: commit
variants:
  - name: sound
  - name: keeps-flushing
    workers: {W: {on_revoked: keep}}
explore:
  actor_crashes: 1
  stalls: 1
  lost_replies: 1
  faults: 2
  breaks:
    keeps-flushing: snapshots_fold_their_input
steps:
  - S.produce: {to: in-0, key: a, value: 1}
  - S.produce: {to: in-0, key: a, value: 2}
