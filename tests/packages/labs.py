#!/usr/bin/env python3
"""Uses the built-in labs in an empty folder.

usage: labs.py FENCEPOST
"""

import functools
import os
import sys
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "interop"))
import cases
from shell import ROOT, run

SCENARIOS = ROOT / "scenarios"
LAB = "01-visibility"


def files_in(folder):
    files = set(Path(folder).rglob("*.yaml")) - set(SCENARIOS.glob("exercises/**/*"))
    return {file.relative_to(folder): file.read_bytes() for file in files}


def a_name_runs_like_its_file(fencepost):
    for command, name in [("run", LAB), ("explore", "explore/epoch-order")]:
        file = str(SCENARIOS / f"{name}.yaml")
        assert fencepost(command, name) == fencepost(command, file).replace(file, name)


def the_list_has_names_and_titles(fencepost):
    titles = dict(line.split(maxsplit=1) for line in fencepost("labs").splitlines())
    assert list(titles) == sorted(file.stem for file in SCENARIOS.glob("*.yaml")), titles
    assert titles["02-two-owners"] == "Two owners of one partition"


def copies_are_exact_and_repeatable(fencepost):
    for _ in range(2):
        fencepost("labs", "--all", "--copy", "my labs/new")
        assert files_in("my labs/new") == files_in(SCENARIOS)


def an_edited_copy_is_kept(fencepost):
    fencepost("labs", "--copy", ".", "04-takeover")
    Path("04-takeover.yaml").write_text("mine")
    assert "nothing was copied" in fencepost("labs", "--copy", ".", code=2)
    assert files_in(".") == {Path("04-takeover.yaml"): b"mine"}
    assert "using the built-in" in fencepost("run", "04-takeover")


def a_file_takes_precedence(fencepost):
    Path(LAB).write_text("title: My own\nsteps: [P.init_producer_id: t]\n")
    assert "My own" in fencepost("run", LAB)


def mistakes_are_explained(fencepost):
    for name in ["01", "01-visibilty", f"{LAB}.yaml", f"scenarios/{LAB}.yaml"]:
        assert f"did you mean the built-in {LAB}" in fencepost("run", name, code=2)
    assert "labs --all" in fencepost("labs", "--copy", "out", LAB, "none", code=2)
    assert "empty" in fencepost("labs", "--copy", "", code=2)
    assert not os.listdir()
    Path("file").touch()
    assert "Not a directory" in fencepost("labs", "--copy", "file", code=2)


def in_empty_folder(check, program):
    with tempfile.TemporaryDirectory() as work:
        os.chdir(work)
        check(functools.partial(run, program))


CHECKS = [
    a_name_runs_like_its_file,
    the_list_has_names_and_titles,
    copies_are_exact_and_repeatable,
    an_edited_copy_is_kept,
    a_file_takes_precedence,
    mistakes_are_explained,
]

if __name__ == "__main__":
    named = [(check.__name__, functools.partial(in_empty_folder, check)) for check in CHECKS]
    cases.run(named, Path(sys.argv[1]).resolve())
