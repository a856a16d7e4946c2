#!/usr/bin/env python3
"""Tests `fencepost check` from its command line, with a few trials each. usage: command.py FENCEPOST [CASE...]"""

import json
import os
import shlex
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from xml.etree import ElementTree

HERE = Path(__file__).resolve().parent
FENCEPOST = os.path.abspath(sys.argv[1])
CHECK = [FENCEPOST, "check", "--input", "in", "--output", "out"]
WORKER = [FENCEPOST, *shlex.split("worker --bootstrap {bootstrap} --group g --input in --snapshots out --allow-uncompacted")]


def run(command: list[str], code: int) -> str:
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == code, f"{shlex.join(map(str, command))} exited with {done.returncode}\n{done.stdout}{done.stderr}"
    return done.stdout or done.stderr


def check(options: str, program: list[str], code: int) -> str:
    return run([*CHECK, *shlex.split(options), "--", *program], code)


def relay(*arguments: str) -> list[str]:
    prepared = subprocess.run([HERE / "prepare", "python"], stdout=subprocess.PIPE, text=True, check=False)
    if prepared.returncode:
        sys.exit(prepared.returncode)
    return [prepared.stdout.strip(), str(HERE / "apps/relay.py"), *arguments]


def wait_until(condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + 200
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.02)


def process_states(listing: Path) -> set[str]:
    """The states of the listed processes that are still alive."""
    states = set()
    for process in listing.read_text().split():
        try:
            states.add(Path(f"/proc/{process}/stat").read_text().rpartition(")")[2].split()[0])
        except OSError:
            continue
    return states - {"Z"}


def case_usage() -> None:
    for options in ["--only kil", "--budget 10", "--topic in", "--topic a:0", "--records nothing", "--compare x", "--hold 0s"]:
        assert options.split()[0] in check(options, ["true"], 2)
    assert "cannot write" in check("--junit no/such.xml", ["true"], 2)
    assert "cannot run ./nothing" in check("", ["./nothing"], 2)


def case_fault_names() -> None:
    listed = check("--list --only lose_reply:* --skip lose_reply:Produce", WORKER, 0)
    assert "disconnect:after:EndTxn" in listed and "disconnect:before" not in listed, listed
    assert "disconnect:after:Produce" not in listed, listed


def case_slow_first_observation() -> None:
    observe = "test -e {shared}/seen || { touch {shared}/seen; sleep 11; }"
    text = check(f"--timeout 20s --observe '{observe}'", ["sh", "-c", "exit 4"], 3)
    assert "never connected: it exits with code 4" in text, text


def case_never_connected() -> None:
    text = check("--junit never.xml", ["sh", "-c", 'echo "$0 $1"; exit 4', "[1,2]", "{bootstrap}"], 3)
    assert "never connected: it exits with code 4: [1,2] 127.0.0.1:" in text, text
    assert ElementTree.parse("never.xml").find(".//error") is not None


def case_fence() -> None:
    assert "the last value per key" in check("--only freeze:before:Produce --only aborted-input", WORKER, 0)


def case_no_fence() -> None:
    program = [*WORKER, "--fence", "none"]
    assert "02-two-owners" in check("--only freeze:before:Produce", program, 1)


def case_first_transaction() -> None:
    only = "--only cold+error=GROUP_AUTHORIZATION_FAILED:before:TxnOffsetCommit"
    assert "records lost" in check(only, relay("--mistake", "no-first-rewind"), 1)


def case_signals() -> None:
    for number, state in [(signal.SIGINT, "T"), (signal.SIGKILL, "S")]:
        listing = Path(number.name)
        listing.touch()
        wrapper = ["sh", "-c", f'sleep 1 && "$@" & echo $$ $! >> {listing}; wait', "sh"]
        command = [*CHECK, "--quiet", "--only", "freeze", "--", *wrapper, *WORKER]
        with subprocess.Popen(command, stdout=subprocess.DEVNULL) as checking:
            wait_until(lambda it=listing, wanted=state: len(it.read_text().split()) >= 4 and wanted in process_states(it))
            time.sleep(0.3)
            checking.send_signal(number)
        assert checking.returncode == (3 if number == signal.SIGINT else -number)
        wait_until(lambda it=listing: not process_states(it))


