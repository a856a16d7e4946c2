#!/usr/bin/env python3
"""Generates workers: correct ones under every kind of fault, and ones with a known mistake under the
fault that shows it. `explore` must never blame the first kind, and never pass the second. Every
third one is also searched with --unreduced, which has to agree.

usage: generated_workers.py FENCEPOST [SECONDS]      without SECONDS, each kind is drawn once
"""

import collections
import itertools
import json
import os
import random
import subprocess
import sys
import time

FAULTS = ["actor_crashes", "stalls", "stops", "lost_replies", "held", "held_markers", "clock", "crashes"]
JOINS = [{}, {"assignor": "cooperative_sticky"}, {"protocol": "consumer"}, {"group_instance_id": "$instance"}]
ABORT, COMMIT = {"end_txn": "abort"}, {"end_txn": "commit"}
RECOVER = {"recover": "state-$partition"}
PLAIN_COMMIT = {"offset_commit": {"offsets": "consumed"}}


def transactional(draw, mistake, writes, has_state):
    start, assigned = [], [RECOVER] if has_state else []
    callback, name = draw.choice([(assigned, "$partition"), (assigned, "$unique"), (start, "$instance"), (start, "$unique")])
    if mistake in ("no generation", "unstable offsets"):
        callback, name = start, "$unique"
    init = {"init_producer_id": f"t-{name}"}
    callback.insert(0, init)
    offsets = {"offsets": "previous" if mistake == "lagging offset" else "consumed"}
    if mistake == "no generation":
        offsets["member"] = "none"
    flush = [*writes, {"txn_offset_commit": offsets}, COMMIT]
    if mistake == "offset outside":
        flush = [*writes, COMMIT, PLAIN_COMMIT]
    if mistake == "recovers at start":
        start.append(assigned.pop())
    if mistake == "always aborts":
        flush[-1:] = [ABORT, "rollback", "rewind"]
    worker = {"on_start": start, "on_assigned": assigned}
    reaction = {"no rollback": [ABORT, "rewind"], "no rewind": [ABORT, "rollback"], "redoes a commit": [init, "rollback", "rewind"]}
    start_over = [init, *[RECOVER] * has_state, {"seek": "committed"}]
    worker["on_timeout"] = reaction.get(mistake, draw.choice(["retry", "restart", start_over]))
    if mistake == "commits after an abort":
        worker["on_timeout"] = [ABORT, PLAIN_COMMIT]
    return worker, ["fold"] * has_state, flush


def snapshots(draw, mistake):
    writes = [{"snapshot": "state-$partition"}, *draw.sample([{"transform": "out-$partition"}, {"snapshot": "backup-$partition"}], draw.randint(0, 1))]
    return transactional(draw, mistake, writes, has_state=True)


def relay(draw, mistake):
    return transactional(draw, mistake, [{"transform": "out-$partition"}], has_state=False)


def at_least_once(draw, mistake):
    reaction = "ignore" if mistake else draw.choice(["retry", "restart", "rewind"])
    return {"on_timeout": reaction}, [], [{"transform": "out-$partition"}, PLAIN_COMMIT]


def table(draw, mistake):
    seeks = mistake == "no seek" or (mistake in ("", "unguarded") and draw.random() < 0.5)
    store = {"table": "db-$partition", "compare_and_set": mistake != "unguarded", "with_offset": seeks}
    flush = [{"store": store}, *[PLAIN_COMMIT] * (not seeks or (not mistake and draw.random() < 0.5))]
    # A worker that seeks to its own offset may tell the group anything.
    if mistake == "offset first" or seeks:
        flush.reverse()
    load, fold = {"load": "db-$partition"}, {"fold": "apply" if seeks or mistake == "no skip" else "skip"}
    if seeks or mistake == "loads too early":
        return {"on_assigned": [load, *[{"seek": "state"}] * (seeks and mistake != "no seek")]}, [fold], flush
    return {}, [load | {"when": "first"}, fold], flush


# With a fault that shows each.
MISTAKES = [
    (snapshots, "recovers at start", "actor_crashes"),
    (snapshots, "no generation", "stalls"),
    (snapshots, "lagging offset", "stops"),
    (snapshots, "offset outside", "actor_crashes"),
    (snapshots, "no rollback", "lost_replies"),
    (snapshots, "no rewind", "lost_replies"),
    (snapshots, "always aborts", "stalls"),
    (relay, "no generation", "stalls"),
    (relay, "unstable offsets", "stalls"),
    (relay, "redoes a commit", "lost_replies"),
    (relay, "no rewind", "held"),
    (relay, "commits after an abort", "lost_replies"),
    (at_least_once, "ignores a timeout", "held"),
    (table, "unguarded", "held"),
    (table, "unguarded", "stalls"),
    (table, "offset first", "actor_crashes"),
    (table, "no skip", "actor_crashes"),
    (table, "loads too early", "stalls"),
    (table, "no seek", "stops"),
]
KINDS = MISTAKES + [(family, "", fault) for family in (snapshots, relay, at_least_once, table) for fault in FAULTS]


