kind: predict
title: Can read_committed skip an open transaction?
chapter: visibility
minutes: 8
task: |
  A writes `a=1` and leaves its transaction open. B then writes `b=2` to the same partition and commits. R is
  an ordinary read_committed reader.

  S shows what skipping would do. Suppose that the broker had handed it B's committed record while A was still
  open. S would hold `b=2`, and its position would be offset 2. In step 9, after A has committed, S continues
  from there.

  Write records as `key=value`, separated by commas, or `[]` for none.
hints:
  - A commit marker takes an offset of its own.
  - A consumer's position in a partition is one number, and it only moves forward.
questions:
  - id: high_watermark
    ask: What is the high watermark in step 6?
    step: 6
    value: high_watermark
  - id: last_stable_offset
    ask: What is the last stable offset in step 6?
    step: 6
    value: last_stable_offset
  - id: while_open
    ask: Which records does R read in step 7?
    step: 7
    value: records
  - id: skipper
    ask: Which records does S hold after step 9?
    step: 9
    value: records
  - id: afterwards
    ask: Which records does R read in step 10, in order?
    step: 10
    value: records
