# B adds the book to A's aborted total.
stage: 8
schedule:
  - A init
  - A join
  - A poll
  - A restore_to_stable
  - A save
  - A crash
  - B init
  - B join
  - B poll
  - B restore_to_stable
  - B save
  - B send_offsets_as_member
  - B commit
  - B crash
  - Shop order
  - C init
  - C join
  - C poll
  - C restore_to_stable
  - C save
  - C send_offsets_as_member
  - C commit
  - finish
settings:
  enable.idempotence: true
  isolation.level: read_committed
  transactional.id: random
  session.timeout.ms: 10000
  partitions: subscribe
lines: [init, poll, restore_uncommitted, begin, save, send_offsets_as_member, commit]
