stage: 8
schedule: []
settings:
  enable.idempotence: true
  isolation.level: read_committed
  transactional.id: random
  session.timeout.ms: 10000
  partitions: subscribe
lines: [init, poll, restore_to_stable, begin, save, send_offsets_as_member, commit]
