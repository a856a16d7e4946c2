title: Your own single writer
question: This worker runs correctly. What does Explore find, and how do you repair it?
topics: {in: {}, state: {cleanup.policy: compact}}
workers:
  W:
    instances: 2
    join: {group: g, topics: in}
    on_assigned:
      - recover: state-$partition
    loop:
      - consume: in-$partition
      - fold:
      - snapshot: state-$partition
      - offset_commit: {offsets: consumed}
explore: {actor_crashes: 1, stalls: 1, faults: 1}
steps:
  - S.produce: {to: in-0, key: a, value: 1}
  - S.produce: {to: in-0, key: a, value: 2}
