#!/usr/bin/env python3
"""Tests `fencepost check` on several kinds of program, with a few trials each. usage: programs.py FENCEPOST [CASE...]"""

import json
import os
import re
import shlex
import socket
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from command import FENCEPOST, HERE, check, relay, run


def app(name, *arguments):
    return [relay()[0], str(HERE / f"apps/{name}.py"), *arguments]


def report_of(options, program, code):
    return json.loads(check(f"--json {options}", program, code))


def statuses(report):
    return {it["name"]: it["status"] for it in report["trials"]}


def store(mode, options, code):
    create, dump = (shlex.join(app("sqlite_store", it)) + " {shared}/db" for it in ("create", "dump"))
    kind = ["--output", "out"] if mode == "outbox" else ["--input", "in", "--observe", dump]
    command = [FENCEPOST, "check", "--json", "--setup", create, *kind, *shlex.split(options)]
    return json.loads(run([*command, "--", *app("sqlite_store", mode, "{shared}/db")], code))


def free_port():
    for port in range(21000, 22000):
        with socket.socket() as probe:
            if probe.connect_ex(("127.0.0.1", port)) != 0:
                return port
    raise AssertionError("no free port")


def case_hang():
    only = "--timeout 5s --settle 1s --only expire-session:before:TxnOffsetCommit"
    text = check(only, relay("--mistake", "hang"), 1)
    assert text.startswith("FAIL: the program hangs"), text
    assert re.search(r"Last refused .*UNKNOWN_MEMBER_ID", text), text
    assert "Program log" in text and "aborting: " in text and "Likely cause" not in text, text


def case_hang_before_fault():
    text = check("--timeout 4s --only expire-session:after:Produce", app("quirks", "sleep"), 3)
    assert re.search(r"Fault +none\n +Not injected +expire-session", text) and "expire-session(1)" not in text, text


def case_crash_loop():
    trial = report_of("--only kill", app("quirks", "crash"), 1)["trials"][0]
    assert [it["kind"] for it in trial["findings"]] == ["crash_loop"], trial
    assert trial["log_lines"][-1] == "StateError: the state directory is locked {", trial


def case_new_faults():
    names = ["stop-broker:before:EndTxn", "restart-broker:after:Produce", "interleaved-input", "zstd-input", "split-fetch"]
    names += ["compacted-input", "input-retention", "unsorted-aborts"]
    report = report_of("--compare copy " + " ".join(f"--only {it}" for it in names), relay(), 0)
    assert statuses(report) == dict.fromkeys(names, "passed") and not report["warnings"], report


def case_cleaned_input():
    trial = report_of("--only input-retention", app("quirks", "reset=latest"), 1)["trials"][0]
    assert trial["cause"]["id"] == "reset-skips-input" and '--kafka "$KAFKA_HOME" --only input-retention' in trial["confirm"], trial
    report = report_of("--timeout 5s --settle 1s --only input-retention --only kill", app("quirks", "reset=error"), 0)
    assert statuses(report)["input-retention"] == "not_reached" and "log start offset" in report["warnings"][0], report


def case_aborted_records_delivered():
    command = [FENCEPOST, *shlex.split("check --json --input in:1 --output out --compare at-least-once --only aborted-input")]
    trial = json.loads(run([*command, "--", *app("aborted_reader")], 1))["trials"][0]
    assert trial["cause"]["id"] == "aborted-records-delivered", trial
    assert [it["record"]["value"][:2] for it in trial["findings"]] == ["99"] * 4, trial


def case_commit_after_failed_send():
    trial = report_of("--only error=MESSAGE_TOO_LARGE:before:Produce", app("aiokafka_relay"), 1)["trials"][0]
    assert trial["cause"]["id"] == "commit-after-failed-send", trial
    assert any("EndTxn" in it["text"] for it in trial["requests"]), trial


def case_offsets_read_before_init():
    report = report_of("--quick --only 'cold+freeze*'", app("quirks", "late-init"), 1)
    causes = {it["cause"]["id"] for it in report["trials"] if it["status"] == "violation"}
    assert causes == {"offsets-read-before-init"}, report


def case_unchecked_topics():
    warnings = report_of("--topic changelog --only kill:after:EndTxn", app("quirks", "side", "changelog"), 0)["warnings"]
    assert "also wrote to changelog, side;" in warnings[0] and "side outside its transaction" in warnings[1], warnings


def case_copy():
    text = check("--compare copy", app("quirks", "skip"), 1)
    assert text.startswith("FAIL: 8 records lost") and "Likely cause" not in text, text


