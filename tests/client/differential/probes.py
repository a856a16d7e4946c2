"""Settings and calls whose effect needs a situation of its own: a wait, a fault or a login.

A row has a probe, its settings, and the result of both clients. A Differs has one result for each client,
and the text that starts its row in client/LIBRDKAFKA.md.
"""

import time
from typing import NamedTuple

from confluent_kafka.admin import NewTopic


class Differs(NamedTuple):
    librdkafka: object
    ours: object
    row: str


def spread(world, settings, key=None):
    world.start("producer", {"partitioner": None} | settings)
    world.send(topic="wide", partition=0)
    world.client("flush")
    for _ in range(40):
        world.send(topic="wide", key=key)
        time.sleep(0.015)
    world.client("flush")
    return min(len({it[1] for it in world.seen("delivered")[1:]}), 3)


def spread_of_one_key(world, settings):
    return spread(world, settings, "k")


def accepted(world, settings):
    world.on_produce = "drop"
    world.start("producer", settings)
    return sum(world.send(value="x" * 3000) for _ in range(10))


def fails_without_response(world, settings):
    world.on_produce = "drop"
    world.start("producer", settings)
    world.send()
    return world.until("serve", lambda: world.seen("failed"), 10)


def attempts(world, settings):
    world.on_produce = "close"
    world.start("producer", settings)
    world.send()
    world.until("serve", lambda: world.seen("failed") or len(world.batches()) > 4)
    return min(len(world.batches()), 5)


def offset_of_record(world, settings):
    world.start("producer", settings)
    world.send()
    return world.until("serve", lambda: world.seen("delivered"), 5) and world.seen("delivered")[0][2]


def closes_when_idle(world, settings):
    offset_of_record(world, settings)
    before = world.closed
    return world.until("serve", lambda: world.closed > before, 10)


def gives_up_handshake(world, settings):
    world.relay = world.handshakes.append
    world.start("producer", settings)
    world.send()
    return world.until("serve", lambda: len(world.handshakes) > 1, 8)


def creates_topic(world, settings):
    world.start("producer", settings)
    world.send(topic="new")
    return world.until("serve", lambda: "new" in world.topics(), 5)


def subscriber_creates_topic(world, settings):
    world.start("consumer", settings)
    world.client("subscribe", "new")
    return world.until("poll", lambda: "new" in world.topics(), 5)


def revives_foreign_topic(world, settings):
    offset_of_record(world, settings)
    world.client("list")
    world.admin.delete_topics(["wide"])["wide"].result()
    return world.until("serve", lambda: "wide" in world.topics(), 4)


def join(world, settings, topic="t"):
    world.start("producer", {})
    world.send(partition=0)
    world.client("flush")
    world.start("consumer", {"auto.offset.reset": "earliest"} | settings)
    world.client("subscribe", topic)
    assert world.until("poll", lambda: world.seen("record"))
    world.until("poll", lambda: False, 1)


def finds_new_topic(world, settings):
    join(world, settings, "^t.*")
    world.admin.create_topics([NewTopic("t2", 4)])["t2"].result()
    return world.until("poll", lambda: [3] in world.seen("assigned"), 10)


def beats_often(world, settings):
    join(world, settings)
    return world.until("poll", lambda: len(world.requests("Heartbeat")) > 6, 10)


def leaves_without_poll(world, settings):
    join(world, settings)
    return world.until("serve", lambda: world.requests("LeaveGroup")) and world.until("poll", lambda: world.seen("lost"))


def commits_by_itself(world, settings):
    join(world, settings)
    return world.until("poll", lambda: world.committed().get(0) == 1, 8)


def stores_behind_commit(world, settings):
    join(world, settings)
    assert all([world.client("commit_offset", [0, 1]), world.client("store", [0, 0])])
    if "enable.auto.commit" in settings:
        world.client("commit")
    world.until("poll", lambda: world.committed().get(0) == 0, 2)
    before_close = world.committed().get(0)
    world.client("close")
    return before_close, world.committed().get(0)


def ends(world, settings):
    join(world, settings)
    world.until("poll", lambda: len(world.seen("end")) > 2, 4)
    return sorted(world.seen("end"))


def unread_partitions(world, settings):
    join(world, settings)
    world.client("commit")
    return world.client("position", [1]), world.committed().get(1)


def commit_after_seek(world, settings):
    join(world, settings)
    world.client("seek", [0, 0])
    world.client("commit")
    return world.committed().get(0)


