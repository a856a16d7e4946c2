schedule:
  - P.init_producer_id
  - P.produce
  - finish
