title: InitProducerId comes only before the first flush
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
      - init_producer_id: sum-$partition
        when: first
      - snapshot: state-$partition
      - txn_offset_commit: {offsets: consumed}
        only: sound
      - txn_offset_commit: {offsets: consumed, member: none}
        only: no-generation
      - end_txn: commit
variants:
  - name: sound
  - name: no-generation
explore:
  actor_crashes: 1
  stalls: 1
  lost_replies: 1
  faults: 2
  breaks:
    no-generation: snapshots_fold_their_input
steps:
  - S.produce: {to: in-0, key: a, value: 1}
  - S.produce: {to: in-0, key: a, value: 2}
