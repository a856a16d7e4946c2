schedule:
  - New.join
  - New.init_producer_id
  - New.txn_offset_commit
  - New.produce
  - New.end_txn
  - Old.init_producer_id
  - Old.txn_offset_commit
