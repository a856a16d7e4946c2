"""Runs commands for the package tests."""

import os
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def run(*command, code=0, env=None, timeout=600, **options):
    """Checks the exit code, and returns stdout and stderr as one text. `env` adds variables."""
    result = subprocess.run(
        command,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        env=os.environ | (env or {}),
        timeout=timeout,
        check=False,
        **options,
    )
    assert result.returncode == code, f"{command}: {result.returncode}\n{result.stdout[-4000:]}"
    return result.stdout
