title: Every broker and network fault has the same effect in the simulation and on a real cluster
brokers: 2
topics:
  both: {replication_factor: 2, min.insync.replicas: 2}
  single: {}
  flushed: {flush.messages: 1}
  cut: {}
steps:
  - partition: {between: broker-2, and: controller}
  - clock.advance: 10s
  - {N.produce: {to: both-0, key: k, value: v}, expect: NOT_ENOUGH_REPLICAS}
  - heal: {between: broker-2, and: controller}
  - clock.advance: 2s
  - {N.produce: {to: both-0, key: k, value: v}, expect: {offset: 0}}
  - partition: {between: broker-1, and: broker-2}
  - N.produce: {to: both-0, key: k, value: v, acks: 1}
  - {R.watermarks: both-0, expect: {high_watermark: 1}}
  - heal: {}
  - clock.advance: 2s
  - {R.watermarks: both-0, expect: {high_watermark: 2}}
  - pause: 2
  - clock.advance: 10s
  - {N.produce: {to: both-0, key: k, value: v}, expect: NOT_ENOUGH_REPLICAS}
  - resume: 2
  - slow: {between: N, and: broker-1, latency: 1s}
  - {N.produce: {to: single-0, key: k, value: synced, timeout: 1500ms}, expect: UNKNOWN_OUTCOME}
  - heal: {}
  - N.produce: {to: cut-0, key: k, value: stays}
  - N.produce: {to: cut-0, key: k, value: goes}
  - sync: 1
  - N.produce: {to: single-0, key: k, value: unsynced}
  - N.produce: {to: flushed-0, key: k, value: v}
  - crash: {broker: 1, unsynced: lost}
  - truncate: {partition: cut-0, broker: 1, to: 1}
  - restart: 1
  - clock.advance: 10s
  - {R.read: single-0, expect: {records: [k=synced]}}
  - {R.read: flushed-0, expect: {records: [k=v]}}
  - {R.read: cut-0, expect: {records: [k=stays]}}
  - elect: {partition: both-0, kind: preferred}
