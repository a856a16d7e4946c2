title: A new transactional id for each owner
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
      - snapshot: state-$partition
      - txn_offset_commit: {offsets: consumed}
        only: [sound, stable-bound]
      - txn_offset_commit: {offsets: consumed}
        only: first-without-offset
        when: later
      - end_txn: commit
variants:
  - name: sound
  - name: first-without-offset
  - name: stable-bound
    workers: {W: {on_assigned: [init_producer_id: sum-$unique, recover: {from: state-$partition, bound: last_stable_offset}]}}
explore:
  actor_crashes: 1
  stalls: 1
  lost_replies: 1
  faults: 2
  breaks:
    first-without-offset: snapshots_fold_their_input
    stable-bound: snapshots_fold_their_input
steps:
  - S.produce: {to: in-0, key: a, value: 1}
  - S.produce: {to: in-0, key: a, value: 2}
