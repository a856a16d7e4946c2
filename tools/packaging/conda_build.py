"""Builds the portable program with conda-forge's compiler and libraries, for an old glibc."""

import shutil
import subprocess
from pathlib import Path

from conda_forge import install_from_conda_forge
from dependencies import DEPENDENCIES, LIBRARIES
from notices import conda_title
from project import PORTABLE_TARGET, build
from toolchain_folder import GLIBC_VERSION, SYSROOT, TRIPLET, ToolchainFolder

INSTALLED = [DEPENDENCIES["g++"], *LIBRARIES]
PACKAGES = sorted({SYSROOT, "patchelf", *(it.pinned for it in INSTALLED)})


class CondaBuild(ToolchainFolder):
    """A toolchain with its packages' licences, and a Meson build."""

    def __init__(self, folder: Path) -> None:
        super().__init__(folder)
        self.licenses = folder / "licenses"

    def program(self) -> Path:
        """Installs and builds what is out of date, and returns the program's path."""
        stamp = self.folder / "installed"
        wanted = repr((PACKAGES, INSTALLED))
        if not stamp.exists() or stamp.read_text() != wanted:
            self.create_environment()
            self.keep_licenses()
            self.expose(INSTALLED)
            self.write_native_file()
            stamp.write_text(wanted)
        options = ["-Dtests=false", f"--native-file={self.folder}/native.ini"]
        return build(self.folder / "meson", PORTABLE_TARGET, *options)

    def create_environment(self) -> None:
        for made in (self.environment, self.licenses, self.folder / "meson"):
            shutil.rmtree(made, ignore_errors=True)
        # OpenSSL reads its configuration from PREFIX/ssl. On the user's machine, that must be a
        # folder that only root can create, not the build folder.
        install_from_conda_forge(
            PACKAGES, self.environment, final_prefix="/usr/lib", glibc=GLIBC_VERSION
        )

    def keep_licenses(self) -> None:
        """The user may clear conda's package cache."""
        self.licenses.mkdir(exist_ok=True)
        for record in self.records():
            (self.licenses / record["name"]).write_bytes(self.license_text(record))

    def write_native_file(self) -> None:
        tools = self.folder / "bin"
        launcher = ["ccache"] if shutil.which("ccache") else []
        (self.folder / "native.ini").write_text(
            f"[binaries]\ncpp = {[*launcher, f'{tools}/g++']}\nar = '{tools}/ar'\n"
            f"[properties]\npkg_config_libdir = '{self.folder}/pkgconfig'\n"
            "[built-in options]\npkg_config_path = []\ncpp_args = []\ncpp_link_args = []\n"
        )

    def finish_binaries(self, prefix: Path) -> None:
        """Removes the build folder from the staged program's search path, and strips libraries."""
        tools = self.environment / "bin"
        rpath = ["--force-rpath", "--set-rpath", "$ORIGIN/../libexec/fencepost"]
        subprocess.check_call([tools / "patchelf", *rpath, prefix / "bin/fencepost"])
        libraries = prefix.glob("libexec/fencepost/*")
        subprocess.check_call([tools / f"{TRIPLET}-strip", "--strip-unneeded", *libraries])

    def notices(self, bundled: list[Path]) -> dict[str, str]:
        """The licence of each package that is compiled in or bundled, by name and version."""
        root = self.environment.resolve()
        files = {str(library.resolve().relative_to(root)) for library in bundled}
        compiled_in = {it.conda_name for it in LIBRARIES}
        notices = {}
        for record in self.records():
            if record["name"] in compiled_in or files.intersection(record["files"]):
                text = (self.licenses / record["name"]).read_text("utf-8")
                if not text:
                    raise FileNotFoundError(f"conda package {record['name']} has no licence text")
                notices[conda_title(record)] = f"License: {record['license']}\n\n{text}"
        return notices
