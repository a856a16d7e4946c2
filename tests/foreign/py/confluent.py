"""confluent-kafka (librdkafka): transactions with the group's metadata, fencing, rebalances, admin."""

import sys
import threading
import time

from cases import case, eventually, fails, fresh, main, same
from confluent_kafka import (
    Consumer,
    ConsumerGroupTopicPartitions,
    IsolationLevel,
    KafkaException,
    Producer,
    TopicPartition,
)
from confluent_kafka.admin import (
    AdminClient,
    AlterConfigOpType,
    ConfigEntry,
    ConfigResource,
    NewPartitions,
    NewTopic,
    OffsetSpec,
)

BOOT = sys.argv[1]
admin = AdminClient({"bootstrap.servers": BOOT})


def topic(partitions=1, **config):
    t = fresh("cf")
    admin.create_topics(
        [NewTopic(t, partitions, 1, config={k.replace("_", "."): v for k, v in config.items()})]
    )[t].result(15)
    eventually(
        10,
        "topic in the metadata",
        lambda: len(admin.list_topics(t, 5).topics[t].partitions) == partitions,
    )
    return t


def producer(**more):
    return Producer(
        {
            "bootstrap.servers": BOOT,
            "linger.ms": 2,
            "message.timeout.ms": 15000,
            **{k.replace("_", "."): v for k, v in more.items()},
        }
    )


def txn(i, **more):
    p = producer(transactional_id=i, transaction_timeout_ms=15000, **more)
    p.init_transactions(15)
    return p


def send(p, t, values, part=0):
    for v in values:
        p.produce(t, value=v, key="k", partition=part)
    same(p.flush(15), 0, "records left in the queue")


def consumer(g=None, **more):
    return Consumer(
        {
            "bootstrap.servers": BOOT,
            "group.id": g or fresh("g"),
            "auto.offset.reset": "earliest",
            "enable.auto.commit": False,
            "enable.partition.eof": False,
            **{k.replace("_", "."): v for k, v in more.items()},
        }
    )


def member(g, protocol="classic", **more):
    if protocol == "consumer":
        return consumer(g, group_protocol="consumer", **more)
    return consumer(
        g,
        session_timeout_ms=10000,
        heartbeat_interval_ms=300,
        partition_assignment_strategy=more.pop("strategy", "cooperative-sticky"),
        **more,
    )


def values(t, n=None, isolation="read_committed", part=0, quiet=1.5):
    c = consumer(isolation_level=isolation)
    c.assign([TopicPartition(t, part, 0)])
    got, end, last = [], time.monotonic() + 15, time.monotonic()
    while time.monotonic() < end and (len(got) < n if n else time.monotonic() - last < quiet):
        m = c.poll(0.1)
        if m is not None:
            assert not m.error(), m.error()
            got.append(m.value().decode())
            last = time.monotonic()
    c.close()
    return got


def committed(g, t, part=0):
    r = admin.list_consumer_group_offsets(
        [ConsumerGroupTopicPartitions(g, [TopicPartition(t, part)])]
    )[g].result(15)
    return r.topic_partitions[0].offset


def joined(c, n):
    eventually(30, f"{n} partitions", lambda: (c.poll(0.1), len(c.assignment()) == n)[1])


def numbers(prefix, n):
    return [f"{prefix}{i}" for i in range(n)]


@case(quick=True)
def commit_and_abort():
    t, p = topic(), txn(fresh("x"))
    p.begin_transaction()
    send(p, t, numbers("a", 5))
    p.abort_transaction(15)
    p.begin_transaction()
    send(p, t, numbers("b", 3))
    p.commit_transaction(15)
    same(values(t, 3), numbers("b", 3), "read_committed")
    same(values(t, 8, "read_uncommitted"), numbers("a", 5) + numbers("b", 3), "read_uncommitted")


@case(quick=True)
def open_transaction_holds_readers():
    t, p = topic(), txn(fresh("x"))
    p.begin_transaction()
    send(p, t, ["v"])
    same(values(t), [], "read_committed while open")

    def end(isolation):
        return (
            admin.list_offsets(
                {TopicPartition(t, 0): OffsetSpec.latest()}, isolation_level=isolation
            )[TopicPartition(t, 0)]
            .result(10)
            .offset
        )

    same(
        (end(IsolationLevel.READ_COMMITTED), end(IsolationLevel.READ_UNCOMMITTED)),
        (0, 1),
        "ends by isolation",
    )
    p.commit_transaction(15)
    same(values(t, 1), ["v"], "after the commit")


