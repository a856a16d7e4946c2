kind: repair
title: Survive the loss of the leader
chapter: replication
minutes: 4
task: |
  Broker 1 leads the partition. The follower's next fetch fails, so it falls behind for a moment. P writes two
  payments and needs a receipt with the offset of each. Right after that, the leader crashes and the follower
  takes over.

  Change P's requests so that R finds every payment that has a receipt.
hints:
  - "`acks` can be 0, 1 or `all`. Who has the record when each of them returns?"
edit:
  actors: [P]
  section: 2
  arguments: {produce: [acks, timeout]}
trials:
  - goal: P must get the offset of each payment.
    actors: [P]
  - goal: The first payment must survive if the follower falls behind and the leader crashes right after its receipt.
    # A new topic ends the fetch that waits at the leader, and the starter makes the next one fail.
    before_each:
      - Admin.create_topics: {name: other, partitions: 2, replication_factor: 2}
    actors: [P]
    stop_after: 1
    then:
      - crash: 1
      - clock.advance: 10s
      - R.read: {from: payments-0, isolation: read_uncommitted}
        expect: {records: [food=20]}
  - goal: Both payments must survive if that crash comes right after the second receipt.
    before_each:
      - close: {api: Fetch, from_broker: 2}
      - clock.advance: 600ms
    actors: [P]
    then:
      - crash: 1
      - clock.advance: 10s
      - R.read: {from: payments-0, isolation: read_uncommitted}
        expect: {records: [food=20, rent=500]}
