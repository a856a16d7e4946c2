# The response is lost after every replica has the order.
stage: 1
schedule:
  - A poll
  - A send lose_response
  - A retry
settings:
  acks: all
  enable.idempotence: false
lines: [poll, send, commit_offsets]
