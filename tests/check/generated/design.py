"""Draws the design of a service from a seed. A design is correct unless it names a mistake, and is correct again without that name.

A change to the draws gives every seed another service, so measure the figures of tools/check/DETECTION.md again.
"""

import random
from collections import namedtuple
from types import SimpleNamespace

CALLERS = ("api", "upsert")  # the second keeps only the newest row of each key
PLAIN = ("relay", *CALLERS, "file")  # commit with OffsetCommit, after a write to Kafka, an HTTP API or a file
TRANSACTIONAL = ("copy", "chain", "totals")
KINDS = (*PLAIN, *TRANSACTIONAL, "outbox")

# `trigger` names a function of triggers.py. `causes` are the ids of the causes that are true of it, and `needs` fixes a part of the design.
Mistake = namedtuple("Mistake", "kinds trigger causes needs", defaults=[{}])
EARLY = "offsets-ahead-of-output effect-missing offsets-before-effect unacknowledged-output"
IGNORED = "gave-up error-ignored request-lost unacknowledged-output"
STALE = "state-not-restored"
PATIENT = {"on_failure": "retry", "has_dead_letters": False, "has_lookup": False}
MISTAKES = {
    "commits-first": Mistake(PLAIN, "kill_before_write", EARLY),
    "commits-whole-buffer": Mistake(PLAIN, "kill_before_second_chunk", EARLY, {"threads": 0}),
    "commits-all-inputs": Mistake(PLAIN, "kill_between_inputs", EARLY, {"threads": 0, "inputs": 2, "splits_inputs": True}),
    "commits-highest-finished": Mistake(PLAIN, "kill_behind_slow_worker", EARLY),
    "commits-polled-on-timer": Mistake(PLAIN, "kill_before_write", EARLY, {"commit": "timer"}),
    "drops-buffer-at-revoke": Mistake(PLAIN, "join_with_buffer", EARLY),
    "drops-buffer-at-shutdown": Mistake(PLAIN, "stop_with_buffer", EARLY),
    "drops-when-queue-is-full": Mistake(PLAIN, "fill_queue", EARLY),
    "gives-up": Mistake(("relay", *CALLERS), "refuse_writes", IGNORED, {"on_failure": "exit", "has_dead_letters": False}),
    "ignores-refusal": Mistake(("relay", *CALLERS, "outbox"), "refuse_writes", IGNORED),
    "ignores-send-timeout": Mistake(("relay",), "kill_after_stalled_send", EARLY),
    "retries-with-new-key": Mistake(("api",), "lose_response", "response-lost effect-repeated unfenced-effect"),
    "skips-without-schema": Mistake(PLAIN, "refuse_lookup", IGNORED + " lookup-failed", {"has_lookup": True}),
    "caches-failed-lookup": Mistake(PLAIN, "refuse_lookup", IGNORED + " lookup-failed", {"has_lookup": True}),
    "marks-before-write": Mistake(PLAIN, "kill_at_once", "skipped-on-redelivery", {"has_marks": True}),
    "skips-locked-record": Mistake(PLAIN, "kill_at_once", "skipped-on-redelivery", {"has_locks": True}),
    "offsets-after-transaction": Mistake(TRANSACTIONAL, "kill_after_commit", "offsets-outside-transaction output-without-offsets"),
    "no-generation": Mistake(TRANSACTIONAL, "wake_zombie", "no-generation"),
    "keeps-buffer-at-revoke": Mistake(("copy", "totals"), "join_with_buffer", "reprocessed commit-across-rebalance", {"assignor": "range"}),
    "rewinds-one-input": Mistake(("copy",), "refuse_offsets", "no-rewind", {"inputs": 2}),
    "skips-batch-after-aborts": Mistake(TRANSACTIONAL, "refuse_offsets", "no-rewind", {"on_failure": "exit"}),
    "stage-reads-uncommitted": Mistake(("chain",), "kill_before_commit", "read-uncommitted"),
    "restores-uncommitted": Mistake(("totals",), "kill_before_commit", STALE + " restored-aborted"),
    "restores-to-stable-offset": Mistake(("totals",), "restore_behind_transaction", STALE + " restore-ended-early"),
    "restores-until-idle": Mistake(("totals",), "restore_behind_transaction", STALE + " restore-ended-early"),
    "restores-other-partition": Mistake(("totals",), "kill_before_commit", STALE + " restored-other-partition"),
    "restores-once": Mistake(("totals",), "lend_partition", STALE),
    "keeps-state-after-abort": Mistake(("totals",), "refuse_offsets", STALE),
    "gives-up-at-shutdown": Mistake(CALLERS, "stop_while_refused", IGNORED, {"on_failure": "retry", "has_lookup": False}),
    "gives-up-at-status": Mistake(CALLERS, "refuse_writes", IGNORED, {"has_lookup": False}),
    "ignores-refused-dead-letter": Mistake(CALLERS, "refuse_writes", IGNORED, {"has_dead_letters": True}),
    "commits-before-dead-letter": Mistake(CALLERS, "kill_after_stalled_dead_letter", IGNORED, {"has_dead_letters": True}),
    "pool-drops-request": Mistake(CALLERS, "lose_request", IGNORED, {"pool_size": 4}),
    "deletes-before-send": Mistake(("outbox",), "kill_at_once", "unacknowledged-output"),
    "leaves-auto-commit-on": Mistake(PLAIN, "kill_before_write", EARLY, {"commit": "sync", "commit_seconds": 5}),
    "stores-all-positions": Mistake(PLAIN, "kill_before_second_chunk", EARLY, {"threads": 0, "commit": "timer"}),
    "reads-uncommitted": Mistake(("relay", "api", "file"), "abort_input", "read-uncommitted"),
}
# These show only if one record fails while later ones succeed.
PASSING = {
    "passes-record-at-shutdown": Mistake(CALLERS, "stop_behind_failing_record", IGNORED, PATIENT),
    "passes-record-at-revoke": Mistake(CALLERS, "join_behind_failing_record", IGNORED, PATIENT),
    "passes-record-in-retry": Mistake(CALLERS, "kill_behind_failing_record", EARLY, PATIENT),
}
# These are in an error handler that seeks back instead of retrying.
DROPPED = IGNORED + " dropped-rest-of-poll"
HANDLING = {
    "rewinds-only-to-committed": Mistake(("relay", *CALLERS), "refuse_before_first_commit", DROPPED, {"seeks_back": True}),
    "skips-seek-after-failed-commit": Mistake(("relay", *CALLERS), "refuse_write_and_commit", DROPPED, {"seeks_back": True}),
}
# These show only in a service that has run for a while, or whose output is right.
PRODUCTION = {
    "starts-at-latest": Mistake(PLAIN + ("copy",), "feed_new_partition", "starts-at-latest"),
    "commits-only-without-gaps": Mistake(PLAIN, "commit_behind_marker", "commits-stop-at-gap"),
    "retry-overwrites-newer-row": Mistake(("upsert",), "overtake_failed_record", "stale-write", {"has_retry_topic": True}),
}
# These lose nothing in a crash, so only a strict comparison or a slow call shows them.
COMPARED = {
    "inflates-counts": Mistake(("relay",), "kill_after_write", "no-transaction unfenced-writer", {"counts": True, "inputs": 1, "threads": 0, "has_marks": False}),
    "repeats-rows-beside-topic": Mistake(("relay",), "kill_after_write", "effect-repeated", {"has_table": True, "has_marks": False}),
    "retries-without-header": Mistake(("relay",), "refuse_writes", "", {"has_headers": True, "on_failure": "retry"}),
    "drops-buffer-after-slow-call": Mistake(
        CALLERS, "delay_write", f"{EARLY} {DROPPED}", {"threads": 0, "chunk_records": 1, "timeout_seconds": 20, "has_dead_letters": False}
    ),
}
MISTAKES |= PASSING | HANDLING | PRODUCTION | COMPARED
# Tests and known misses name seeds below this one. Those have neither these mistakes, nor logs or searches.
FIRST_FULL_SEED = 10000
FIRST_HANDLING_SEED = 20000  # the same for those error handlers
FIRST_VARIED_HANDLING_SEED = 30000  # the same for an exit at a denied write, and two calls for each chunk
FIRST_PRODUCTION_SEED = 40000
FIRST_COMPARED_SEED = 50000


