kind: break
title: Lose the decision
chapter: prepare
minutes: 8
task: |
  The coordinator tells P that a commit succeeded once PrepareCommit is in its log. Here that log has one
  replica, and Kafka does not sync each write to disk.

  You may cut the broker's power once, at any cut point. Break `all_or_nothing`: P must be told that it
  committed, and its record must end up aborted.
hints:
  - The record must survive the crash, and the decision must not.
  - If P gets no response, it retries the commit. Crash after the response has left.