def passes_aborted_records(world, settings):
    join(world, settings)
    world.start("producer", {"transactional.id": "writer"})
    assert all([world.client("begin"), world.send(partition=0), world.client("flush"), world.client("end", False)])
    return world.until("serve", lambda: world.client("position", [0]) > 1, 5)


def reads_old_records(world, settings):
    world.start("producer", {})
    world.send(partition=0)
    world.client("flush")
    world.start("consumer", settings)
    world.client("assign", [0])
    return world.until("poll", lambda: world.seen("record"), 4)


def fails_without_offset(world, settings):
    world.start("consumer", settings)
    world.client("assign", [0])
    return not all(world.client("poll") for _ in range(500))


PLAIN = "enable.idempotence=false "
PROBES = [
    (spread, "partitioner=consistent_random", 3),
    (spread, "partitioner=murmur2_random sticky.partitioning.linger.ms=0", 3),
    (spread, "sticky.partitioning.linger.ms=900000", 1),
    (spread, "", Differs(3, 1, "`partitioner`")),
    (spread_of_one_key, "partitioner=random sticky.partitioning.linger.ms=900000", 3),
    (accepted, "", 10),
    (accepted, "queue.buffering.max.messages=4", 4),
    (accepted, "queue.buffering.max.kbytes=10", 3),
    (fails_without_response, "", False),
    (fails_without_response, "message.timeout.ms=1000", True),
    (fails_without_response, "delivery.timeout.ms=1000", True),
    (fails_without_response, PLAIN + "retries=0 socket.timeout.ms=1000", True),
    (fails_without_response, PLAIN + "retries=0 request.timeout.ms=1000", Differs(False, True, "`request.timeout.ms`")),
    (attempts, PLAIN + "retries=0", 1),
    (attempts, PLAIN + "message.send.max.retries=2", 3),
    (attempts, "enable.idempotence=true retries=2", Differs(3, 5, "`retries`")),
    (offset_of_record, "acks=1", 0),
    (offset_of_record, "acks=0", -1),
    (offset_of_record, "linger.ms=60000", False),
    (closes_when_idle, "connections.max.idle.ms=3000", True),
    (gives_up_handshake, "socket.connection.setup.timeout.ms=1000", Differs(True, False, "`socket.connection.setup.timeout.ms`")),
    (creates_topic, "", Differs(True, False, "`allow.auto.create.topics`")),
    (creates_topic, "allow.auto.create.topics=true", True),
    (creates_topic, "allow.auto.create.topics=false", False),
    (subscriber_creates_topic, "", False),
    (subscriber_creates_topic, "allow.auto.create.topics=true", Differs(False, True, "A subscription to a missing topic")),
    (revives_foreign_topic, "allow.auto.create.topics=true topic.metadata.refresh.interval.ms=500", False),
    (finds_new_topic, "topic.metadata.refresh.interval.ms=500", True),
    (finds_new_topic, "metadata.max.age.ms=500", Differs(False, True, "`metadata.max.age.ms`")),
    (beats_often, "", False),
    (beats_often, "heartbeat.interval.ms=200", True),
    (leaves_without_poll, "max.poll.interval.ms=4000 session.timeout.ms=4000 heartbeat.interval.ms=500", True),
    (commits_by_itself, "auto.commit.interval.ms=200", True),
    (commits_by_itself, "auto.commit.interval.ms=0", Differs(False, True, "`auto.commit.interval.ms`")),
    (commits_by_itself, "auto.commit.interval.ms=200 auto.commit.enable=false", Differs(True, False, "`auto.commit.enable`")),
    (stores_behind_commit, "enable.auto.offset.store=false auto.commit.interval.ms=200", Differs((1, 0), (1, 1), "A stored offset below")),
    (stores_behind_commit, "enable.auto.offset.store=false enable.auto.commit=false", Differs((1, 1), (0, 0), "A stored offset below")),
    (ends, "", []),
    (ends, "enable.partition.eof=true", [[0, 1], [1, 0], [2, 0]]),
    (unread_partitions, "enable.auto.commit=false", Differs((-1, None), (0, 0), "A partition without a delivered record")),
    (commit_after_seek, "enable.auto.commit=false", Differs(1, 0, "A commit right after a seek")),
    (passes_aborted_records, "fetch.min.bytes=10 fetch.wait.max.ms=2000", Differs(False, True, "Aborted records")),
    (reads_old_records, "", Differs(False, True, "`auto.offset.reset`")),
    (fails_without_offset, "auto.offset.reset=error", True),
]
