"""A service without transactions. It commits an offset once that record and all earlier ones are written."""

import queue
import threading
import time

from stage import Stage, kafka, next_offsets, partition_of
from writer import Writer, id_of


class PlainStage(Stage):
    def __init__(self, design, topics):
        settings = {
            "enable.auto.commit": design.commit == "timer" or design.mistake == "leaves-auto-commit-on",
            "auto.commit.interval.ms": int(design.commit_seconds * 1000),
            "enable.auto.offset.store": design.mistake in ("commits-polled-on-timer", "leaves-auto-commit-on"),
            "isolation.level": "read_uncommitted" if design.mistake == "reads-uncommitted" else "read_committed",
        }
        self.writer = Writer(design)
        super().__init__(design, topics, settings)
        self.jobs = []  # each is a chunk and the event of its end, in the order of the input
        self.highest = {}
        self.awaited = {}  # by partition, the offset that would continue the finished ones without a gap
        self.queue = queue.SimpleQueue()
        for _ in range(design.threads):
            threading.Thread(target=self.work, daemon=True).start()

    def work(self):
        while True:
            chunk, done = self.queue.get()
            self.writer.process(chunk)
            done.set()

    def commit(self, offsets):
        """A failed commit only causes a redelivery. Returns False for one."""
        if not offsets or self.mistake == "commits-polled-on-timer":
            return True
        try:
            if self.design.commit == "timer":
                self.consumer.store_offsets(offsets=offsets)
            else:
                self.consumer.commit(offsets=offsets, asynchronous=self.design.commit == "async")
        except kafka.KafkaException as error:
            print("commit failed:", error, flush=True)
            return False
        return True

    def positions(self):
        return [it for it in self.consumer.position(self.consumer.assignment()) if it.offset >= 0]

    def may_pass(self, unfinished):
        if self.mistake == "passes-record-in-retry":
            return any(id_of(it) in self.writer.retried for it in unfinished)
        return self.mistake == "commits-highest-finished"

    def continues(self, record):
        if record.offset() > self.awaited.get(partition_of(record), record.offset()):
            return False
        self.awaited[partition_of(record)] = record.offset() + 1
        return True

    def collect(self):
        finished = []
        for job in list(self.jobs):
            if job[1].is_set():
                finished += job[0]
                self.jobs.remove(job)
            elif not self.may_pass(job[0]):
                break
        if self.mistake == "commits-only-without-gaps":
            finished = [it for it in finished if self.continues(it)]
        offsets = next_offsets(finished)
        if self.mistake in ("commits-highest-finished", "passes-record-in-retry"):
            for it in offsets:
                it.offset = self.highest[it.topic, it.partition] = max(it.offset, self.highest.get((it.topic, it.partition), 0))
        if self.mistake not in ("commits-first", "commits-whole-buffer", "commits-all-inputs", "stores-all-positions"):
            self.commit(offsets)
        return bool(self.jobs)

    def submit(self, chunk, done):
        while sum(len(records) for records, end in self.jobs if not end.is_set()) > self.design.queue_records:
            if self.mistake == "drops-when-queue-is-full":
                done.set()
                return
            self.jobs[0][1].wait()
            self.collect()
        self.queue.put((chunk, done))

    def chunks_of(self, records):
        groups, size = {}, self.design.chunk_records
        for it in records:
            groups.setdefault(self.design.splits_partitions and partition_of(it), []).append(it)
        return [group[start : start + size] for group in groups.values() for start in range(0, len(group), size)]

    def flush_or_seek_back(self, records):
        done, chunks = [], self.chunks_of(records)
        try:
            while chunks:
                self.writer.process(chunks[0])
                done += chunks.pop(0)
        except OSError as error:
            print(f"seeking back: {error!r}", flush=True)
            self.seek_back(done, [it for chunk in chunks for it in chunk])
            time.sleep(0.3)
        else:
            self.commit(next_offsets(done))

    def seek_back(self, done, rest):
        starts = {partition_of(it): it.offset() for it in reversed(rest)}
        if self.mistake == "rewinds-only-to-committed":
            partitions = [kafka.TopicPartition(*it) for it in starts]
            starts = {(it.topic, it.partition): it.offset for it in self.consumer.committed(partitions, 30) if it.offset >= 0}
        elif not self.commit(next_offsets(done)) and self.mistake == "skips-seek-after-failed-commit":
            return
        for partition, offset in starts.items():
            self.consumer.seek(kafka.TopicPartition(*partition, offset))

    def flush(self, records):
        if self.design.seeks_back:
            self.flush_or_seek_back(records)
            return
        if self.mistake == "commits-first":
            self.commit(next_offsets(records))
        expires_at = time.monotonic() + self.design.timeout_seconds / 2
        for chunk in self.chunks_of(records):
            done = threading.Event()
            self.jobs.append((chunk, done))
            if self.design.threads:
                self.submit(chunk, done)
            else:
                if self.mistake != "drops-buffer-after-slow-call" or time.monotonic() < expires_at:
                    self.writer.process(chunk)
                done.set()
            if self.mistake == "commits-whole-buffer":
                self.commit(next_offsets(records))
            if self.mistake == "stores-all-positions":
                self.commit(self.positions())
        if self.mistake == "commits-all-inputs":
            self.commit(self.positions())
        self.collect()

    def finish(self, drops_buffers):
        dropped = []
        while self.buffers:
            records = self.buffers.popitem()[1][1]
            if drops_buffers:
                dropped += records
            else:
                self.flush(records)
        while self.collect():
            self.jobs[0][1].wait()
        self.commit(next_offsets(dropped))

    def on_revoke(self, _partitions):
        if self.mistake == "passes-record-at-revoke":
            self.writer.cancelled.set()
        self.finish(self.mistake == "drops-buffer-at-revoke")
        if self.mistake == "passes-record-at-revoke":
            self.writer.cancelled.clear()

    def on_shutdown(self):
        self.finish(self.mistake == "drops-buffer-at-shutdown")
