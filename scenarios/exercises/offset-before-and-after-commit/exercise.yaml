kind: predict
title: The committed offset before and after a commit
chapter: staged-offsets
minutes: 6
task: |
  Group g has committed offset 10. P sends offset 20 in a transaction that commits, and then offset 30 in a
  transaction that aborts. Meanwhile C asks for the group's offset, as a consumer does when it takes over the
  partition.
hints:
  - Offsets are records in `__consumer_offsets`, and that partition gets a marker like any other.
  - With `require_stable`, C asks for an offset that no open transaction can still change.
questions:
  - id: before
    ask: What does C get in step 4, before the commit?
    step: 4
    value: offsets.in-0
    choices: [10, 20, 30, UNSTABLE_OFFSET_COMMIT]
  - id: before_stable
    ask: What does C get in step 5, with `require_stable`?
    step: 5
    value: offsets.in-0
    choices: [10, 20, 30, UNSTABLE_OFFSET_COMMIT]
  - id: after_commit
    ask: What does C get in step 7, after the commit?
    step: 7
    value: offsets.in-0
    choices: [10, 20, 30, UNSTABLE_OFFSET_COMMIT]
  - id: after_abort
    ask: What does C get in step 10, after the abort?
    step: 10
    value: offsets.in-0
    choices: [10, 20, 30, UNSTABLE_OFFSET_COMMIT]
