#!/usr/bin/env python3
"""Checks LICENSE, and the notices in the wheel that pip builds from source.

usage: licences.py FENCEPOST      the wheel gets this program instead of a newly compiled one
"""

import hashlib
import re
import sys
import tempfile
import zipfile
from pathlib import Path
from unittest import mock

from shell import ROOT

sys.path[:0] = [str(ROOT / "tests/interop"), str(ROOT / "tools/packaging")]
import cases
import notices
import pip_backend
from wheel_file import NAME

APACHE_2_0_SHA256 = "cfc7749b96f63bd31c3c42b5c471bf756814053e847c10f3eb003417bc523d30"


def the_licence_is_the_standard_text(_program: Path, _work: Path) -> None:
    assert hashlib.sha256((ROOT / "LICENSE").read_bytes()).hexdigest() == APACHE_2_0_SHA256


def a_wheel_from_source_has_the_licence_and_the_notices(program: Path, work: Path) -> None:
    if not notices.COMMON_LICENSES.exists():
        print("skipped: this case needs Debian or Ubuntu")
        sys.exit(77)
    with mock.patch.object(pip_backend, "build", return_value=program):
        wheel = zipfile.Path(work / pip_backend.build_wheel(str(work)))
    for folder in [f"{NAME}.dist-info/licenses", f"{NAME}.data/data/share/doc/fencepost"]:
        assert (wheel / folder / "LICENSE").read_bytes() == (ROOT / "LICENSE").read_bytes()
        text = (wheel / folder / "THIRD-PARTY-NOTICES").read_bytes().decode()
        sections = text.split("\n==== ")[1:]
        for name in ["asio", "cli11", "fmt", "nlohmann", "robin.map", "tomlplusplus", "codemirror", "marked"]:
            # Debian's, conda-forge's or npm's name, in the section's first line.
            assert any(re.match(f".*{name}", it) and "Copyright" in it for it in sections), name
        for name in re.findall(r"/usr/share/common-licenses/([\w.-]*\w)", text):
            assert (wheel / folder / "licenses" / name).exists(), name


def without_dpkg_a_notice_is_found_or_reported_missing(_program: Path, work: Path) -> None:
    folder = work / "share/doc/fencepost"
    folder.mkdir(parents=True)
    (work / "json-devel").mkdir()
    (work / "json-devel/LICENSE.MIT").write_text("Its terms")
    absent = {"COMMON_LICENSES": work / "absent", "find_javascript": lambda: None}
    with (
        mock.patch.dict("os.environ", PATH=str(work)),
        mock.patch.multiple(notices, PACKAGE_LICENSES=work, **absent),
    ):
        notices.write_notices(work, notices.source_build_notices())
    text = (folder / "THIRD-PARTY-NOTICES").read_text()
    assert "==== nlohmann-json ====\n\nIts terms" in text, text
    assert "no licence text of asio" in text and "codemirror" not in text, text


CASES = [
    the_licence_is_the_standard_text,
    a_wheel_from_source_has_the_licence_and_the_notices,
    without_dpkg_a_notice_is_found_or_reported_missing,
]

if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    with tempfile.TemporaryDirectory() as place:
        cases.run([(it.__name__, it) for it in CASES], Path(sys.argv[1]).resolve(), Path(place))
