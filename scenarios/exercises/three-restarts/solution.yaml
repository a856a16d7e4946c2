answers:
  complete_records: [k=v]
  prepare_state: CompleteCommit
  prepare_records: [k=v]
  torn_state: Ongoing
  torn_records: []
