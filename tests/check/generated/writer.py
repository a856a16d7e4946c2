"""What a service without transactions does with a chunk of records: locks, marks, a cached lookup, a search, a log, and the write with its retries."""

import contextlib
import itertools
import os
import threading
import time
import uuid

from connections import Client, RefusedError
from design import CALLERS
from stage import STOPPING, backoff_seconds, client_settings, kafka, pause_at


class CancelledError(Exception):
    """A shutdown or a rebalance has ended the retries."""


def new_producer():
    return kafka.Producer(client_settings() | {"linger.ms": 1})


def id_of(record):
    return f"{record.topic()}.{record.partition()}.{record.offset()}"


def row_of(design, topic, key, value, schema):
    return (b"%s.%s " % (topic.encode(), key) if design.kind == "upsert" else b"") + value + b" " + schema


def file_of(kind, record):
    return f"{os.environ['FENCEPOST_SHARED']}/records/{id_of(record)}.{kind}"


def touch(path):
    os.close(os.open(path, os.O_CREAT | os.O_WRONLY | os.O_TRUNC))


def is_denial(error):
    return isinstance(error, kafka.KafkaError) and error.code() == kafka.KafkaError.TOPIC_AUTHORIZATION_FAILED


class Writer:
    def __init__(self, design):
        self.design, self.mistake = design, design.mistake
        self.schema, self.schema_expiry, self.schema_lock = b"v1", 0, threading.Lock()
        os.makedirs(os.environ["FENCEPOST_SHARED"] + "/records", exist_ok=True)
        self.api, self.registry = Client(design, "API", design.pool_size), Client(design, "REGISTRY")
        self.cancelled = STOPPING if self.mistake == "passes-record-at-shutdown" else threading.Event()
        self.retried = set()  # the ids of the records whose write has failed
        if design.kind in ("relay", "outbox") or design.has_dead_letters or design.has_retry_topic:
            self.producer = new_producer()

    def with_retries(self, action, last_resort=None):
        for failures in itertools.count(1):
            try:
                return action(failures > 1)
            except OSError as error:
                print(f"attempt {failures} failed: {error!r}", flush=True)
                if self.mistake == "gives-up-at-status" and f" {self.design.status} " in str(error):
                    return None
                if failures == self.design.attempts and last_resort:
                    return last_resort()
                if failures == self.design.attempts and self.design.on_failure == "exit":
                    raise
            if self.mistake == "gives-up-at-shutdown":
                if STOPPING.wait(backoff_seconds(self.design, failures)):
                    return None
            elif self.cancelled.wait(backoff_seconds(self.design, failures)):
                raise CancelledError
        return None

    def fetch_schema(self, _is_retry):
        try:
            if schema := self.registry.call("GET /schemas/1"):
                return schema
            raise ConnectionResetError
        except OSError:
            if self.mistake not in ("skips-without-schema", "caches-failed-lookup"):
                raise
            return b"unknown" if self.mistake == "caches-failed-lookup" else None

    def cached_schema(self):
        with self.schema_lock:
            if self.design.has_lookup and (not self.schema or time.monotonic() > self.schema_expiry):
                self.schema = self.with_retries(self.fetch_schema)
                self.schema_expiry = time.monotonic() + self.design.cache_seconds
            return self.schema

    def log(self, event, chunk):
        if self.design.log:
            with open(os.environ["FENCEPOST_SHARED"] + "/service.log", "a") as file:
                print(event, len(chunk), "records", *(it.value().decode() for it in chunk if self.design.log == "ids"), file=file)

    def search(self, chunk):
        while self.design.search:
            with contextlib.suppress(OSError):
                terms = (it.value() if self.design.search == "ids" else it.key()[:2] for it in chunk)
                Client(self.design, "SEARCH").call("POST /search", b" ".join(terms))
                return
            time.sleep(1)

    def lock(self, record):
        """The lease only saves repeated work, so it need not be atomic."""
        with contextlib.suppress(FileNotFoundError):
            while time.time() < os.path.getmtime(file_of("lock", record)) + self.design.lease_seconds:
                if self.mistake == "skips-locked-record":
                    return False
                time.sleep(0.2)
        touch(file_of("lock", record))
        return True

    def send(self, rows, topic="out", is_retry=False):
        producer, results, deadline = self.producer, [], time.monotonic() + self.design.timeout_seconds
        headers = {"trace": uuid.uuid4().hex, "type": "order"} if self.design.has_headers else {}
        if is_retry and self.mistake == "retries-without-header":
            headers = {}
        try:
            for record, row in rows:
                producer.produce(topic, row, record.key(), headers=headers, on_delivery=lambda error, _: results.append(error))
        except kafka.KafkaException as error:
            results = [error] * len(rows)
        while len(results) < len(rows) and (self.mistake != "ignores-send-timeout" or time.monotonic() < deadline):
            producer.poll(0.05)
        if self.design.exits_at_denial and any(map(is_denial, results)):
            os._exit(1)
        if any(results):
            # After an authorization error, librdkafka refuses the topic until its next metadata refresh.
            self.producer = new_producer()
            raise RefusedError(next(filter(None, results)))

    def insert(self, table, name):
        """A row is an empty file, so the same name makes an insert idempotent. Returns the table's folder."""
        folder = f"{os.environ['FENCEPOST_SHARED']}/{table}"
        os.makedirs(folder, exist_ok=True)
        touch(f"{folder}/{name}." + uuid.uuid4().hex * (self.mistake in ("inflates-counts", "repeats-rows-beside-topic")))
        return folder

    def count(self, record):
        offsets = [int(it.partition(".")[0]) for it in os.listdir(self.insert(record.key().decode(), record.offset()))]
        return b"%d" % sum(it <= record.offset() or self.mistake == "inflates-counts" for it in offsets)

    def set_aside(self, chunk):
        """A refusal ends the process."""
        if self.mistake == "commits-before-dead-letter":
            for it in chunk:
                self.producer.produce("dead", it.value(), it.key())
            return
        with contextlib.suppress(*[RefusedError] * (self.mistake == "ignores-refused-dead-letter")):
            self.send([(it, it.value()) for it in chunk], "dead")

    def write(self, rows, is_retry):
        with contextlib.suppress(*[RefusedError] * (self.mistake == "ignores-refusal")):
            if self.design.kind in ("relay", "outbox"):
                self.send(rows, is_retry=is_retry)
            elif self.design.kind in CALLERS:
                suffix = ".retry" if is_retry and self.mistake == "retries-with-new-key" else ""
                body = b"".join(f"{id_of(record)}{suffix} ".encode() + row + b"\n" for record, row in rows)
                try:
                    self.api.call("POST /rows/" + os.environ["FENCEPOST_RUN"], body)
                except OSError:
                    self.retried.update(id_of(record) for record, _ in rows)
                    raise
            else:
                # The leading line break ends a row that a kill has torn.
                with open(os.environ["FENCEPOST_SHARED"] + "/rows", "ab", buffering=0) as file:
                    file.write(b"".join(b"\n" + row for _, row in rows))

    def write_or_retry_later(self, rows):
        try:
            self.write(rows, False)
        except OSError:
            self.with_retries(lambda _: self.send([(it, it.value()) for it, _ in rows], "retry"))

    def process(self, chunk):
        """Empties a chunk whose retries were cancelled, so that its own offsets are not committed."""
        self.log("received", chunk)
        self.search(chunk)
        self.log("writing", chunk)
        try:
            self.deliver(chunk)
        except CancelledError:
            chunk.clear()

    def deliver(self, chunk):
        design = self.design
        if not (schema := self.cached_schema()):
            return
        chunk = [it for it in chunk if not design.has_marks or not os.path.exists(file_of("done", it))]
        chunk = [it for it in chunk if not design.has_locks or self.lock(it)]
        if not chunk:
            return
        for it in chunk if self.mistake == "marks-before-write" else []:
            touch(file_of("done", it))
        time.sleep(design.work_seconds * len(chunk))
        pause_at("write", chunk)
        is_retried = chunk[0].topic() == "retry"
        if is_retried:
            time.sleep(max(0, chunk[-1].timestamp()[1] / 1000 + min(design.retry_seconds, 3) + 0.5 - time.time()))
            schema += b" unversioned" * (self.mistake == "retry-overwrites-newer-row")
        rows = [(it, row_of(design, "in" if is_retried else it.topic(), it.key(), it.value(), schema)) for it in chunk]
        if design.counts:
            rows = [(it, self.count(it)) for it in chunk]
        for it in chunk if design.has_table else []:
            self.insert("table", it.value().decode())
        if design.has_retry_topic and not is_retried:
            self.write_or_retry_later(rows)
        elif design.seeks_back:
            for _ in range(1 + design.calls_twice):
                self.write(rows, False)
        else:
            with contextlib.suppress(*[OSError] * (self.mistake == "gives-up")):
                self.with_retries(lambda is_retry: self.write(rows, is_retry), design.has_dead_letters and (lambda: self.set_aside(chunk)))
        pause_at("written", chunk)
        for it in chunk if design.has_marks else []:
            touch(file_of("done", it))
        for it in chunk if design.has_locks else []:
            with contextlib.suppress(FileNotFoundError):
                os.remove(file_of("lock", it))
