title: A broker counts the partitions of the coordinators' topics when it starts
settings: {offsets.topic.num.partitions: 1, transaction.state.log.num.partitions: 1}
topics:
  a: {}
steps:
  # Of two partitions, g and u belong to the new one, and h to the old one.
  - A.offset_commit: {group: g, offsets: {a-0: 5}}
  - A.offset_commit: {group: h, offsets: {a-0: 5}}
  - P.init_producer_id: u
  - O.create_partitions: {topic: __consumer_offsets, partitions: 2}
  - O.create_partitions: {topic: __transaction_state, partitions: 2}
  - clock.advance: 1s
  - {B.offset_fetch: {group: g, partitions: a-0}, expect: {offsets: {a-0: 5}}}
  - {Q.init_producer_id: u, expect: {producer_epoch: 1}}
  - stop: 1
  - restart: 1
  - O.alter_configs: {set: {message.max.bytes: 100000}}
  - {C.offset_fetch: {group: g, partitions: a-0}, expect: {offsets: {a-0: -1}}}
  - {C.offset_fetch: {group: h, partitions: a-0}, expect: {offsets: {a-0: 5}}}
  - {R.init_producer_id: u, expect: {producer_epoch: 0}}
