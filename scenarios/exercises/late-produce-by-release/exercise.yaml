kind: predict
title: A late write on three Kafka releases
chapter: hanging-transactions
minutes: 8
task: |
  P's second batch is delayed in the network. P gives up and aborts, and then the batch arrives.

  * On Kafka 3.5, the leader checks the batch's epoch and sequence number.
  * On 3.9, it also asks the coordinator whether the partition is in an ongoing transaction.
  * On 4.4, the end of every transaction also raises the epoch.

  NONE means that the batch is appended. The transaction timeout is 60 seconds.
hints:
  - The first batch is at offset 0, and the abort marker at offset 1.
  - The coordinator can only time out a transaction that it knows about.
questions:
  - id: on_3_5
    ask: What does the late batch get on 3.5?
    step: 5
    variant: "3.5"
    choices: [NONE, TRANSACTION_ABORTABLE, INVALID_PRODUCER_EPOCH]
  - id: on_3_9
    ask: What does it get on 3.9?
    step: 5
    variant: "3.9"
    choices: [NONE, TRANSACTION_ABORTABLE, INVALID_PRODUCER_EPOCH]
  - id: on_4_4
    ask: What does it get on 4.4?
    step: 5
    variant: "4.4"
    choices: [NONE, TRANSACTION_ABORTABLE, INVALID_PRODUCER_EPOCH]
  - id: last_stable_offset
    ask: On 3.5, what is the last stable offset five minutes later?
    step: 8
    variant: "3.5"
    value: last_stable_offset
