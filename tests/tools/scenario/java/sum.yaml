title: A sum for each key, with a producer for each partition
topics: {in: {}, out: {cleanup.policy: compact}}
workers:
  W:
    instances: 2
    join: {group: g, topics: in}
    on_assigned:
      - init_producer_id: sum-$partition
      - recover: out-$partition
    loop:
      - consume: in-$partition
      - fold:
      - snapshot: out-$partition
      - txn_offset_commit: {offsets: consumed}
      - end_txn: commit
variants:
  - name: sound
  - name: no-rollback
    workers: {W: {on_error: [end_txn: abort, rewind]}}
  - name: no-abort
    workers: {W: {on_error: [rollback, rewind]}}
steps:
  - S.produce: {to: in-0, key: a, value: 1}
  - S.produce: {to: in-0, key: a, value: 2}
