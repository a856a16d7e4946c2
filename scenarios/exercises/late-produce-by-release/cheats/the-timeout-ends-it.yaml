answers:
  on_3_5: NONE
  on_3_9: TRANSACTION_ABORTABLE
  on_4_4: INVALID_PRODUCER_EPOCH
  last_stable_offset: 5
