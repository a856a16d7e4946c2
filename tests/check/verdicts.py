#!/usr/bin/env python3
"""Runs a whole `fencepost check` on each test application, and compares the verdict and the named cause.

usage: verdicts.py FENCEPOST [GLOB...] [-- CHECK-OPTION...]
"""

import fnmatch
import functools
import json
import shutil
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

HERE = Path(__file__).resolve().parent


class Case(NamedTuple):
    language: str
    arguments: str
    expected: str = "passed"  # the verdict, or for a violation the id of its cause
    options: str = ""


CAUSES = {
    "auto-commit": "offsets-outside-transaction",
    "offsets-first": "offsets-outside-transaction",
    "offsets-after": "offsets-outside-transaction",
    "two-transactions": "output-without-offsets",
    "off-by-one": "offset-off-by-one",
    "one-partition": "offsets-incomplete or reprocessed",
    "position": "offsets-ahead-of-output",
    "no-rewind": "no-rewind",
    "no-first-rewind": "no-rewind",
    "no-generation": "no-generation",
    "ignore-revoke": "commit-across-rebalance",
    "redo-timeout": "commit-outcome-unknown",
    "drop-when-full": "offsets-ahead-of-output",
    "drop-on-sigterm": "offsets-ahead-of-output",
    "uncommitted": "read-uncommitted",
    "latest": "starts-at-latest",
    "no-transaction": "no-transaction",
    "forget-state": "state-not-restored",
}
AT_LEAST_ONCE = "--compare at-least-once --quick"
CASES = {
    **{f"mistake-{name}": Case("python", f"--mistake {name}", cause) for name, cause in CAUSES.items()},
    "mistake-ignore-delivery": Case("python", "--mistake ignore-delivery", "unacknowledged-output", AT_LEAST_ONCE),
    "hang": Case("python", "--mistake hang", "inconclusive", "--timeout 15s --only expire-session:before:TxnOffsetCommit"),
    "python": Case("python", "", options="--budget 30s"),
    "python-at-least-once": Case("python", "--mistake no-transaction", options=AT_LEAST_ONCE),
    "python-filter": Case("python", "--shape filter --id app-{instance}", options="--quick --as-version 3.9"),
    "python-rekey": Case("python", "--shape rekey --kip848", options="--quick"),
    "python-split": Case("python", "--shape split --topics in more", options="--quick --input more:3 --output audit"),
    "python-one-id": Case("python", "--id shared", options="--quick"),
    "worker": Case("worker", ""),
    "worker-unfenced": Case("worker", "--fence none", "unfenced-writer"),
    "franz-go": Case("go", ""),
    "streams": Case("java", "StreamsCount processing.guarantee=exactly_once_v2"),
    "streams-at-least-once": Case("java", "StreamsCount commit.interval.ms=1000 isolation.level=read_committed", "no-transaction"),
    "spring": Case("java", "SpringRelay"),
}


@functools.cache
def launcher(language: str) -> list[str]:
    if language == "worker":
        return [sys.argv[1], "worker", "--bootstrap={bootstrap}", "--group=g", "--input=in", "--snapshots=out"]
    prepared = subprocess.run([HERE / "prepare", language], stdout=subprocess.PIPE, text=True, check=False)
    if prepared.returncode:
        sys.exit(prepared.returncode)
    path = prepared.stdout.strip()
    if language == "java":
        return ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx256m", "-cp", path]
    return [path, str(HERE / "apps/relay.py")] if language == "python" else [path]


def holds(name: str, case: Case, options: list[str]) -> bool:
    command = [sys.argv[1], "check", "--input=in", "--output=out", "--json", "--quiet", *case.options.split(), *options]
    command += ["--", *launcher(case.language), *case.arguments.split()]
    report = json.loads(subprocess.run(command, stdout=subprocess.PIPE, check=False).stdout)
    failed = [it for it in report["trials"] if it["status"] == "violation"]
    outcome: str = failed[0]["cause"]["id"] if failed else report["verdict"]
    is_expected = outcome in case.expected.split(" or ")
    print("ok  " if is_expected else "FAIL", f"{name}: {outcome} in {report['duration_ms'] // 1000} s")
    print(f"     {report['summary']}", *[f"({it['name']})" for it in failed[:1]], flush=True)
    if is_expected:
        shutil.rmtree(report["logs"])
    else:
        print(f"     expected {case.expected}; see {report['logs']}", flush=True)
    return is_expected


def main() -> None:
    end = sys.argv.index("--") if "--" in sys.argv else len(sys.argv)
    names = [name for pattern in sys.argv[2:end] or ["*"] for name in fnmatch.filter(CASES, pattern)]
    if end < 2 or not names:
        sys.exit(f"{__doc__}cases: {' '.join(CASES)}")
    results = [holds(name, CASES[name], sys.argv[end + 1 :]) for name in names]
    sys.exit(not all(results))


if __name__ == "__main__":
    main()
