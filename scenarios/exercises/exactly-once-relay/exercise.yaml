kind: repair
title: Relay each input exactly once
chapter: single-writer
minutes: 12
task: |
  A relay reads from its committed offset, copies the records to `out`, and commits the new offset in the same
  transaction. A supervisor has started it twice by mistake, as A and B. The processes assign the partition to
  themselves and join no group, so no generation protects them.

  Make sure that no input is duplicated or skipped, in any order of their steps, and that no aborted input is copied.
hints:
  - A transaction is atomic, but it does not lock what was read. What keeps two of them from copying the same input?
  - Once one process has fenced the other, is the offset that it read earlier still right?
edit:
  actors: [A, B]
  section: 2
  same_code: true
  steps: {init_producer_id: [transactional_id]}
  arguments: {consume: [require_stable, isolation]}
trials:
  - goal: A must relay both inputs when it runs alone.
    actors: [A]
    then:
      - R.read: out-0
        expect: {records: [x=1, y=2]}
  - goal: B must relay both inputs when it runs alone.
    actors: [B]
    then:
      - R.read: out-0
        expect: {records: [x=1, y=2]}
  - goal: A must not relay aborted input.
    before_each:
      - Shop.init_producer_id: shop
      - Shop.produce: {to: in-0, records: [z=3]}
      - Shop.end_txn: abort
    actors: [A]
    then:
      - R.read: out-0
        expect: {records: [x=1, y=2]}
  - goal: B must not relay aborted input.
    before_each:
      - Shop.init_producer_id: shop
      - Shop.produce: {to: in-0, records: [z=3]}
      - Shop.end_txn: abort
    actors: [B]
    then:
      - R.read: out-0
        expect: {records: [x=1, y=2]}
