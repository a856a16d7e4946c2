title: State in a table, under a compare-and-set on the input position
topics: {in: {}}
tables: [db]
workers:
  W:
    instances: 2
    join: {group: g, topics: in}
    on_assigned:
      - load: db-$partition
        only: loads-too-early
    loop:
      - consume: in-$partition
      - load: db-$partition
        when: first
        only: [sound, unguarded, offset-first]
      - fold: skip
      - offset_commit: {offsets: consumed}
        only: offset-first
      - store: {table: db-$partition, compare_and_set: true}
        only: [sound, loads-too-early, offset-first]
      - store: db-$partition
        only: unguarded
      - offset_commit: {offsets: consumed}
variants:
  - name: sound
  - name: unguarded
  - name: loads-too-early
  - name: offset-first
explore:
  actor_crashes: 1
  stalls: 1
  lost_replies: 1
  held: 1
  faults: 2
  breaks:
    unguarded: snapshots_fold_their_input
    loads-too-early: snapshots_fold_their_input
    offset-first: snapshots_fold_their_input
steps:
  - S.produce: {to: in-0, key: a, value: 1}
  - S.produce: {to: in-0, key: a, value: 2}
