kind: relay
stage: 1
title: One order, two copies
chapter: idempotent-retry
minutes: 4
faults: [lose_response, lose_request]
edit:
  settings: [acks, retries, enable.idempotence]
  lines: [send, send_or_skip]
task: |
  This **relay** copies orders from the log `in` to the log `out`. Run it line by line, and lose one message so that
  an order is copied twice.
repair: |
  The client sent the order again, and Kafka could not tell the retry from a new order. Change the relay, so that
  each order arrives once whichever message is lost. Then choose **Check my repair**.
hints:
  - Run the first line. Then choose **Lose the response**, and let the client retry.
  - The client cannot tell a lost response from a lost request, so it has to retry. With idempotence, it numbers what it sends.
