kind: relay
stage: 4
title: The process that was not dead
chapter: epochs
minutes: 8
faults: [crash, stall]
edit:
  settings: [transactional.id, transaction.timeout.ms]
  lines: [check_offset, commit, commit_or_reopen]
task: |
  No crash breaks the relay any more. But a process that only stalls looks dead too, and B replaces it. Stall A, and wake
  it so that an order is copied twice.
repair: |
  Both transactions committed. Make sure that only one can, wherever A stalls. B runs on another host.
  `isAlreadyCommitted` asks Kafka whether the group's offset has passed these records.
hints:
  - Let A read the order before it stalls. Run B to its end, and then wake A.
  - Initializing raises the epoch of one transactional id. Which id must B use?
