"""Fetches a partition without decoding a record: the limit for any reader of the same bytes."""

import socket
import struct
import time

FETCH, VERSION, READ_COMMITTED = 1, 4, 1
BYTES_MAX = 8 << 20
# In a response: error code, high watermark, last stable offset, number of aborted transactions.
PARTITION_HEADER = struct.Struct(">hqqi")
# In a batch: base offset, length, and the last offset's distance from the first.
BATCH_HEADER = struct.Struct(">qi11xi")


def receive_into(connection, space):
    while space:
        count = connection.recv_into(space)
        if count == 0:
            raise ConnectionError("the broker closed the connection")
        space = space[count:]


def fetch_request(name, offset):
    header = struct.pack(">hhih", FETCH, VERSION, 1, -1)
    limits = struct.pack(">iiiib", -1, 500, 1, BYTES_MAX, READ_COMMITTED)
    topic = struct.pack(">ih", 1, len(name)) + name + struct.pack(">iiqi", 1, 0, offset, BYTES_MAX)
    return struct.pack(">i", len(header + limits + topic)) + header + limits + topic


def offset_after(records, offset):
    while len(records) >= BATCH_HEADER.size:
        base_offset, length, last_offset_delta = BATCH_HEADER.unpack_from(records)
        if length + 12 > len(records):
            break
        offset, records = base_offset + last_offset_delta + 1, records[length + 12 :]
    return offset


def seconds_to_fetch(address, topic):
    """Reads partition 0 up to its last stable offset."""
    name, space = topic.encode(), memoryview(bytearray(2 * BYTES_MAX))
    start, offset, end = time.monotonic(), 0, 1
    with socket.create_connection(address, timeout=60) as connection:
        while offset < end:
            connection.sendall(fetch_request(name, offset))
            receive_into(connection, space[:4])
            response = space[: struct.unpack_from(">i", space)[0]]
            receive_into(connection, response)
            at = 22 + len(name)
            error, _, end, aborted = PARTITION_HEADER.unpack_from(response, at)
            if error != 0:
                raise RuntimeError(f"Fetch of {topic} failed with error {error}")
            at += PARTITION_HEADER.size + 16 * max(aborted, 0) + 4
            offset = offset_after(response[at:], offset)
    return time.monotonic() - start
