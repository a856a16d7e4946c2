#!/usr/bin/env python3
"""Consumers whose mistakes lie outside Kafka's requests, for testing `fencepost check`. usage: designs.py DESIGN [ARGUMENT]

dying           wrong: any error ends its consumer's thread, and the process stays up
two-statements  wrong: it adds a row and marks its record as done, in two SQLite transactions
one-statement   correct: the same in one transaction
balances        wrong: it adds amounts again after a crash
checkpoint      wrong: its position is in a file, and it goes on after a refused commit
no-rewind       wrong: it goes on with a new producer after an error, and also adds rows
stamped         correct: its JSON output has a time and a random id; with `late`, it commits offsets afterwards
timer           correct: the client's timer commits the offsets of the rows that it has added; wrong with `polled`, where it commits all polled records
buffer          wrong: that timer also commits records that wait for a pause in the input
two-inputs      wrong: it has a buffer for `in` and one for `more`, and commits both when it has stored one
gives-up        wrong: it skips a record after three failed calls to the dependency `api`; with `exit`, it is correct
late-restore    wrong: it copies partition 0 at once, and sums partition 1 after a late restore up to the last stable offset
rows            prints the rows of the others, for --observe
"""

import contextlib
import json
import os
import socket
import sqlite3
import sys
import threading
import time
import uuid
from pathlib import Path

SHARED = Path(os.environ["FENCEPOST_SHARED"])
DATABASE = sqlite3.connect(SHARED / "db", timeout=60, isolation_level=None, check_same_thread=False)
if sys.argv[1] == "rows":
    for row in DATABASE.execute("select * from result"):
        print(*row)
    sys.exit()

from confluent_kafka import (
    OFFSET_BEGINNING,
    Consumer,
    KafkaException,
    Producer,
    TopicPartition,
)

CLUSTER = {"bootstrap.servers": os.environ["BOOTSTRAP_SERVERS"]}
SETTINGS = {"group.id": "designs", "auto.offset.reset": "earliest", "enable.auto.commit": False}
if sys.argv[1] in ("timer", "buffer"):
    SETTINGS |= {"enable.auto.commit": True, "enable.auto.offset.store": sys.argv[1:] != ["timer"]}
CONSUMER = Consumer(CLUSTER | SETTINGS | {"heartbeat.interval.ms": 500, "fetch.wait.max.ms": 100})
DATABASE.executescript("""pragma journal_mode = wal; pragma synchronous = off;
    create table if not exists result (key, value); create table if not exists done (value primary key)""")


def batches(positions=None):
    if positions is None:
        CONSUMER.subscribe(["in"])
    else:
        CONSUMER.assign([TopicPartition("in", *it) for it in enumerate(positions)])
    while True:
        if records := [it for it in CONSUMER.consume(100, 0.1) if not it.error()]:
            yield records


def ends(records):
    return [TopicPartition("in", *it) for it in {it.partition(): it.offset() + 1 for it in records}.items()]


def new_producer():
    producer = Producer(CLUSTER | {"transactional.id": "designs-" + os.environ["FENCEPOST_INSTANCE"]})
    producer.list_topics("out", 60)
    producer.init_transactions(60)
    return producer


@contextlib.contextmanager
def transaction():
    DATABASE.execute("begin immediate")
    with DATABASE:
        yield


def add_row(record):
    DATABASE.execute("insert into result values (?, ?)", [record.key().decode(), int(record.value())])


def store(around=transaction):
    for records in batches():
        for record in records:
            with around():
                if not DATABASE.execute("select 1 from done where value = ?", [record.value()]).fetchone():
                    add_row(record)
                    DATABASE.execute("insert into done values (?)", [record.value()])
        CONSUMER.commit(asynchronous=False)


def add_new_rows(records):
    with transaction():
        for record in records:
            if DATABASE.execute("insert or ignore into done values (?)", [record.value()]).rowcount:
                add_row(record)


def timer():
    for records in batches():
        add_new_rows(records)
        if "polled" not in sys.argv:
            CONSUMER.store_offsets(offsets=ends(records))


def buffer():
    CONSUMER.subscribe(["in"])
    while True:
        add_new_rows([it for it in iter(lambda: CONSUMER.poll(0.5), None) if not it.error()])


def two_inputs():
    CONSUMER.subscribe(["in", "more"])
    buffers = {}
    while True:
        for it in CONSUMER.consume(100, 0.1):
            if not it.error():
                buffers.setdefault(it.topic(), (time.monotonic() + 1.5, []))[1].append(it)
        if due := [topic for topic, (deadline, _) in buffers.items() if time.monotonic() > deadline]:
            add_new_rows([it for topic in due for it in buffers.pop(topic)[1]])
            CONSUMER.commit(asynchronous=False)


