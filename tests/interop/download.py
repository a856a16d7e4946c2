#!/usr/bin/env python3
"""Runs a command that downloads something for a test. If it fails, prints why and exits with 77.

usage: download.py WHAT COMMAND...

The command is stopped once it has waited FENCEPOST_DOWNLOAD_TIMEOUT seconds (default 20) without
progress. With FENCEPOST_FAILED_DOWNLOADS, a folder, a WHAT that has failed is not tried again.
"""

import contextlib
import os
import signal
import subprocess
import sys
import tempfile
import urllib.parse
from pathlib import Path

POLL_SECONDS = 0.2
# More than a client moves when it only connects again and logs that.
PROGRESS_BYTES_MIN = 4096


def status_fields(task: Path) -> list[str]:
    """The fields of a process or thread in /proc, from its state and its parent on."""
    return (task / "stat").read_text(errors="replace").rpartition(")")[2].split()


def process_tree(root: int) -> list[Path]:
    children: dict[str, list[Path]] = {}
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            children.setdefault(status_fields(process)[1], []).append(process)
    tree, unvisited = [], [Path(f"/proc/{root}")]
    while unvisited:
        tree.append(unvisited.pop())
        unvisited += children.pop(tree[-1].name, [])
    return tree


def activity(root: int) -> tuple[int, bool]:
    """The bytes that a process tree has read and written, and whether it waits for the network.

    It does not if a thread runs, or waits for a processor or a disk, or if /proc does not tell.
    """
    moved_bytes, states = 0, set()
    for process in process_tree(root):
        with contextlib.suppress(OSError):
            counters = dict(it.split(": ") for it in (process / "io").read_text().splitlines())
            moved_bytes += int(counters["rchar"]) + int(counters["wchar"])
            states |= {status_fields(it)[0] for it in (process / "task").iterdir()}
    return moved_bytes, bool(states) and not states & {"R", "D"}


def wait_while_progressing(process: subprocess.Popen[bytes], timeout: float) -> int | None:
    """Returns the exit code, or None if the process has stalled."""
    bytes_at_progress, waited = 0, 0.0
    while waited < timeout:
        with contextlib.suppress(subprocess.TimeoutExpired):
            return process.wait(POLL_SECONDS)
        moved_bytes, is_waiting = activity(process.pid)
        if abs(moved_bytes - bytes_at_progress) >= PROGRESS_BYTES_MIN:
            bytes_at_progress, waited = moved_bytes, 0.0
        elif is_waiting:
            waited += POLL_SECONDS
    return None


def failure_of(command: tuple[str | Path, ...], cwd: str | Path | None) -> str | None:
    timeout = float(os.environ.get("FENCEPOST_DOWNLOAD_TIMEOUT") or 20)
    environment = os.environ | {
        # By default, npm pauses for 70 s before it reports a refused connection.
        "npm_config_fetch_retry_mintimeout": "1000",
        "npm_config_fetch_retry_maxtimeout": "3000",
        # After its own timeout, pip reads the CA certificates again, which looks like progress.
        "PIP_DEFAULT_TIMEOUT": str(10 * timeout),
    }
    name = Path(command[0]).name
    with tempfile.TemporaryFile("w+", errors="replace") as log:
        try:
            process = subprocess.Popen(
                command, cwd=cwd, env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log
            )
        except OSError as error:
            return f"{name} cannot be started: {error.strerror}"
        try:
            code = wait_while_progressing(process, timeout)
        finally:
            if process.poll() is None:
                for member in process_tree(process.pid):
                    with contextlib.suppress(ProcessLookupError):
                        os.kill(int(member.name), signal.SIGKILL)
                process.wait()
        if code == 0:
            return None
        log.seek(0)
        ending = f"made no progress for {timeout:g} s" if code is None else f"exited with {code}"
        return "\n    ".join([f"{name} {ending}", *log.read().splitlines()[-25:]])


def download(what: str, *command: str | Path, cwd: str | Path | None = None) -> None:
    """Pass no command that also builds or tests our code: its failure would become a skip."""
    folder = os.environ.get("FENCEPOST_FAILED_DOWNLOADS")
    record = Path(folder, urllib.parse.quote_plus(what)) if folder else None
    if record and record.exists():
        message = record.read_text()
    elif reason := failure_of(command, cwd):
        message = f"skipped: could not download {what}: {reason}\n"
        if record:
            record.write_text(message)
    else:
        return
    sys.stderr.write(message)
    sys.exit(77)


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    download(*sys.argv[1:])
