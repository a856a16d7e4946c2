kind: relay
stage: 6
title: A commit without an answer
chapter: prepare
minutes: 6
faults: [commit_timeout, commit_lost, crash]
edit:
  lines: [commit_or_skip, commit_or_resume, commit_or_retry, commit, commit_or_redo]
task: |
  Somebody has added error handling. If the commit times out, the relay starts a new producer and reads the batch again.
  Make it copy an order twice.
repair: |
  The coordinator had logged PrepareCommit, and only its responses were lost. Replace the commit with one that is right
  whichever messages are lost.
hints:
  - Run the relay up to its commit, and lose the response. The client retries by itself, so lose that response too.
  - Only Kafka knows the outcome. Ask the coordinator again, or exit and start at the committed offset.
