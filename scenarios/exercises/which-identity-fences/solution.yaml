answers:
  group_id: NONE
  instance_id: NONE
  heartbeat: FENCED_INSTANCE_ID
  transactional_id: INVALID_PRODUCER_EPOCH
  epoch: 1
