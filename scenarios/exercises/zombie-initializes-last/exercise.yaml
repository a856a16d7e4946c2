kind: break
title: Get past the producer epoch
chapter: epochs
minutes: 5
task: |
  Two processes sum one input partition and save snapshots. `sum@100` means the sum of all inputs below offset
  100. Old gets as far as 100. New takes the partition over and gets as far as 150.

  Both use the same transactional id, so each InitProducerId fences the other process. Find an order in which
  the older snapshot still ends up on top of the newer one.
hints:
  - The epoch goes to whoever asks last. Is that always the owner?
