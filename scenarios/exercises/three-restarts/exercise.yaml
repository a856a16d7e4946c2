kind: predict
title: Restart after COMPLETE, after PREPARE and with a torn tail
chapter: prepare
minutes: 10
task: |
  P writes `k=v` and asks to commit. Everything before the commit is safely on disk. The only broker then
  crashes, in one of three ways:

  * `after_complete`: the coordinator has written CompleteCommit to its log.
  * `after_prepare`: it has written PrepareCommit, but has sent no marker and no response.
  * `torn_tail`: the power fails while it writes PrepareCommit. That record does not reach the disk whole, so
    the log ends before it.

  The broker restarts, and P never retries. The transaction timeout is 60 seconds. Write records as
  `key=value`, or `[]` for none.
hints:
  - A restarted coordinator knows only what its log says. Which is the last whole record?
  - One of the states is a promise that the coordinator keeps without P.
questions:
  - id: complete_records
    ask: After COMPLETE, which records does step 12 read?
    step: 12
    variant: after_complete
    value: records
  - id: prepare_state
    ask: After PREPARE, what is the state in step 10, once the broker is back?
    step: 10
    variant: after_prepare
    value: state
    choices: [Ongoing, PrepareCommit, CompleteCommit, CompleteAbort]
  - id: prepare_records
    ask: After PREPARE, which records does step 12 read?
    step: 12
    variant: after_prepare
    value: records
  - id: torn_state
    ask: With the torn tail, what is the state in step 10?
    step: 10
    variant: torn_tail
    value: state
    choices: [Ongoing, PrepareCommit, CompleteCommit, CompleteAbort]
  - id: torn_records
    ask: With the torn tail, which records does step 12 read?
    step: 12
    variant: torn_tail
    value: records
