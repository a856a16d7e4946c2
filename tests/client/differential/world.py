"""One client with a broker of its own, and a relay between them that records the requests."""

import base64
import contextlib
import socket
import struct
import tempfile
import threading
import time
from pathlib import Path

from clients import QUIET
from confluent_kafka import ConsumerGroupTopicPartitions
from confluent_kafka.admin import AdminClient
from fencepost.server import Server

PARTITIONS = range(3)
PRODUCE, SASL_HANDSHAKE, SASL_AUTHENTICATE = 0, 17, 36


def in_background(function, *arguments):
    def run():
        with contextlib.suppress(OSError, struct.error):
            function(*arguments)

    threading.Thread(target=run, daemon=True).start()


def read_frame(stream):
    return stream.read(struct.unpack(">i", stream.read(4))[0])


def framed(frame):
    return struct.pack(">i", len(frame)) + frame


def accept_login(request):
    api, version = struct.unpack(">hh", request[:4])
    if api == SASL_HANDSHAKE:
        return request[4:8] + struct.pack(">hi", 0, 0)
    return request[4:8] + (struct.pack(">bhbbqb", 0, 0, 0, 1, 0, 0) if version > 1 else struct.pack(">hhiq", 0, -1, 0, 0))


class World:
    def __init__(self, client, decoder):
        self.client, self.decoder = client, decoder
        self.frames, self.decoded, self.events, self.handshakes = [], [], [], []
        self.tls = None
        self.on_produce = "pass"  # or "drop", or "close"
        self.closed = self.sent = 0
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.address = f"127.0.0.1:{self.listener.getsockname()[1]}"
        settings = ["group.initial.rebalance.delay.ms=0", "group.min.session.timeout.ms=500", "auto.create.topics.enable=true"]
        with tempfile.TemporaryDirectory() as folder:
            flags = [f"--advertised-host={self.address}", f"--address-file={folder}/bound", "--topic=t:3", "--topic=wide:8"]
            self.server = Server([*flags, *(f"-c{it}" for it in settings)])
            self.port = int(Path(folder, "bound").read_text().rpartition(":")[2])
        self.observer = None
        in_background(self.accept)

    def close(self):
        self.client.close()
        self.observer = None
        self.listener.shutdown(socket.SHUT_RDWR)
        self.server.close()

    def accept(self):
        while True:
            in_background(self.relay, self.listener.accept()[0])

    def relay(self, link):
        link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if self.tls:
            link = self.tls.wrap_socket(link, server_side=True)
            self.handshakes.append([link.cipher()[0], bool(link.getpeercert())])
        broker = socket.create_connection(("127.0.0.1", self.port))
        with link, broker, link.makefile("rb") as requests, broker.makefile("rb") as responses:
            if not self.tls:  # a TLS socket is not for two threads
                in_background(self.pass_responses, broker, link)
            while requests.peek(1):
                self.frames.append(request := read_frame(requests))
                if request[1] in (SASL_HANDSHAKE, SASL_AUTHENTICATE):
                    link.sendall(framed(accept_login(request)))
                elif request[1] != PRODUCE or self.on_produce == "pass":
                    broker.sendall(framed(request))
                    if self.tls:
                        link.sendall(framed(read_frame(responses)))
                elif self.on_produce == "close":
                    return
            self.closed += 1

    @staticmethod
    def pass_responses(broker, link):
        while data := broker.recv(65536):
            link.sendall(data)

    def requests(self, api):
        """The bodies of the tested client's requests, with its client id."""
        self.decoded += [self.decoder("decode", base64.b64encode(it).decode()) for it in self.frames[len(self.decoded):]]
        return [body | {"clientId": client} for name, client, body in self.decoded if name == api and client != "observer"]

    def batches(self):
        parts = (part for it in self.requests("Produce") for topic in it["topicData"] for part in topic["partitionData"])
        return [base64.b64decode(it["records"]) for it in parts]

    @property
    def admin(self):
        if self.observer is None:
            self.observer = AdminClient({"bootstrap.servers": self.address, "client.id": "observer"}, logger=QUIET)
        return self.observer

    def committed(self):
        found = self.admin.list_consumer_group_offsets([ConsumerGroupTopicPartitions("g")], require_stable=True)["g"].result()
        return {it.partition: it.offset for it in found.topic_partitions or []}

    def topics(self):
        return sorted(it for it in self.admin.list_topics(timeout=20).topics if not it.startswith("__"))

    def start(self, role, settings):
        """A producer names librdkafka's default partitioner, as the manual asks. None removes a setting."""
        producer = {"bootstrap.servers": self.address, "partitioner": "consistent_random"}
        basics = producer if role == "producer" else {"metadata.broker.list": self.address, "group.id": "g"}
        return self.client(role, {name: value for name, value in (basics | settings).items() if value is not None})

    def send(self, **fields):
        """The timestamp numbers the record."""
        self.sent += 1
        return self.client("send", {"topic": "t", "key": "k", "value": "v", "headers": [], "partition": -1, "timestamp": self.sent} | fields)

    def seen(self, kind):
        self.events += self.client("events")
        return [it[1:] for it in self.events if it[0] == kind]

    def until(self, call, condition, seconds=20):
        """Repeats a call, and returns whether the condition came true in time."""
        end = time.monotonic() + seconds
        while not condition() and time.monotonic() < end:
            self.client(call)
        return bool(condition())
