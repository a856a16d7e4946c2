"""Runs generated transaction loops with today's library and with the last release.

Today's library must commit every record once, or give the release's result, or refuse a call without any harm that the release avoids.
It may refuse only a loop that breaks a rule of client/TRANSACTIONS.md.

usage: compare.py BOOTSTRAP FIRST_SEED PROGRAMS DRIVER RELEASED_DRIVER
"""

import contextlib
import sys
import uuid
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

from driver import Driver, MustExit, Refused
from loops import Design, Loop

SETTINGS = ["enable.auto.commit=false", "auto.offset.reset=earliest", "linger.ms=0", "fetch.max.wait.ms=20"]


class Outcome(NamedTuple):
    design: Design
    missing: list[str]
    lost: list[str]  # missing, and behind the group's offset
    repeated: list[str]
    has_warned: bool
    is_refused: bool
    calls: list[str]

    def is_exact(self) -> bool:
        return not self.missing and not self.repeated


def run(program: str, seed: int) -> Outcome:
    prefix = uuid.uuid4().hex[:10] + "-"
    with contextlib.closing(Driver(program, "bootstrap.servers=" + sys.argv[1], *SETTINGS)) as call:
        loop = Loop(seed, call, prefix)
        call("writer", "producer")
        for topic in [*loop.design.sources, "out"]:
            call("writer", "create", prefix + topic, loop.design.partitions)
        partitions = sorted({it[:2] for it in loop.input})
        for source, index in partitions:
            call("writer", "send", prefix + source, index, *(it for it in loop.input if it[:2] == (source, index)))
        call("writer", "flush")
        is_refused = False
        try:
            loop.run()
        except MustExit as error:
            is_refused = isinstance(error, Refused)
        calls = call.calls.copy()
        loop.producer("abort")
        call("writer", "send", prefix + "out", 0, "end")
        call("reader", "consumer")
        call("reader", "assign", prefix + "out", 0)
        output: Counter[str] = Counter()
        while "end" not in output:
            output.update(call("reader", "poll", sys.maxsize))
        committed = {}
        for source in loop.design.sources:
            call(source, "consumer", f"group.id={prefix}{source}")
            committed |= {it: int(call(source, "committed", prefix + source, it[1])[0]) for it in partitions if it[0] == source}
    missing = [it for it in loop.wanted if str(it) not in output]
    lost = [str(it) for it in missing if it.offset < committed[it[:2]]]
    return Outcome(loop.design, list(map(str, missing)), lost, [it for it in output if output[it] > 1], call.has_warned, is_refused, calls)


def verdict_of(today: Outcome, released: Outcome) -> str:
    if today.is_exact():
        return "exact, as in the release" if released.is_exact() else "exact only today"
    has_new_harm = not (set(today.lost) <= set(released.lost) and set(today.repeated) <= set(released.repeated))
    if today.is_refused and today.design.breaks_a_rule() and not has_new_harm:
        return "refused"
    is_same = (today.missing, today.lost, today.repeated) == (released.missing, released.lost, released.repeated)
    return "not exact, as in the release" if is_same and today.has_warned >= released.has_warned else "BROKEN"


def compare(seed: int) -> str:
    today, released = (run(it, seed) for it in sys.argv[4:])
    verdict = verdict_of(today, released)
    if verdict == "BROKEN":
        summary = f"BROKEN seed {seed}: {today.design}: {len(today.missing)} missing, lost {today.lost}, repeated {today.repeated}"
        print("\n  ".join([summary, *(today.calls if sys.argv[3] == "1" else [])]), flush=True)
    return verdict


def main() -> bool:
    first, count = map(int, sys.argv[2:4])
    with ThreadPoolExecutor(6) as pool:
        verdicts = Counter(pool.map(compare, range(first, first + count)))
    for verdict, times in verdicts.most_common():
        print(f"{times:5} {verdict}")
    has_evidence = count < 20 or verdicts["exact, as in the release"] > 0
    return has_evidence and "BROKEN" not in verdicts


if __name__ == "__main__":
    sys.exit(0 if main() else 1)
