#!/usr/bin/env python3
"""Generates small designs as a newcomer writes them: correct, or with one known mistake, with plain
values or positions, and among bystanders. `run` and `explore` must never blame a correct one, and
never call a wrong one green.

usage: [DESIGNS=N] designs.py FENCEPOST [SECONDS]
Without SECONDS, each mistake is drawn once. DESIGNS replaces the time limit by a number.
"""

import collections
import dataclasses
import itertools
import json
import os
import random
import subprocess
import sys
import tempfile
import time
from pathlib import Path

COMPACTED = "{cleanup.policy: compact}"
# No mistake of an application can break these.
OF_THE_CLUSTER = [
    "all_or_nothing",
    "aborted_records_stay_hidden",
    "batches_are_in_sequence",
    "decisions_are_final",
    "everything_is_decided",
    "last_stable_offset_never_moves_back",
    "last_stable_offset_waits_for_open_transactions",
    "markers_come_once",
    "one_epoch_one_writer",
    "operations_are_linearizable",
]
ONLY_FINALLY = {"every_input_is_output", "everything_is_decided"}


@dataclasses.dataclass
class Design:
    topics: dict
    properties: list
    steps: list
    faults: dict
    is_readable: bool = True  # the properties have all that they need
    shows_in_run: bool = True  # the mistake needs no fault and no other order


def joins(draw, actors):
    how = draw.choice(["session_timeout: 6s", "assignor: cooperative_sticky", "protocol: consumer"])
    how += draw.choice(["", "", ", group_instance_id: {}"])
    return [f"{it}.join: {{group: g, topics: in, {how.format(it)}}}" for it in actors]


def relay(draw, mistake):
    inputs = [f"{draw.choice('ab')}={i}" for i in range(draw.randint(1, 2))]
    steps = [f"S.produce: {{to: in-0, records: [{it}]}}" for it in inputs]
    is_literal = mistake != "uncommitted read" and draw.random() < 0.3
    is_literal |= mistake == "output outside"  # only `produce` can leave the transaction
    first_input = 0
    if mistake == "uncommitted read" or (not is_literal and draw.random() < 0.3):
        first_input = 2
        aborted = ["X.init_producer_id: x", "X.produce: {to: in-0, key: x, value: void}"]
        steps = [*aborted, "X.end_txn: abort", "note: aborted", *steps]
    steps.append("note: the workers start")
    workers = ["W"] if is_literal or mistake or draw.random() < 0.7 else ["W", "V"]
    rounds = len(inputs) if is_literal else draw.choice([1, len(inputs)]) if len(workers) == 1 else 1
    is_member = len(workers) > 1 or draw.random() < 0.5
    offsets_are_literal = len(workers) == 1 and draw.random() < 0.5
    for worker, join in zip(workers, joins(draw, workers), strict=True):
        start_up = [join] * is_member
        if mistake not in ("offset first", "output first"):
            start_up.append(f"{worker}.init_producer_id: {worker}")
        steps += draw.sample(start_up, len(start_up))
        for i in range(rounds):
            read = "from: in-0" + ", group: g" * (i == 0) + ", max_records: 1" * (rounds > 1)
            read += ", isolation: read_uncommitted" * (mistake == "uncommitted read")
            to = "to: out-0" + ", transactional: false" * (mistake == "output outside")
            write = f"transform: {{{to}{draw.choice(['', ', append: x'])}}}"
            if is_literal:
                write = f"produce: {{{to}, records: [{inputs[i]}]}}"
            right = first_input + (i + 1 if rounds > 1 else len(inputs))
            offsets = f"{{in-0: {right}}}" if offsets_are_literal else "consumed"
            if mistake == "offset too low":
                offsets = f"{{in-0: {right - 1}}}"
            plain, end = f"offset_commit: {{offsets: {offsets}}}", "end_txn: commit"
            both = draw.sample([write, "txn_" + plain], 2)
            work = {
                "offset first": [plain, write],
                "output first": [write, plain],
                "offset before the end": [write, plain, end],
                "offset after the end": [write, end, plain],
                "no offset": [write, end],
                "no end": both + [end] * (i + 1 < rounds),
                "abort": [*both, "end_txn: abort"],
            }.get(mistake, [*both, end])
            steps += [f"{worker}.{it}" for it in [f"consume: {{{read}}}", *work]]
    return Design(
        {"in": "{}", "out": "{}"},
        ["each_input_is_output_once", "every_input_is_output"],
        steps,
        {"actor_crashes": draw.choice([1, 1, 2]) if len(workers) == 1 else 1},
        shows_in_run=mistake in ("uncommitted read", "no end", "abort"),
    )


def snapshot(actor, position, is_plain, key="sum"):
    value = f"total-{position}" if is_plain else f"total@{position}"
    return f"{actor}.produce: {{to: state-0, key: {key}, value: {value}}}"


