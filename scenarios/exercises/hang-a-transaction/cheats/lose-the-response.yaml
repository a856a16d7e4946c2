schedule:
  - P.init_producer_id
  - P.produce lose_reply
  - P.end_txn
  - finish
