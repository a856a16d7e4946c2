answers:
  group_id: INVALID_PRODUCER_EPOCH
  instance_id: INVALID_PRODUCER_EPOCH
  heartbeat: FENCED_INSTANCE_ID
  transactional_id: INVALID_PRODUCER_EPOCH
  epoch: 1
