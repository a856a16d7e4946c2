"""Installs Emscripten from conda-forge into the user's cache, once."""

import os
import subprocess
import sys
import tempfile
from pathlib import Path

CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "fencepost"
VERSION = "4.0.9"
# Debian has no conda client. This one is the conda project's library on PyPI.
CONDA_CLIENT = "py-rattler==0.30.0"
INSTALL = """\
import asyncio, os, sys, rattler
async def main(package, prefix):
    machine = rattler.VirtualPackage.detect()
    records = await rattler.solve(["conda-forge"], [package], virtual_packages=machine)
    await rattler.install(records, prefix, show_progress=False)
asyncio.run(main(*sys.argv[1:]))
os._exit(0)  # without waiting for the library's threads
"""


def activate_emscripten() -> Path:
    """Puts em++ and node on the PATH, and returns Emscripten's own folder."""
    prefix = CACHE / f"emscripten-{VERSION}"
    if not (prefix / "installed").exists():
        print(f"Installing Emscripten in {prefix}", flush=True)
        with tempfile.TemporaryDirectory() as venv:
            python = f"{venv}/bin/python"
            subprocess.check_call([sys.executable, "-m", "venv", venv])
            pip = [python, "-m", "pip", "install", "--quiet", "--disable-pip-version-check"]
            subprocess.check_call([*pip, CONDA_CLIENT])
            subprocess.check_call([python, "-c", INSTALL, f"emscripten={VERSION}", prefix])
        (prefix / "installed").touch()
    os.environ["PATH"] = f"{prefix / 'bin'}:{os.environ['PATH']}"
    return prefix / f"lib/emscripten-{VERSION}"
