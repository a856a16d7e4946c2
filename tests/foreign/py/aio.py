"""aiokafka: transactions without generations, read_committed, takeover, groups."""

import asyncio
import contextlib
import sys

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer, TopicPartition
from aiokafka.admin import AIOKafkaAdminClient, NewTopic
from cases import afails, case, fresh, main, same

BOOT = sys.argv[1]


async def topic(partitions=1):
    t = fresh("aio")
    a = AIOKafkaAdminClient(bootstrap_servers=BOOT)
    await a.start()
    try:
        await a.create_topics([NewTopic(t, partitions, 1)])
    finally:
        await a.close()
    return t


async def producer(**more):
    p = AIOKafkaProducer(bootstrap_servers=BOOT, **more)
    await p.start()
    return p


async def txn(i, **more):
    return await producer(transactional_id=i, **more)


async def consumer(*topics, **more):
    c = AIOKafkaConsumer(
        *topics,
        bootstrap_servers=BOOT,
        **{
            "auto_offset_reset": "earliest",
            "enable_auto_commit": False,
            "fetch_max_wait_ms": 200,
            **more,
        },
    )
    await c.start()
    return c


async def values(t, n=None, isolation="read_committed", quiet=1.5):
    c = await consumer(isolation_level=isolation)
    try:
        c.assign([TopicPartition(t, 0)])
        await c.seek_to_beginning()
        got = []
        while n is None or len(got) < n:
            r = await c.getmany(timeout_ms=int(quiet * 1000) if n is None else 10000)
            if not r:
                break
            got += [m.value.decode() for ms in r.values() for m in ms]
        return got
    finally:
        await c.stop()


async def committed(g, t):
    c = await consumer(group_id=g)
    try:
        c.assign([TopicPartition(t, 0)])
        return await c.committed(TopicPartition(t, 0))
    finally:
        await c.stop()


async def becomes(want, make, what):
    for _ in range(100):
        got = await make()
        if got == want:
            return
        await asyncio.sleep(0.1)
    same(got, want, what)


def numbers(prefix, n):
    return [f"{prefix}{i}" for i in range(n)]


async def send(p, t, vs):
    for v in vs:
        await p.send_and_wait(t, v.encode(), partition=0)


@case(quick=True)
async def commit_and_abort():
    t, p = await topic(), await txn(fresh("x"))
    await p.begin_transaction()
    await send(p, t, numbers("a", 5))
    await p.abort_transaction()
    async with p.transaction():
        await send(p, t, numbers("b", 3))
    same(await values(t, 3), numbers("b", 3), "read_committed")
    same(
        await values(t, 8, "read_uncommitted"),
        numbers("a", 5) + numbers("b", 3),
        "read_uncommitted",
    )
    await p.stop()


@case()
async def open_transaction_holds_readers():
    t, p = await topic(), await txn(fresh("x"))
    await p.begin_transaction()
    await send(p, t, ["v"])
    same(await values(t), [], "read_committed while open")
    await p.commit_transaction()
    same(await values(t, 1), ["v"], "after the commit")
    await p.stop()


@case(quick=True)
async def offsets_in_transaction():
    t, g, p = await topic(), fresh("g"), await txn(fresh("x"))
    await p.begin_transaction()
    await send(p, t, ["v"])
    await p.send_offsets_to_transaction({TopicPartition(t, 0): 5}, g)
    await p.commit_transaction()
    await becomes(5, lambda: committed(g, t), "committed offset")
    await p.begin_transaction()
    await p.send_offsets_to_transaction({TopicPartition(t, 0): 9}, g)
    await p.abort_transaction()
    same(await committed(g, t), 5, "after an abort")
    await p.stop()


@case(quick=True)
async def takeover_fences():
    t, i = await topic(), fresh("x")
    a = await txn(i)
    await a.begin_transaction()
    await send(a, t, ["zombie"])
    b = await txn(i)
    await afails("the fenced commit", a.commit_transaction(), "ProducerFenced|InvalidProducerEpoch")
    async with b.transaction():
        await send(b, t, ["v"])
    same(await values(t, 1), ["v"], "read_committed")
    for p in (a, b):
        with contextlib.suppress(Exception):
            await p.stop()


