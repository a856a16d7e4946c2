#!/usr/bin/env python3
"""`fencepost worker` as a process: its start, signals, memory and HTTP status.

usage: worker.py FENCEPOST
"""

import atexit
import json
import re
import shutil
import signal
import socket
import subprocess
import sys
import time
import urllib.error
import urllib.request

import cases
from cluster_process import ClusterProcess
from control import ControlledCluster
from wire_client import WireClient


def start_cluster(fencepost, partitions=1, port=0):
    topics = [f"--topic=in:{partitions}", f"--topic=state:{partitions}:compact", f"--topic=out:{partitions}"]
    settings = ["-c", "group.initial.rebalance.delay.ms=0"]
    return ClusterProcess(fencepost, *topics, *settings, port=port)


def kcat(cluster, *arguments, text=""):
    command = ["kcat", "-b", f"127.0.0.1:{cluster.address[1]}", *arguments]
    return subprocess.run(
        command, input=text, capture_output=True, text=True, check=True, timeout=120
    ).stdout


def wait_until(condition):
    deadline = time.monotonic() + 120
    while not condition():
        assert time.monotonic() < deadline, "the condition did not come true"
        time.sleep(0.05)


def worker_command(fencepost, port, *flags, input_topic="in"):
    names = ["--group", "g", "--input", input_topic, "--snapshots", "state"]
    return [fencepost, "worker", "--bootstrap", f"127.0.0.1:{port}", *names, *flags]


class Worker:
    def __init__(self, fencepost, port, *flags, **topics):
        self.process = subprocess.Popen(
            worker_command(fencepost, port, "--http", "0", *flags, **topics),
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )
        atexit.register(self.process.kill)
        self.url = re.search(r"http://127\.0\.0\.1:\d+", self.read_until("serving")).group()

    def read_until(self, words):
        return next(line for line in self.process.stdout if words in line)

    def get(self, path, **headers):
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        try:
            response = opener.open(urllib.request.Request(self.url + path, headers=headers))
        except urllib.error.HTTPError as error:
            response = error
        return response.status, response.read().decode()

    def partitions(self, field):
        return [it[field] for it in json.loads(self.get("/health")[1])["partitions"]]


def output_and_status(fencepost):
    cluster = start_cluster(fencepost)
    kcat(cluster, "-P", "-K:", "-t", "in", text="a:1\nb:5\na:2\n")
    worker = Worker(fencepost, cluster.address[1], "--output", "out")
    wait_until(lambda: worker.partitions("committedOffset") == [3])
    expected = "a count=1 sum=1\nb count=1 sum=5\na count=2 sum=3\n"
    wait_until(lambda: kcat(cluster, "-C", "-e", "-t", "out", "-f", r"%k %s\n") == expected)
    assert worker.get("/health")[0] == 200 and worker.partitions("clockProblem") == [None]
    metrics = worker.get("/metrics")[1].splitlines()
    assert 'fencepost_worker_partition_keys{topic="in",partition="0"} 2' in metrics, metrics
    assert 'fencepost_worker_partition_lag{topic="in",partition="0"} 0' in metrics, metrics
    assert "fencepost_worker_outputs_total 3" in metrics, metrics
    assert worker.get("/other")[0] == 404
    assert worker.get("/health", Host="example.com")[0] == 403


def paused_partition_is_unhealthy(fencepost):
    cluster = start_cluster(fencepost)
    source = "fencepost.input=-1:0:AAAAAAAAAAAAAAAAAAAAAA"
    kcat(cluster, "-P", "-K:", "-t", "state", "-H", source, text='"bad":no tally\n')
    kcat(cluster, "-P", "-K:", "-t", "in", text='a:1\n"bad":1\n')
    WireClient(cluster.address).commit_offset("g", "in", 0)
    worker = Worker(fencepost, cluster.address[1], "--on-bad-record", "pause", "--adopt-state", "by-hand")
    wait_until(lambda: worker.partitions("phase") == ["paused"])
    assert worker.get("/health")[0] == 503
    assert "offset 1, key '\"bad\"'" in worker.partitions("lastError")[0]
    assert "fencepost_worker_healthy 0\n" in worker.get("/metrics")[1]


def clock_problem_is_named(fencepost):
    cluster = start_cluster(fencepost)
    client = WireClient(cluster.address)
    client.create("future", {"message.timestamp.after.max.ms": 2**62})
    tomorrow_ms = client.now_ms() + 86_400_000
    client.now_ms = lambda: tomorrow_ms
    client.produce("future", [("a", "1")] * 10)
    worker = Worker(fencepost, cluster.address[1], "-X", "time.mode=event", input_topic="future")
    wait_until(lambda: worker.partitions("watermarkMs") == [tomorrow_ms])
    wait_until(lambda: worker.get("/health")[0] == 503)
    assert "is in the future" in worker.partitions("clockProblem")[0]


