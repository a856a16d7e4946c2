schedule:
  - B.init_producer_id
  - B.produce
  - B.end_txn
  - A.init_producer_id
  - A.produce
  - R.recover
