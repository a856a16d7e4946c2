schedule:
  - A.init_producer_id
  - A.produce
  - B.init_producer_id
  - B.produce
  - B.end_txn
  - R.recover
