"""Collects licence texts and third-party notices from the packages that the build used."""

import re
import shutil
from pathlib import Path

from project import DEBIAN_LIBRARIES, output_of

COMMON_LICENSES = Path("/usr/share/common-licenses")
INTRODUCTION = """\
Fencepost contains or links code from the packages below. Bundled shared libraries are built
from the named source packages of %s, or from conda-forge's recipes where that is stated.
The licence texts that the notices refer to are in the folder licenses.
"""


def owning_package(library: Path) -> str:
    # A pattern, because dpkg may know a file of /usr/lib by its path in /lib.
    pattern = "*" + str(library.resolve()).removeprefix("/usr")
    return output_of("dpkg-query", "--search", pattern).partition(": ")[0]


def debian_notices(packages: list[str]) -> dict[str, str]:
    """The copyright file of each package, by the name and version of its source package."""
    notices = {}
    for package in packages:
        source = output_of("dpkg-query", "-Wf", "${source:Package} ${source:Version}", package)
        file = Path("/usr/share/doc", package.partition(":")[0], "copyright")
        notices[source] = file.read_text("utf-8")
    return notices


def system_library_notices(bundled: list[Path]) -> dict[str, str]:
    """Covers the bundled libraries, and the headers that are compiled into the program."""
    return debian_notices([*DEBIAN_LIBRARIES, *map(owning_package, bundled)])


def write_notices(prefix: Path, library_notices: dict[str, str]) -> None:
    notices = library_notices | debian_notices(["libjs-codemirror", "libjs-marked"])
    text = INTRODUCTION % re.findall(r'PRETTY_NAME="(.*)"', Path("/etc/os-release").read_text())[0]
    text += "".join(f"\n==== {source} ====\n\n{notices[source]}" for source in sorted(notices))

    folder = prefix / "share/doc/fencepost"
    (folder / "THIRD-PARTY-NOTICES").write_text(text, "utf-8")
    (folder / "licenses").mkdir()
    for file in COMMON_LICENSES.iterdir():
        if file.name == "Apache-2.0" or str(file) in text or f"License: {file.name}.0" in text:
            shutil.copy(file, folder / "licenses")
