kind: break
title: Lose the decision
chapter: prepare
minutes: 8
task: |
  The coordinator tells P that a commit succeeded once PrepareCommit is in its log. Here that log has one
  replica, and a power failure loses whatever the broker has not flushed to disk.

  You may cut the power once, inside any step. Make P hear that it committed, although its record ends up
  aborted.
hints:
  - The record must survive the crash, and the decision must not.
  - If P gets no response, it retries the commit. Crash after the response has left.
