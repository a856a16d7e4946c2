#!/usr/bin/env python3
"""Runs tools/prepare against stand-ins for apt-get and the conda client, so it installs nothing."""

import itertools
import os
import shutil
import sys
import tempfile
from pathlib import Path

from shell import ROOT, run

sys.path[:0] = [str(ROOT / "tests/interop"), str(ROOT / "tools/packaging")]
import cases
from dependencies import LIBRARIES
from install_toolchain import choose

REAL_PROGRAMS = ["bash", "cat", "dirname", "env", "grep", "realpath", "sed", "sort", "true"]
# A machine that lacks only Catch2.
PROGRAMS = {
    **dict.fromkeys(["g++", "meson", "ninja"], "echo 99"),
    "pkg-config": '[ "$2" != catch2 ] && echo 99',
    "python3": 'case $1 in --version) echo Python 3.15.1;; -B) echo conda >> calls;; esac',
    "apt-cache": "echo '  Candidate: 4:16.2.0-3'",
    "id": "echo 0",
    "sleep": "",
    "sudo": 'exec "$@"',
    # Logs its command. The first call with each command fails with the message in ERROR, if any.
    "apt-get": """
        echo "$2" >> calls
        [ -z "$ERROR" ] || [ "$(grep -c "$2" calls)" -gt 1 ] || { echo "$ERROR" >&2; exit 100; }
    """,
}
NO_SUDO = {"id": "echo 1000", "sudo": "echo no; exit 1"}


def prepare(error, code, programs=None, purpose="build"):
    """Returns the output, and what the installers were asked. A program that is None is absent."""
    with tempfile.TemporaryDirectory() as work:
        for folder in ["tools/packaging", "build-toolchain/bin", *(f"build-toolchain/node_modules/{it}" for it in ("codemirror", "marked"))]:
            os.makedirs(f"{work}/{folder}")
        for file in ["tools/prepare", "tools/activate", "tools/packaging/dependencies.txt"]:
            shutil.copy(ROOT / file, Path(work, file))
        for name in REAL_PROGRAMS:
            Path(work, name).symlink_to(shutil.which(name))
        for name, script in (PROGRAMS | (programs or {})).items():
            if script is not None:
                Path(work, name).write_text(f"#!/bin/sh\n{script}\n")
                Path(work, name).chmod(0o755)
        variables = {"PATH": work, "ERROR": error, "CXX": "g++"}
        Path(work, "calls").touch()
        output = run("tools/prepare", purpose, cwd=work, env=variables, code=code)
        return output, Path(work, "calls").read_text().split()


def waits_for_a_lock() -> None:
    output, calls = prepare("E: Could not get lock /var/lib/apt/lists/lock. It is held", code=0)
    assert calls == ["update", "update", "install", "install"], calls
    assert "Waiting for another package manager" in output, output


def reports_other_errors_at_once() -> None:
    output, calls = prepare("E: Unable to locate package catch2", code=100)
    assert calls == ["update", "install"], calls
    assert "Unable to locate package catch2" in output, output


def uses_apt_if_it_can_supply_everything_and_otherwise_conda_forge() -> None:
    machines = {
        "root": {},
        "sudo": {"id": "echo 1000"},
        "refused": NO_SUDO,
        "no sudo": NO_SUDO | {"sudo": None},
        "no apt": {"apt-get": None, "apt-cache": None},
        "old release": {"apt-cache": "echo '  Candidate: 4:0.61.2-1'"},
        "no package": {"apt-cache": "echo '  Candidate: (none)'"},
    }
    complete = {"pkg-config": "echo 99"}
    states = [("complete", complete), ("missing", {}), ("old", {"pkg-config": "echo 0.1"})]
    states += [("missing", complete | {it: None}) for it in ("g++", "meson")]
    states += [("old", complete | {"g++": "echo 9"})]
    for machine, (state, programs) in itertools.product(machines, states):
        output, calls = prepare("", 0, machines[machine] | programs)
        if state == "complete":
            assert (output, calls) == ("", []), (machine, output)
            continue
        expected = "install" if state == "missing" and machine in ("root", "sudo") else "conda"
        assert [it for it in calls if it != "update"] == [expected], (machine, programs, output)


def names_a_version_that_is_too_old() -> None:
    output, _ = prepare("", code=0, programs={"meson": "echo 0.56.2"})
    assert "needs meson 1.0.1 or later, and found: 0.56.2" in output, output


def names_the_command_for_root_if_only_debian_has_a_package() -> None:
    output, _ = prepare("", code=1, programs=NO_SUDO, purpose="jar")
    assert output.splitlines().count("no") == 1, output
    assert "apt-get update && apt-get install --no-install-recommends " in output, output


def one_library_from_conda_forge_brings_the_compiler_and_the_others() -> None:
    for missing in ["fmt", "catch2", "clang++-22"]:
        chosen = {it.name for it in choose({missing})}
        assert chosen >= {missing, "g++", "catch2", *(it.name for it in LIBRARIES)}, chosen
    assert [it.name for it in choose({"go", "marked"})] == ["go"]


def the_systems_clang_does_not_count_beside_the_compiler_from_conda_forge() -> None:
    complete = {"pkg-config": "echo 99", "clang++-22": "echo 22"}
    assert prepare("", 0, complete, "quick") == ("", [])
    output, calls = prepare("", 0, complete | {"build-toolchain/bin/c++": ""}, "quick")
    assert calls == ["conda"] and "clang++-22" in output, output


def rejects_an_unknown_purpose() -> None:
    assert run(ROOT / "tools/prepare", "--help", code=2).startswith("usage: ")


def explains_lost_execute_permissions() -> None:
    with tempfile.TemporaryDirectory() as work:
        copy = shutil.copyfile(ROOT / "tools/prepare", Path(work, "prepare"))
        assert "git clone" in run("bash", copy, "--help", code=1)


CASES = [
    waits_for_a_lock,
    reports_other_errors_at_once,
    uses_apt_if_it_can_supply_everything_and_otherwise_conda_forge,
    names_a_version_that_is_too_old,
    names_the_command_for_root_if_only_debian_has_a_package,
    one_library_from_conda_forge_brings_the_compiler_and_the_others,
    the_systems_clang_does_not_count_beside_the_compiler_from_conda_forge,
    rejects_an_unknown_purpose,
    explains_lost_execute_permissions,
]

if __name__ == "__main__":
    cases.run([(it.__name__, it) for it in CASES])
