"""Installs rows of dependencies.txt in build-toolchain, for tools/prepare. It needs no root."""

from __future__ import annotations

import argparse
import shutil
import subprocess
import sys

from conda_forge import install_from_conda_forge
from dependencies import DEPENDENCIES, JAVASCRIPT, TOOLCHAIN, Dependency
from npm import install_from_npm
from toolchain_folder import SYSROOT, ToolchainFolder

# Move this date when dependencies.txt names a newer package.
PUBLISHED_BEFORE = "2026-12-01"


def choose(names: set[str]) -> list[Dependency]:
    """conda-forge's compilers and libraries do not mix with the system's, so one brings all."""
    rows = [it for it in DEPENDENCIES.values() if it.kind != "javascript"]
    is_whole = any(it.name in names and it.purpose in ("build", "tests", "quick") for it in rows)
    return [it for it in rows if it.name in names or (is_whole and it.purpose in ("build", "tests"))]


def install_packages(names: set[str], is_newest: bool) -> None:
    folder, stamp = ToolchainFolder(TOOLCHAIN), TOOLCHAIN / "place"
    installed = [*TOOLCHAIN.glob("bin/*"), *TOOLCHAIN.glob("pkgconfig/*.pc")]
    rows = choose(names | {it.name.removesuffix(".pc") for it in installed})
    # Installed files name their own paths, so a moved or copied checkout needs new ones.
    if not stamp.exists() or stamp.read_text() != str(TOOLCHAIN):
        shutil.rmtree(folder.environment, ignore_errors=True)
    packages = {it.conda_name if is_newest else it.pinned for it in rows}
    packages |= {SYSROOT} if DEPENDENCIES["g++"] in rows else set()
    day = None if is_newest else PUBLISHED_BEFORE
    install_from_conda_forge(sorted(packages), folder.environment, published_before=day)
    folder.expose(rows)
    stamp.write_text(str(TOOLCHAIN))


def install_javascript() -> None:
    packages = [it.pinned for it in JAVASCRIPT]
    print(f"Installing with npm in {TOOLCHAIN}: {' '.join(packages)}", flush=True)
    install_from_npm(packages, TOOLCHAIN)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--newest", action="store_true", help="ignore the pinned conda versions")
    parser.add_argument("names", nargs="+", choices=DEPENDENCIES, metavar="NAME")
    options = parser.parse_args()
    names = set(options.names)
    wants_javascript = any(it.name in names for it in JAVASCRIPT)
    if wants_javascript and not shutil.which("npm"):
        names.add("node")
    if choose(names):
        install_packages(names, options.newest)
    if wants_javascript:
        install_javascript()


if __name__ == "__main__":
    try:
        main()
    except (OSError, subprocess.CalledProcessError) as error:
        sys.exit(f"tools/prepare: {error}")
