#!/usr/bin/env python3
"""Follows each remedy of tools/RUNBOOK.md, and counts the records that a default consumer then gets.

The consumer is kcat, whose auto.offset.reset is `latest`. Kafka's own tool runs the printed resets.
usage: remedies.py FENCEPOST [KAFKA_VERSION]
With a version, the broker is a real one on PORT (default 21500) and the next port.
"""
import contextlib
import os
import shutil
import subprocess
import sys

import cases
from cluster_process import ClusterProcess
from group_lag import Broker
from real_broker import ROOT, Processes
from wire_client import ONE_RECORD

SETTINGS = ["group.initial.rebalance.delay.ms=0", "transaction.partition.verification.enable=false"]


class Operator(Broker):
    java = ()

    def consume(self, name):
        """The offsets that a consumer with default settings gets until the end of each partition."""
        done = subprocess.run(["kcat", "-b", self.bootstrap, "-e", "-q", "-f", "%o\n", "-G", name, name],
                              capture_output=True, text=True, timeout=60, check=True)
        return [int(it) for it in done.stdout.split()]

    def execute(self, command, **variables):
        printed = subprocess.check_output(["sh", "-c", "printf '%s\\n' " + command.replace("--dry-run", "--execute")],
                                          env=variables, text=True)
        script, *words = printed.splitlines()
        assert script == "kafka-consumer-groups.sh"
        done = subprocess.run([*self.java, "org.apache.kafka.tools.consumer.group.ConsumerGroupCommand", *words],
                              capture_output=True, text=True, timeout=120, check=True)
        assert "Error" not in done.stdout, done

    def fill(self, name, records, offset=None):
        self.create(name)
        self.produce(name, ONE_RECORD * records)
        if offset is not None:
            self.commit_offset(name, name, offset)

    def first_advice(self, name, *options, code=0):
        return self.run(f"probe --group {name}", *options, code=code).stdout.split("\n\n")[0]


def outside_the_log(it):
    for name, choice, expected in [("late", "reset", 800), ("skips", "skip", 0), ("restarts", None, 0)]:
        it.fill(name, 1000, 100)
        it.delete_before(name, 200)
        report = it.probe(name, code=1)
        assert report["earliest"].startswith("reads 800 records") and report["latest"].startswith("skips 800"), report
        assert report["reset command"] in it.first_advice(name, code=1)
        assert "auto.offset.reset=earliest" in report["retention"], report
        if choice:
            it.execute(report[f"{choice} command"])
        assert len(it.consume(name)) == expected
    it.create("idle")
    it.finish(it.begin("idle"), commits=True)
    it.commit_offset("idle", "idle", 1)
    it.delete_before("idle", 2)
    it.probe("idle", code=1)
    it.join("idle", "idle")
    it.probe("idle")  # a running consumer has missed only the marker


def beyond_the_end(it):
    it.fill("ahead", 400, 1000)
    it.execute(it.probe("ahead", code=1)["reset command"])
    it.produce("ahead", ONE_RECORD * 800)
    assert it.consume("ahead") == list(range(1200))
    it.create("moved", partitions=2)
    it.produce("moved", ONE_RECORD * 300)
    for partition in (0, 1):
        it.commit_offset("moved", "moved", 250, partition)
    it.execute(it.probe("moved", code=1)["reset command"])
    assert len(it.consume("moved")) == 300
    it.fill("high", 100, 101)
    it.execute(it.probe("high", code=1)["reset command"])
    it.produce("high", ONE_RECORD * 2)
    assert it.consume("high") == [100, 101]


def unassigned(it):
    it.fill("grown", 800)
    member = it.join("grown", "grown", is_assigned=False)
    report = it.probe("grown")
    assert "unassigned" in report and report["earliest"].startswith("reads 800 records"), report
    it.leave("grown", member)
    it.execute(report["reset command"])
    assert len(it.consume("grown")) == 800


def no_offset(it):
    it.fill("fresh", 30)
    member = it.join("fresh", "fresh")
    report = it.probe("fresh")
    assert report["verdict"] == "no_committed_offset", report
    it.leave("fresh", member)
    it.execute(report["reset command"])
    assert len(it.consume("fresh")) == 30


def no_group(it):
    it.fill("expired", 30)
    it.execute(it.probe("expired", code=1)["reset command"], TOPIC="expired")
    assert len(it.consume("expired")) == 30


def no_member(it):
    it.fill("down", 30, 10)
    assert "start the consumer" in it.first_advice("down") and "standby" in it.first_advice("down")
    assert it.consume("down") == list(range(10, 30))
    assert it.probe("down")["verdict"] == "caught_up"


def stuck(it):
    """The bad record is at offset 4. One consumer has committed each record before it, and the other nothing of its poll."""
    for name, committed, first_unread in [("single", 3, 4), ("batch", 1, 2)]:
        it.create(name, partitions=2)
        for _ in range(5):
            it.finish(it.begin(name), commits=True)
        it.commit_offset(name, name, committed)
        subprocess.run(["kcat", "-b", it.bootstrap, "-P", "-t", name, "-p", "1"], input=b"healthy\n", timeout=60, check=True)
        it.commit_offset(name, name, 0, 1)
        member = it.join(name, name)
        advice = it.first_advice(name, "--watch=1s", code=1)
        assert member in advice and f"the record at offset {first_unread}\n" in advice, advice
        report = it.probe(name, None, "--watch=1s", code=1)
        assert "up to and including OFFSET" in report["caution"], report
        it.leave(name, member)
        it.execute(report["command"], TOPIC=name, PARTITION="0", OFFSET="4")
        assert sorted(it.consume(name)) == [0, 6, 8]