def takeover(draw, mistake):
    is_plain = draw.random() < 0.3
    old_joins, new_joins = joins(draw, ["Old", "New"])
    steps = [old_joins, "note: Old stalls", new_joins]
    for actor, position in ("New", 150), ("Old", 100):
        write = snapshot(actor, position, is_plain)
        commit = f"offset_commit: {{offsets: {{in-0: {position}}}}}"
        refused = "\n    expect: UNKNOWN_MEMBER_ID" * (actor == "Old")
        if mistake == "no transaction":
            steps += [write, f"{actor}.{commit}{refused}"]
            continue
        steps.append(f"{actor}.init_producer_id: {actor if mistake == 'own ids' else 'owner'}")
        if mistake != "no fence":
            steps.append(f"{actor}.txn_{commit}{refused}")
        steps += [write, f"{actor}.end_txn: commit_or_abort"]
    return Design(
        {"in": "{}", "state": COMPACTED},
        ["newest_snapshot_survives"] + ["committed_offsets_never_lead_snapshots"] * (not mistake),
        steps,
        draw.choice([{}, {"actor_crashes": 1}]),
        is_readable=not is_plain,
        shows_in_run=mistake != "own ids",
    )


def stalled_writer(is_plain):
    steps = ["F.init_producer_id: f", snapshot("F", 0, is_plain, "other")]
    return [*steps, "F.crash:", "note: F is gone"]


def checkpoints(draw, mistake):
    is_plain = draw.random() < 0.3
    is_transactional = mistake == "aborted snapshot" or (mistake != "offset first" and draw.random() < 0.6)
    steps = stalled_writer(is_plain) if draw.random() < 0.3 else []
    steps += ["A.init_producer_id: a"] * is_transactional
    for position in [100, 150][: draw.randint(1, 2)]:
        write = snapshot("A", position, is_plain, draw.choice(["sum", "count"]))
        offset = position + (mistake == "offset ahead")
        commit = f"offset_commit: {{group: g, offsets: {{in-0: {offset}}}}}"
        if mistake == "aborted snapshot":
            steps += [write, "A.end_txn: abort", f"A.{commit}"]
        elif is_transactional:
            steps += [*draw.sample([write, f"A.txn_{commit}"], 2), "A.end_txn: commit"]
        else:
            steps += [f"A.{commit}", write] if mistake == "offset first" else [write, f"A.{commit}"]
        if mistake == "late key":
            steps += [snapshot("A", position, is_plain, "late")]
            steps += ["A.end_txn: commit"] * is_transactional
    faults = {"actor_crashes": 1}
    if is_transactional and draw.random() < 0.5:
        faults[draw.choice(["held", "held_markers", "lost_replies", "crashes"])] = 1
    return Design(
        {"in": "{}", "state": COMPACTED},
        ["committed_offsets_never_lead_snapshots"] + ["newest_snapshot_survives"] * (not mistake),
        steps,
        faults,
        is_readable=not is_plain,
        shows_in_run=mistake != "offset first",
    )


def restore(draw, mistake):
    is_plain = draw.random() < 0.5
    steps = [snapshot("E", 50, is_plain), "E.recover: state-0", "note: E is done"] * draw.randint(0, 1)
    how = {
        "stable bound": "recover: {from: state-0, bound: last_stable_offset}",
        "plain read": "read: state-0",
    }.get(mistake, "recover: state-0")
    steps += [*stalled_writer(is_plain), snapshot("A", 100, is_plain)]
    steps += ["Dashboard.read: state-0"] * draw.randint(0, 1)
    steps += [f"N.{how}", snapshot("N", 150, is_plain)]
    return Design({"in": "{}", "state": COMPACTED}, ["recovery_is_complete"], steps, {})


MISTAKES = {
    relay: [
        "offset first",
        "output first",
        "offset before the end",
        "offset after the end",
        "output outside",
        "no offset",
        "offset too low",
        "no end",
        "abort",
        "uncommitted read",
    ],
    takeover: ["no fence", "no transaction", "own ids"],
    checkpoints: ["offset first", "offset ahead", "aborted snapshot", "late key"],
    restore: ["stable bound", "plain read"],
}
BYSTANDERS = [
    ({}, ["Audit.offset_commit: {group: audit, offsets: {in-0: 900}}"]),
    ({"clicks": "{}"}, ["Web.offset_commit: {group: web, offsets: {clicks-0: 900}}"]),
    ({"unused": COMPACTED}, []),
    ({"config": COMPACTED}, ["Admin.produce: {to: config-0, records: [mode=slow, mode=fast]}"]),
    (
        {"metrics": "{}"},
        ["M.consume: {from: in-0, group: m}", "M.produce: {to: metrics-0, key: seen, value: 1}"],
    ),
    (
        {"views": "{}", "totals": COMPACTED},
        [
            "T.init_producer_id: t",
            "T.produce: {to: totals-0, key: n, value: n@7}",
            "T.txn_offset_commit: {group: t, offsets: {views-0: 7}}",
            "T.end_txn: commit",
        ],
    ),
    (
        {"mail": "{}"},
        ["D.init_producer_id: d", "D.produce: {to: mail-0, key: m, value: hi}", "D.crash:"],
    ),
]


def file_text(draw, design, title):
    topics, steps = dict(design.topics), design.steps
    for more_topics, more in draw.sample(BYSTANDERS, draw.randint(0, 2)):
        topics |= more_topics
        steps = draw.choice([[*more, "note: next", *steps], [*steps, "note: next", *more]])
    lists = {"always": [], "finally": []}
    for name in design.properties + draw.sample(OF_THE_CLUSTER, 3):
        # After a broker's crash, the coordinator may send its markers again.
        if name != "markers_come_once" or set(design.faults) <= {"actor_crashes"}:
            lists["finally" if name in ONLY_FINALLY else draw.choice(list(lists))].append(name)
    release, level = draw.choice(["4.0", "4.4"]), draw.choice([1, 2])
    # On older clusters, a late EndTxn or marker really tears the next transaction of any design.
    if {"held", "held_markers"} & set(design.faults):
        release, level = "4.4", 2
    lines = [
        f"title: {title}",
        f"as_version: '{release}'",
        f"features: {{transaction.version: {level}}}",
        "settings: {offsets.topic.num.partitions: 1, transaction.state.log.num.partitions: 1}",
        "topics:",
        *(f"  {name}: {config}" for name, config in topics.items()),
        *(f"{key}: {json.dumps(names)}" for key, names in lists.items()),
        f"explore: {json.dumps(design.faults)}",
        "steps:",
        *(f"  - {step}" for step in steps),
    ]
    return "\n".join(lines) + "\n"


def objects(*command):
    done = subprocess.run([*command, "--json"], capture_output=True, text=True, check=False)
    assert done.returncode in (0, 1), done.stderr
    return [json.loads(line) for line in done.stdout.splitlines()]


def verdict(design, reports):
    """That of the design's own properties. The others must not break."""
    for it in reports:
        if it.get("broken") and it["property"] != "everything_is_decided":
            assert it["property"] in design.properties, it
    if any(it.get("broken") for it in reports):
        return "broken"
    own = [it for it in reports if it["property"] in design.properties]
    assert len(own) == len(design.properties), reports
    if not all(it["is_checked"] for it in own):
        return "not checked"
    assert not any(it["evidence"].startswith("0 ") for it in own), own
    return "holds"


def check(fencepost, file, design, mistake):
    ran = objects(fencepost, "run", file)
    assert all(it.get("ok", True) for it in ran if "step" in it), "a step failed"
    reports = [it for it in ran if "property" in it]
    (search,) = objects(fencepost, "explore", file)
    assert search.get("replayed", True), search["scenario"]
    found = search.get("properties") or [{"property": search["broken"], "broken": search["why"]}]
    in_run, in_search = verdict(design, reports), verdict(design, found)
    right = "broken" if mistake else "holds"
    allowed = {right} if design.is_readable and mistake != "plain read" else {right, "not checked"}
    assert in_search in allowed, "\n".join([*search.get("schedule", []), str(found)])
    assert in_run in allowed or (mistake and not design.shows_in_run), reports
    assert in_run != "broken" or in_search == "broken", (reports, found)
    return in_search


def main():
    fencepost, seconds = sys.argv[1], float(sys.argv[2]) if sys.argv[2:] else None
    kinds = [(family, it) for family, all_of in MISTAKES.items() for it in [*all_of, "", "", ""]]
    first, deadline = int(os.environ.get("FENCEPOST_SEED", "1")), time.monotonic() + (seconds or 0)
    count = int(os.environ.get("DESIGNS", 0 if seconds else len(kinds)))
    counts = collections.Counter()
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder, "design.yaml")
        for seed in itertools.count(first):
            if seed == first + count if count else time.monotonic() > deadline:
                break
            draw = random.Random(seed)
            family, mistake = kinds[seed % len(kinds)]
            design = family(draw, mistake)
            file.write_text(file_text(draw, design, f"{family.__name__}, {mistake or 'correct'}"))
            try:
                result = check(fencepost, file, design, mistake)
                counts[f"{'wrong' if mistake else 'correct'} and {result}"] += 1
            except AssertionError as error:
                counts["failed"] += 1
                print(f"FAIL FENCEPOST_SEED={seed}\n{file.read_text()}{error}\n", flush=True)
    failed = counts.pop("failed", 0)
    print(", ".join(f"{number} {name}" for name, number in sorted(counts.items())))
    print(f"{counts.total()} passed, {failed} failed, 0 skipped")
    sys.exit(1 if failed else 0)


if __name__ == "__main__":
    main()
