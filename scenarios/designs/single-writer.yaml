title: Fence, recover, and commit the offset with the snapshot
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
  - name: eager
  - name: cooperative
    workers: {W: {join: {assignor: cooperative_sticky}}}
  - name: consumer
    workers: {W: {join: {protocol: consumer}}}
  - name: recovers-before-joining
    workers: {W: {on_start: [recover: state-$partition], on_assigned: [init_producer_id: sum-$partition]}}
explore:
  actor_crashes: 1
  stalls: 1
  lost_replies: 1
  faults: 2
  breaks:
    recovers-before-joining: snapshots_fold_their_input
steps:
  - S.produce: {to: in-0, key: a, value: 1}
  - S.produce: {to: in-0, key: a, value: 2}