def waits_for_a_late_broker(fencepost):
    with socket.socket() as placeholder:
        placeholder.bind(("127.0.0.1", 0))
        port = placeholder.getsockname()[1]
        command = worker_command(fencepost, port, "--timeout", "300ms")
        gives_up = subprocess.run(command, capture_output=True, text=True, check=False)
        assert gives_up.returncode != 0 and "cannot connect" in gives_up.stderr, gives_up
        worker = Worker(fencepost, port, "--timeout", "120s")
        worker.read_until("waiting up to")
    start_cluster(fencepost, port=port)
    worker.read_until("taken over")


def waits_for_a_new_topic(fencepost):
    cluster = ControlledCluster(fencepost, "--topic=in", "--topic=state:1:compact")
    cluster.post("/v1/faults", action="error", api="Metadata", error="UNKNOWN_TOPIC_OR_PARTITION", count=3)
    Worker(fencepost, cluster.address[1]).read_until("taken over")


def two_signals_at_once_still_commit(fencepost):
    cluster = start_cluster(fencepost)
    worker = Worker(fencepost, cluster.address[1])
    worker.read_until("taken over")
    # The broker is stopped, so that the last commit cannot end before the second signal.
    cluster.process.send_signal(signal.SIGSTOP)
    worker.process.send_signal(signal.SIGSTOP)
    worker.process.send_signal(signal.SIGTERM)
    worker.process.send_signal(signal.SIGINT)
    worker.process.send_signal(signal.SIGCONT)
    worker.read_until("giving the partitions up")
    cluster.process.send_signal(signal.SIGCONT)
    assert "committed" in worker.read_until("given up")
    assert worker.process.wait(60) == 0


def wrong_options_are_named(fencepost):
    cluster = start_cluster(fencepost)
    for flags, words in [
        (["--http", "localhost"], "PORT or HOST:PORT"),
        (["--http", str(cluster.address[1])], "cannot listen"),
        (["--output", "state"], "--output must differ"),
        (["--dead-letters", "missing"], "missing"),
        (["--on-bad-record", "dead-letter"], "dead-letter topic"),
        (["--recovery-timeout", "0s"], "recovery timeout"),
    ]:
        command = worker_command(fencepost, cluster.address[1], *flags)
        result = subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)
        assert result.returncode != 0 and words in result.stderr, result


def defaults_are_those_of_the_library(fencepost):
    cluster = start_cluster(fencepost)
    kcat(cluster, "-P", "-K:", "-t", "in", text="a:1\n")
    worker = Worker(fencepost, cluster.address[1])
    wait_until(lambda: worker.partitions("committedOffset") == [1])
    worker.process.terminate()
    assert worker.process.wait(60) == 0
    kcat(cluster, "-P", "-K:", "-Z", "-t", "state", text="a:\n")
    for group, snapshots, words in [
        ("g", "state", "do not match the checksum"),
        ("other", "state", "--reset-offsets"),
        ("new", "out", "cleanup.policy"),
    ]:
        names = ["--group", group, "--input", "in", "--snapshots", snapshots]
        command = [fencepost, "worker", "--bootstrap", cluster.bootstrap, *names]
        result = subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)
        assert result.returncode != 0 and words in result.stderr, result


def compressed_input_is_decoded_lazily(fencepost):
    partitions, count = 12, 30_000
    cluster = start_cluster(fencepost, partitions)
    text = "".join(f"k{index % 100}:1{' ' * 1000}\n" for index in range(count))
    for partition in range(partitions):
        kcat(cluster, "-P", "-K:", "-t", "in", "-z", "zstd", "-p", str(partition), text=text)
    worker = Worker(fencepost, cluster.address[1], "-X", "input.partitioner=any")
    wait_until(lambda: worker.partitions("committedOffset") == [count] * partitions)
    with open(f"/proc/{worker.process.pid}/status") as status:
        peak_kib = int(re.search(r"VmHWM:\s*(\d+)", status.read()).group(1))
    assert peak_kib < 150_000, f"{peak_kib} KiB for 360 MB of decompressed input"


if __name__ == "__main__":
    if not shutil.which("kcat"):
        sys.exit(77)
    functions = [
        output_and_status,
        paused_partition_is_unhealthy,
        clock_problem_is_named,
        waits_for_a_late_broker,
        waits_for_a_new_topic,
        two_signals_at_once_still_commit,
        wrong_options_are_named,
        defaults_are_those_of_the_library,
        compressed_input_is_decoded_lazily,
    ]
    cases.run([(it.__name__.replace("_", " "), it) for it in functions], sys.argv[1])
