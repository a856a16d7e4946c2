kind: predict
title: Which identity fences two processes of one name?
chapter: epochs
minutes: 8
task: |
  A service named `billing` stalls, and a second process is started in its place. Then the old process wakes
  up and writes. The two processes share their name in one of three ways:

  * `group_id`: they join the same consumer group, which gives the partition to the new process.
  * `instance_id`: they also have the same `group.instance.id`, so the new member replaces the old one.
  * `transactional_id`: they are in the same group and have the same `transactional.id`.

  In the first two, each process has a transactional id of its own. NONE means that a request succeeds.
hints:
  - Which of these identities does a Produce request carry?
questions:
  - id: group_id
    ask: With the same group id, what does the old process's write in step 8 get?
    step: 8
    variant: group_id
    choices: [NONE, INVALID_PRODUCER_EPOCH]
  - id: instance_id
    ask: With the same instance id, what does that write get?
    step: 8
    variant: instance_id
    choices: [NONE, INVALID_PRODUCER_EPOCH]
  - id: heartbeat
    ask: With the same instance id, what does its heartbeat in step 9 get?
    step: 9
    variant: instance_id
    choices: [NONE, UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID]
  - id: transactional_id
    ask: With the same transactional id, what does the write get?
    step: 8
    variant: transactional_id
    choices: [NONE, INVALID_PRODUCER_EPOCH]
  - id: epoch
    ask: The old process has producer epoch 0. Which epoch does the new one get in step 7?
    step: 7
    variant: transactional_id
    value: producer_epoch
