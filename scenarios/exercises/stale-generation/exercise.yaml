kind: repair
title: Let the group reject the zombie
chapter: generations
minutes: 8
task: |
  Two processes sum one input partition and save snapshots. `sum@100` means the sum of all inputs below offset
  100. Old gets as far as 100. New takes the partition over and gets as far as 150.

  They share a transactional id and commit their offsets in the transaction. Yet the group accepts Old's
  offset after Old has lost the partition. Find out why, and repair both processes. The repair must work in a
  new group and in one that has had members before.
hints:
  - What can the group coordinator check when a commit names no member and no generation?
  - An actor sends the member id and generation from its last join, unless the step overrides them.
edit:
  actors: [Old, New]
  section: 3
  same_code: true
  arguments: {txn_offset_commit: [generation, member_id]}
trials:
  - goal: While Old is the owner, it must commit its snapshot and offset 100.
    actors: [Old]
    then:
      - R.read: state-0
        expect: {state: {sum: sum@100}}
      - R.offset_fetch: {group: g, partitions: in-0}
        expect: {offsets: {in-0: 100}}
  - goal: After the takeover, New must commit its snapshot and offset 150.
    actors: [Old, New]
    then:
      - R.read: state-0
        expect: {state: {sum: sum@150}}
      - R.offset_fetch: {group: g, partitions: in-0}
        expect: {offsets: {in-0: 150}}
