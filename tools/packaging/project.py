"""The source tree: its version, its build dependencies, and how to build it."""

import os
import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

from dependencies import FOR_BUILD, LIBRARIES, Dependency

ROOT = Path(__file__).resolve().parents[2]
VERSION: str = re.findall(r'software_version = "(.*)"', (ROOT / "client/version.h").read_text())[0]
SUMMARY = "Kafka transaction client and deterministic Kafka test cluster"
PORTABLE_TARGET = "tools/packaging/fencepost-portable"
DEBIAN_LIBRARIES = sorted({it.debian for it in LIBRARIES})


def output_of(*command: str | Path, cwd: Path | None = None) -> str:
    environment = os.environ | {"LC_ALL": "C"}
    return subprocess.check_output(command, cwd=cwd, env=environment, encoding="utf-8")


def succeeds(*command: str) -> bool:
    if not shutil.which(command[0]):
        return False
    return subprocess.run(command, capture_output=True, check=False).returncode == 0


def is_missing(dependency: Dependency) -> bool:
    compiler = shlex.split(os.environ.get("CXX") or "c++")
    flags = shlex.split(os.environ.get("CPPFLAGS", "") + " " + os.environ.get("CXXFLAGS", ""))
    if dependency.kind == "header":
        return not succeeds(*compiler, *flags, "-E", "-xc++", "-include", dependency.name, os.devnull)
    if dependency.kind == "module":
        return not succeeds("pkg-config", dependency.name)
    program = compiler[0] if dependency.name == "g++" else dependency.name
    return dependency.kind == "program" and not shutil.which(program)


def require_build_packages() -> None:
    """Exits with the names of all missing packages. Meson would stop at the first."""
    if missing := sorted({it.debian for it in FOR_BUILD if is_missing(it)}):
        sys.exit(
            "Fencepost cannot be built because packages are missing. On Debian or Ubuntu, run:\n"
            f"    sudo apt-get install {' '.join(missing)}"
        )


def build(folder: Path, target: str, *setup_options: str) -> Path:
    """Builds one target, and returns its path."""
    # pip's build isolation uses these variables, which would hide Meson's own modules from it.
    isolation = ("PYTHONPATH", "PYTHONNOUSERSITE")
    environment = {name: value for name, value in os.environ.items() if name not in isolation}
    if not (folder / "build.ninja").exists():
        subprocess.check_call(["meson", "setup", *setup_options, folder, ROOT], env=environment)
    jobs = int(output_of(ROOT / "tools/jobs"))
    subprocess.check_call(["ninja", "-C", folder, f"-j{jobs}", target], env=environment)
    return folder / target
