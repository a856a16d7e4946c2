kind: break
title: Lose a write that all replicas acknowledged
chapter: replication
minutes: 8
task: |
  The partition has two replicas, and broker 1 leads it. P writes with `acks: all`, which waits for all in-sync
  replicas. `min.insync.replicas` is 1.

  You may cut a broker's power twice. It then loses whatever it has not flushed to disk. Make R miss a record that P was told is written.
hints:
  - How few replicas can "all in-sync replicas" be?
