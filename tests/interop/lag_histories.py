#!/usr/bin/env python3
"""`probe --group` and `txn find-hanging` after random histories, against the cluster's own state.

A history has commits, aborts, lost markers, late writes, pending offsets, retention, compaction and
expired ids. The counts must be those of the log, only a reached transaction may be blamed, and every
suggested command must work as printed and decide the records as their producer did.

usage: [SEED=1] [HISTORIES=24] lag_histories.py FENCEPOST
"""
import collections
import concurrent.futures
import os
import random
import re
import sys

import cases
from control import ControlledCluster
from operator_shell import Shell
from wire_client import WireClient

HOUR_MS = 3600000
TOPICS = {
    "kept": {"retention.ms": -1},
    "expiring": {"retention.ms": HOUR_MS, "segment.ms": 4000},
    "compacted": {"cleanup.policy": "compact", "segment.ms": 4000, "delete.retention.ms": HOUR_MS,
                  "min.cleanable.dirty.ratio": 0},
}
SETTINGS = ["transaction.partition.verification.enable=false", "log.cleaner.backoff.ms=600000",
            f"transactional.id.expiration.ms={3 * HOUR_MS}", "offsets.topic.num.partitions=1",
            "transaction.state.log.num.partitions=1", "transaction.state.log.segment.bytes=1000",
            "transaction.abort.timed.out.transaction.cleanup.interval.ms=60000",
            "connections.max.idle.ms=1000000000"]
OFFSETS = "__consumer_offsets"
KINDS = {"plain": "readableRecords", "committed": "readableRecords", "aborted": "abortedRecords"}
covered = collections.Counter()


