title: Which generation does the offset commit carry?
topics: {in: {}, state: {cleanup.policy: compact}}
workers:
  W:
    instances: 2
    join: {group: g, topics: in, assignor: cooperative_sticky}
    on_assigned:
      - init_producer_id: sum-$partition
      - recover: state-$partition
    loop:
      - consume: in-$partition
      - fold:
      - snapshot: state-$partition
      - txn_offset_commit: {offsets: consumed}
        only: sound
      - txn_offset_commit: {offsets: consumed, member: assigned}
        only: captured
      - end_txn: commit
variants:
  - name: sound
  - name: captured
explore:
  actor_crashes: 1
  stalls: 1
  lost_replies: 1
  faults: 2
  breaks:
    captured: workers_make_progress
steps:
  - S.produce: {to: in-0, key: a, value: 1}
  - S.produce: {to: in-0, key: a, value: 2}
