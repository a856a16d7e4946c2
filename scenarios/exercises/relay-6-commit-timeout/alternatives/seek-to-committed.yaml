# The new producer ends the transaction, and the committed offset shows how.
stage: 6
schedule:
  - A init
  - A poll
  - A send
  - A send_offsets
  - A commit_timeout
  - A retry
  - A redo
  - A poll
  - A send
  - A send_offsets
  - A commit_or_redo
settings:
  enable.idempotence: true
  isolation.level: read_committed
  transactional.id: random
lines: [init, poll, begin, send, send_offsets, commit_or_resume]
