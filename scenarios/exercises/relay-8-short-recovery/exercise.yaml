kind: relay
stage: 8
title: A recovery that stops too soon
chapter: single-writer
minutes: 14
faults: [crash]
faults_max: 2
edit:
  settings: [transaction.timeout.ms]
  lines: [restore_uncommitted, restore_to_end, restore_until_quiet, restore_to_stable]
task: |
  `restore` reads `state` up to an end offset. Under `READ_COMMITTED`, that is the last stable offset. Crash two owners, so
  that the third misses a committed snapshot, and a reader gets a total without the book.
repair: |
  A's open transaction held the last stable offset below B's snapshot, so C restored nothing and got no error. Make every
  owner start from the last committed total. The instances run side by side, so they cannot share a transactional id.
hints:
  - Crash A while its snapshot is in an open transaction. Watch the last stable offset while B commits.
  - Crash B after its commit, and only then let the shop write. At the end, let time pass.
  - What to read and how far to read are two separate choices.
