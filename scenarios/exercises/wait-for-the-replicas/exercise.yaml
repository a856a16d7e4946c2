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
  - "`acks` can be 0, 1 or -1. Who has the record when each of them returns?"
edit:
  actors: [P]
  section: 2
  arguments: {produce: [acks, timeout]}
trials:
  - goal: P must get the offset of each payment.
    actors: [P]
