schedule:
  - P.init_producer_id
  - P.produce hold
  - P.end_txn
  - release late-1
  - finish
