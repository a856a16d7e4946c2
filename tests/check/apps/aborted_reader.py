#!/usr/bin/env python3
"""Copies partition 0 of `in` to `out`. Like some client libraries, it fetches with read_committed
and then ignores the list of aborted transactions."""

import io
import os
import socket
import struct

from confluent_kafka import Producer


def read(stream, layout):
    return struct.unpack(">" + layout, stream.read(struct.calcsize(">" + layout)))


def varint(stream):
    number = shift = 0
    while True:
        [byte] = stream.read(1)
        number |= (byte & 127) << shift
        shift += 7
        if byte < 128:
            return (number >> 1) ^ -(number & 1)


def fetch(link, offset):
    """Sends Fetch v4, and returns the record batches."""
    request = struct.pack(">hhih iiiib ih2s iiqi", 1, 4, 0, -1, -1, 200, 1, 1 << 20, 1, 1, 2, b"in", 1, 0, offset, 1 << 20)
    link.write(struct.pack(">i", len(request)) + request)
    link.flush()
    response = io.BytesIO(link.read(*read(link, "i")))
    aborted_count = read(response, "iiih2s iihqq i")[-1]
    response.read(16 * max(aborted_count, 0) + 4)
    return response


def main():
    producer = Producer({"bootstrap.servers": os.environ["BOOTSTRAP_SERVERS"], "enable.idempotence": True})
    producer.list_topics("out", 60)
    cluster = producer.list_topics("in", 60)
    leader = cluster.brokers[cluster.topics["in"].partitions[0].leader]
    link = socket.create_connection((leader.host, leader.port)).makefile("rwb")
    offset = 0
    while True:
        batches = fetch(link, offset)
        while header := batches.read(12):
            base_offset, size = struct.unpack(">qi", header)
            batch = io.BytesIO(batches.read(size))
            attributes, count = read(batch, "9x h 34x i")
            for _ in range(0 if attributes & 0x20 else count):
                record = io.BytesIO(batch.read(varint(batch)))
                for _field in ("attributes", "timestamp", "offset"):
                    varint(record)
                key = record.read(varint(record))
                producer.produce("out", record.read(varint(record)), key)
            offset = base_offset + count
        producer.flush()


main()
