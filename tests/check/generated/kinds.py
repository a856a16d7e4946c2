#!/usr/bin/env python3
"""Every kind of mistake in design.py has a wrong and a repaired worker, which `explore` tells apart, or a reason why it has none.

usage: kinds.py FENCEPOST [MISTAKE...]
"""

import functools
import json
import subprocess
import sys
from pathlib import Path

from design import MISTAKES

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parents[1] / "interop"))
import cases

# By file and repaired variant: the wrong variants, which have the names of their mistakes.
WRONG = {
    ("workers", "plain"): "commits-first leaves-auto-commit-on reads-uncommitted ignores-refusal ignores-send-timeout starts-at-latest",
    ("retry-workers", "versioned-retry"): "retry-overwrites-newer-row",
    ("workers", "marks"): "marks-before-write",
    ("workers", "schema"): "skips-without-schema",
    ("workers", "exits"): "gives-up",
    ("workers", "call"): "gives-up-at-status pool-drops-request",
    ("workers", "idempotency-key"): "retries-with-new-key",
    ("workers", "dead-letter"): "ignores-refused-dead-letter commits-before-dead-letter",
    ("workers", "chunks"): "commits-whole-buffer gives-up-at-shutdown passes-record-at-shutdown rewinds-only-to-committed",
    ("workers", "stores"): "stores-all-positions commits-polled-on-timer",
    ("workers", "seeks-back"): "skips-seek-after-failed-commit",
    ("workers", "buffer"): "drops-buffer-at-revoke drops-buffer-at-shutdown",
    ("workers", "two-inputs"): "commits-all-inputs",
    ("workers", "pool"): "commits-highest-finished passes-record-in-retry passes-record-at-revoke",
    ("workers", "outbox"): "deletes-before-send",
    ("copy-workers", "copy"): "offsets-after-transaction no-generation stage-reads-uncommitted rewinds-one-input skips-batch-after-aborts",
    ("copy-workers", "copy-buffer"): "keeps-buffer-at-revoke",
    ("totals-workers", "totals"): "restores-once restores-uncommitted restores-to-stable-offset keeps-state-after-abort",
}
REPAIRS = {mistake: repair for repair, mistakes in WRONG.items() for mistake in mistakes.split()}
WITHOUT_WORKER = {
    "inflates-counts": "It tests a comparison of `check`, which a promise of a worker does not use.",
    "repeats-rows-beside-topic": "It tests a comparison of `check`, which a promise of a worker does not use.",
    "retries-without-header": "No promise of a worker is about headers.",
    "drops-buffer-after-slow-call": "Its buffer expires in real time.",
    "drops-when-queue-is-full": "It needs more records than its queue holds.",
    "commits-only-without-gaps": "It keeps a table of finished offsets in its own code, which no step describes.",
    "caches-failed-lookup": "Its harm lasts as long as an entry of its cache, which expires in real time.",
    "skips-locked-record": "It loses a record only if it restarts before a lease expires in real time.",
    "restores-until-idle": "It ends its recovery when no record has come for some real time.",
    "restores-other-partition": "It needs enough keys for a partitioner to move one, and a worker must write its state to its own partition.",
}
HARMS = {
    "no_record_is_lost": "loses",
    "every_input_is_folded": "miscounts",
    "snapshots_fold_their_input": "miscounts",
    "no_record_is_repeated": "repeats",
    "keys_stay_in_order": "reorders",
    "no_aborted_record_arrives": "reads aborted records",
}


@functools.cache
def verdict_of_explore(fencepost, file, variant):
    command = [fencepost, "explore", HERE / f"{file}.yaml", "--variant", variant, "--json", "--strict"]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    broken = json.loads(done.stdout or "{}").get("broken")
    return "passes" if done.returncode == 0 else HARMS.get(broken, done.stdout + done.stderr)


def is_told_apart(mistake, fencepost):
    file, repair = REPAIRS[mistake]
    wrong, repaired = (verdict_of_explore(fencepost, file, it) for it in (mistake, repair))
    assert wrong in HARMS.values() and repaired == "passes", (wrong, repaired)


if __name__ == "__main__":
    assert sorted([*REPAIRS, *WITHOUT_WORKER]) == sorted(MISTAKES)
    cases.run([(it, functools.partial(is_told_apart, it)) for it in sys.argv[2:] or REPAIRS], sys.argv[1])
