"""Builds Fencepost's packages on Debian or Ubuntu, and installs the build tools that are missing."""

import argparse
import os
import platform
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from deb_file import write_deb
from jar_file import write_jar
from notices import write_notices
from project import ROOT, VERSION, build, output_of
from staging import bundle_libraries, required_glibc, stage_program
from wheel_file import write_wheel


def stage_portable(build_folder: Path, prefix: Path) -> None:
    program = build(build_folder, "tools/packaging/fencepost-portable")
    stage_program(program, prefix)
    write_notices(prefix, bundle_libraries(program, prefix))


def make_tarball(build_folder: Path, work: Path) -> Path:
    name = f"fencepost-{VERSION}"
    stage_portable(build_folder, work / name)
    tarball = work / f"{name}-linux-{platform.machine()}.tar.gz"
    output_of("tar", "--sort=name", "--owner=0", "--group=0", "-czf", tarball, name, cwd=work)
    return tarball


def make_wheel(build_folder: Path, work: Path) -> Path:
    prefix = work / "prefix"
    stage_portable(build_folder, prefix)
    major, minor = required_glibc(prefix)
    return write_wheel(prefix, f"manylinux_{major}_{minor}_{platform.machine()}", work)


def make_deb(build_folder: Path, work: Path) -> Path:
    root = work / "root"
    stage_program(build(build_folder, "fencepost"), root / "usr")
    write_notices(root / "usr", bundled=[])
    return write_deb(root, work)


def make_jar(build_folder: Path, work: Path) -> Path:
    subprocess.check_call([ROOT / "tools/prepare", "jar"])
    stage_portable(build_folder, work / "prefix")
    return write_jar(work / "prefix", work)


FORMATS = {"tarball": make_tarball, "wheel": make_wheel, "deb": make_deb, "jar": make_jar}


def main() -> None:
    known = ", ".join(FORMATS)
    parser = argparse.ArgumentParser(prog="tools/package", description=__doc__)
    parser.add_argument("formats", nargs="*", metavar="FORMAT", help=f"{known} (default: all)")
    parser.add_argument("--build", type=Path, default=ROOT / "build", help="Meson build folder")
    parser.add_argument("--output", type=Path, help="folder for the packages (default: BUILD/dist)")
    options = parser.parse_args()
    for name in options.formats:
        if name not in FORMATS:
            parser.error(f"unknown format {name}; use {known}")
    if not shutil.which("dpkg-query"):
        parser.error("this needs Debian or Ubuntu; elsewhere, use `pip install .`")

    os.umask(0o022)
    output = options.output or options.build / "dist"
    output.mkdir(parents=True, exist_ok=True)
    subprocess.check_call([ROOT / "tools/prepare", "package"])
    for name in options.formats or FORMATS:
        with tempfile.TemporaryDirectory() as work:
            package = FORMATS[name](options.build.resolve(), Path(work))
            size = package.stat().st_size
            print(f"Wrote {shutil.copy(package, output)} ({size / 1e6:.1f} MB)", flush=True)


if __name__ == "__main__":
    try:
        main()
    except (OSError, subprocess.CalledProcessError) as error:
        sys.exit(f"tools/package: {error}")
