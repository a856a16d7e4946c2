# A lost request now loses the order.
stage: 1
schedule:
  - A poll
  - A send lose_response
  - A retry
settings:
  acks: all
  enable.idempotence: false
  retries: 0
lines: [poll, send_or_skip, commit_offsets]
