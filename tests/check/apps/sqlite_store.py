#!/usr/bin/env python3
"""Sinks and a source on SQLite for testing `fencepost check`. usage: sqlite_store.py MODE DATABASE

create, dump    for --setup and --observe
keyed           correct: a record's position is a unique key
locking         correct: the same, but it keeps the database locked during its OffsetCommit
own-offsets     correct: offsets are stored with the rows, and never in Kafka
append          wrong: a crash before the OffsetCommit repeats rows
commit-first    wrong: a crash after the OffsetCommit loses rows
outbox          at-least-once: publishes the table `pending` to topic `out`
slow-outbox     the same, with 10 seconds between two batches
locking-outbox  the same, while it holds the lock of the dependency `lock`
"""

import contextlib
import os
import socket
import sqlite3
import sys
import time

MODE = sys.argv[1]
DATABASE = sqlite3.connect(sys.argv[2], timeout=60)


def create():
    DATABASE.executescript("""
        pragma journal_mode = wal;
        create table events (origin text unique, line text);
        create table progress (part integer primary key, last integer);
        create table pending (number integer primary key);""")
    with DATABASE:
        DATABASE.executemany("insert into pending values (?)", [[number] for number in range(30)])


def dump():
    print("a warning, which is no state:", time.time(), file=sys.stderr)
    for [line] in DATABASE.execute("select line from events order by random()"):
        print(line)


@contextlib.contextmanager
def server_lock():
    with socket.create_connection((os.environ["FENCEPOST_LOCK_HOST"], int(os.environ["FENCEPOST_LOCK_PORT"]))) as connection:
        connection.sendall(os.environ["FENCEPOST_RUN"].encode() + b"\n")
        connection.recv(1)
        yield


def publish():
    from confluent_kafka import Producer

    # With two batches in flight, librdkafka can lose the first one; see tools/check/CLIENTS.md.
    producer = Producer({"bootstrap.servers": os.environ["BOOTSTRAP_SERVERS"], "enable.idempotence": True, "max.in.flight": 1})
    producer.list_topics("out", 60)
    while True:
        with server_lock() if MODE == "locking-outbox" else contextlib.nullcontext():
            rows = DATABASE.execute("select number from pending order by 1 limit 6").fetchall()
            for [number] in rows:
                producer.produce("out", str(number), "events", on_delivery=lambda error, _: error and os._exit(1))
            producer.flush()
            with DATABASE:
                DATABASE.executemany("delete from pending where number = ?", rows)
        time.sleep(10 if MODE == "slow-outbox" else 0.05 if rows else 0.5)


def next_offset(partition):
    return DATABASE.execute("select coalesce(max(last) + 1, 0) from progress where part = ?", [partition]).fetchone()[0]


def resume(consumer, partitions):
    if MODE == "own-offsets":
        for partition in partitions:
            partition.offset = next_offset(partition.partition)
        consumer.assign(partitions)


def store(record):
    if MODE == "own-offsets" and record.offset() < next_offset(record.partition()):
        return
    origin = f"{record.partition()}/{record.offset()}" if MODE in ("keyed", "locking") else None
    DATABASE.execute("insert or ignore into events values (?, ?)", [origin, (record.key() + b" " + record.value()).decode()])
    DATABASE.execute("replace into progress values (?, ?)", [record.partition(), record.offset()])


def consume():
    from confluent_kafka import Consumer

    settings = {"bootstrap.servers": os.environ["BOOTSTRAP_SERVERS"], "group.id": "store", "heartbeat.interval.ms": 500}
    consumer = Consumer(settings | {"enable.auto.commit": False, "auto.offset.reset": "earliest"})
    consumer.subscribe(["in"], on_assign=resume)
    while True:
        if not (records := [it for it in consumer.consume(200, 0.1) if not it.error()]):
            continue
        if MODE == "commit-first":
            consumer.commit(asynchronous=False)
        with DATABASE:
            DATABASE.execute("begin immediate")
            for record in records:
                store(record)
        with DATABASE:
            if MODE == "locking":
                DATABASE.execute("begin immediate")
            if MODE in ("keyed", "locking", "append"):
                consumer.commit(asynchronous=False)


{"create": create, "dump": dump}.get(MODE, publish if MODE.endswith("outbox") else consume)()
