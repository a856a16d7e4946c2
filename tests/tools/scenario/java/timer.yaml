title: One transaction covers two partitions, and a timer commits it
topics: {in: {partitions: 2}, out: {partitions: 2}}
workers:
  W:
    instances: 2
    join: {group: g, topics: in, assignor: cooperative_sticky}
    on_start: [init_producer_id: relay-$instance]
    loop:
      - consume: in-$partition
      - transform: out-$partition
    on_timer:
      - txn_offset_commit: {offsets: consumed}
      - end_txn: commit
variants:
  - name: sound
  - name: revokes-without-rewind
    workers: {W: {on_revoked: [end_txn: abort]}}
steps:
  - S.produce: {to: in-0, key: a, value: 1}
  - S.produce: {to: in-0, key: a, value: 2}
