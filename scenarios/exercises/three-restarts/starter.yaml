answers:
  complete_records:
  prepare_state:
  prepare_records:
  torn_state:
  torn_records:
