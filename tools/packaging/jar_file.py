"""Builds the JUnit extension with Maven, and packs a staged prefix's program into its jar."""

import platform
import shutil
import subprocess
import tempfile
import zipfile
from pathlib import Path

from project import ROOT, VERSION
from staging import files_below, legal_files

JAR_NAME = f"fencepost-junit-{VERSION}.jar"
GSON_NOTICE = "fencepost.junit.gson is Gson, Copyright Google Inc., under the Apache License 2.0.\n"


def write_jar(prefix: Path, output: Path) -> Path:
    with tempfile.TemporaryDirectory() as work:
        shutil.copytree(ROOT / "tools/fixtures/junit", work, dirs_exist_ok=True)
        pom = Path(work, "pom.xml")
        pom.write_text(pom.read_text().replace("0-SNAPSHOT", VERSION))
        subprocess.check_call(["mvn", "--quiet", "--batch-mode", "package"], cwd=work)
        jar = Path(shutil.copy(Path(work, "target", JAR_NAME), output))

    folder = f"fencepost/junit/Linux-{platform.machine()}"
    binaries = [file for file in files_below(prefix) if file.parts[0] != "share"]
    with zipfile.ZipFile(jar, "a", zipfile.ZIP_DEFLATED) as archive:
        archive.writestr(f"{folder}/index", "\n".join(map(str, binaries)))
        for file in binaries:
            archive.write(prefix / file, f"{folder}/{file}")
        archive.writestr("META-INF/NOTICE", GSON_NOTICE)
        for file, text in legal_files(prefix).items():
            archive.writestr(f"META-INF/{file}", text)
    return jar
