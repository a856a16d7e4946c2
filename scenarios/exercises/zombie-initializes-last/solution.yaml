schedule:
  - New.join
  - New.init_producer_id
  - New.produce
  - New.end_txn
  - Old.init_producer_id
  - Old.produce
  - Old.end_txn
