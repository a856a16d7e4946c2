"""Installs packages from npm, without running their scripts."""

from __future__ import annotations

import os
import ssl
import subprocess
from pathlib import Path


def install_from_npm(packages: list[str], prefix: Path) -> None:
    """On a machine without npm, the caller has installed Node.js in the prefix."""
    environment = {**os.environ, "PATH": f"{prefix / 'bin'}:{os.environ['PATH']}"}
    # Node.js does not read the system's certificates, which a company's registry may need.
    if authorities := ssl.get_default_verify_paths().cafile:
        environment.setdefault("NODE_EXTRA_CA_CERTS", authorities)
    options = ["--loglevel=error", "--no-audit", "--no-fund", "--no-update-notifier"]
    options += ["--ignore-scripts", f"--prefix={prefix}"]
    subprocess.check_call(
        ["npm", "install", *options, *packages], env=environment, stdout=subprocess.DEVNULL
    )
