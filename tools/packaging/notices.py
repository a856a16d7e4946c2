"""Collects licence texts and third-party notices from the packages that the build used."""

import re
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Any

from dependencies import JAVASCRIPT, LIBRARIES, TOOLCHAIN, find_javascript
from project import DEBIAN_LIBRARIES, ROOT, output_of, succeeds
from toolchain_folder import ToolchainFolder

COMMON_LICENSES = Path("/usr/share/common-licenses")
# Other distributions keep a folder here for each package.
PACKAGE_LICENSES = Path("/usr/share/licenses")
# Where their name for a library is not Debian's without `lib` and `-dev`.
OTHER_NAMES = {
    "libisal-dev": ["isa-l"],
    "libssl-dev": ["openssl"],
    "libzip-dev": ["libzip"],
    "nlohmann-json3-dev": ["nlohmann-json", "json"],
    "zlib1g-dev": ["zlib", "zlib-ng"],
}
MISSING = "The build machine has no licence text of {}. Add it before you distribute this package.\n"
INTRODUCTION = """\
Fencepost contains or links code from the packages below. Bundled shared libraries are built
from the named source packages of %s, or from conda-forge's recipes where that is stated.
The licence texts that the notices refer to are in the folder licenses.
"""


def dpkg_pattern(library: Path) -> str:
    """dpkg may know a file of /usr/lib by its path in /lib."""
    return "*" + str(library.resolve()).removeprefix("/usr")


def is_packaged(library: Path) -> bool:
    return succeeds("dpkg-query", "--search", dpkg_pattern(library))


def owning_package(pattern: str) -> str:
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
    notices = debian_notices(DEBIAN_LIBRARIES)
    for library in bundled:
        if is_packaged(library):
            notices |= debian_notices([owning_package(dpkg_pattern(library))])
        else:
            [(source, text)] = debian_notices([owning_package(f"*/{library.name}")]).items()
            notices[f"{source}, standing in for the unpackaged {library.resolve().name}"] = text
    return notices


def conda_title(record: dict[str, Any]) -> str:
    return f"{record['name']} {record['version']} (conda-forge, {record['build']})"


def warn_of_missing(name: str) -> str:
    text = MISSING.format(name)
    sys.stderr.write(f"warning: {text}")
    return text


def installed_notice(package: str, names: list[str]) -> dict[str, str]:
    """The notice of a library on any distribution. If it finds none, the notice says so."""
    try:
        return debian_notices([package])
    except (OSError, subprocess.CalledProcessError):
        folders = {form.format(it) for it in names for form in ("{}", "lib{}", "{}-devel", "{}-libs")}
    files = [it for name in sorted(folders) for it in sorted((PACKAGE_LICENSES / name).rglob("*"))]
    text = "\n".join(it.read_text("utf-8", "replace") for it in files if it.is_file())
    return {names[0]: text or warn_of_missing(names[0])}


def toolchain_notices() -> dict[str, str]:
    """The notices of the libraries that tools/prepare has installed from conda-forge."""
    folder, names = ToolchainFolder(TOOLCHAIN), {it.conda_name for it in LIBRARIES}
    return {
        conda_title(it): folder.license_text(it).decode() or warn_of_missing(it["name"])
        for it in folder.records()
        if it["name"] in names
    }


def source_build_notices() -> dict[str, str]:
    """Covers the headers that are compiled into a program that bundles no shared library."""
    if shutil.which("c++") == str(TOOLCHAIN / "bin/c++"):
        return toolchain_notices()
    notices: dict[str, str] = {}
    for package in DEBIAN_LIBRARIES:
        name = package.removeprefix("lib").removesuffix("-dev")
        notices |= installed_notice(package, OTHER_NAMES.get(package, [name]))
    return notices


def javascript_notices() -> dict[str, str]:
    """An npm package has its licence in its own folder."""
    notices: dict[str, str] = {}
    if folder := find_javascript():
        for library in JAVASCRIPT:
            if file := next((folder / library.name).glob("LICENSE*"), None):
                notices[library.pinned] = file.read_text("utf-8")
            else:
                notices |= installed_notice(library.debian, [library.name])
    return notices


def distribution_name() -> str:
    file = Path("/etc/os-release")
    found = re.search(r'PRETTY_NAME="(.*)"', file.read_text()) if file.exists() else None
    return found[1] if found else "the build machine"


def write_notices(prefix: Path, library_notices: dict[str, str]) -> None:
    notices = library_notices | javascript_notices()
    text = INTRODUCTION % distribution_name()
    text += "".join(f"\n==== {source} ====\n\n{notices[source]}" for source in sorted(notices))

    folder = prefix / "share/doc/fencepost"
    (folder / "THIRD-PARTY-NOTICES").write_text(text, "utf-8")
    (folder / "licenses").mkdir()
    shutil.copyfile(ROOT / "LICENSE", folder / "licenses/Apache-2.0")
    for file in COMMON_LICENSES.glob("*"):
        if str(file) in text or f"License: {file.name}.0" in text:
            shutil.copy(file, folder / "licenses")