def one_too_low(it):
    it.fill("low", 30, 29)
    member = it.join("low", "low")
    assert "one offset too low" not in it.first_advice("low")
    assert "one offset too low" in it.first_advice("low", "--watch=1s", code=1)
    it.leave("low", member)
    assert it.consume("low") == [29]
    assert it.probe("low")["verdict"] == "caught_up"


def unsubscribed(it):
    it.fill("left", 30, 10)
    it.create("kept")
    member = it.join("left", "kept")
    assert "no longer subscribes" in it.run("probe --group left").stdout
    it.leave("left", member)
    assert it.consume("left") == list(range(10, 30))


def only_aborts(it):
    it.fill("loop", 1, 1)
    for _ in range(2):
        it.finish(it.begin("loop", 3), commits=False)
    assert "were aborted" in it.first_advice("loop") and "--watch" in it.first_advice("loop")
    producer = it.begin("loop", 3)
    report = it.probe("loop", code=1)
    assert report["aborted"].startswith("the last 6 records, in 2 transactions"), report
    assert report["aborted"].endswith("the producer loop"), report
    it.finish(producer, commits=True)
    assert it.consume("loop") == [9, 10, 11]
    assert "aborted" not in it.probe("loop")
    # The same aborts are no finding once their producer commits on a topic that the group does not read.
    it.fill("quiet", 1, 1)
    it.create("busy")
    for _ in range(2):
        it.finish(producer := it.begin("quiet"), commits=False)
    assert "aborted" in it.probe("quiet")
    it.write(producer, "busy")
    it.end(producer, commits=True)
    assert "aborted" not in it.probe("quiet")
    it.create("elsewhere")
    it.write(producer, "elsewhere")  # its coordinator no longer shows the commit
    assert "aborted" not in it.probe("quiet")


def dead_producer(it):
    it.fill("dead", 1, 1)
    it.begin("dead", 3)
    it.produce("dead", ONE_RECORD * 5)
    it.paste(it.probe("dead", code=1)["command"], "--yes")
    assert it.consume("dead") == list(range(4, 9))


def hanging(it):
    it.fill("hangs", 1, 1)
    producer = it.begin("hangs")
    it.finish(producer, commits=False)
    it.produce("hangs", producer=producer)
    it.produce("hangs", ONE_RECORD * 5)
    it.paste(it.probe("hangs", code=1)["command"], "--yes")
    assert it.consume("hangs") == list(range(4, 9))


def missing_permission(it):
    it.fill("unread", 30, 10)
    assert "<=20" in it.run("probe --group unread --max-read-mib 0").stdout
    assert it.probe("unread")["readableRecords"] == len(it.consume("unread")) == 20


# The start of each row of the runbook. Where its remedy changes no offset and needs several brokers
# or a share group, the named test follows it.
ROWS = {
    "caught up": None, "the consumer is behind": None, "waiting for a transaction that is on schedule": None,
    "outside the log": outside_the_log, "outside the log, beyond its end": beyond_the_end,
    "an `unassigned` row": unassigned, "no offset is committed": no_offset, "there is no group": no_group,
    "no member": no_member, "stuck": stuck, "one record is left": one_too_low, "rebalancing": no_member,
    "no longer subscribes": unsubscribed, "its producer only aborts": only_aborts,
    "waiting for a transaction": dead_producer, "blocked by a hanging transaction": hanging,
    "could not be checked": missing_permission,
    "waiting for replicas": "missing_replicas.py", "stops at a large aborted transaction": "incidents_test.cc",
}


def every_row_is_followed(_):
    table = (ROOT / "tools/RUNBOOK.md").read_text().split("| Verdict or fact | What to do |\n|---|---|\n")[1]
    rows = [it.split("|")[1].strip() for it in table.split("\n\n")[0].splitlines()]
    assert sorted(max((it for it in ROWS if row.startswith(it)), key=len) for row in rows) == sorted(ROWS)


def main(fencepost, version=None):
    if not all(map(shutil.which, ("java", "kcat"))):
        sys.exit(77)
    with Processes("4.4.0") as tools, Processes(version) if version else contextlib.nullcontext() as processes:
        if version:
            address = processes.start_broker(int(os.environ.get("PORT", "21500")), *SETTINGS)
        else:
            address = ClusterProcess(fencepost, *(f"--config={it}" for it in SETTINGS)).address
        Operator.java = tools.java
        chosen = dict.fromkeys([every_row_is_followed, *filter(callable, ROWS.values())])
        cases.run([(it.__name__.replace("_", " "), it) for it in chosen], Operator(fencepost, address))


if __name__ == "__main__":
    main(*sys.argv[1:])
