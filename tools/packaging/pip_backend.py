"""The PEP 517 hooks behind `pip install PATH`. This wheel uses the machine's own libraries."""

import platform
import tempfile
from pathlib import Path

from notices import source_build_notices, write_notices
from project import ROOT, build, output_of, require_build_packages
from staging import stage_program
from wheel_file import ENTRY_POINTS, METADATA, NAME, write_wheel


def prepare_metadata_for_build_wheel(
    metadata_directory: str, config_settings: object = None
) -> str:
    folder = Path(metadata_directory, f"{NAME}.dist-info")
    folder.mkdir()
    (folder / "METADATA").write_text(METADATA)
    (folder / "entry_points.txt").write_text(ENTRY_POINTS)
    return folder.name


def build_wheel(
    wheel_directory: str, config_settings: object = None, metadata_directory: object = None
) -> str:
    require_build_packages()
    with tempfile.TemporaryDirectory() as work:
        prefix = Path(work, "prefix")
        stage_program(build(Path(work, "build"), "fencepost", "-Dtests=false"), prefix)
        write_notices(prefix, source_build_notices())
        return write_wheel(prefix, f"linux_{platform.machine()}", Path(wheel_directory)).name


def build_sdist(sdist_directory: str, config_settings: object = None) -> str:
    """Packs the last commit."""
    archive = Path(sdist_directory, f"{NAME}.tar.gz").resolve()
    with tempfile.TemporaryDirectory() as work:
        info = Path(work, "PKG-INFO")
        info.write_text(METADATA)
        options = [f"--prefix={NAME}/", f"--add-file={info}", f"--output={archive}"]
        output_of("git", "archive", *options, "HEAD", cwd=ROOT)
    return archive.name