def call_api():
    address = (os.environ["FENCEPOST_API_HOST"], int(os.environ["FENCEPOST_API_PORT"]))
    with contextlib.suppress(OSError), socket.create_connection(address) as connection:
        connection.sendall(b"GET /charges/none HTTP/1.0\r\n\r\n")
        return connection.makefile("rb").read()


def gives_up():
    for records in batches():
        for record in records:
            if any(call_api() for _ in range(3)):
                add_new_rows([record])
            elif "exit" in sys.argv:
                sys.exit(1)
        CONSUMER.commit(asynchronous=False)


def dying():
    def consume():
        with contextlib.closing(CONSUMER):
            store()

    threading.Thread(target=consume, daemon=True).start()
    threading.Event().wait()


def balances():
    for records in batches():
        with transaction():
            for it in records:
                add = "update result set value = value + ? where key = ?"
                if not DATABASE.execute(add, [int(it.value()), it.key().decode()]).rowcount:
                    add_row(it)
        CONSUMER.commit(asynchronous=False)


def checkpoint():
    producer, file = new_producer(), SHARED / "checkpoint"
    positions = json.loads(file.read_text()) if file.exists() else [0, 0]
    for records in batches(positions):
        producer.begin_transaction()
        for it in records:
            producer.produce("out", it.value(), it.key())
            positions[it.partition()] = it.offset() + 1
        producer.flush()
        file.write_text(json.dumps(positions))
        try:
            producer.commit_transaction(60)
        except KafkaException:
            producer = new_producer()
        CONSUMER.commit(offsets=ends(records), asynchronous=False)


def no_rewind():
    producer = new_producer()
    for records in batches():
        try:
            with transaction():
                producer.begin_transaction()
                for it in records:
                    producer.produce("out", it.value(), it.key())
                    add_row(it)
                producer.send_offsets_to_transaction(ends(records), CONSUMER.consumer_group_metadata(), 60)
                producer.commit_transaction(60)
        except KafkaException:
            producer = new_producer()


def stamped():
    producer = new_producer()
    for records in batches():
        producer.begin_transaction()
        for it in records:
            value = {"amount": int(it.value()), "at": time.time(), "meta": {"id": str(uuid.uuid4())}}
            producer.produce("out", json.dumps(value), it.key())
        if "late" not in sys.argv:
            producer.send_offsets_to_transaction(ends(records), CONSUMER.consumer_group_metadata())
        producer.commit_transaction(60)
        if "late" in sys.argv:
            CONSUMER.commit(offsets=ends(records), asynchronous=False)


def restore_to_stable_offset(index):
    with contextlib.closing(Consumer(CLUSTER | SETTINGS | {"group.id": "restore"})) as reader:
        partition, totals = TopicPartition("out", index, OFFSET_BEGINNING), {}
        end = reader.get_watermark_offsets(partition, 60)[1]
        reader.assign([partition])
        while end > 0 and reader.position([partition])[0].offset < end:
            totals |= {it.key(): int(it.value()) for it in reader.consume(100, 0.1) if not it.error()}
        return totals


def late_restore():
    producer, totals = new_producer(), None
    restore_to_stable_offset(0)
    restore_at = time.monotonic() + 4
    CONSUMER.assign([TopicPartition("in", 0)])
    while True:
        if totals is None and time.monotonic() > restore_at:
            totals = restore_to_stable_offset(1)
            CONSUMER.incremental_assign([TopicPartition("in", 1)])
        if not (records := [it for it in CONSUMER.consume(100, 0.1) if not it.error()]):
            continue
        producer.begin_transaction()
        for it in records:
            value = int(it.value())
            if it.partition() == 1:
                value = totals[it.key()] = totals.get(it.key(), 0) + value
            producer.produce("out", str(value), it.key(), partition=it.partition())
            producer.flush()  # so that no write passes the one that the check holds
        producer.send_offsets_to_transaction(ends(records), CONSUMER.consumer_group_metadata())
        producer.commit_transaction(60)


{
    "dying": dying,
    "timer": timer,
    "buffer": buffer,
    "two-inputs": two_inputs,
    "gives-up": gives_up,
    "two-statements": lambda: store(contextlib.nullcontext),
    "one-statement": store,
    "balances": balances,
    "checkpoint": checkpoint,
    "no-rewind": no_rewind,
    "stamped": stamped,
    "late-restore": late_restore,
}[sys.argv[1]]()
