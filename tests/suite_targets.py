"""Prints the Ninja targets that the tests of a Meson suite need, one on each line.

`meson test` could build them itself, but not with the memory limits and the log of tools/build.

usage: suite_targets.py BUILD SUITE
"""

import json
import os
import sys
from pathlib import Path


def main(build: str, suite: str) -> None:
    info = Path(build, "meson-info")
    needed = set()
    for test in json.loads((info / "intro-tests.json").read_text()):
        if any(it.endswith(f":{suite}") for it in test["suite"]):
            needed.update(test["depends"])
    for target in json.loads((info / "intro-targets.json").read_text()):
        if target["id"] in needed:
            print(os.path.relpath(target["filename"][0], os.path.realpath(build)))


if __name__ == "__main__":
    main(*sys.argv[1:])
