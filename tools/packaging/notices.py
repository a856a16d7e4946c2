"""Collects licence texts and third-party notices from the build machine's Debian packages."""

import re
import shutil
from pathlib import Path

from project import MODULES, output_of

COMMON_LICENSES = Path("/usr/share/common-licenses")
INTRODUCTION = """\
Fencepost contains or links code from the packages below. Bundled shared libraries are unmodified;
their source code is in the named source packages of %s.
The licence texts that the notices refer to are in the folder licenses.
"""


def owning_package(library: Path) -> str:
    # A pattern, because dpkg may know a file of /usr/lib by its path in /lib.
    pattern = "*" + str(library.resolve()).removeprefix("/usr")
    return output_of("dpkg-query", "--search", pattern).partition(": ")[0]


def write_notices(prefix: Path, bundled: list[Path]) -> None:
    """Covers the bundled libraries, and the headers that are compiled into the program."""
    notices = {}
    built_in = ["libasio-dev", "libjs-codemirror", "libjs-markdown-it"]
    for package in [*built_in, *MODULES.values(), *map(owning_package, bundled)]:
        source = output_of("dpkg-query", "-Wf", "${source:Package} ${source:Version}", package)
        file = Path("/usr/share/doc", package.partition(":")[0], "copyright")
        notices[source] = file.read_text("utf-8")
    text = INTRODUCTION % re.findall(r'PRETTY_NAME="(.*)"', Path("/etc/os-release").read_text())[0]
    text += "".join(f"\n==== {source} ====\n\n{notices[source]}" for source in sorted(notices))

    folder = prefix / "share/doc/fencepost"
    (folder / "THIRD-PARTY-NOTICES").write_text(text, "utf-8")
    (folder / "licenses").mkdir()
    for file in COMMON_LICENSES.iterdir():
        if file.name == "Apache-2.0" or str(file) in text:
            shutil.copy(file, folder / "licenses")