def case_kafka_hole() -> None:
    late = "late-duplicate:before:EndTxn+kill"
    report = json.loads(check(f"--json --only kill:after:EndTxn --only {late}", relay(), 0))
    assert [it["status"] for it in report["trials"]] == ["passed", "kafka_hole"], report
    assert "hole in Kafka" in report["summary"] and "freeze" in report["not_tried"], report


def case_paused_cluster() -> None:
    """In the trial's first attempt, the wrapper stops its own check for a while and starts a wrong relay."""
    script = """case $FENCEPOST_SHARED in *aborted-input*) mkdir paused || exec "$@" ;; *) exec "$@" ;; esac
        kill -STOP $PPID; sleep 3; kill -CONT $PPID
        exec "$@" --mistake uncommitted"""
    report = json.loads(check("--json --only aborted-input", ["sh", "-c", script, "sh", *relay()], 1))
    assert "copied from aborted input" in report["summary"] and "paused the cluster" in report["warnings"][0], report


def case_unreached_faults() -> None:
    """The output is right, but the burst is too small, and the stall ends long before the client's timeout."""
    Path("few.jsonl").write_text("".join(f'{{"key": "k{n % 4}", "value": {n}}}\n' for n in range(100)))
    report = json.loads(check("--json --records few.jsonl --burst 500 --hold 100ms --only burst --only timeout:after:EndTxn", WORKER, 3))
    burst, stall = (it["missed"] for it in report["trials"])
    assert "needs 560 records" in burst["advice"] and stall["postcondition"] == "timeout-expired", report
    assert len(list(Path(report["logs"]).glob("*-timeout-*"))) == 2


def case_reports() -> None:
    Path("records.jsonl").write_text("".join(f'{{"key": "k{n % 4}", "value": "<i>{n}"}}\n' for n in range(24)))
    options = "--records records.jsonl --json --junit out.xml --html out.html --only aborted-input+move-leader"
    trial = json.loads(check(options, relay("--mistake", "uncommitted"), 1))["trials"][0]
    assert (trial["name"], trial["cause"]["id"]) == ("aborted-input", "read-uncommitted"), trial
    assert sorted(it["record"]["value"] for it in trial["findings"]) == ["<i>21", "<i>22", "<i>23"], trial
    assert Path(trial["logs"], "A1.log").exists()
    assert "<i>23" in ElementTree.parse("out.xml").findtext(".//failure", "")
    page = Path("out.html").read_text()
    assert "&lt;i&gt;23" in page
    assert page.index('<summary class="violation"') < page.index("<h2>Trials") and 'href="#trial-1"' in page and 'id="trial-1"' in page
    assert run(["bash", "-c", trial["replay"]], 1).startswith("FAIL: 3 records copied from aborted input")


def case_password_on_the_command_line() -> None:
    options = "--junit secret.xml --html secret.html --logs secret-logs --only aborted-input"
    program = ["env", "REGISTRY_PASSWORD=s3cret", *relay("--mistake", "uncommitted")]
    reports = [Path("secret.xml"), Path("secret.html")]
    text = check(options, program, 1)
    reports += Path("secret-logs").rglob("report.txt")
    assert len(reports) > 2, reports
    for it in [text, *(report.read_text() for report in reports)]:
        assert "REGISTRY_PASSWORD=***" in it and "s3cret" not in it, it


def case_verify() -> None:
    program = relay("--shape", "timestamp")
    assert "differ in word 3; if that is a time or a random id, remove it with --normalize" in check("--only kill", program, 3)
    options = """--only aborted-input --verify 'test $(wc -l) = $(wc -l < "$FENCEPOST_INPUT")'"""
    text = check(options, [*program, "--mistake", "uncommitted"], 1)
    assert "rejected by --verify" in text and "--only aborted-input" in text, text


def main() -> None:
    cases = {name.removeprefix("case_"): case for name, case in globals().items() if name.startswith("case_")}
    has_skipped = False
    with tempfile.TemporaryDirectory() as folder, ThreadPoolExecutor(len(cases)) as pool:
        os.chdir(folder)
        os.environ["TMPDIR"] = folder
        for name, future in [(name, pool.submit(cases[name])) for name in sys.argv[2:] or cases]:
            try:
                future.result()
                print("ok", name, flush=True)
            except SystemExit as ended:
                if ended.code != 77:
                    raise
                has_skipped = True
                print("skipped:", name, flush=True)
    sys.exit(77 if has_skipped else 0)


if __name__ == "__main__":
    main()
