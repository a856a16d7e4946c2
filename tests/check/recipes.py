#!/usr/bin/env python3
"""Runs the commands of tools/check/RECIPES.md as they are written. Each recipe must pass.

usage: recipes.py FENCEPOST [WORD-OF-A-HEADING...] [-- CHECK-OPTION...]
"""

import contextlib
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

import postgres

HERE = Path(__file__).resolve().parent
MANUAL = HERE.parents[1] / "tools/check/RECIPES.md"
DOWNLOAD = HERE.parent / "interop/download.py"
SKIPPED = 77


def recipes():
    for section in MANUAL.read_text().split("\n## ")[1:]:
        heading = section.partition("\n")[0]
        yield heading, "\n".join(re.findall(r"(?m)^    (.*)$", section))


def prelude(options):
    """Adds short outages and the options to each check, and turns a missing tool or a failed download into a skip."""
    return f"""set -e
        fencepost() {{ {shlex.quote(os.path.abspath(sys.argv[1]))} "$1" --quiet --hold=12s {shlex.join(options)} "${{@:2}}"; }}
        mvn() {{ {shlex.quote(str(DOWNLOAD))} "the libraries of ${{PWD##*/}}" mvn -B "$@"; }}
    """


def run_recipe(script):
    environment = os.environ | {"PORT": str(postgres.free_port()), "no_proxy": "127.0.0.1"}
    with contextlib.ExitStack() as stack:
        if "javac" not in script:
            prepared = subprocess.run([HERE / "prepare", "postgres"], stdout=subprocess.PIPE, text=True, check=False)
            if prepared.returncode:
                return prepared.returncode
            environment["PATH"] = f"{Path(prepared.stdout.strip()).parent}:{environment['PATH']}"
        if "PGPORT" in script:
            server = stack.enter_context(postgres.server())
            environment |= server | {"PATH": server["PATH"].partition(":")[0] + ":" + environment["PATH"]}
        folder = shutil.copytree(MANUAL.with_name("examples"), stack.enter_context(tempfile.TemporaryDirectory()), dirs_exist_ok=True)
        with subprocess.Popen(["bash", "-c", script], cwd=folder, env=environment, process_group=0) as shell:
            try:
                return shell.wait()
            finally:
                with contextlib.suppress(ProcessLookupError):
                    os.killpg(shell.pid, signal.SIGTERM)


def main():
    end = sys.argv.index("--") if "--" in sys.argv else len(sys.argv)
    chosen = [it for it in recipes() if any(word in it[0] for word in sys.argv[2:end] or [""])]
    if end < 2 or not chosen:
        sys.exit(__doc__)
    codes = []
    for heading, script in chosen:
        try:
            codes.append(run_recipe(prelude(sys.argv[end + 1 :]) + script))
        except SystemExit as skip:
            codes.append(skip.code)
        print({0: "ok  ", SKIPPED: "skipped:"}.get(codes[-1], "FAIL"), heading, flush=True)
    sys.exit(1 if set(codes) - {0, SKIPPED} else max(codes))


if __name__ == "__main__":
    main()