@case()
async def restart_aborts_the_predecessor():
    t, i = await topic(), fresh("x")
    a = await txn(i)
    await a.begin_transaction()
    await send(a, t, ["lost"])
    b = await txn(i)
    await b.begin_transaction()
    await send(b, t, ["v"])
    await b.commit_transaction()
    same(await values(t, 1), ["v"], "read_committed")
    same(await values(t, 2, "read_uncommitted"), ["lost", "v"], "read_uncommitted")
    await b.stop()


@case()
async def many_partitions_many_transactions():
    t, p = await topic(5), await txn(fresh("x"))
    for n in range(15):
        async with p.transaction():
            for part in range(5):
                await p.send(t, f"v{n}".encode(), partition=part)
    same(await values(t, 15), numbers("v", 15), "partition 0")
    await p.stop()


@case(quick=True)
async def idempotent_producer():
    t, p = await topic(), await producer(enable_idempotence=True)
    fs = [await p.send(t, str(i).encode(), partition=0) for i in range(2000)]
    await asyncio.gather(*fs)
    same(await values(t, 2000), [str(i) for i in range(2000)], "records, in order")
    await p.stop()


def codec(z):
    async def body():
        t, p = await topic(), await producer(compression_type=z, linger_ms=20)
        fs = [await p.send(t, f"value value {i}".encode(), partition=0) for i in range(300)]
        await asyncio.gather(*fs)
        same(await values(t, 300), numbers("value value ", 300), "records")
        await p.stop()

    body.__name__ = "compression_" + z
    return body


for z in ("gzip", "snappy", "lz4", "zstd"):
    case()(codec(z))


@case(limit=60)
async def two_members_rebalance():
    t, g = await topic(4), fresh("g")
    more = {
        "group_id": g,
        "session_timeout_ms": 10000,
        "heartbeat_interval_ms": 300,
        "metadata_max_age_ms": 2000,
    }
    a = await consumer(t, **more)

    async def poll(*cs):
        await asyncio.gather(*(c.getmany(timeout_ms=100) for c in cs))
        return [len(c.assignment()) for c in cs]

    await becomes([4], lambda: poll(a), "partitions of the first")
    b = await consumer(t, **more)
    await becomes([2, 2], lambda: poll(a, b), "partitions of both")
    await b.stop()
    await becomes([4], lambda: poll(a), "partitions of the first again")
    await a.stop()


@case(limit=60)
async def consume_transform_produce():
    src, dst, g = await topic(2), await topic(), fresh("g")
    feed = await producer()
    for i in range(100):
        await feed.send(src, f"v{i}".encode(), partition=i % 2)
    await feed.flush()
    p, c = await txn(fresh("x")), await consumer(src, group_id=g, isolation_level="read_committed")
    done = 0
    while done < 100:
        batch = await c.getmany(timeout_ms=5000, max_records=30)
        assert batch, f"nothing more after {done}"
        async with p.transaction():
            for ms in batch.values():
                for m in ms:
                    await p.send(dst, m.value, partition=0)
                done += len(ms)
            await p.send_offsets_to_transaction(
                {tp: ms[-1].offset + 1 for tp, ms in batch.items()}, g
            )
    same(sorted(await values(dst, 100)), sorted(numbers("v", 100)), "output")
    await becomes(50, lambda: committed(g, src), "committed offset")
    for x in (p, c, feed):
        await x.stop()


@case()
async def admin_client():
    t = await topic(2)
    a = AIOKafkaAdminClient(bootstrap_servers=BOOT)
    await a.start()
    assert t in await a.list_topics(), "listed"
    assert (await a.describe_cluster())["brokers"], "brokers"
    await a.list_consumer_groups()
    await a.delete_topics([t])
    await a.close()


main("aiokafka")
