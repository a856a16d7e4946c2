title: Keep the offset and the snapshot together
settings: {offsets.topic.num.partitions: 1, transaction.state.log.num.partitions: 1}
topics:
  in: {}
  state: {cleanup.policy: compact}
always: [committed_offsets_never_lead_snapshots, all_or_nothing]
explore: {lost_replies: 1}
steps:
  - P.init_producer_id: sum-0
  - note: P has summed the inputs below offset 100.

  - P.produce: {to: state-0, key: sum, value: sum@100}
  - P.offset_commit: {group: g, offsets: {in-0: 0}}
  - P.end_txn: commit
