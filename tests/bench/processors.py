"""Runs and observes the processes that the processor, nexmark and scale benchmarks measure."""

import contextlib
import os
import re
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "interop"))
from administration import Administration

SESSION_SECONDS = 6
TIMEOUT_SECONDS = 600


def median_and_range(ratios: list[float]) -> str:
    return f"{statistics.median(ratios):.1f} ({min(ratios):.1f} to {max(ratios):.1f})"


def kafka_libs():
    return subprocess.check_output([HERE.parent / "real-kafka/get", "4.4.0"], text=True).strip()


def build_streams(libs, work, name):
    """Returns the class path."""
    for artifact in ("org.apache.kafka:kafka-streams:4.4.0", "org.rocksdb:rocksdbjni:10.1.3"):
        copy = ["dependency:copy", f"-Dartifact={artifact}", f"-DoutputDirectory={work}"]
        download = [HERE / "../interop/download.py", artifact]
        subprocess.run([*download, "mvn", "-q", "-B", *copy], check=True, stdout=sys.stderr)
    path = f"{work}:{work}/*:{libs}/*"
    source = HERE / f"contestants/{name}.java"
    subprocess.run(["javac", "-proc:none", "-cp", path, "-d", work, source], check=True)
    return path


def wait_until(condition, what, step=0.02):
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            raise RuntimeError(f"timed out waiting for {what}")
        time.sleep(step)


class Cluster(Administration):
    def create(self, name, partitions, is_compacted=False):
        """Creates the topic, and waits until the broker serves all its partitions."""
        configs = [{"name": "cleanup.policy", "value": "compact"}] if is_compacted else []
        topic = {"name": name, "numPartitions": partitions, "replicationFactor": 1}
        topic |= {"assignments": [], "configs": configs}
        request = {"topics": [topic], "timeoutMs": 60000, "validateOnly": False}
        self.ask("CreateTopics", 19, 5, request)
        wait_until(lambda: self.is_served(name, partitions), f"the leaders of {name}", 0.2)

    def delete(self, names):
        self.ask("DeleteTopics", 20, 5, {"topicNames": names, "timeoutMs": 60000})

    def is_served(self, topic, partitions):
        with contextlib.suppress(AssertionError):  # The response has an error code.
            return self.count_records(topic, partitions) >= 0
        return False

    def count_records(self, topic, partitions):
        """Returns the sum of the end offsets."""
        wanted = [
            {"partitionIndex": it, "currentLeaderEpoch": -1, "timestamp": -1}
            for it in range(partitions)
        ]
        topics = [{"name": topic, "partitions": wanted}]
        listed = self.ask(
            "ListOffsets", 2, 6, {"replicaId": -1, "isolationLevel": 0, "topics": topics}
        )
        return sum(it["offset"] for it in listed["topics"][0]["partitions"])

    def produce(self, topic, lines):
        command = ["kcat", "-P", "-K:", "-b", self.bootstrap, "-t", topic, "-X", "linger.ms=100"]
        subprocess.run(command, input="".join(lines), text=True, check=True)

    def count_committed(self, group, topic, partitions):
        """Returns the sum of the group's offsets."""
        topics = [{"name": topic, "partitionIndexes": list(range(partitions))}]
        fetched = self.ask("OffsetFetch", 9, 6, {"groupId": group, "topics": topics})
        return sum(max(it["committedOffset"], 0) for it in fetched["topics"][0]["partitions"])

    def worker_command(self, fencepost, group, topic):
        """The snapshot topic has the group's name."""
        flags = f"--bootstrap {self.bootstrap} --group {group} --input {topic} --snapshots {group}"
        flags += f" --transactional-id-prefix {group} --session-timeout {SESSION_SECONDS}s"
        return [fencepost, "worker", *flags.split()]


class Owner:
    """A process that logs "taken over" for each partition. It is killed when the context ends."""

    def __init__(self, process, log):
        self.process, self.log = process, log
        self.started = time.monotonic()
        self.output = ""

    @classmethod
    @contextlib.contextmanager
    def running(cls, command):
        with (
            tempfile.NamedTemporaryFile() as sink,
            open(sink.name, errors="replace") as log,
            subprocess.Popen(command, stdout=sink, stderr=sink) as process,
        ):
            try:
                yield cls(process, log)
            finally:
                process.kill()

    def read_log(self):
        news = self.log.read()
        if news.startswith("starting\n") or "\nstarting\n" in news:  # The JVM has started.
            self.started = time.monotonic()
        self.output += news
        if self.process.poll() is not None:
            raise RuntimeError(f"{self.process.args[0]} has exited:\n{self.output[-2000:]}")
        return self.output

    def wait_for_takeovers(self, count):
        """Returns the seconds since the start."""
        wait_until(lambda: self.read_log().count("taken over") >= count, "the takeover", 0.01)
        return time.monotonic() - self.started

    def wait_for_commits(self, cluster, group, topic, partitions, events):
        def is_done():
            self.read_log()
            return cluster.count_committed(group, topic, partitions) >= events

        wait_until(is_done, f"the offsets of {group}", 0.05)

    def peak_megabytes(self):
        status = Path(f"/proc/{self.process.pid}/status").read_text()
        return int(re.search(r"VmHWM:\s*(\d+)", status)[1]) * 1024 / 1e6

    def descriptors(self):
        return len(os.listdir(f"/proc/{self.process.pid}/fd"))

    def cpu_seconds(self):
        fields = Path(f"/proc/{self.process.pid}/stat").read_text().rsplit(")", 1)[1].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")
