"""Builds the portable program with conda-forge's compiler and libraries, for an old glibc."""

import json
import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path

from conda_forge import install_from_conda_forge
from project import PORTABLE_TARGET, build

GLIBC = (2, 28)
GLIBC_VERSION = ".".join(map(str, GLIBC))
TRIPLET = "x86_64-conda-linux-gnu"
TOOLS = ["gxx_impl_linux-64=12.4", f"sysroot_linux-64={GLIBC_VERSION}", "patchelf"]


@dataclass
class Module:
    package: str
    version: str
    libs: str = ""
    cflags: str = ""


# The conda package of each pkg-config module, at or near the version in Debian 12.
MODULES = {
    "asio": Module("asio", "1.22.1"),
    "CLI11": Module("cli11", "2.3"),
    "cpp-httplib": Module(
        "cpp-httplib",
        "0.18.7",
        "-lssl -lcrypto -lz -pthread",
        "-DCPPHTTPLIB_OPENSSL_SUPPORT -DCPPHTTPLIB_ZLIB_SUPPORT",
    ),
    "fmt": Module("fmt", "9.1", "-lfmt"),
    "libcrypto": Module("openssl", "3.5", "-lcrypto"),
    "libisal": Module("isa-l", "2.31", "-lisal"),
    "liblz4": Module("lz4-c", "1.10", "-llz4"),
    "libssl": Module("openssl", "3.5", "-lssl"),
    "libxxhash": Module("xxhash", "0.8", "-lxxhash"),
    "libzip": Module("libzip", "1.11", "-lzip"),
    "libzstd": Module("zstd", "1.5", "-lzstd"),
    "nlohmann_json": Module("nlohmann_json", "3.11"),
    "re2": Module("re2", "2023.03.02", "-lre2 -pthread"),
    "snappy": Module("snappy", "1.2", "-lsnappy"),
    "tsl-robin-map": Module("tsl_robin_map", "1.3"),
    "yaml-cpp": Module("yaml-cpp", "0.8", "-lyaml-cpp"),
    "zlib": Module("zlib", "1.3", "-lz"),
}
LIBRARIES = sorted({f"{module.package}={module.version}" for module in MODULES.values()})


class CondaBuild:
    """A folder with the conda environment, its packages' licences, and a Meson build."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.environment = folder / "environment"
        self.licenses = folder / "licenses"

    def program(self) -> Path:
        """Installs and builds what is out of date, and returns the program's path."""
        stamp = self.folder / "installed"
        wanted = repr((TOOLS, MODULES))
        if not stamp.exists() or stamp.read_text() != wanted:
            self.create_environment()
            self.keep_licenses()
            self.write_modules()
            self.write_native_file()
            stamp.write_text(wanted)
        options = ["-Dtests=false", f"--native-file={self.folder}/native.ini"]
        return build(self.folder / "meson", PORTABLE_TARGET, *options)

    def create_environment(self) -> None:
        print(f"Installing conda-forge's compiler and libraries in {self.folder}", flush=True)
        for made in (self.environment, self.licenses, self.folder / "meson"):
            shutil.rmtree(made, ignore_errors=True)
        # OpenSSL reads its configuration from PREFIX/ssl. On the user's machine, that must be a
        # folder that only root can create, not the build folder.
        install_from_conda_forge(
            TOOLS + LIBRARIES, self.environment, final_prefix="/usr/lib", glibc=GLIBC_VERSION
        )

    def keep_licenses(self) -> None:
        """Most licences are only in conda's package cache, which the user may clear."""
        for file in self.environment.glob("conda-meta/*.json"):
            record = json.loads(file.read_text("utf-8"))
            texts = sorted(Path(record["extracted_package_dir"], "info/licenses").rglob("*"))
            texts += [self.environment / it for it in record["files"] if "share/licenses/" in it]
            self.licenses.mkdir(exist_ok=True)
            text = b"\n".join(it.read_bytes() for it in texts if it.is_file())
            (self.licenses / record["name"]).write_bytes(text)

    def write_modules(self) -> None:
        """Some packages have no .pc file, and the others' files name the final prefix."""
        (self.folder / "pkgconfig").mkdir(exist_ok=True)
        for name, module in MODULES.items():
            (self.folder / f"pkgconfig/{name}.pc").write_text(
                f"Name: {name}\nDescription: {module.package}\nVersion: {module.version}\n"
                f"Libs: {module.libs}\nCflags: {module.cflags}\n"
            )

    def write_native_file(self) -> None:
        tool = f"{self.environment}/bin/{TRIPLET}"
        launcher = ["ccache"] if shutil.which("ccache") else []
        libraries = self.environment / "lib"
        (self.folder / "native.ini").write_text(
            f"[binaries]\ncpp = {[*launcher, f'{tool}-g++']}\nar = '{tool}-ar'\n"
            f"[properties]\npkg_config_libdir = '{self.folder}/pkgconfig'\n"
            "[built-in options]\npkg_config_path = []\n"
            f"cpp_args = {['-isystem', f'{self.environment}/include']}\n"
            f"cpp_link_args = {[f'-L{libraries}', f'-Wl,-rpath,{libraries}']}\n"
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
        compiled_in = {module.package for module in MODULES.values()}
        notices = {}
        for file in self.environment.glob("conda-meta/*.json"):
            record = json.loads(file.read_text("utf-8"))
            if record["name"] in compiled_in or files.intersection(record["files"]):
                text = (self.licenses / record["name"]).read_text("utf-8")
                if not text:
                    raise FileNotFoundError(f"conda package {record['name']} has no licence text")
                title = f"{record['name']} {record['version']} (conda-forge, {record['build']})"
                notices[title] = f"License: {record['license']}\n\n{text}"
        return notices
