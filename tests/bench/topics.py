"""Creates and empties the benchmark topics with raw requests, on a single-node cluster."""

import struct
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "interop"))
from cluster_process import connect, read_frame, request

LIST_OFFSETS, CREATE_TOPICS, DELETE_RECORDS = 2, 19, 21
TOPIC_ALREADY_EXISTS = 36
TIMEOUT_MS = 30_000


def call(address, api_key, version, body):
    """Returns the response without its correlation id."""
    host, port = address.rsplit(":", 1)
    with connect((host, int(port)), timeout=60) as connection:
        connection.sendall(request(api_key, version, 1, body))
        return read_frame(connection)[4:]


def one_topic(name):
    return struct.pack(">ih", 1, len(name.encode())) + name.encode()


def create_topic(address, name):
    """Creates one partition and waits for its leader: Kafka responds before it has one."""
    topic = one_topic(name)
    body = topic + struct.pack(">ihiii?", 1, 1, 0, 0, TIMEOUT_MS, False)
    (error,) = struct.unpack_from(">h", call(address, CREATE_TOPICS, 2, body), 4 + len(topic))
    if error not in (0, TOPIC_ALREADY_EXISTS):
        raise RuntimeError(f"creating {name} on {address} failed with error {error}")
    body = struct.pack(">i", -1) + topic + struct.pack(">iiq", 1, 0, -1)
    deadline = time.monotonic() + TIMEOUT_MS / 1000
    while struct.unpack_from(">h", call(address, LIST_OFFSETS, 1, body), len(topic) + 8) != (0,):
        if time.monotonic() > deadline:
            raise RuntimeError(f"{name} on {address} has no leader")
        time.sleep(0.05)


def delete_records(address, name):
    call(address, DELETE_RECORDS, 0, one_topic(name) + struct.pack(">iiqi", 1, 0, -1, TIMEOUT_MS))