def case_latest():
    text = check("--only restart", app("quirks", "latest"), 1)
    assert text.startswith("FAIL: 10 records lost\n") and "auto.offset.reset=earliest" in text, text


def case_batch():
    assert "(80 records from 80" in check("--only kill:after:EndTxn", app("quirks", "batch"), 0)


def case_fixed_port():
    report = report_of("--only 'kill:after:EndTxn*' --only 'freez?'", app("quirks", f"port={free_port()}"), 0)
    assert statuses(report) == {"kill:after:EndTxn": "passed"} and "fixed port" in report["notes"][0], report


def case_sasl():
    assert "give its login with --user" in check("", app("quirks", "login=a"), 3)
    assert "SASL_AUTHENTICATION_FAILED" in check("--user alice:b", app("quirks", "login=a"), 3)
    assert "does not log in" in check("--user alice:a", app("quirks"), 3)
    check("--user alice:a --only kill:after:EndTxn", app("quirks", "login=a"), 0)


def case_correct_sinks():
    report = store("locking", "--only kill:before:OffsetCommit --only freeze:before:OffsetCommit", 0)
    assert set(statuses(report).values()) == {"passed"} and report["outputs"]["(observed)"]["records"] == 80, report
    store("own-offsets", "--only kill:after:Fetch", 0)


def case_wrong_sinks():
    trial = store("append", "--only kill:before:OffsetCommit", 1)["trials"][0]
    assert {it["kind"] for it in trial["findings"]} == {"duplicated"} and trial["cause"]["id"] == "effect-repeated", trial
    trial = store("commit-first", "--only kill:after:OffsetCommit", 1)["trials"][0]
    assert {it["kind"] for it in trial["findings"]} == {"lost"}, trial


def case_source():
    assert store("outbox", "--only kill:after:Produce", 1)["trials"][0]["cause"]["id"] == "source-resends"
    store("outbox", "--only kill:after:Produce --compare at-least-once", 0)


def case_hooks():
    setup = "--setup 'echo {run} > {shared}/name; run=; test -z \"${run}\"'"
    teardown = """--teardown 'test "$(cat "$FENCEPOST_SHARED/name")" = "$FENCEPOST_RUN" && echo {run} >> runs'"""
    check(f"--logs 'odd $folder' {setup} {teardown} --verify 'test -f {{shared}}/name' --only kill", app("quirks"), 0)
    names = Path("runs").read_text().split()
    assert len(set(names)) == len(names) == 3 and all(re.fullmatch(r"[a-z]\w+", it) for it in names), names
    assert "--setup exits with code 3: no server" in check("--setup 'echo no server; exit 3'", ["true"], 2)


def case_useless_observer():
    sink = [FENCEPOST, "check", "--input", "in", "--observe"]
    assert "changed nothing that --observe prints" in run([*sink, "echo rows", "--", *app("quirks")], 3)
    assert "different lines each time" in run([*sink, "date +%N", "--", "true"], 2)
    assert "--observe exits with code 127" in run([*sink, "./nothing", "--", *app("quirks")], 2)


def case_usage():
    for version in ["2.8.2", "4.4.0"]:
        Path(version).mkdir()
        Path(version, f"kafka_2.13-{version}.jar").touch()
    for options, message in [
        ("--input in", "--output is required"),
        ("--observe true", "--input is required"),
        ("--output out --compare copy", "needs --input and --output"),
        ("--output out --records x", "--records needs --input"),
        ("--output out --only burst", "burst needs --input"),
        ("--output out --user alice", "--user: "),
        ("--output out --kafka nothing", "--kafka: 'nothing' is not a folder"),
        ("--output out --kafka .", "there is no broker jar"),
        ("--output out --kafka 2.8.2", "use a release from 3.5"),
        ("--output out --kafka 4.4.0 --as-version 3.9", "but --as-version asks for 3.9"),
    ]:
        assert message in run([FENCEPOST, "check", *options.split(), "--", "true"], 2)


def main():
    cases = {name.removeprefix("case_"): case for name, case in globals().items() if name.startswith("case_")}
    failures = 0
    with tempfile.TemporaryDirectory() as folder, ThreadPoolExecutor(7) as pool:
        os.chdir(folder)
        os.environ["TMPDIR"] = folder
        for name, future in [(name, pool.submit(cases[name])) for name in sys.argv[2:] or cases]:
            try:
                future.result()
                print("ok", name, flush=True)
            except (AssertionError, LookupError) as error:
                failures += 1
                print("FAIL", name, error, flush=True)
    sys.exit(failures > 0)


if __name__ == "__main__":
    main()
