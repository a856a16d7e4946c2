"""A folder with conda-forge's compiler and libraries, and scripts in bin/ that use only those."""

from __future__ import annotations

import json
import platform
import shlex
from pathlib import Path
from typing import Any

from dependencies import CONDA_PLATFORM, Dependency

GLIBC = (2, 28)
GLIBC_VERSION = ".".join(map(str, GLIBC))
TRIPLET = f"{platform.machine()}-conda-linux-gnu"
SYSROOT = f"sysroot_{CONDA_PLATFORM}={GLIBC_VERSION}"


class ToolchainFolder:
    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.environment = folder / "environment"

    def records(self) -> list[dict[str, Any]]:
        """What conda has stored about each installed package."""
        files = self.environment.glob("conda-meta/*.json")
        return [json.loads(it.read_text("utf-8")) for it in files]

    def license_text(self, record: dict[str, Any]) -> bytes:
        """Most licences are only in conda's package cache. It is empty if that has been cleared."""
        texts = sorted(Path(record["extracted_package_dir"], "info/licenses").rglob("*"))
        texts += [self.environment / it for it in record["files"] if "share/licenses/" in it]
        return b"\n".join(it.read_bytes() for it in texts if it.is_file())

    def expose(self, installed: list[Dependency]) -> None:
        """Writes a script for each program, and a pkg-config file for each library."""
        versions = {it["name"]: it["version"] for it in self.records()}
        # GCC would split this path at a space. The scripts pass it instead.
        for specs in self.environment.glob("lib/gcc/*/*/*specs"):
            text = specs.read_text().replace(f"-rpath {self.environment}/lib", "")
            specs.unlink()  # it may be a hard link into conda's cache
            specs.write_text(text)
        for dependency in installed:
            if dependency.kind == "module":
                self.write_module(dependency, versions[dependency.conda_name])
            elif dependency.kind == "program":
                for name, command in self.commands(dependency).items():
                    self.write_script(name, command)

    def commands(self, program: Dependency) -> dict[str, list[str]]:
        root, tools = self.environment, self.environment / "bin"
        paths = ["-isystem", f"{root}/include", f"-L{root}/lib", f"-Wl,-rpath,{root}/lib"]
        # The linker looks for the libraries that a shared one needs only below its sysroot.
        paths += [f"-Wl,-rpath-link,{root}/lib"]
        # Before glibc 2.34, threads and dlopen() are in libraries of their own.
        paths += ["-pthread", "-ldl"]
        gcc = [f"{tools}/{TRIPLET}-g++", *paths]
        clang = [f"{tools}/{program.conda_name}", "--driver-mode=g++", "-Qunused-arguments", *paths]
        clang += [f"--target={TRIPLET}", f"--gcc-toolchain={root}"]
        clang += [f"--sysroot={root}/{TRIPLET}/sysroot"]
        for headers in root.glob("lib/gcc/*/*/include/c++"):
            clang += ["-isystem", str(headers), "-isystem", str(headers / TRIPLET)]
        binutils = {it: [f"{tools}/{TRIPLET}-{it}"] for it in ("ar", "nm", "readelf", "strip")}
        only_these = f"PKG_CONFIG_LIBDIR={self.folder}/pkgconfig"
        return {
            "g++": {"c++": gcc, "g++": gcc, "cc": [f"{tools}/{TRIPLET}-gcc", *paths], **binutils},
            "clang++-22": {"clang++-22": clang},
            "meson": {"meson": [f"{tools}/python3", f"{tools}/meson"]},
            "node": {"node": [f"{tools}/node"], "npm": [f"{tools}/node", f"{tools}/npm"]},
            "pkg-config": {"pkg-config": ["env", only_these, f"{tools}/pkg-config.bin"]},
        }.get(program.name, {program.name: [f"{tools}/{program.name}"]})

    def write_script(self, name: str, command: list[str]) -> None:
        script = self.folder / "bin" / name
        script.parent.mkdir(exist_ok=True)
        script.write_text(f'#!/bin/sh\nexec {shlex.join(command)} "$@"\n')
        script.chmod(0o755)

    def write_module(self, module: Dependency, version: str) -> None:
        """Some packages have no .pc file, and the others' files name the final prefix."""
        libs, cflags = (" ".join(it for it in module.flags if it[1] == letter) for letter in "lD")
        (self.folder / "pkgconfig").mkdir(exist_ok=True)
        (self.folder / f"pkgconfig/{module.name}.pc").write_text(
            f"Name: {module.name}\nDescription: {module.conda_name}\nVersion: {version}\n"
            f"Libs: {libs}\nCflags: {cflags}\n"
        )
