"""kafka-python: what its own integration tests leave out: fencing, groups in transactions, the tools for transactions."""

import sys
import time

from cases import case, eventually, fails, fresh, main, same
from kafka import KafkaAdminClient, KafkaConsumer, KafkaProducer, TopicPartition
from kafka.structs import OffsetAndMetadata

BOOT = sys.argv[1]


def topic(partitions=1):
    t = fresh("kp")
    with KafkaAdminClient(bootstrap_servers=BOOT) as a:
        a.create_topics(
            {t: {"num_partitions": partitions, "replication_factor": 1}}, wait_for_metadata=True
        )
    return t


def txn(i, **more):
    p = KafkaProducer(bootstrap_servers=BOOT, transactional_id=i, **more)
    p.init_transactions()
    return p


def send(p, t, vs):
    for f in [p.send(t, v.encode(), partition=0) for v in vs]:
        f.get(15)


def values(t, n=None, isolation="read_committed", quiet=1.5):
    c = KafkaConsumer(
        bootstrap_servers=BOOT,
        isolation_level=isolation,
        auto_offset_reset="earliest",
        group_id=None,
    )
    c.assign([TopicPartition(t, 0)])
    c.seek_to_beginning()
    got, last, end = [], time.monotonic(), time.monotonic() + 15
    while time.monotonic() < end and (len(got) < n if n else time.monotonic() - last < quiet):
        for ms in c.poll(timeout_ms=200).values():
            got += [m.value.decode() for m in ms]
            last = time.monotonic()
    c.close()
    return got


def committed(g, t):
    with KafkaAdminClient(bootstrap_servers=BOOT) as a:
        o = a.list_group_offsets(g)
        o = o.get(g, o) if isinstance(o, dict) else o
        v = o.get(TopicPartition(t, 0))
        return v.offset if v else None


def joined(c, n):
    eventually(30, f"{n} partitions", lambda: (c.poll(timeout_ms=100), len(c.assignment()) == n)[1])


def member(g, t):
    return KafkaConsumer(
        t,
        bootstrap_servers=BOOT,
        group_id=g,
        enable_auto_commit=False,
        auto_offset_reset="earliest",
        isolation_level="read_committed",
        session_timeout_ms=10000,
        heartbeat_interval_ms=300,
    )


def numbers(prefix, n):
    return [f"{prefix}{i}" for i in range(n)]


@case(quick=True)
def commit_and_abort():
    t, p = topic(), txn(fresh("x"))
    p.begin_transaction()
    send(p, t, numbers("a", 5))
    p.abort_transaction()
    p.begin_transaction()
    send(p, t, numbers("b", 3))
    p.commit_transaction()
    same(values(t, 3), numbers("b", 3), "read_committed")
    same(values(t, 8, "read_uncommitted"), numbers("a", 5) + numbers("b", 3), "read_uncommitted")
    p.close()


@case(quick=True)
def takeover_fences():
    t, i = topic(), fresh("x")
    a = txn(i)
    a.begin_transaction()
    send(a, t, ["zombie"])
    b = txn(i)
    fails("the fenced commit", a.commit_transaction, "ProducerFenced|InvalidProducerEpoch")
    b.begin_transaction()
    send(b, t, ["v"])
    b.commit_transaction()
    same(values(t, 1), ["v"], "read_committed")
    b.close()


@case(limit=60)
def offsets_with_live_and_stale_generation():
    t, g, p = topic(2), fresh("g"), txn(fresh("x"))
    a = member(g, t)
    joined(a, 2)
    old = a.group_metadata()
    p.begin_transaction()
    send(p, t, ["v"])
    p.send_offsets_to_transaction({TopicPartition(t, 0): OffsetAndMetadata(5, "", -1)}, old)
    p.commit_transaction()
    eventually(10, "offset 5", lambda: committed(g, t) == 5)
    b = member(g, t)
    eventually(
        30,
        "one partition each",
        lambda: (
            a.poll(timeout_ms=50),
            b.poll(timeout_ms=50),
            len(a.assignment()) == 1 == len(b.assignment()),
        )[2],
    )
    p.begin_transaction()
    send(p, t, ["v"])
    fails(
        "the old generation",
        lambda: p.send_offsets_to_transaction(
            {TopicPartition(t, 0): OffsetAndMetadata(7, "", -1)}, old
        ),
        "CommitFailed|IllegalGeneration",
    )
    p.abort_transaction()
    same(committed(g, t), 5, "committed offset")
    for x in (a, b, p):
        x.close()


@case()
def transaction_tools():
    t, i = topic(), fresh("x")
    p = txn(i)
    p.begin_transaction()
    send(p, t, ["v"])
    with KafkaAdminClient(bootstrap_servers=BOOT) as a:
        assert i in str(a.list_transactions()), "listed"
        assert "ongoing" in str(a.describe_transactions([i])).lower(), (
            f"described: {a.describe_transactions([i])}"
        )
        assert a.describe_producers([TopicPartition(t, 0)]), "producers"
    p.commit_transaction()
    p.close()


main("kpy")
