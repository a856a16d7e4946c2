kind: break
title: Hang a transaction
chapter: hanging-transactions
minutes: 6
task: |
  P is a correct application on Kafka 3.5. It writes one record and commits. If the write gets no response, it
  aborts instead.

  You may delay one request and lose one response. Leave the partition with a transaction that is still open
  after every timeout has expired.
hints:
  - A marker ends the records that come before it in the log.
