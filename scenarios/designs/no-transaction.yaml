title: Write the snapshot, and then commit the offset
topics: {in: {}, state: {cleanup.policy: compact}}
workers:
  W:
    instances: 2
    join: {group: g, topics: in}
    on_assigned:
      - recover: state-$partition
    loop:
      - consume: in-$partition
      - fold:
        only: plain
      - fold: skip
        only: skipping
      - snapshot: state-$partition
      - offset_commit: {offsets: consumed}
variants:
  - name: plain
  - name: skipping
explore:
  actor_crashes: 1
  stalls: 1
  breaks:
    plain: snapshots_fold_their_input
    skipping: snapshots_fold_their_input
steps:
  - S.produce: {to: in-0, key: a, value: 1}
  - S.produce: {to: in-0, key: a, value: 2}
