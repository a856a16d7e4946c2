schedule:
  - P.init_producer_id
  - P.produce
  - continue
  - P.end_txn crash 1 at before_markers of t unsynced lost
  - restart 1
  - finish
