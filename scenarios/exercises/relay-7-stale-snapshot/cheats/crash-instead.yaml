# This counts the book twice, but overwrites nothing.
stage: 7
schedule:
  - A init
  - A join
  - A poll
  - A restore_to_stable
  - A save
  - A commit
  - A crash
  - B init
  - B join
  - B poll
  - B restore_to_stable
  - B save
  - B commit
settings:
  enable.idempotence: true
  isolation.level: read_committed
  transactional.id: random
  partitions: subscribe
lines: [init, poll, restore_to_stable, begin, save, send_offsets_as_member, commit]
