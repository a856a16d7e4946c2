kind: predict
title: A retry after a lost response
chapter: idempotent-retry
minutes: 5
task: |
  P writes a payment, and the response is lost. P cannot tell whether the broker has the record, so it sends
  the same batch again. P is idempotent: it has a producer id, and each batch carries a sequence number.

  Later P crashes. Its next process does not know that the payment went through, and sends it once more.
hints:
  - The leader remembers the last sequence numbers of each producer id.
  - Which producer id does a process without a transactional id get after a restart?
questions:
  - id: retry
    ask: Which offset does the broker return for the retry in step 3?
    step: 3
    value: offset
  - id: gap
    ask: Step 4 skips sequence number 1. Which error code does it get? NONE means success.
    step: 4
    choices: [NONE, OUT_OF_ORDER_SEQUENCE_NUMBER]
  - id: log
    ask: Which records does step 8 read? Write them as `key=value`, separated by commas.
    step: 8
    value: records
