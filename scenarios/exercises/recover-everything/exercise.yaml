kind: repair
title: Recover every committed snapshot
chapter: recovery-bound
minutes: 5
task: |
  A crashes in the middle of a transaction, and B commits a snapshot to the same partition. R may start its
  recovery at any moment.

  Change R so that it finds every snapshot that was committed when it began. Giving up is not a repair.
hints:
  - Which offset lies beyond every committed record, whatever is still open?
  - "`bound` is `last_stable_offset` or `high_watermark`."
edit:
  actors: [R]
  arguments: {recover: [bound, stall_timeout]}
trials:
  - goal: R must finish its recovery even if A has left a transaction open.
    actors: [A, B, R]
