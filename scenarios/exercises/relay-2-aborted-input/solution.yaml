stage: 2
schedule:
  - Shop order
  - A poll
  - A send
settings:
  enable.idempotence: true
  isolation.level: read_committed
lines: [poll, send, commit_offsets]
