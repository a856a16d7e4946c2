#!/usr/bin/env python3
"""Runs tools/prepare against a stand-in for apt-get, so it installs nothing."""

import os
import sys
import tempfile
from pathlib import Path

from shell import ROOT, run

sys.path.insert(0, str(ROOT / "tests/interop"))
import cases

PROGRAMS = {
    "dpkg-query": "exit 1",
    "sleep": "",
    "sudo": 'exec "$@"',
    # Logs its command. The first call with each command fails with the message in ERROR.
    "apt-get": """
        echo "$2" >> calls
        [ "$(grep -c "$2" calls)" -gt 1 ] || { echo "$ERROR" >&2; exit 100; }
    """,
}


def prepare(error: str, code: int) -> tuple[str, list[str]]:
    """Returns the output, and the commands that apt-get received."""
    with tempfile.TemporaryDirectory() as work:
        for name, script in PROGRAMS.items():
            Path(work, name).write_text(f"#!/bin/sh\n{script}\n")
            Path(work, name).chmod(0o755)
        variables = {"PATH": f"{work}:{os.environ['PATH']}", "ERROR": error}
        output = run(ROOT / "tools/prepare", "build", cwd=work, env=variables, code=code)
        return output, Path(work, "calls").read_text().split()


def waits_for_a_lock() -> None:
    output, calls = prepare("E: Could not get lock /var/lib/apt/lists/lock. It is held", code=0)
    assert calls == ["update", "update", "install", "install"], calls
    assert "Waiting for another package manager" in output, output


def reports_other_errors_at_once() -> None:
    output, calls = prepare("E: Unable to locate package catch2", code=100)
    assert calls == ["update", "install"], calls
    assert "Unable to locate package catch2" in output, output


if __name__ == "__main__":
    cases.run([(it.__name__, it) for it in (waits_for_a_lock, reports_other_errors_at_once)])
