#!/usr/bin/env python3
"""Tests how `fencepost check` compares outputs, and how it takes files of options and settings. usage: comparisons.py FENCEPOST"""

import base64
import json
import os
import re
import shlex
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from command import CHECK, FENCEPOST, HERE, check, relay, run

sys.path[:0] = [str(HERE.parent / "interop"), str(HERE / "generated")]
import cases
from api import Api

KILL = "--only kill:before:OffsetCommit"
ROWS = "--setup 'touch {shared}/rows' --observe 'cat {shared}/rows'"


def program(habit):
    return [relay()[0], str(HERE / "apps/outputs.py"), habit, "{dir}/settings.json"]


def report(habit, options, code):
    return " ".join(check(f"--quiet --template settings.json --settle 500ms {options}", program(habit), code).split())


def test_inflated_counts_are_no_duplicates():
    assert "at-least-once" not in report("counts", KILL, 1)
    assert "not in the fault-free output" in report("counts", f"{KILL} --compare at-least-once", 1)
    assert re.search(r"Repeated out: in 1 trial, up to \d+ unexpected value", report("counts", f"{KILL} --compare no-loss", 0))


def test_each_output_has_its_own_comparison():
    assert "add --compare out=at-least-once" in report("appends-rows", f"{KILL} {ROWS}", 1).replace("'", "")
    assert re.match(r"FAIL: \d+ rows? duplicated Fault", report("appends-rows", f"{KILL} {ROWS} --compare out=at-least-once", 1))
    trial = json.loads(report("appends-rows", f"--json {KILL} {ROWS} --compare at-least-once", 0))["trials"][0]
    assert trial["surplus"]["(observed)"] == trial["surplus"]["out"] and trial["surplus"]["out"]["repeats"] > 0, trial


def test_a_header_counts_unless_it_is_ignored():
    options = f"{KILL} --compare at-least-once"
    assert "header type is lost, expected order" in report("forgets-header", options, 1)
    assert "which are not compared: trace" in report("forgets-header", f"{options} --ignore-header 'ty*'", 0)


def test_random_keys_can_be_ignored():
    assert "add --ignore-key out" in report("random-keys", KILL, 3)
    assert "records duplicated" in report("random-keys", f"{KILL} --ignore-key out", 1)
    assert "without keys" in report("random-keys", f"{KILL} --ignore-key out --compare at-least-once", 0)


def test_a_filter_can_restore_binary_values():
    values = {first + middle + b"%05d" % n for n in range(4) for first in (b"\x08", b"[") for middle in (b"\n", b"\\n", b" ", b"\0\r\xff")}
    Path("binary.jsonl").write_text("".join(json.dumps({"value_base64": base64.b64encode(it).decode()}) + "\n" for it in values))
    report("copies", f"--records binary.jsonl --list --only restart --normalize 'tee -a {Path.cwd()}/seen'", 0)
    lines = Path("seen").read_bytes().split(b"\n")[:-1]
    assert {re.sub(rb"\\(.)", lambda it: it[1].replace(b"n", b"\n"), line) for line in lines} == values


def test_a_slow_call_succeeds_after_one_that_timed_out():
    with Api(Path(tempfile.mkdtemp())) as api:
        options = f"--quick --only 'slow:after:api*' --compare at-least-once --dependency api={api.address}"
        assert "lost" in report("calls-until-expiry", options, 1)
        assert "Survived slow responses" in report("calls", options, 0)


def test_a_file_of_options_is_replayed():
    lines = ["\ufeff# A comment", 'input = "in"', 'output = [\n  "out",  # the only one\n]', 'template = "settings.json"', "quick = true", 'skip = "kill:*"']
    lines += ["""setup = '"test" "$#" = "0"'  # 0, 1""", f"program = {json.dumps(program('counts'))}"]
    Path("check.toml").write_text("\r\n".join(lines))
    given = f"--options check.toml --quick=false --skip cold {KILL}"
    trial = json.loads(run([FENCEPOST, "check", "--json", *given.split()], 1))["trials"][0]
    assert shlex.split(trial["replay"])[2:] == given.split(), trial["replay"]
    assert run(["bash", "-c", trial["replay"]], 1).startswith("FAIL")


def test_wrong_usage_names_the_cause():
    for options, cause in [
        ("--compare other=exact", "the outputs are out"),
        ("--compare out=exact --compare out=copy", "an earlier --compare"),
        ("--ignore-key in", "name a topic of --output"),
        ("--ignore-key out --compare last-value", "needs the keys"),
        ("--template nothing", "--template"),
        (f"--template {HERE}/meson.build", "has no placeholder"),
        ("--options nothing", "--options"),
    ]:
        assert cause in check(options, ["true"], 2)
    for line, cause in [
        ("\ninptu = 1", "line 2: 'inptu' is no option; did you mean input"),
        ("observe = cat rows", "text needs straight quotes"),
        ("hold = '1s'\nhold = '2s'", "line 2"),
        ("[check]\nquick = true", "no sections"),
        ("quick = 'no'", "true or false"),
        ("program = 'python3 app.py'", "a list of words"),
    ]:
        Path("wrong.toml").write_text(line)
        assert cause in run([*CHECK, "--options", "wrong.toml", "--", "true"], 2)


def main():
    with tempfile.TemporaryDirectory() as folder, ThreadPoolExecutor(4) as pool:
        os.chdir(folder)
        os.environ["TMPDIR"] = folder
        Path("settings.json").write_text('{"brokers": "{bootstrap}", "shared": "{shared}", "run": "{run}"}')
        cases.run([(name, pool.submit(it).result) for name, it in globals().items() if name.startswith("test_")])


if __name__ == "__main__":
    main()
