title: Which identity fences two processes of one name?
settings: {offsets.topic.num.partitions: 1, transaction.state.log.num.partitions: 1}
topics:
  in: {}
  out: {}
variants:
  - {name: group_id}
  - {name: instance_id}
  - {name: transactional_id}
steps:
  - Old.join: {group: billing, topics: in}
    only: [group_id, transactional_id]
  - Old.join: {group: billing, topics: in, group_instance_id: billing}
    only: instance_id
  - Old.init_producer_id: billing
  - New.join: {group: billing, topics: in}
    only: [group_id, transactional_id]
  - New.join: {group: billing, topics: in, group_instance_id: billing}
    only: instance_id
  - New.init_producer_id: billing-new
    only: [group_id, instance_id]
  - New.init_producer_id: billing
    only: transactional_id
  - Old.produce: {to: out-0, key: invoice, value: stale}
    expect: [NONE, INVALID_PRODUCER_EPOCH]
  - Old.heartbeat:
    expect: [NONE, UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID]
