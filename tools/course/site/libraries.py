"""The engine's third-party libraries: the machine's headers, and its distribution's sources."""

import platform
import shutil
import subprocess
import sysconfig
import tempfile
from dataclasses import dataclass
from pathlib import Path


@dataclass
class Library:
    source_package: str
    patterns: str
    flags: str = ""
    is_unity: bool = False


LIBRARIES = [
    Library("yaml-cpp", "src/*.cpp", "-include cstdint", is_unity=True),
    Library("re2", "re2/*.cc util/rune.cc util/strutil.cc"),
    Library("libisal", "crc/crc_base.c", "-Dcrc32_iscsi_base=crc32_iscsi"),
    Library("lz4", "lib/*.c", "-DXXH_NAMESPACE=LZ4_"),
    Library("libzstd", "lib/common/*.c lib/*compress/*.c", "-DZSTD_NO_INLINE"),
    Library("snappy", "snappy.cc snappy-s*.cc", "-include functional", is_unity=True),
    Library("zlib", "adler32.c crc32.c deflate.c inf*.c trees.c zutil.c"),
]
HEADER_ONLY_PACKAGES = ["libasio-dev", "libfmt-dev", "libxxhash-dev", "nlohmann-json3-dev"]
HEADER_ONLY_PACKAGES += ["robin-map-dev"]
HEADERS = (
    "asio* fmt isa-l lz4*.h nlohmann openssl re2 snappy*.h tsl xxh*.h yaml-cpp zconf.h zlib.h "
    "zstd*.h"
)


def link_headers(folder: Path) -> list[Path]:
    """Returns include folders with only these libraries, without the machine's C library."""
    system = Path("/usr/include")
    origins = {
        folder / "shared": system,
        folder / "machine": system / sysconfig.get_config_var("MULTIARCH"),
    }
    for links, origin in origins.items():
        links.mkdir(parents=True, exist_ok=True)
        for pattern in HEADERS.split():
            for path in origin.glob(pattern):
                if not (links / path.name).is_symlink():
                    (links / path.name).symlink_to(path)
    return list(origins)


def private_apt(work: Path) -> list[str]:
    """An apt-get that reads source packages from the machine's mirror. It needs no root."""
    release = platform.freedesktop_os_release()["VERSION_CODENAME"]
    query = ["apt-get", "indextargets", "--no-release-info", f"Release: {release}", "--format"]
    lines = subprocess.check_output([*query, "deb-src $(REPO_URI) $(RELEASE) $(COMPONENT)"])
    (work / "sources.list").write_bytes(b"\n".join(sorted(set(lines.splitlines()))))
    (work / "lists/partial").mkdir(parents=True)
    settings = [f"Etc::SourceList={work}/sources.list", "Etc::SourceParts=-"]
    settings += [f"State::Lists={work}/lists", f"Cache={work}"]
    apt = ["apt-get", "-qq", *(f"-oDir::{setting}" for setting in settings)]
    subprocess.call([*apt, "update"])  # a third party's repository may have no sources
    return apt


def generate_re2_tables(folder: Path) -> None:
    """Debian's source package leaves generated files out."""
    for script in folder.glob("re2/make_*"):
        interpreter = "perl" if script.suffix == ".pl" else "/usr/bin/python3"
        table = script.with_name(script.stem.removeprefix("make_") + ".cc")
        if not table.exists():
            table.write_bytes(subprocess.check_output([interpreter, script]))


def fetch_sources(folder: Path) -> None:
    """Unpacks each missing library into a subfolder with the name of its source package."""
    missing = [it.source_package for it in LIBRARIES if not (folder / it.source_package).exists()]
    if missing:
        print("Downloading with apt-get source:", *missing, flush=True)
        folder.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=folder) as work:
            download = [*private_apt(Path(work)), "source", "--only-source", *missing]
            subprocess.check_call(download, cwd=work, stdout=subprocess.DEVNULL)
            for name in missing:
                shutil.move(next(Path(work).glob(f"{name}-*")), folder / name)
    generate_re2_tables(folder / "re2")
