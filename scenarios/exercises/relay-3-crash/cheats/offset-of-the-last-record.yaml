# The committed offset is where the next process starts.
stage: 3
schedule:
  - A poll
  - A send
  - A crash
  - B poll
  - B send
settings:
  enable.idempotence: true
  isolation.level: read_committed
  transactional.id: random
lines: [init, poll, begin, send, send_last_offsets, commit]