def first_seed_of(mistake):
    groups = [(PASSING, FIRST_FULL_SEED), (HANDLING, FIRST_HANDLING_SEED), (PRODUCTION, FIRST_PRODUCTION_SEED), (COMPARED, FIRST_COMPARED_SEED)]
    return next((first for group, first in groups if mistake in group), 0)


def draw(seed, is_wrong):
    """Consecutive seeds take the mistakes in turn, or the kinds of service if they are correct."""
    source = random.Random(2 * seed + is_wrong)

    def pick(*choices):
        return choices[int(source.random() * len(choices))]

    def spread(low, high):
        return float(f"{low * (high / low) ** source.random():.2g}")

    is_full = seed >= FIRST_FULL_SEED
    names = [it for it in MISTAKES if seed >= first_seed_of(it)]
    mistake = names[seed % len(names)] if is_wrong else None
    kinds = MISTAKES[mistake].kinds if mistake else [KINDS[seed % len(KINDS)]]
    design = SimpleNamespace(
        mistake=mistake,
        kind=pick(*kinds),
        inputs=pick(1, 1, 2, 3),
        splits_inputs=pick(False, True),  # a buffer for each input
        work_seconds=spread(0.00001, 0.3),  # for each record
        buffer_records=int(spread(4, 1000)),
        buffer_seconds=spread(0.01, 2),
        chunk_records=int(spread(2, 300)),  # in one write
        threads=pick(0, int(spread(1, 9))),  # with none, the polling thread writes
        queue_records=int(spread(100, 3000)),
        attempts=int(spread(2, 11)),
        retry_seconds=spread(0.1, 60),  # the sum of the pauses between those attempts
        on_failure=pick("exit", "retry"),  # after the last attempt
        timeout_seconds=spread(1, 30),
        has_locks=pick(False, False, False, True),
        lease_seconds=spread(3, 30),
        has_marks=pick(False, False, False, True),  # of finished records
        has_lookup=pick(False, False, False, True),
        cache_seconds=spread(10, 10000),
        commit=pick("sync", "async", "timer"),
        commit_seconds=spread(0.1, 5),
        heartbeat_seconds=spread(0.3, 10),
        assignor=pick("range", "cooperative-sticky"),
        has_stable_id=pick(False, True),
        is_verified=pick(False, True),  # totals are judged by --verify
        status=pick(401, 408, 429, 500, 503),  # which a wrong service takes for a bad record
        has_dead_letters=pick(False, False, True),  # after the last attempt
        pool_size=pick(0, int(spread(2, 9))),
        has_records=pick(False, True),  # its author supplies the input
        key_count=int(spread(5, 40)),  # in that input
        splits_partitions=pick(False, True),  # a write has the records of only one
        log=is_full and pick(None, "counts", "ids"),  # what it writes to a log file about each chunk
        search=is_full and pick(*[None] * 6, "keys", "ids"),  # what it sends in a POST that only reads, before each write
    )
    design.seeks_back = seed >= FIRST_HANDLING_SEED and not mistake and pick(False, True)  # at the first failure of a write
    design.exits_at_denial = seed >= FIRST_VARIED_HANDLING_SEED and pick(False, True)
    design.calls_twice = seed >= FIRST_VARIED_HANDLING_SEED and pick(False, True)
    design.has_retry_topic = seed >= FIRST_PRODUCTION_SEED and not mistake and pick(False, True)  # for a chunk whose write has failed
    is_new_relay = seed >= FIRST_COMPARED_SEED and design.kind == "relay"
    design.has_headers = is_new_relay and pick(False, True)  # one that is constant, and a random one
    design.has_table = is_new_relay and not mistake and pick(False, True)  # with one row for each record, beside the topic
    design.counts = False  # its output is only the number of records that the key has had
    vars(design).update(MISTAKES[mistake].needs if mistake else {})
    reconcile(design)
    return design


