#!/usr/bin/env python3
"""A sink that appends its records to the file `rows`, for testing `fencepost check`. usage: archiver.py [TRAIT...]

It writes two lines to a log file before each batch.

gzip      compresses each batch
logs-ids  has the records in those lines
names     stores each record as the name of an empty file, so that no write has it
early     wrong: it stores the offsets for the client's timer between the log and the write
"""

import gzip
import os
import sys
from pathlib import Path

from confluent_kafka import Consumer

TRAITS = set(sys.argv[1:])
os.chdir(os.environ["FENCEPOST_SHARED"])


def append(name, *parts):
    with open(name, "ab") as file:
        os.writev(file.fileno(), parts)


def main():
    settings = {"bootstrap.servers": os.environ["BOOTSTRAP_SERVERS"], "group.id": "archiver", "auto.offset.reset": "earliest"}
    consumer = Consumer(settings | {"enable.auto.offset.store": False, "auto.commit.interval.ms": 500})
    consumer.subscribe(["in"])
    while True:
        if not (records := [it for it in consumer.consume(100, 0.2) if not it.error()]):
            continue
        rows = [it.value() + b"\n" for it in records]
        for event in b"received\n", b"writing\n":
            append("log", event, *rows * ("logs-ids" in TRAITS))
        for it in records if "early" in TRAITS else []:
            consumer.store_offsets(it)
        if "names" in TRAITS:
            for it in records:
                Path(it.value().decode()).touch()
        else:
            append("rows", *[gzip.compress(b"".join(rows))] if "gzip" in TRAITS else rows)
        for it in records:
            consumer.store_offsets(it)


main()
