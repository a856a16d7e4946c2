title: A transactional relay, and its reactions to errors
topics: {in: {}, out: {}}
workers:
  W:
    instances: 2
    join: {group: g, topics: in}
    on_start: [init_producer_id: relay-$instance]
    loop:
      - consume: in-$partition
      - transform: out-$partition
      - txn_offset_commit: {offsets: consumed}
      - end_txn: commit
variants:
  - name: eager
  - name: eager-no-rewind
    workers: {W: {on_error: [end_txn: abort]}}
  - name: ignores-errors
    workers: {W: {on_error: ignore}}
  - name: timeout-means-failure
    workers: {W: {on_timeout: [init_producer_id: relay-$instance, rewind]}}
  - name: timeout-means-success
    workers: {W: {on_timeout: [init_producer_id: relay-$instance]}}
  - name: cooperative
    workers: {W: {join: {assignor: cooperative_sticky}}}
  - name: cooperative-no-rewind
    workers: {W: {join: {assignor: cooperative_sticky}, on_error: [end_txn: abort]}}
  - name: new-producer-no-rewind
    workers: {W: {join: {assignor: cooperative_sticky}, on_fatal: [init_producer_id: relay-$instance]}}
  - name: consumer
    workers: {W: {join: {protocol: consumer}}}
  - name: consumer-no-rewind
    workers: {W: {join: {protocol: consumer}, on_error: [end_txn: abort]}}
  - name: no-generation
    workers:
      W:
        join: {protocol: consumer}
        loop:
          - consume: in-$partition
          - transform: out-$partition
          - txn_offset_commit: {offsets: consumed, member: none}
          - end_txn: commit
steps:
  - S.produce: {to: in-0, key: a, value: 1}
  - S.produce: {to: in-0, key: a, value: 2}
