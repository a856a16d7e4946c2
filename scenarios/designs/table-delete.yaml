title: A key is deleted from a table
topics: {in: {}}
tables: [db]
workers:
  W:
    instances: 2
    join: {group: g, topics: in}
    loop:
      - consume: in-$partition
      - load: db-$partition
        when: first
      - fold: skip
      - store: {table: db-$partition, compare_and_set: true}
        only: sound
      - store: {table: db-$partition, compare_and_set: true, deletes: remove_row}
        only: removes-rows
      - offset_commit: {offsets: consumed}
variants:
  - name: sound
  - name: removes-rows
explore:
  actor_crashes: 1
  stalls: 1
  lost_replies: 1
  faults: 2
  breaks:
    removes-rows: snapshots_fold_their_input
steps:
  - S.produce: {to: in-0, key: a, value: 1}
  - S.produce: {to: in-0, key: a, value: null}
