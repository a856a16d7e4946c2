kind: relay
stage: 5
title: The partition moves on
chapter: generations
minutes: 10
faults: [crash, stall]
edit:
  lines: [check_assignment, commit_offsets, send_offsets, send_offsets_as_member, check_offset]
task: |
  To run several instances, the relay now subscribes, and the group assigns the partitions. The instances must not fence
  each other, so each has its own transactional id again. Make two of them copy the same order.
repair: |
  The group had removed A, and still accepted its offset. Make sure that a removed member commits no output, and that a
  crash still loses nothing.
hints:
  - Let A read the order before it stalls. When B joins, the group gives it the partition.
  - The consumer joins during a poll. Which generation did it have when `group` was read?