@case(quick=True)
def offsets_in_transaction():
    t, g, p = topic(), fresh("g"), txn(fresh("x"))
    c = member(g)
    c.subscribe([t])
    joined(c, 1)
    p.begin_transaction()
    send(p, t, ["v"])
    p.send_offsets_to_transaction([TopicPartition(t, 0, 5)], c.consumer_group_metadata(), 15)
    same(committed(g, t), -1001, "before the commit")
    p.commit_transaction(15)
    eventually(10, "offset 5", lambda: committed(g, t) == 5)
    p.begin_transaction()
    p.send_offsets_to_transaction([TopicPartition(t, 0, 9)], c.consumer_group_metadata(), 15)
    p.abort_transaction(15)
    same(committed(g, t), 5, "after an abort")
    c.close()


@case(quick=True, limit=60)
def stale_generation_refused():
    t, g, p = topic(2), fresh("g"), txn(fresh("x"))
    a, b = member(g, strategy="range"), member(g, strategy="range")
    a.subscribe([t])
    joined(a, 2)
    old = a.consumer_group_metadata()
    b.subscribe([t])
    eventually(
        30,
        "one partition each",
        lambda: (a.poll(0.05), b.poll(0.05), len(a.assignment()) == 1 == len(b.assignment()))[2],
    )
    p.begin_transaction()
    send(p, t, ["v"])
    e = fails(
        "the old generation",
        lambda: p.send_offsets_to_transaction([TopicPartition(t, 0, 5)], old, 15),
        "ILLEGAL_GENERATION",
    )
    assert e.args[0].txn_requires_abort(), "the error asks for an abort"
    p.abort_transaction(15)
    p.begin_transaction()
    p.send_offsets_to_transaction([TopicPartition(t, 0, 6)], a.consumer_group_metadata(), 15)
    p.commit_transaction(15)
    eventually(10, "offset 6", lambda: committed(g, t) == 6)
    a.close()
    b.close()


@case(limit=50)
def gone_member_refused():
    t, g, p = topic(), fresh("g"), txn(fresh("x"))
    a = member(g)
    a.subscribe([t])
    joined(a, 1)
    old = a.consumer_group_metadata()
    a.close()
    p.begin_transaction()
    send(p, t, ["v"])
    fails(
        "a member that left",
        lambda: p.send_offsets_to_transaction([TopicPartition(t, 0, 5)], old, 15),
        "UNKNOWN_MEMBER_ID|ILLEGAL_GENERATION",
    )
    p.abort_transaction(15)


@case(limit=60)
def fenced_instance_refused():
    t, g, p = topic(), fresh("g"), txn(fresh("x"))
    a = member(g, strategy="range", group_instance_id="one")
    a.subscribe([t])
    joined(a, 1)
    old = a.consumer_group_metadata()
    b = member(g, strategy="range", group_instance_id="one")
    b.subscribe([t])
    joined(b, 1)
    p.begin_transaction()
    send(p, t, ["v"])
    fails(
        "the replaced instance",
        lambda: p.send_offsets_to_transaction([TopicPartition(t, 0, 5)], old, 15),
        "FENCED_INSTANCE_ID",
    )
    p.abort_transaction(15)
    b.close()


@case(quick=True)
def takeover_fences():
    t, i = topic(), fresh("x")
    a = txn(i)
    a.begin_transaction()
    send(a, t, ["zombie"])
    b = txn(i)
    e = fails(
        "the fenced commit",
        lambda: a.commit_transaction(15),
        "_FENCED|PRODUCER_FENCED|INVALID_PRODUCER_EPOCH",
    )
    assert e.args[0].fatal(), "the error is fatal"
    b.begin_transaction()
    send(b, t, ["v"])
    b.commit_transaction(15)
    same(values(t, 1), ["v"], "read_committed")


@case(limit=60)
def timeout_fences():
    t = topic()
    p = Producer(
        {
            "bootstrap.servers": BOOT,
            "transactional.id": fresh("x"),
            "transaction.timeout.ms": 2000,
            "message.timeout.ms": 2000,
        }
    )
    p.init_transactions(15)
    p.begin_transaction()
    send(p, t, ["late"])
    eventually(
        30,
        "the coordinator aborts",
        lambda: (
            admin.list_offsets(
                {TopicPartition(t, 0): OffsetSpec.latest()},
                isolation_level=IsolationLevel.READ_COMMITTED,
            )[TopicPartition(t, 0)]
            .result(10)
            .offset
            == 2
        ),
    )
    fails(
        "commit after the timeout",
        lambda: p.commit_transaction(15),
        "_FENCED|PRODUCER_FENCED|INVALID_PRODUCER_EPOCH|INVALID_TXN_STATE|INVALID_PRODUCER_ID_MAPPING",
    )
    same(values(t), [], "read_committed")


