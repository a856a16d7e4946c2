kind: break
title: Get past the generation
chapter: generations
minutes: 8
task: |
  Two processes sum one input partition and save snapshots. `sum@100` means the sum of all inputs below offset
  100. Old gets as far as 100. New takes the partition over and gets as far as 150.

  Each process has its own transactional id. Every transaction includes an offset commit, which the group
  rejects unless it comes from a member of the current generation. Find an order in which the older snapshot
  still ends up on top.
hints:
  - Which request is checked against the generation, and which requests come after it?
