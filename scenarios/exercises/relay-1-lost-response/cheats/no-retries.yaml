# The process exits, and its replacement sends the order again.
stage: 1
schedule:
  - A poll
  - A send lose_response
  - A retry
settings:
  acks: all
  enable.idempotence: false
  retries: 0
lines: [poll, send, commit_offsets]
