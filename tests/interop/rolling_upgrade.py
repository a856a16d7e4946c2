#!/usr/bin/env python3
"""Replaces workers of one build with those of another, and back, while events arrive.

usage: rolling_upgrade.py OLD_FENCEPOST NEW_FENCEPOST HOST:PORT
The brokers must create compacted topics with four partitions on first use.
"""

import atexit
import json
import os
import subprocess
import sys
import tempfile
import time

import cases

PARTITIONS = 4
KEYS = 40
STRICT = ["--on-data-loss", "refuse", "--on-missing-offset", "refuse", "--require-compaction"]


class Group:
    def __init__(self, reader, bootstrap, protocol):
        self.reader, self.bootstrap, self.protocol = reader, bootstrap, protocol
        self.name = f"{protocol}-{os.getpid()}"
        self.rounds = 0
        self.log = tempfile.TemporaryFile("a+")  # noqa: SIM115
        for topic in (self.name, self.name + "-state"):
            self.kcat("-L", "-X", "allow.auto.create.topics=true", "-t", topic)

    def kcat(self, *arguments, text=""):
        command = ["kcat", "-b", self.bootstrap, *arguments]
        subprocess.run(command, input=text, capture_output=True, text=True, check=True)

    def produce(self):
        self.kcat("-P", "-K:", "-t", self.name, text="".join(f"k{it}:1\n" for it in range(KEYS)))
        self.rounds += 1

    def start(self, fencepost):
        names = ["--group", self.name, "--input", self.name, "--snapshots", self.name + "-state"]
        protocol = [] if self.protocol == "default" else ["--protocol", self.protocol]
        flags = ["--bootstrap", self.bootstrap, *protocol, *names, *STRICT]
        worker = subprocess.Popen([fencepost, "worker", *flags], stdout=self.log, stderr=self.log)
        atexit.register(worker.kill)
        return worker

    def text(self):
        self.log.seek(0)
        return self.log.read()

    def counts(self):
        found = []
        for index in range(PARTITIONS):
            partition = f"{self.name}-state-{index}"
            command = [self.reader, "recover", partition, "--bootstrap", self.bootstrap]
            lines = subprocess.check_output(command, stderr=subprocess.DEVNULL).splitlines()
            found += [json.loads(it)["value"].split()[0] for it in lines]
        return found

    def wait_until(self, condition, step):
        deadline = time.monotonic() + 120
        while not condition():
            assert time.monotonic() < deadline, self.text()
            step()
            time.sleep(0.3)

    def add(self, fencepost):
        """Starts a worker, and produces until it or another one has taken a partition over."""
        before = self.text().count("taken over")
        worker = self.start(fencepost)
        self.wait_until(lambda: self.text().count("taken over") > before, self.produce)
        self.settle()
        return worker

    def settle(self):
        self.produce()
        self.wait_until(lambda: self.counts() == [f"count={self.rounds}"] * KEYS, lambda: None)


def upgrade_with(protocol):
    def case(old, new, bootstrap):
        group = Group(new, bootstrap, protocol)
        group.produce()
        workers = [group.add(old), group.add(old)]
        for fencepost in (new, new, old, new, new):
            leaving = workers.pop(0)
            leaving.terminate()
            group.produce()
            assert leaving.wait(60) == 0, group.text()
            group.settle()
            workers.append(group.add(fencepost))
        for worker in workers:
            worker.terminate()
            assert worker.wait(60) == 0, group.text()
        assert "unverified" not in group.text(), group.text()
        assert "verified by their checksum" in group.text()
        assert "do not match" not in group.text(), group.text()

    return case


if __name__ == "__main__":
    protocols = ("default", "eager", "cooperative", "consumer")
    cases.run([(it, upgrade_with(it)) for it in protocols], *sys.argv[1:])
