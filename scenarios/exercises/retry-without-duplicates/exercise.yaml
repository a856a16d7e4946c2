kind: repair
title: Retry without duplicates
chapter: idempotent-retry
minutes: 5
task: |
  The `duplicate` step delivers P's first Produce request twice, as a retry after a timeout does. The rent is
  paid twice.

  Change P so that the reader finds each payment exactly once.
hints:
  - What would let the leader recognize a batch that it has already appended?
  - "`P.init_producer_id: null` gets a producer id without starting to use transactions."
edit:
  actors: [P]
  section: 2
  steps: {init_producer_id: [transactional_id], end_txn: [result]}
trials:
  - goal: Both payments must arrive.
    actors: [P]
    then:
      - R.read: payments-0
        expect: {records: [rent=500, food=20]}
