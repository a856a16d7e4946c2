"""Runs a generated service against `fencepost serve`, with the controls that a person would use. It shares no code with `check`."""

import contextlib
import os
import subprocess
import sys
import time
from collections import Counter
from pathlib import Path

from design import CALLERS, TRANSACTIONAL
from stage import input_topics, kafka


class Bench:
    def __init__(self, design, arguments, cluster, api):
        self.design, self.arguments, self.cluster, self.api, self.folder = design, arguments, cluster, api, api.folder
        self.settings = {"bootstrap.servers": cluster.bootstrap_servers, "log_level": 0}
        self.producer = kafka.Producer(self.settings | {"linger.ms": 500})
        self.observer = kafka.Consumer(self.settings | {"group.id": "in", "isolation.level": "read_uncommitted"})
        self.input, self.ends, self.instances = [], Counter(), {}
        (self.folder / "rows").touch()

    def close(self):
        for it in self.instances.values():
            it.kill()
            it.wait()
        self.observer.close()

    def start(self, name="a"):
        variables = {"SHARED": str(self.folder), "RUN": "rows", "INSTANCE": name} | dict.fromkeys(["API", "REGISTRY", "SEARCH"], self.api.address)
        environment = {f"FENCEPOST_{key}": value for key, value in variables.items()}
        environment |= {"BOOTSTRAP_SERVERS": self.cluster.bootstrap_servers, "BREAKPOINTS": str(self.folder) if name == "a" else ""}
        with (self.folder / f"{name}.log").open("a") as log:
            command = [sys.executable, Path(__file__).with_name("service.py"), *self.arguments]
            self.instances[name] = subprocess.Popen(command, env=os.environ | environment, stdout=log, stderr=log)

    def kill(self):
        self.instances["a"].kill()
        self.instances["a"].wait()

    def expire_members(self):
        for group in self.cluster.call("GET", "/v1/groups")["groups"]:
            if group["members"]:
                self.cluster.expire_members(group["group_id"])

    def wait(self, condition, seconds):
        """Meanwhile, an instance that has ended is timed out and started again."""
        deadline = time.monotonic() + seconds
        while not condition():
            if time.monotonic() > deadline:
                return False
            for name in [name for name, it in self.instances.items() if it.poll() is not None]:
                self.expire_members()
                for it in self.cluster.call("GET", "/v1/transactions")["transactions"]:
                    if it["state"].lower() == "ongoing" and it["transactional_id"] != "bystander":
                        self.cluster.expire_transaction(it["transactional_id"])
                self.start(name)
            time.sleep(0.2)
        return True

    def feed(self, count=1, topic="in", partition=0, repeats_keys=False):
        """Only the waves around a trigger overwrite rows, so that its damage stays."""
        for index in range(count):
            value = 100000 + len(self.input)
            key = f"u{value}" if self.design.kind == "upsert" and not repeats_keys else f"k{partition}{index % 6}"
            self.input.append((topic, key, value))
            if self.design.kind == "outbox":
                with (self.folder / "rows").open("a") as table:
                    print(value, file=table)
            else:
                self.producer.produce(topic, str(value), key, partition=partition)
        self.ends[topic, partition] += count
        self.producer.flush()

    def has_committed_all(self):
        if self.design.kind == "outbox":
            return not self.api.pending("rows")
        committed = self.observer.committed([kafka.TopicPartition(*it) for it in self.ends], 30)
        return all(it.offset >= self.ends[it.topic, it.partition] for it in committed)

    def allow_commit(self, seconds=0):
        self.wait(self.has_committed_all, seconds + self.design.buffer_seconds + self.design.commit_seconds + 8)

    def process_wave(self):
        for topic in input_topics(self.design) or ["in"]:
            for partition in (0, 1):
                self.feed(6, topic, partition, repeats_keys=True)
        assert self.wait(self.has_committed_all, 180), f"the service did not catch up; see {self.folder}"

    @contextlib.contextmanager
    def breakpoint(self, place, skip=0):
        """Holds instance a at the next record that is fed, or a later one. Yields a function that waits until it is there."""
        path = self.folder / f"{place}-{100000 + len(self.input) + skip}"
        path.touch()

        def reach():
            assert self.wait(Path(f"{path}-reached").exists, 90), f"{path} was not reached"

        yield reach
        path.unlink()

    def values_in(self, topic):
        with contextlib.closing(kafka.Consumer(self.settings | {"group.id": "judge", "enable.auto.commit": False})) as reader:
            reader.assign([kafka.TopicPartition(topic, it, 0) for it in (0, 1)])
            # The second stage of a chain may still be at work.
            patience = 20 + self.design.retry_seconds if self.design.kind == "chain" else 5
            records = iter(lambda: reader.poll(patience), None)
            return [self.text_of(it) for it in records]

    def text_of(self, record):
        key = record.key().decode() + " " if self.design.counts else ""
        return key + record.value().decode() + " untyped" * (self.design.has_headers and "type" not in dict(record.headers() or []))

    def output(self):
        if self.design.kind in (*CALLERS, "file"):
            return list(filter(None, (self.folder / "rows").read_text().splitlines()))
        return self.values_in("out")

    def is_output_right(self):
        kind, totals, expected = self.design.kind, Counter(), []
        for topic, key, value in self.input:
            totals[key] += 1 if self.design.counts else value
            row = str(totals[key] if kind == "totals" else value) if kind in TRANSACTIONAL else f"{value} v1"
            expected.append(f"{topic}.{key} {row}" if kind == "upsert" else f"{key} {totals[key]}" if self.design.counts else row)

        def tally(rows, dead_letters):
            rows = [it for it in rows if dead_letters.isdisjoint(it.split())]
            if kind == "upsert":
                table = {}
                for key, *row in map(str.split, rows):
                    table[key] = row[:2] if row[2:] == ["unversioned"] else max(row, table.get(key, row))
                return table
            return set(rows) if kind in ("relay", "file", "outbox") else Counter(rows)

        def is_right():
            if self.design.has_table and len(os.listdir(self.folder / "table")) != len(self.input):
                return False
            dead_letters = set(self.values_in("dead") if self.design.has_dead_letters else [])
            return tally(self.output(), dead_letters) == tally(expected, dead_letters)

        # A wrong service may have committed work that it is still doing.
        return self.wait(is_right, 15)
