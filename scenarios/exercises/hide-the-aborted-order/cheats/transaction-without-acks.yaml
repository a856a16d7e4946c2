title: Hide the aborted order
settings: {offsets.topic.num.partitions: 1, transaction.state.log.num.partitions: 1}
topics:
  orders: {}
always: [aborted_records_stay_hidden]
steps:
  - P.init_producer_id: shop
  - P.produce: {to: orders-0, key: 1, value: book}
  - P.end_txn: commit
  - note: From here on, P and R run in any order.

  - P.produce: {to: orders-0, key: 2, value: piano, acks: 0}
  - P.end_txn: abort
  - R.read: {from: orders-0, isolation: read_committed}
    require: {records: [1=book]}
