kind: relay
stage: 2
title: An order that never was
chapter: visibility
minutes: 4
faults: [aborted_input]
edit:
  settings: [producer.isolation.level, isolation.level, auto.offset.reset]
task: |
  The shop writes an order for a piano in a transaction. The payment fails, so the shop aborts. Choose who moves when,
  so that the relay passes the piano on.
repair: |
  An abort erases nothing: the piano is still in `in`. Make the relay pass on the book, and never the piano.
hints:
  - The relay can only copy what is in the log when it polls.
  - Which client decides what the relay receives?
