schedule:
  - Old.init_producer_id hold
