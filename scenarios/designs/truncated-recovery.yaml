title: The log is truncated while a recovery waits
topics: {in: {}, state: {cleanup.policy: compact}}
workers:
  W:
    join: {group: g, topics: in}
    on_assigned:
      - init_producer_id: sum-$partition
      - recover: state-$partition
        only: [restarts, exits]
      - recover: {from: state-$partition, stall_timeout: never}
        only: no-deadline
    loop:
      - consume: in-$partition
      - fold:
      - snapshot: state-$partition
      - txn_offset_commit: {offsets: consumed}
      - end_txn: commit
variants:
  - name: restarts
  - name: exits
    workers: {W: {on_fatal: exit}}
  - name: no-deadline
explore:
  actor_crashes: 1
  breaks:
    exits: workers_make_progress
    no-deadline: workers_make_progress
steps:
  - F.init_producer_id: foreign
  - F.produce: {to: state-0, records: [x=1, y=1, z=1]}
  - crash: 1
  - truncate: {partition: state-0, broker: 1, to: 0}
  - restart: 1
  - clock.advance: 10s
  - S.produce: {to: in-0, key: a, value: 1}
