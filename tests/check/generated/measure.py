"""Measures how many generated services `fencepost check` judges rightly. tools/check/DETECTION.md has the method."""

import argparse
import json
import os
import random
import shlex
import shutil
import subprocess
import sys
import tempfile
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from api import Api
from design import CALLERS, MISTAKES, PLAIN, draw
from stage import input_topics

HERE = Path(__file__).resolve().parent


def write_records(design, path):
    """As the manual asks: 100 records with recurring keys, or a whole burst for a fast service that has a queue."""
    topics, keys = input_topics(design), random.Random(design.key_count)
    numbers = range(1300 if design.kind in PLAIN and design.threads and design.work_seconds < 0.005 else 100)
    records = ({"topic": topics[it % len(topics)], "key": f"user{keys.randrange(design.key_count)}", "value": 500000 + it} for it in numbers)
    path.write_text("".join(json.dumps(it) + "\n" for it in records))
    return path


def check_options(design, api):
    """What the manual tells the author of such a service to pass. Nothing here depends on the mistake."""
    rows = shlex.quote(str(api.folder)) + "/{run}" if design.kind in (*CALLERS, "outbox") else "{shared}/rows"
    options = [f"--input={it}" for it in input_topics(design)]
    view = "-f " + shlex.quote(str(HERE / "newest.awk")) if design.kind == "upsert" else "NF"
    options += [f"--setup=: > {rows}", f"--observe=exec awk {view} {rows}"] if design.kind in (*CALLERS, "file") else ["--output=out"]
    options += [f"--setup=seq 100001 100060 > {rows}"] * (design.kind == "outbox")
    options += ["--dead-letter=dead"] * design.has_dead_letters
    options += [f"--records={write_records(design, api.folder / 'records')}"] if design.has_records else []
    options += ["--compare=at-least-once"] * (design.kind == "file") + ["--compare=out=at-least-once"] * (design.kind in ("relay", "outbox"))
    options += ["--setup=mkdir {shared}/table", "--observe=ls {shared}/table | cut -d. -f1"] * design.has_table
    options += ["--topic=retry"] * design.has_retry_topic
    options += ["--topic=mid"] * (design.kind == "chain")
    options += [f"--dependency=api={api.address}"] * (design.kind in (*CALLERS, "outbox"))
    options += [f"--dependency=registry={api.address}"] * design.has_lookup
    options += [f"--dependency=search={api.address}"] * bool(design.search)
    if design.kind == "totals" and design.is_verified:
        options.append(f'--verify=awk -f {shlex.quote(str(HERE / "totals.awk"))} "$FENCEPOST_INPUT" "$FENCEPOST_OUTPUT"')
    return options


def run_check(arguments, variant, seed, depth):
    folder = Path(tempfile.mkdtemp(prefix=f"{variant}-{seed}-{depth}-", dir=arguments.logs))
    with Api(folder) as api:
        command = [arguments.fencepost, "check", "--json", "--quiet", f"--logs={folder}", *shlex.split(arguments.options)]
        command += ["--quick"] * (depth == "quick") + check_options(draw(seed, variant != "correct"), api)
        with subprocess.Popen([*command, "--", sys.executable, HERE / "service.py", variant, str(seed)], stdout=subprocess.PIPE) as check:
            try:
                text = check.communicate(timeout=60 * arguments.minutes)[0]
            except subprocess.TimeoutExpired:
                check.terminate()
                text = check.communicate()[0]
    (folder / "report.json").write_bytes(text)
    return json.loads(text) if text else {"verdict": "inconclusive", "summary": "no report", "trials": [], "duration_ms": 0}


def measure(arguments, variant, seed):
    """Returns what the service adds to the totals, and whether that is right."""
    design = draw(seed, variant == "wrong")
    for depth in arguments.depths if design.mistake else arguments.depths[:1]:
        report = run_check(arguments, variant, seed, depth)
        # Every mistake damages the output, so a FAIL for a hang has not found it.
        failed = [it for it in report["trials"] if it["status"] == "violation"]
        found = [it for it in failed if it["findings"][0]["kind"] not in ("hang", "crash_loop")]
        details = "".join(f"; {it['name']}: {it['cause']['id']}" for it in failed[:3])
        name = f"{variant} {seed} ({design.kind}, {design.mistake or 'no mistake'})"
        print(f"{name}, {depth}, {report['duration_ms'] // 1000} s: {report['summary']}{details}", flush=True)
        if found and design.mistake:
            false = {it["cause"]["id"] for it in found} - {"unknown", *MISTAKES[design.mistake].causes.split()}
            if false:
                print(f"{name}: false cause {', '.join(false)}", flush=True)
            cause = "false" if false else "true" if found[0]["cause"]["is_shown"] else "unknown"
            return [f"wrong, found by the {depth} check", f"cause {cause}"], not false
    labels, warnings = [f"{variant}, {report['verdict']}"], report.get("warnings", [])
    unreached = [it["name"] for it in report["trials"] if it["status"] == "not_reached"]
    for label, remarks in ("a warning", warnings), ("a trial not reached", unreached):
        if remarks and not design.mistake:
            print(f"{name}: {label}: {'; '.join(remarks)}", flush=True)
            labels.append(f"correct, with {label}")
    return labels, not design.mistake and report["verdict"] == "passed" and not warnings


def trigger(arguments, _variant, seed):
    command = [sys.executable, HERE / "triggers.py", str(seed), arguments.logs]
    environment = {"FENCEPOST_BINARY": arguments.fencepost, "PYTHONPATH": str(HERE / "../../../tools/fixtures/python")}
    is_shown = subprocess.call(command, env=os.environ | environment) == 0
    return ["triggered by hand" if is_shown else "not triggered by hand"], is_shown


def seeds(text):
    return [seed for part in text.split(",") for seed in range(int(part.split("-")[0]), int(part.split("-")[-1]) + 1)]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("fencepost")
    parser.add_argument("--wrong", type=seeds, default=[], help="seeds of wrong services, such as 0-27,40")
    parser.add_argument("--correct", type=seeds, default=[], help="seeds of correct services")
    parser.add_argument("--by-hand", action="store_true", help="trigger the mistakes without `check`")
    parser.add_argument("--depths", nargs="+", choices=["quick", "full"], default=["quick", "full"], help="correct services get the first")
    parser.add_argument("--jobs", type=int, default=4, help="services at once")
    parser.add_argument("--minutes", type=float, default=20, help="after which a check is interrupted")
    parser.add_argument("--options", default="", help="further options for `check`")
    parser.add_argument("--logs", help="a folder that keeps the logs and reports")
    arguments = parser.parse_args()
    services = [("correct", it) for it in arguments.correct if not arguments.by_hand] + [("wrong", it) for it in arguments.wrong]
    if not services:
        parser.error("no service is selected")
    keeps_logs = bool(arguments.logs)
    arguments.logs = os.path.abspath(arguments.logs or tempfile.mkdtemp(prefix="detection-"))
    os.makedirs(arguments.logs, exist_ok=True)
    with ThreadPoolExecutor(arguments.jobs) as pool:
        results = list(pool.map(lambda it: (trigger if arguments.by_hand else measure)(arguments, *it), services))
    for label, count in sorted(Counter(label for labels, _ in results for label in labels).items()):
        print(f"{count:4} {label}")
    failures = sum(not is_right for _, is_right in results)
    if failures or keeps_logs:
        print("The logs are in", arguments.logs)
    else:
        shutil.rmtree(arguments.logs)
    print(f"{len(results) - failures} passed, {failures} failed, 0 skipped")
    sys.exit(failures > 0)


if __name__ == "__main__":
    main()
