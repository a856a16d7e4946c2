kind: repair
title: Keep the offset and the snapshot together
chapter: staged-offsets
minutes: 8
task: |
  P sums its input and saves the result as a snapshot. `sum@100` means the sum of all inputs below offset 100.
  After a crash, the next process loads the snapshot and continues from the group's committed offset. If that
  offset is ever ahead of the snapshot, the inputs in between are lost.

  Repair P. One response may be lost. If that happens inside the transaction, P aborts it and goes on with its
  later steps.
hints:
  - Would it be enough to commit the offset last? Explore it.
  - Which request makes an offset depend on the outcome of the transaction?
edit:
  actors: [P]
  section: 2
  steps: {offset_commit: [group, offsets], txn_offset_commit: [group, offsets]}
trials:
  - goal: Without faults, P must commit its snapshot and offset 100.
    actors: [P]
    then:
      - R.read: state-0
        expect: {state: {sum: sum@100}}
      - R.offset_fetch: {group: g, partitions: in-0}
        expect: {offsets: {in-0: 100}}
