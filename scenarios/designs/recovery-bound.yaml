title: How far does a recovery read, beside another open transaction?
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
      - snapshot: state-$partition
      - txn_offset_commit: {offsets: consumed}
      - end_txn: commit
variants:
  - name: sound
  - name: stable-bound
    workers: {W: {on_assigned: [init_producer_id: sum-$partition, recover: {from: state-$partition, bound: last_stable_offset}]}}
  - name: stable-bound-alone
    workers: {W: {on_assigned: [init_producer_id: sum-$partition, recover: {from: state-$partition, bound: last_stable_offset}]}}
explore:
  actor_crashes: 1
  stalls: 1
  lost_replies: 1
  faults: 2
  breaks:
    stable-bound: snapshots_fold_their_input
steps:
  - S.produce: {to: in-0, key: a, value: 1}
  - S.produce: {to: in-0, key: a, value: 2}
  - only: [sound, stable-bound]
    steps:
      - F.init_producer_id: foreign
      - F.produce: {to: state-0, key: other, value: x}
