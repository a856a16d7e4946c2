#!/usr/bin/env python3
"""An at-least-once service for testing `fencepost check`. usage: service.py [TRAIT...]

It posts each record to the dependency `api` if there is one, and else copies it to topic `out`. These traits are correct:

chain           passes records through topic `mid`
filter          leaves out the values that 7 divides
first-alone     waits for the delivery of its first record for each partition
gapless         lets the producer stop at the first batch that fails
inbox           posts a record to /inbox after a failed call
late-body       sends the body of a call 5 ms after its headers
parks-refused   sends a record to topic `parked` if `out` refuses it
retry, parked   moves a record to that topic after a failed call; it reads `retry` 6 seconds later
schema          only looks up a schema in `api`, once, and copies records to `out`
slow            takes half a second for a record
slow-calls      waits 0.1 seconds after each call
small-batches   puts at most two records into a batch
spool           keeps each batch in a folder, commits it, and only then makes its calls
steps           makes five calls for a record, each with Expect: 100-continue

These are mistakes:

acks=1          does not wait for replication
any-status      takes every response for a success
auto-commit     leaves the client's commit timer on
drops-batch     goes on to the next batch after a failed call, without a commit
drops-buffer    commits its position at a rebalance or shutdown, without the waiting records
gives-up        skips a record after three failed calls, or a batch after three failed sends
ignores-errors  does not look at the results of its sends, or of its calls to /inbox
impatient       commits after a flush that has timed out
late-reports    sends one record at a time, and reads the delivery reports 3 seconds later
new-key         retries its charge with a new idempotency key
passes-failed   stops retrying a record at SIGTERM, and commits each later one that succeeds
polls-in-retry  pauses its partitions and polls between two attempts; it drops what it gets after a rebalance
quits-early     stops retrying or waiting at SIGTERM, and commits
skips-4xx       takes every 4xx status but 429 for a bad record
uncommitted     reads with read_uncommitted
"""

import http.client
import itertools
import os
import signal
import sys
import threading
import time
import uuid
from pathlib import Path
from types import SimpleNamespace

from confluent_kafka import Consumer, Producer

TRAITS = set(sys.argv[1:])
CLUSTER = {"bootstrap.servers": os.environ["BOOTSTRAP_SERVERS"]}
STOPPING = threading.Event()
HAS_SCHEMA = threading.Event()
KNOWN_TO_BROKER = set()
SPOOL = Path(os.environ["FENCEPOST_SHARED"])


def quits_early():
    return "quits-early" in TRAITS and STOPPING.is_set()


def attempts():
    for attempt in range(3) if "gives-up" in TRAITS else itertools.count():
        time.sleep(0.2 if attempt else 0)
        if attempt and quits_early():
            return
        yield attempt


def late(body):
    time.sleep(0.005)
    yield body


def post(step, record, is_retry, resource="orders"):
    headers = {"Idempotency-Key": uuid.uuid4().hex if is_retry and "new-key" in TRAITS else record.value()}
    headers |= {"Expect": "100-continue"} if "steps" in TRAITS else {}
    headers["Content-Length"] = len(record.value())
    body = late(record.value()) if "late-body" in TRAITS else record.value()
    api = http.client.HTTPConnection(os.environ["FENCEPOST_API"])
    try:
        api.request("POST", f"/{resource}/{os.environ['FENCEPOST_RUN']}/{step}", body, headers)
        status = api.getresponse().status
        return status == 200 or "any-status" in TRAITS or ("skips-4xx" in TRAITS and status < 429)
    except (OSError, http.client.HTTPException):
        return False
    finally:
        api.close()
        time.sleep(0.1 if "slow-calls" in TRAITS else 0)


def handle(record):
    """Returns the topic that the record goes to, if any."""
    time.sleep(0.5 if "slow" in TRAITS else 0)
    if "filter" in TRAITS and int(record.value()) % 7 == 0:
        return None
    if "schema" in TRAITS:
        for _ in attempts():
            if HAS_SCHEMA.is_set() or post("schema", record, False):
                HAS_SCHEMA.set()
                return "out"
        return None
    if "FENCEPOST_API" not in os.environ:
        return "mid" if "chain" in TRAITS and record.topic() == "in" else "out"
    if record.topic() == "retry":
        time.sleep(max(0, record.timestamp()[1] / 1000 + 6 - time.time()))
    for step in ["validate", "price", "reserve", "charge", "confirm"] if "steps" in TRAITS else ["charge"]:
        for attempt in attempts():
            if post(step, record, attempt > 0):
                break
            if "inbox" in TRAITS and (post(step, record, False, "inbox") or "ignores-errors" in TRAITS):
                break
            if topics := TRAITS & {"retry", "parked"}:
                return topics.pop()
    return None


