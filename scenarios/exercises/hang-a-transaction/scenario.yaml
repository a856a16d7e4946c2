title: Hang a transaction
as_version: "3.5"
settings: {offsets.topic.num.partitions: 1, transaction.state.log.num.partitions: 1}
topics:
  out: {}
finally: [everything_is_decided]
explore: {held: 1, lost_replies: 1}
steps:
  - P.init_producer_id: t
  - P.produce: {to: out-0, key: k, value: v}
  - P.end_txn: commit
