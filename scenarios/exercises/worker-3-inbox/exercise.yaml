kind: repair
title: A worker that stores each order once
chapter: single-writer
minutes: 15
task: |
  This worker inserts each order into the table `orders` of a database, which no Kafka transaction reaches. The producer has sent one
  order twice, so the worker keeps the ids of known orders in the table `inbox`, and looks there first.

  An instance can crash, or stall until its group evicts it, and a write can be refused or time out. Rewrite the callbacks so that each order gets exactly one row.
  Choose **Check** first, and step through the schedule that refutes the starter.

  One `insert` is one database transaction, and can name several tables. [Its arguments](../../VERBS.md#actorinsert) can add a unique constraint.
hints:
  - What happens if the process dies between the two inserts? Try both orders.
  - A zombie and the new owner can both find that an order is new. Only the database can stop the second insert.
optional_results: [inbox]