class History(Shell):
    def __init__(self, fencepost, seed):
        self.random = random.Random(seed)
        version = self.random.choice(["3.5", "3.9", "4.4"])
        self.cluster = ControlledCluster(fencepost, "--clock=manual", f"--as-version={version}",
                                         *(f"--config={it}" for it in SETTINGS))
        super().__init__(fencepost, self.cluster.bootstrap)
        self.client = WireClient(self.cluster.address)
        self.producers = {}
        self.writes = {}  # of each producer's current transaction: (topic, offset)
        self.is_committed = {}  # by (topic, offset), as the producer or its coordinator decided
        # No producer works while `probe` runs. With the brokers' clock an hour ahead, none can seem to
        # be on schedule either, so the log alone says whether a transaction has to be blamed.
        self.advance(HOUR_MS)
        for topic, settings in TOPICS.items():
            self.client.create(topic, settings)
        self.client.commit_offset("pending", "kept", 0)

    def advance(self, milliseconds):
        now_ms = self.cluster.post("/v1/clock", advance_ms=milliseconds)["now_ms"]
        self.client.now_ms = lambda: now_ms

    def state(self, topic):
        return self.cluster.get(f"/v1/partitions/{topic}/0")

    def next_records(self, topic):
        """Each value is the record's offset."""
        end = self.state(topic)["log_end_offset"]
        return [(self.random.choice("abc"), str(end + i)) for i in range(self.random.randint(1, 3))]

    def step(self):
        name, topic = self.random.choice("pqr"), self.random.choice(list(TOPICS))
        action, = self.random.choices(["write", "offset", "plain", "end", "delete", "wait"],
                                      [9, 1, 3, 7, 1, 1])
        records = self.next_records(topic)
        if action in ("write", "offset") and name not in self.producers:
            self.producers[name] = self.client.init(name)
        if action == "write":
            self.client.write(self.producers[name], topic, records)
            self.writes.setdefault(name, []).extend((topic, int(it[1])) for it in records)
        elif action == "offset":
            self.writes.setdefault(name, []).append((OFFSETS, self.state(OFFSETS)["log_end_offset"]))
            self.client.send_offset(self.producers[name], "pending", "kept", 0)
        elif action == "plain":
            self.client.produce(topic, records)
        elif action == "end" and name in self.writes:
            self.end(name)
        elif action == "delete" and topic != "compacted":
            self.client.delete_before(topic, self.random.randint(0, int(records[0][1])))
        elif action == "wait":  # Open transactions time out.
            self.advance(self.random.choice([1, 2, 5]) * HOUR_MS)
            self.producers, self.writes = {}, {}
        self.advance(2000)

    def end(self, name):
        commits, mishap = self.random.random() < 0.6, self.random.random()
        written = self.writes.pop(name)
        if mishap < 0.2:
            self.cluster.post("/v1/faults", action="error", api="WriteTxnMarkers",
                              error="UNSUPPORTED_FOR_MESSAGE_FORMAT")
        self.client.end(self.producers[name], commits)
        self.is_committed.update(dict.fromkeys(written, commits))
        topic = written[-1][0]
        if mishap > 0.7 and not commits and topic != OFFSETS:  # A write that was still on its way.
            self.advance(2000)
            self.client.produce(topic, self.next_records(topic), self.producers[name])
        if self.random.random() < 0.3:
            del self.producers[name]

    def log(self, topic):
        """What is left of the log: the state and producer id at each offset."""
        state = self.state(topic)
        return {offset: (batch["state"], batch["producer_id"]) for batch in state["batches"]
                for offset in ([batch["base_offset"]]
                               if batch["state"].endswith("marker") or topic == OFFSETS else
                               [int(it.partition("=")[2]) for it in batch["records"]])
                if offset >= state["log_start_offset"]}

    def hanging(self):
        """The producer id by (topic, start offset)."""
        held = {(it["producer_id"], partition) for it in
                self.cluster.get("/v1/transactions")["transactions"] for partition in it["partitions"]}
        return {(topic, start): it["producer_id"] for topic in [*TOPICS, OFFSETS]
                for it in self.state(topic)["producers"]
                if (start := it["transaction_start_offset"]) is not None
                and (it["producer_id"], f"{topic}-0") not in held}

    def check_lag(self, topic, report):
        state, log, committed = self.state(topic), self.log(topic), report["committedOffset"]
        position = max(committed, state["log_start_offset"])
        stop = max(position, state["last_stable_offset"])
        counts = dict.fromkeys(["readableRecords", "markers", "abortedRecords", "removedOffsets"], 0)
        for offset in range(committed, stop):
            counts[KINDS.get(log[offset][0], "markers") if offset in log else "removedOffsets"] += 1
        counts["behindOpenTransaction"] = state["high_watermark"] - stop
        assert {it: report[it] for it in counts} == counts, (report, counts)
        is_blocked = (counts["readableRecords"] == 0 < counts["behindOpenTransaction"]
                      and committed <= max(state["last_stable_offset"], state["log_start_offset"]))
        assert ("blocked by" in report) == is_blocked, report
        hangs = is_blocked and any(it == topic and start <= stop for it, start in self.hanging())
        if report["verdict"] != "unchecked_transaction" and "unknown: " not in report.get("ends", ""):
            assert (report["verdict"] == "hanging_transaction") == hangs, report
        covered.update([report["verdict"], *(it for it in counts if counts[it])])

    def repair(self, commands, is_guess):
        """Runs the command, or the one of two that fits, as an operator would."""
        topic, start = re.search(r"--topic (\S+) .* --start-offset (\d+)", commands[0]).groups()
        producer_id = self.hanging()[topic, int(start)]
        fates = {self.is_committed.get((topic, offset), False)
                 for offset, it in self.log(topic).items() if it == ("open", producer_id)}
        for command in commands:
            self.paste(command)
        command = commands[0] if True in fates else commands[-1]
        # As in Kafka, a late write shares the fate of the committed records that follow it.
        if len(commands) == 1 and fates and not is_guess:
            assert (" commit " in command) == (True in fates), (command, fates)
        self.paste(command, "--yes")
        assert (topic, int(start)) not in self.hanging()
        covered.update([command.split()[2], topic, "--force" in command and "forced", not fates and "gone"])

    def probe(self):
        for topic in TOPICS:
            state = self.state(topic)
            near = max(state["last_stable_offset"] - self.random.randint(0, 2), 0)
            anywhere = self.random.randint(0, state["high_watermark"])
            self.client.commit_offset("g", topic, self.random.choice([near, near, anywhere]))
        rows = self.rows("probe --group g", code=None)
        for topic in TOPICS:
            own = [it for it in rows if it["subject"] == f"{topic}-0"]
            ends = " ".join(it["value"] for it in own if it["fact"] == "ends by itself")
            self.check_lag(topic, {it["fact"]: it["value"] for it in own} | own[-1] | {"ends": ends})
        pending = self.rows("probe --group pending", code=None)
        is_unstable = any(it[0] == "open" for it in self.log(OFFSETS).values())
        is_blamed = any(it["value"].startswith("unstable offsets") for it in pending)
        assert is_blamed == is_unstable, pending
        self.follow_advice(rows + pending)

    def follow_advice(self, rows):
        blockers = []
        for row in rows:
            if row["fact"] == "blocked by":
                blockers.append({})
            if blockers:
                blockers[-1][row["fact"]] = row["value"]
        aborts = set()
        for facts in {it["transaction"]: it for it in blockers}.values():
            commands = [value for fact, value in facts.items() if fact.startswith("command")]
            if facts["ends by itself"].startswith("no"):
                self.repair(commands, facts["decision"].startswith("cannot be known"))
            elif commands and " find-hanging " in commands[0]:
                assert " 0 hanging" not in self.paste(commands[0], code=1).stdout
            elif commands:
                assert "active" in self.paste(commands[0]).stderr
                aborts.add(commands[0])
        for command in sorted(aborts):
            self.paste(command, "--yes")

    def find_hanging(self):
        hanging = self.hanging()
        rows = self.rows("txn find-hanging --max-transaction-timeout 0", code=int(bool(hanging)))
        assert {(it["topic"], it["startOffset"]) for it in rows} == set(hanging), (rows, hanging)
        for row in rows:
            commands = [value for key, value in row.items() if key.startswith("command") and value]
            self.repair(commands, row["decision"] == "unknown")


def play(fencepost, seed):
    history = History(fencepost, seed)
    try:
        for _ in range(history.random.randint(10, 70)):
            history.step()
        history.probe()
        history.find_hanging()
    finally:
        history.cluster.end()


def every_kind_occurred(_):
    kinds = ["hanging_transaction", "waiting_for_transaction", "no_member", "removedOffsets",
             "abortedRecords", "commit", "abort", "forced", "gone", OFFSETS]
    assert all(covered[it] for it in kinds), covered


def main(fencepost):
    first = int(os.environ.get("SEED", "1"))
    seeds = range(first, first + int(os.environ.get("HISTORIES", "24")))
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        played = [(f"history {it}", pool.submit(play, fencepost, it)) for it in seeds]
        checks = [(name, lambda _, it=it: it.result()) for name, it in played]
        if len(seeds) >= 24:
            checks.append(("every kind occurred", every_kind_occurred))
        cases.run(checks, None)


if __name__ == "__main__":
    main(sys.argv[1])
