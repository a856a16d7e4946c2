# This skips the book too.
stage: 2
schedule:
  - Shop order
  - A poll
  - A send
settings:
  enable.idempotence: true
  isolation.level: read_uncommitted
  auto.offset.reset: latest
lines: [poll, send, commit_offsets]
