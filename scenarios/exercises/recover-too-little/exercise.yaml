kind: break
title: Make a recovery miss a snapshot
chapter: recovery-bound
minutes: 5
task: |
  A and B write snapshots of different keys to one partition. R rebuilds its state from it: R asks for the end
  offset as a read_committed consumer does, and reads up to there.

  Find an order in which R finishes without an error, but misses a snapshot that was committed before R began.
hints:
  - For a read_committed consumer, the end offset is the last stable offset. What holds it back?
