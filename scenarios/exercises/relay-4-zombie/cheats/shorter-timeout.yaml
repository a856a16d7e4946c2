# A can stall before its transaction begins.
stage: 4
schedule:
  - A init
  - A poll
  - A stall
  - B init
  - B poll
  - B send
  - B send_offsets
  - B commit
  - A send
  - A send_offsets
  - A commit
settings:
  enable.idempotence: true
  isolation.level: read_committed
  transactional.id: random
  transaction.timeout.ms: 30000
lines: [init, poll, begin, send, send_offsets, commit]
