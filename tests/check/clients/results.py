"""Repeats the results of tools/check/CLIENTS.md. With KAFKA=VERSION, it runs the confirmed rows on that release.

usage: results.py FENCEPOST [GLOB...]
"""

import fnmatch
import json
import os
import shutil
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

from install import Unavailable, relay_command

HERE = Path(__file__).resolve().parent
OLD = "--as-version 3.9"  # Kafka 4 has dropped request versions that old clients need
REFUSED = "error=TOPIC_AUTHORIZATION_FAILED:before:Produce"
FAILED_COMMIT = "error=UNKNOWN_SERVER_ERROR:before:EndTxn"


class Row(NamedTuple):
    client: str
    version: str
    trials: str  # none: the whole check
    expected: str = "passed"  # or the kind of the first finding
    arguments: str = ""
    options: str = ""
    is_confirmed: bool = False


def fixed_bug(client, broken, fixed, trial, harm, options=""):
    return [Row(client, broken, trial, harm, options=options), Row(client, fixed, trial, options=options)]


ROWS = {
    "java": [Row("java", "4.4.0", "")],
    "librdkafka": [
        Row("librdkafka", "2.16.2", ""),
        Row("librdkafka", "2.16.2", "stop-broker:before:TxnOffsetCommit stop-broker:before:EndTxn", arguments="--deadline", options="--strict"),
    ],
    "franz-go": [Row("franz-go", "1.22.4", "")],
    "sarama": [Row("sarama", "1.62.0", "")],
    "aiokafka": [
        Row("aiokafka", "0.15.0", REFUSED, "lost", is_confirmed=True),
        Row("aiokafka", "0.15.0", "freeze:before:Produce", "duplicated", is_confirmed=True),
        Row("aiokafka", "0.15.0", "compacted-input", "crash_loop"),
        Row("aiokafka", "0.15.0", f"{REFUSED} freeze:before:Produce", arguments="--await-sends --one-id"),
    ],
    "kafka-python": [
        Row("kafka-python", "3.0.13", "freeze", "duplicated", is_confirmed=True),
        Row("kafka-python", "3.0.13", "freeze", arguments="--exit-if-evicted"),
    ],
    "kafkajs": [
        Row("kafkajs", "2.2.4", "cold+freeze:after:Fetch", "duplicated", is_confirmed=True),
        Row("kafkajs", "2.2.4", "interleaved-input", "aborted", is_confirmed=True),
        Row("kafkajs", "2.2.4", "compacted-input", "hang"),
    ],
    "platformatic": [
        Row("platformatic", "2.15.0", "restart", "crash_loop", is_confirmed=True),
        Row("platformatic", "2.15.0", "restart kill:after:EndTxn", arguments="--new-id"),
    ],
    "bug-aiokafka-1134": fixed_bug("aiokafka", "0.12.0", "0.13.0", "stop-broker:before:EndTxn", "hang"),
    "bug-aiokafka-1115": fixed_bug("aiokafka", "0.12.0", "0.13.0", "error=KAFKA_STORAGE_ERROR:before:Produce", "lost"),
    "bug-franz-go-1348": fixed_bug("franz-go", "1.21.3", "1.21.4", "unsorted-aborts", "aborted"),
    "bug-franz-go-1348-commit": fixed_bug("franz-go", "1.21.3", "1.21.4", f"{FAILED_COMMIT}+{REFUSED}", "lost"),
    "bug-franz-go-end": fixed_bug("franz-go", "1.21.4", "1.22.4", FAILED_COMMIT, "duplicated"),
    "bug-librdkafka-3020": fixed_bug("librdkafka", "1.5.0", "1.6.0", "interleaved-input", "aborted", OLD),
    "bug-librdkafka-kip-447": fixed_bug("librdkafka", "1.5.0", "1.6.0", "freeze:before:Produce", "duplicated", OLD),
    "bug-kafka-python-kip-447": [
        Row("kafka-python", "2.3.3", "freeze:before:Produce", "duplicated"),
        # Without the workaround, a heartbeat that wins a race brings about the defect of the row "kafka-python".
        Row("kafka-python", "3.0.13", "freeze:before:Produce", arguments="--exit-if-evicted"),
    ],
    "bug-platformatic-391": fixed_bug("platformatic", "2.11.0", "2.12.0", "interleaved-input", "crash_loop"),
    "bug-sarama-3221": fixed_bug("sarama", "1.45.2", "1.46.0", "compacted-input", "hang"),
    "bug-sarama-3593": fixed_bug("sarama", "1.46.0", "1.62.0", "freeze:before:Produce", "duplicated"),
}


def outcome_of(report):
    failed = [it for it in report["trials"] if it["status"] == "violation"]
    return failed[0]["findings"][0]["kind"] if failed else report["verdict"]


def holds(name, row, kafka):
    command = [sys.argv[1], "check", "--input=in", "--output=out", "--json", "--quiet", *row.options.split(), *kafka]
    command += [f"--only={it}" for it in row.trials.split()]
    command += ["--timeout=20s"] if row.expected == "hang" else []
    command += ["--", *relay_command(row.client, row.version), *row.arguments.split()]
    report = json.loads(subprocess.run(command, stdout=subprocess.PIPE, check=False).stdout)
    is_expected = outcome_of(report) == row.expected
    print("ok  " if is_expected else "FAIL", f"{name}, {row.version}: {report['summary']}", flush=True)
    if is_expected:
        shutil.rmtree(report["logs"])
    else:
        print(f"     expected {row.expected}; see {report['logs']}", flush=True)
    return is_expected


def main():
    names = [name for pattern in sys.argv[2:] or ["*"] for name in fnmatch.filter(ROWS, pattern)]
    if len(sys.argv) < 2 or not names:
        sys.exit(f"{__doc__}rows: {' '.join(ROWS)}")
    kafka = []
    if version := os.environ.get("KAFKA"):
        fetched = subprocess.run([HERE / "../../real-kafka/get", version], stdout=subprocess.PIPE, text=True, check=False)
        if fetched.returncode:
            sys.exit(fetched.returncode)
        kafka = ["--kafka", fetched.stdout.strip()]
    results = []
    for name, row in [(key, it) for key in names for it in ROWS[key] if it.is_confirmed or not kafka]:
        try:
            results.append(holds(name, row, kafka))
        except Unavailable as reason:
            print(f"skipped: {name}, {row.version}: {reason}", flush=True)
            results.append(None)
    print(f"{results.count(True)} passed, {results.count(False)} failed, {results.count(None)} skipped")
    sys.exit(1 if False in results else 77 if None in results or not results else 0)


if __name__ == "__main__":
    main()
