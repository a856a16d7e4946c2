stage: 1
schedule: []
settings:
  acks: 1
  enable.idempotence: false
lines: [poll, send, commit_offsets]
