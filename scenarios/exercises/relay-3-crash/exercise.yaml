kind: relay
stage: 3
title: A crash between two writes
chapter: staged-offsets
minutes: 12
faults: [crash]
edit:
  settings: [transactional.id]
  lines: [init, begin, send_last_offsets, send_offsets, commit, commit_offsets]
task: |
  After a crash, process B starts at the committed offset. Crash process A so that an order is copied twice.
repair: |
  The output and the offset are two writes, and a crash can fall between them. Make them count together or not at all.
  Add, move and remove lines, and change the setting. `last` is the offset of the last record, and `next` the one after it.
hints:
  - Crash A when the order is in `out`, but the offset is not yet committed.
  - Try committing the offset first. What does the check find now?
  - A transaction needs a `transactional.id` and one initialization. Put the send and the offsets between its begin and its commit.
