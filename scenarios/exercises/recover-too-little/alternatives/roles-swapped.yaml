schedule:
  - B.init_producer_id
  - B.produce
  - A.init_producer_id
  - A.produce
  - A.end_txn
  - R.recover
