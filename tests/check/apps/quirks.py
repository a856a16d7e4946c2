#!/usr/bin/env python3
"""A small transactional relay from `in` to `out` for testing `fencepost check`. usage: quirks.py [QUIRK[=VALUE]...]

batch           exits with 0 when it has caught up
changelog       writes and subscribes to topic `changelog`, but commits no offsets for it
crash           cannot start a second time
json            expects JSON orders
late-init       reads its offsets before InitProducerId, and its input without a group
late-reset=FILE imitates a race of librdkafka: it rewinds like `rewind`, if it found no offsets at its start; without FILE, every time
latest          starts at the end of the log, and adds the time to its output
login=PASSWORD  logs in with SASL as alice
port=NUMBER     listens on that port
reset=POLICY    starts at offset 0 where none is committed, and has that auto.offset.reset
rewind=FILE     goes back to the start of the log at a restart, unless FILE exists, and creates FILE
side            also writes topic `side`, outside the transaction
skip            drops every value that ends in 7
sleep           hangs at its first start in every trial
"""

import json
import os
import socket
import sys
import time
from pathlib import Path

from confluent_kafka import OFFSET_BEGINNING, Consumer, Producer, TopicPartition

QUIRKS = dict(it.partition("=")[::2] for it in sys.argv[1:])
CLUSTER = {"bootstrap.servers": os.environ["BOOTSTRAP_SERVERS"]}
if "login" in QUIRKS:
    CLUSTER |= {"security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": "SCRAM-SHA-256"}
    CLUSTER |= {"sasl.username": "alice", "sasl.password": QUIRKS["login"]}


def rewind_once(consumer, partitions, file):
    if not Path(file).exists() and all(it.offset > 0 for it in consumer.committed(partitions, 60)):
        Path(file).touch()
        consumer.assign([TopicPartition("in", it.partition, OFFSET_BEGINNING) for it in partitions])


def subscribe_with_late_reset(consumer):
    is_pending = all(it.offset < 0 for it in consumer.committed([TopicPartition("in", 0), TopicPartition("in", 1)], 60))

    def on_assign(_, partitions):
        nonlocal is_pending
        if is_pending:
            rewind_once(consumer, partitions, QUIRKS["late-reset"] or os.environ["TMPDIR"] + "/has-rewound")
        is_pending = False

    consumer.subscribe(["in"], on_assign=on_assign)


def start_consumer():
    reset = "latest" if "latest" in QUIRKS else QUIRKS.get("reset", "earliest")
    settings = {"group.id": "quirks", "enable.auto.commit": False, "auto.offset.reset": reset, "heartbeat.interval.ms": 500}
    consumer = Consumer(CLUSTER | settings | {"enable.partition.eof": "batch" in QUIRKS})
    if QUIRKS.keys() & {"batch", "late-init", "reset"}:
        committed = consumer.committed([TopicPartition("in", 0), TopicPartition("in", 1)], 60)
        consumer.assign([TopicPartition("in", it.partition, max(it.offset, OFFSET_BEGINNING)) for it in committed])
    elif "rewind" in QUIRKS:
        consumer.subscribe(["in"], on_assign=lambda *it: rewind_once(*it, QUIRKS["rewind"]))
    elif "late-reset" in QUIRKS:
        subscribe_with_late_reset(consumer)
    else:
        consumer.subscribe(["in", "changelog"] if "changelog" in QUIRKS else ["in"])
    return consumer


def copy(records, producer, consumer, plain):
    producer.begin_transaction()
    for record in records:
        value = record.value() + (b" %d" % time.time_ns() if "latest" in QUIRKS else b"")
        if "json" in QUIRKS:
            value = str(json.loads(value)["amount"]).encode()
        if not ("skip" in QUIRKS and value.endswith(b"7")):
            producer.produce("out", value, record.key())
        if "changelog" in QUIRKS:
            producer.produce("changelog", value, record.key())
        if plain is not None:
            plain.produce("side", value)
    if plain is not None:
        plain.flush()
    ends = {it.partition(): TopicPartition("in", it.partition(), it.offset() + 1) for it in records}
    producer.send_offsets_to_transaction(list(ends.values()), consumer.consumer_group_metadata())
    producer.commit_transaction()


def main():
    listener = socket.create_server(("127.0.0.1", int(QUIRKS["port"]))) if "port" in QUIRKS else None
    producer = Producer(CLUSTER | {"transactional.id": "quirks" + os.environ["FENCEPOST_INSTANCE"] * ("late-reset" in QUIRKS)})
    producer.list_topics("out", 60)
    marker = Path(os.environ["TMPDIR"], "has-started")
    is_first_start = not marker.exists()
    marker.touch()
    if "sleep" in QUIRKS and is_first_start and "fault-free" not in str(marker):
        time.sleep(3600)
    if "crash" in QUIRKS and not is_first_start:
        producer.list_topics("out", 60)
        sys.exit("StateError: the state directory is locked {\n    at open (store.js:1)\n}")
    if is_initialized := "late-init" not in QUIRKS:
        producer.init_transactions()
    consumer = start_consumer()
    plain = Producer(CLUSTER) if "side" in QUIRKS else None
    ended = set()
    while len(ended) < 2:
        polled = consumer.consume(100, 0.1)
        ended |= {it.partition() for it in polled if it.error() and "batch" in QUIRKS}
        if records := [it for it in polled if not it.error() and it.topic() == "in"]:
            if not is_initialized:
                producer.init_transactions()
                is_initialized = True
            copy(records, producer, consumer, plain)
    if listener:
        listener.close()


main()
