# Instances with one id fence each other all the time.
stage: 5
schedule:
  - A init
  - A join
  - A poll
  - A stall
  - B init
  - B join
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
  transactional.id: fixed
  partitions: subscribe
lines: [init, poll, begin, send, send_offsets, commit]