def send(producer, records):
    failures = []
    fail = failures.append if TRAITS & {"gives-up", "ignores-errors"} else lambda _: os._exit(1)
    for _ in attempts():
        failures.clear()
        for it in records:
            if target := handle(it):
                partition = it.partition() if "first-alone" in TRAITS else -1
                producer.produce(target, it.value(), it.key(), partition, on_delivery=lambda error, _: error and fail(error))
                if "first-alone" in TRAITS and (target, partition) not in KNOWN_TO_BROKER:
                    producer.flush()
                    KNOWN_TO_BROKER.add((target, partition))
        if "late-reports" in TRAITS:
            time.sleep(3)
        while producer.flush(3) and "impatient" not in TRAITS and not quits_early():
            pass
        if not failures or "ignores-errors" in TRAITS:
            return


def post_until_sigterm(record):
    while not post("charge", record, False):
        if STOPPING.wait(0.2):
            return False
    return True


def post_while_polling(consumer, records):
    for it in records:
        if post("charge", it, False):
            continue
        consumer.pause(consumer.assignment())
        while not post("charge", it, False):
            time.sleep(0.3)
            consumer.consume(100, 0)
        consumer.resume(consumer.assignment())


def send_or_park(producer, record):
    errors = []
    for topic in "out", "parked":
        producer.produce(topic, record.value(), record.key(), on_delivery=lambda error, _: errors.append(error))
        producer.flush()
        if not errors[-1]:
            return
    os._exit(1)


def drain_spool():
    for path in sorted(SPOOL.glob("*.record")):
        handle(SimpleNamespace(value=path.stem.encode, topic=lambda: "in"))
        path.unlink(missing_ok=True)


def serve(topic):
    delivery = {"acks": 1} if "acks=1" in TRAITS else {"enable.idempotence": "gives-up" not in TRAITS}
    delivery |= {"batch.num.messages": 1} if "late-reports" in TRAITS else {}
    delivery |= {"batch.num.messages": 2} if "small-batches" in TRAITS else {}
    delivery |= {"enable.gapless.guarantee": True} if "gapless" in TRAITS else {}
    producer = Producer(CLUSTER | delivery)
    settings = {"group.id": topic, "enable.auto.commit": False, "auto.offset.reset": "earliest", "heartbeat.interval.ms": 500}
    settings |= {"enable.auto.commit": True} if "auto-commit" in TRAITS else {}
    settings |= {"isolation.level": "read_uncommitted"} if "uncommitted" in TRAITS else {}
    consumer = Consumer(CLUSTER | settings)
    waiting, due = [], 0

    def on_revoke(*_):
        if waiting and "drops-buffer" in TRAITS:
            consumer.commit(asynchronous=False)
        if "polls-in-retry" in TRAITS:
            consumer.resume(consumer.assignment())  # the Java consumer forgets its pauses here
        waiting.clear()

    consumer.subscribe([topic], on_revoke=on_revoke)
    while not STOPPING.is_set():
        if (record := consumer.poll(0.05)) is not None and not record.error():
            due = due if waiting else time.monotonic() + 0.4
            waiting.append(record)
        if waiting and time.monotonic() > due:
            if "spool" in TRAITS:
                for it in waiting:
                    (SPOOL / f"{it.value().decode()}.record").touch()
                consumer.commit(asynchronous=False)
            elif "polls-in-retry" in TRAITS:
                post_while_polling(consumer, list(waiting))
                consumer.commit()
            elif "parks-refused" in TRAITS:
                for it in waiting:
                    send_or_park(producer, it)
                consumer.commit(asynchronous=False)
            elif "passes-failed" in TRAITS:
                for it in filter(post_until_sigterm, waiting):
                    consumer.commit(it, asynchronous=False)
            elif "drops-batch" not in TRAITS or all(post("charge", it, False) for it in waiting):
                send(producer, waiting)
                consumer.commit(asynchronous=False)
            waiting.clear()
        if "spool" in TRAITS:
            drain_spool()
    on_revoke()
    consumer.close()


signal.signal(signal.SIGTERM, lambda *_: STOPPING.set())
threading.excepthook = lambda _: os._exit(1)
for name in ["in", *["mid"] * ("chain" in TRAITS), *TRAITS & {"retry"}]:
    threading.Thread(target=serve, args=[name]).start()
while not STOPPING.is_set():
    time.sleep(0.01)
