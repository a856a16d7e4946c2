title: Each transaction commits the offset of the round before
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
      - fold: skip
        only: sound
      - fold:
        only: no-skipping
      - snapshot: state-$partition
      - txn_offset_commit: {offsets: previous}
      - end_txn: commit
variants:
  - name: sound
  - name: no-skipping
explore:
  actor_crashes: 1
  stalls: 1
  lost_replies: 1
  faults: 2
  breaks:
    no-skipping: snapshots_fold_their_input
steps:
  - S.produce: {to: in-0, key: a, value: 1}
  - S.produce: {to: in-0, key: a, value: 2}
