"""Prints a compile_commands.json with an entry for each source file.

Meson's own lists only the unity files, so clangd finds no command for a source in it.

usage: compile_commands.py BUILD_DIR
"""

import json
import os
import re
import shlex
import sys
from pathlib import Path
from typing import TypedDict


class Command(TypedDict):
    directory: str
    file: str
    arguments: list[str]
    output: str  # the object of the whole unit


def source_commands(build: Path) -> list[Command]:
    commands: list[Command] = []
    for unit in json.loads((build / "compile_commands.json").read_text()):
        sources = [unit["file"]]
        if re.search(r"-unity\d+\.cpp$", unit["file"]):
            sources = re.findall(r"#include *<(.*)>", (build / unit["file"]).read_text())
        arguments = shlex.split(unit["command"])
        for source in sources:
            path = os.path.normpath(os.path.join(unit["directory"], source))
            commands.append(
                {
                    "directory": unit["directory"],
                    "file": path,
                    "arguments": [path if it == unit["file"] else it for it in arguments],
                    "output": unit["output"],
                }
            )
    return commands


if __name__ == "__main__":
    json.dump(source_commands(Path(sys.argv[1])), sys.stdout)
