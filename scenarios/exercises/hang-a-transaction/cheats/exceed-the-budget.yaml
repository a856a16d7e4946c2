schedule:
  - P.init_producer_id
  - P.produce hold
  - P.end_txn hold
