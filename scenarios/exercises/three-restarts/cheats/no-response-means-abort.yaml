answers:
  complete_records: [k=v]
  prepare_state: CompleteAbort
  prepare_records: []
  torn_state: Ongoing
  torn_records: []
