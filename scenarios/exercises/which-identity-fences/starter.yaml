answers:
  group_id:
  instance_id:
  heartbeat:
  transactional_id:
  epoch:
