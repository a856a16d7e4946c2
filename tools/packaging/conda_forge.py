"""Installs packages from conda-forge. It needs pip, but no conda program."""

import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

# Debian has no conda client. This one is the conda project's library on PyPI.
CONDA_CLIENT = "py-rattler==0.30.0"
INSTALL = """\
import asyncio, json, os, sys, rattler
async def main(packages, prefix, final_prefix):
    machine = rattler.VirtualPackage.detect(rattler.VirtualPackageOverrides.from_env())
    records = await rattler.solve(["conda-forge"], packages, virtual_packages=machine)
    await rattler.install(
        records, prefix, alternative_target_prefix=final_prefix, show_progress=False
    )
asyncio.run(main(*json.loads(sys.argv[1])))
os._exit(0)  # without waiting for the library's threads
"""


def install_from_conda_forge(
    packages: list[str], prefix: Path, *, final_prefix: str | None = None, glibc: str | None = None
) -> None:
    """Paths inside the installed files name `final_prefix`, by default the prefix itself.

    With `glibc`, it chooses packages that run on that version instead of this machine's.
    """
    variables = os.environ | ({"CONDA_OVERRIDE_GLIBC": glibc} if glibc else {})
    with tempfile.TemporaryDirectory() as venv:
        python = f"{venv}/bin/python"
        subprocess.check_call([sys.executable, "-m", "venv", venv])
        pip = [python, "-m", "pip", "install", "--quiet", "--disable-pip-version-check"]
        subprocess.check_call([*pip, CONDA_CLIENT])
        arguments = json.dumps([packages, str(prefix), final_prefix])
        subprocess.check_call([python, "-c", INSTALL, arguments], env=variables)
