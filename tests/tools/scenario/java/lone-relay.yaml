title: A relay with one instance, whose commits the group never refuses
topics: {in: {}, out: {}}
workers:
  W:
    join: {group: g, topics: in}
    on_start: [init_producer_id: relay]
    loop:
      - consume: in-$partition
      - transform: out-$partition
      - txn_offset_commit: {offsets: consumed, member: none}
      - end_txn: commit
    on_error: [end_txn: abort, seek: committed]
variants:
  - name: sound
  - name: retries-without-abort
    workers: {W: {on_error: retry}}
steps:
  - S.produce: {to: in-0, key: a, value: 1}
  - S.produce: {to: in-0, key: a, value: 2}
