# A can stall right after the check.
stage: 7
schedule:
  - A init
  - A join
  - A poll
  - A restore_to_stable
  - A stall
  - Shop order
  - B init
  - B join
  - B poll
  - B restore_to_stable
  - B save
  - B commit
  - B commit_offsets
  - A save
  - A commit
settings:
  enable.idempotence: true
  isolation.level: read_committed
  transactional.id: random
  partitions: subscribe
lines: [init, poll, restore_to_stable, begin, save, check_offset, send_offsets, commit]