@case(quick=True)
def idempotent_producer():
    t, p = topic(), producer(enable_idempotence=True)
    for i in range(5000):
        p.produce(t, value=str(i), partition=0)
        p.poll(0)
    same(p.flush(20), 0, "left")
    same(values(t, 5000), [str(i) for i in range(5000)], "records, in order")


def codec(z):
    def body():
        t, p = topic(), producer(compression_type=z, linger_ms=50)
        send(p, t, numbers("value value value ", 500))
        same(values(t, 500), numbers("value value value ", 500), "records")

    body.__name__ = "compression_" + z
    return body


for z in ("gzip", "snappy", "lz4", "zstd"):
    case(quick=True)(codec(z))


def rebalances(protocol):
    def body():
        src, dst, g = topic(4), topic(), fresh("g")
        n, done, stops, errors = 1200, [0], [threading.Event() for _ in range(3)], []
        feed = producer()
        for k in range(n):
            feed.produce(src, value=f"v{k}", partition=k % 4)
        feed.flush(15)

        def worker(stop):
            try:
                c, p = member(g, protocol), txn(fresh("x"))
                c.subscribe([src])
                while not stop.is_set():
                    ms = [m for m in c.consume(30, 0.2) if not m.error()]
                    if not ms:
                        continue
                    p.begin_transaction()
                    try:
                        at = {}
                        for m in ms:
                            p.produce(dst, value=m.value(), partition=0)
                            at[m.partition()] = m.offset() + 1
                        p.send_offsets_to_transaction(
                            [TopicPartition(src, q, o) for q, o in at.items()],
                            c.consumer_group_metadata(),
                            15,
                        )
                        p.commit_transaction(15)
                        done[0] += len(ms)
                    except KafkaException as e:
                        if not e.args[0].txn_requires_abort():
                            raise
                        p.abort_transaction(15)
                        for tp in c.committed(c.assignment(), 10):
                            c.seek(TopicPartition(tp.topic, tp.partition, max(tp.offset, 0)))
                    time.sleep(0.02)
                c.close()
            except Exception as e:  # noqa: BLE001 (any error fails the case)
                errors.append(e)

        def go(i):
            threading.Thread(target=worker, args=(stops[i],), daemon=True).start()

        def reach(k):
            eventually(30, f"{k} copied, {done[0]} so far", lambda: done[0] >= k or errors)
            assert not errors, errors

        go(0)
        reach(n // 4)
        go(1)
        reach(n // 2)
        stops[0].set()
        go(2)
        reach(n)
        for s in stops:
            s.set()
        got = values(dst)
        same((len(got), len(set(got))), (n, n), "records in the output, distinct ones")

    body.__name__ = "exactly_once_through_rebalances_" + protocol
    return body


for z in ("classic", "consumer"):
    case(limit=90)(rebalances(z))


@case()
def admin_client():
    t, g = topic(2, retention_ms="123456"), fresh("g")
    r = ConfigResource(ConfigResource.Type.TOPIC, t)

    def config(name):
        return admin.describe_configs([r])[r].result(10)[name].value

    same(config("retention.ms"), "123456", "retention.ms")
    admin.incremental_alter_configs(
        [
            ConfigResource(
                ConfigResource.Type.TOPIC,
                t,
                incremental_configs=[
                    ConfigEntry(
                        "retention.ms", "654321", incremental_operation=AlterConfigOpType.SET
                    )
                ],
            )
        ]
    )
    eventually(10, "altered", lambda: config("retention.ms") == "654321")
    admin.create_partitions([NewPartitions(t, 3)])[t].result(10)
    send(producer(), t, numbers("v", 5))
    same(
        admin.delete_records([TopicPartition(t, 0, 3)])[TopicPartition(t, 0)]
        .result(10)
        .low_watermark,
        3,
        "low watermark",
    )
    admin.alter_consumer_group_offsets(
        [ConsumerGroupTopicPartitions(g, [TopicPartition(t, 0, 4)])]
    )[g].result(10)
    same(committed(g, t), 4, "altered offset")
    same(admin.describe_consumer_groups([g])[g].result(10).state.name, "EMPTY", "group state")
    admin.delete_consumer_groups([g])[g].result(10)
    same(
        len(
            admin.describe_topics(__import__("confluent_kafka").TopicCollection([t]))[t]
            .result(10)
            .partitions
        ),
        3,
        "partitions",
    )
    admin.delete_topics([t])[t].result(10)
    assert admin.describe_cluster().result(10).nodes


main("confluent")
