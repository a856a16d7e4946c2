title: A leader that lost its tail
predict_title: Two brokers fail, one after the other
question: A producer writes with acks=all while two brokers fail, one after the other. Can an acknowledged record be lost?
look:
  - "one: the leader is the only in-sync replica when it acknowledges the second record. It loses that record in a power failure, and leads again."
  - "two: the leader rejects the second record, so its producer knows that it was not written."
  - At step 8 the partition has no leader, but the first record is still on both disks.
brokers: 2
topics:
  a: {replication_factor: 2}
variants:
  - {name: one, settings: {min.insync.replicas: 1}}
  - {name: two, settings: {min.insync.replicas: 2}}
steps:
  - P.produce: {to: a-0, key: k, value: first}
  - sync: 1
  - sync: 2
    premise: Both brokers have flushed the first record to disk.
  - crash: 2
    premise: Broker 2 crashes.
  - clock.advance: 10s
    premise: Broker 2's session expires, which leaves broker 1 as the only in-sync replica.
  - P.produce: {to: a-0, key: k, value: second}
    retry: false
    expect: {one: {offset: 1}, two: NOT_ENOUGH_REPLICAS}
    predict:
      question: P writes with acks=all. What does the leader do?
      choices: [It acknowledges the record, It rejects the record, It waits for broker 2]
      answer:
        one: It acknowledges the record
        two: It rejects the record
  - crash: {broker: 1, unsynced: lost}
    premise: Broker 1 loses power, and with it everything that it has not flushed.
    harm:
      one: The only copy of an acknowledged record is gone.
    predict:
      question: Which records will a reader receive when both brokers are back?
      choices: [No records, Only first, first and second]
      answer: Only first
  - clock.advance: 10s
    note: The partition has no leader and cannot be read, but both disks still hold the first record.
  - restart: 1
  - restart: 2
  - clock.advance: 5s
  - R.read: {from: a-0, isolation: read_uncommitted}
    expect: {records: [k=first]}
    harm:
      one: The second record was acknowledged with acks=all, and it is lost.
