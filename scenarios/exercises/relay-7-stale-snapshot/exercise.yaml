kind: relay
stage: 7
title: The snapshot of a stale owner
chapter: single-writer
minutes: 12
faults: [crash, stall]
goal: overwritten
edit:
  lines: [check_assignment, send_offsets, send_offsets_as_member, check_offset, commit_offsets]
task: |
  The relay now adds up the orders, and saves each total as a **snapshot** in `state`. A new owner of the partition restores
  the last one. Make A overwrite B's `total=25` with its older `total=20`.
repair: |
  The group would refuse A's offset, but the snapshot is already committed by then. Make sure that a stale owner commits
  no snapshot, and that a crash still counts each order once.
hints:
  - Stall A after it has restored its total. Let the shop write its second order before B polls.
  - A can stall right after any check. Which check can still abort the transaction, and also holds the next owner back?
