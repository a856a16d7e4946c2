"""The source tree: its version, its build dependencies, and how to build it."""

import os
import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
VERSION: str = re.findall(r"\bversion: '(.*?)'", (ROOT / "meson.build").read_text())[0]
SUMMARY = "Kafka transaction client and deterministic Kafka test cluster"
PORTABLE_TARGET = "tools/packaging/fencepost-portable"

# The Debian package of each pkg-config module.
MODULES = {
    "CLI11": "libcli11-dev",
    "cpp-httplib": "libcpp-httplib-dev",
    "fmt": "libfmt-dev",
    "libisal": "libisal-dev",
    "liblz4": "liblz4-dev",
    "libssl": "libssl-dev",
    "libxxhash": "libxxhash-dev",
    "libzip": "libzip-dev",
    "libzstd": "libzstd-dev",
    "nlohmann_json": "nlohmann-json3-dev",
    "re2": "libre2-dev",
    "snappy": "libsnappy-dev",
    "yaml-cpp": "libyaml-cpp-dev",
    "zlib": "zlib1g-dev",
}
# The same for the libraries that are found by a header.
HEADERS = {"asio/version.hpp": "libasio-dev", "tsl/robin_set.h": "robin-map-dev"}
DEBIAN_LIBRARIES = [*HEADERS.values(), *MODULES.values()]


def output_of(*command: str | Path, cwd: Path | None = None) -> str:
    environment = os.environ | {"LC_ALL": "C"}
    return subprocess.check_output(command, cwd=cwd, env=environment, encoding="utf-8")


def succeeds(*command: str) -> bool:
    if not shutil.which(command[0]):
        return False
    return subprocess.run(command, capture_output=True, check=False).returncode == 0


def require_build_packages() -> None:
    """Exits with the names of all missing packages. Meson would stop at the first."""
    compiler = shlex.split(os.environ.get("CXX") or "c++")
    programs = {
        compiler[0]: "g++",
        "meson": "meson",
        "ninja": "ninja-build",
        "pkg-config": "pkg-config",
    }
    missing = [package for name, package in programs.items() if not shutil.which(name)]
    missing += [package for name, package in MODULES.items() if not succeeds("pkg-config", name)]
    flags = shlex.split(os.environ.get("CPPFLAGS", "") + " " + os.environ.get("CXXFLAGS", ""))
    for header, package in HEADERS.items():
        if not succeeds(*compiler, *flags, "-E", "-xc++", "-include", header, os.devnull):
            missing.append(package)
    if missing:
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