def scenario(draw, family, mistake, fault, is_small):
    worker, handler, flush = family(draw, mistake)
    consume = {"from": "in-$partition", "max_records": draw.choice([1, 500]), "require_stable": mistake != "unstable offsets"}
    # The steps from `split` on wait for a timer, so a transaction may stay open between rounds.
    split = len(flush) if mistake or is_small else draw.choice([0, 1, len(flush), len(flush)])
    worker |= {"loop": [{"consume": consume}, *handler, *flush[:split]], "on_timer": flush[split:]}
    partitions = 2 if not is_small and not mistake and fault != "crashes" and draw.random() < 0.25 else 1
    if split < len(flush) and partitions == 1 and draw.random() < 0.5:
        worker["on_revoked"] = flush[split:]
    is_alone = fault == "crashes" or (partitions == 2 and draw.random() < 0.7)
    worker |= {"instances": 1 if is_alone else 2, "join": {"group": "g", "topics": "in", **draw.choice(JOINS)}}
    key = draw.choice(["a", "dXNlcg==", "Zoë, 7@x"])
    second_key, value = draw.choice([(key, 1), (key, 2), *[("b", "x=y"), (key, None)] * (not mistake)])
    steps = [{"S.produce": {"to": "in-0", "key": key, "value": 1}}, {"S.produce": {"to": f"in-{partitions - 1}", "key": second_key, "value": value}}]
    if not mistake and (is_small or fault == "crashes"):
        steps.pop()
    topics = {name: {"partitions": partitions} for name in ("in", "out", "state", "backup")}
    topics["state"]["cleanup.policy"] = "compact"
    return {
        "title": f"{family.__name__}, {mistake or 'correct'}",
        # Before KIP-890, a late request or marker really tears the next transaction of any design.
        "features": {"transaction.version": 2 if fault.startswith("held") else draw.choice([1, 2])},
        "topics": topics,
        "tables": ["db"],
        "except": ["each_input_is_output_once"] * (family is at_least_once),
        "workers": {"W": worker},
        "explore": {fault: ["71s"] if fault == "clock" else 1},
        "steps": steps,
    }


def verdict(fencepost, text, *options):
    done = subprocess.run([fencepost, "explore", "-", "--json", "--strict", *options], input=text, capture_output=True, text=True, check=False)
    assert done.returncode in (0, 1), done.stderr
    result = json.loads(done.stdout)
    assert result.get("replayed", True), result["scenario"]
    assert ("broken" in result) == (done.returncode == 1), result
    return result


def check(fencepost, text, mistake, is_compared):
    result = verdict(fencepost, text)
    assert ("broken" in result) == bool(mistake), "\n".join([*result.get("schedule", []), result.get("why", "it passes")])
    if is_compared:
        whole = verdict(fencepost, text, "--unreduced")
        for key in ("ok", "tried", "unreached", "waits_for_timeout"):
            assert whole.get(key) == result.get(key), (whole, result)
        # Only instances that nothing tells apart are certain to be reduced.
        is_symmetric = '"instances": 2' in text and "$instance" not in text and '"consumer"' not in text
        assert mistake or whole["states"] >= result["states"] + is_symmetric, (whole, result)


def main():
    fencepost, seconds = sys.argv[1], float(sys.argv[2]) if sys.argv[2:] else None
    first, deadline = int(os.environ.get("FENCEPOST_SEED", "1")), time.monotonic() + (seconds or 0)
    counts = collections.Counter()
    for seed in itertools.count(first):
        if time.monotonic() > deadline if seconds else seed == first + len(KINDS):
            break
        family, mistake, fault = KINDS[seed * 7 % len(KINDS)]
        is_compared = seed % 3 == 0
        text = json.dumps(scenario(random.Random(seed), family, mistake, fault, is_compared))
        try:
            check(fencepost, text, mistake, is_compared)
            counts["wrong" if mistake else "correct"] += 1
            counts["compared"] += is_compared
        except AssertionError as error:
            counts["failed"] += 1
            print(f"FAIL FENCEPOST_SEED={seed}\n{text}\n{error}\n", flush=True)
    print(f"{counts['correct']} correct, {counts['wrong']} wrong, {counts['compared']} also with --unreduced")
    print(f"{counts['correct'] + counts['wrong']} passed, {counts['failed']} failed, 0 skipped")
    sys.exit(1 if counts["failed"] else 0)


if __name__ == "__main__":
    main()
