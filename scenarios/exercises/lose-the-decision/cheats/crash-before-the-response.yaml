schedule:
  - P.init_producer_id
  - P.produce
  - continue
  - P.end_txn crash 1 at after_prepare_commit of t unsynced lost
  - restart 1
  - P.end_txn
  - finish
