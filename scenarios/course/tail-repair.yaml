title: A replica restarts without the end of its log
question: The leader loses power before an acknowledged record reaches its disk. What does its log hold after the restart?
look:
  - Broker 2 was in sync, so it becomes the leader and still has both records.
  - Broker 1 restarts as a follower, fetches the missing record and rejoins the in-sync replicas.
brokers: 2
topics:
  a: {replication_factor: 2}
steps:
  - P.produce: {to: a-0, key: k, value: first}
  - sync: 1
  - P.produce: {to: a-0, key: k, value: second}
    premise: Both replicas have this record, but only in memory.
  - crash: {broker: 1, unsynced: lost}
  - clock.advance: 10s
    premise: The controller notices the failure and elects broker 2.
  - restart: 1
  - clock.advance: 5s
  - elect: {partition: a-0, broker: 1}
    premise: Broker 1 leads again, so the next read comes from its log.
  - R.read: a-0
    expect: {records: [k=first, k=second]}
    predict:
      question: Which records does broker 1 return?
      choices: [No records, Only the first, Both]
      answer: Both
