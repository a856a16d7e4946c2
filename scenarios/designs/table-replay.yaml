title: A new owner replays records that the table already contains
topics: {in: {}}
tables: [db]
workers:
  W:
    instances: 2
    join: {group: g, topics: in}
    loop:
      - consume: {from: in-$partition, max_records: 1}
      - load: db-$partition
        when: first
      - fold: skip
        only: sound
      - fold: rewrite
        only: writes-the-replay
      - store: {table: db-$partition, compare_and_set: true}
    on_timer:
      - offset_commit: {offsets: consumed}
variants:
  - name: sound
  - name: writes-the-replay
explore:
  actor_crashes: 1
  stalls: 1
  lost_replies: 1
  faults: 2
  breaks:
    writes-the-replay: workers_make_progress
steps:
  - S.produce: {to: in-0, key: a, value: 1}
  - S.produce: {to: in-0, key: a, value: 2}