def reconcile(design):
    """Keeps a design workable, and its mistake possible."""
    if design.kind == "totals":
        design.inputs = 1
    design.has_retry_topic = design.has_retry_topic and design.kind == "upsert"
    if design.has_retry_topic:
        design.inputs, design.seeks_back, design.has_dead_letters = 1, False, False
    design.seeks_back = design.seeks_back and design.kind in ("relay", *CALLERS)
    design.exits_at_denial = design.exits_at_denial and design.seeks_back and design.kind == "relay"
    design.calls_twice = design.calls_twice and design.seeks_back and design.kind in CALLERS
    if design.seeks_back:
        design.threads, design.commit, design.has_locks, design.has_dead_letters = 0, "sync", False, False
        design.chunk_records = 1 if design.chunk_records % 2 else design.chunk_records
    if design.kind not in CALLERS:
        design.has_dead_letters = False
    if design.kind == "outbox":
        design.inputs, design.has_records, design.has_lookup = 0, False, False
        design.chunk_records = min(design.chunk_records, 20)
    elif design.kind not in CALLERS:
        design.pool_size = 0
    if design.kind in TRANSACTIONAL:
        design.has_lookup = design.splits_inputs = False
    if design.kind not in PLAIN:
        design.log = design.search = None
    if design.mistake in ("commits-highest-finished", "drops-when-queue-is-full", "passes-record-at-revoke", "passes-record-in-retry"):
        design.threads = max(design.threads, 2)
    # The waiting work must fit into the time for a shutdown.
    records_max = int(3 / design.work_seconds)
    design.buffer_records = min(design.buffer_records, records_max)
    if design.mistake == "drops-when-queue-is-full":
        design.work_seconds = min(design.work_seconds, 3 * design.threads / design.queue_records)
    else:
        design.queue_records = min(design.queue_records, records_max)
    design.chunk_records = min(design.chunk_records, design.buffer_records, design.queue_records // 2)
    if design.mistake in ("commits-whole-buffer", "stores-all-positions", "passes-record-at-shutdown", *HANDLING):
        design.chunk_records = min(design.chunk_records, design.buffer_records // 2)
