#!/usr/bin/env python3
"""Runs tests/interop/download.py against a registry on loopback that refuses, stalls or is slow."""

import contextlib
import functools
import os
import socket
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from shell import ROOT, run

sys.path.insert(0, str(ROOT / "tests/interop"))
import cases

CLIENT = """import socket, sys
with socket.create_connection(("127.0.0.1", sys.argv[1])) as server, open("file", "wb", 0) as file:
    while data := server.recv(65536):
        file.write(data)
"""


def download(*command: str, code: int, what: str = "the file", timeout: float = 0.6) -> str:
    variables = {"FENCEPOST_DOWNLOAD_TIMEOUT": str(timeout), "FENCEPOST_FAILED_DOWNLOADS": "."}
    script = ROOT / "tests/interop/download.py"
    return run(sys.executable, script, what, *command, code=code, env=variables, timeout=60)


@contextlib.contextmanager
def registry() -> Iterator[tuple[socket.socket, list[str]]]:
    """Yields a socket that does not listen yet, and a client behind a wrapper script."""
    with socket.socket() as server:
        server.bind(("127.0.0.1", 0))
        server.settimeout(60)
        client = [sys.executable, "-c", CLIENT, str(server.getsockname()[1])]
        yield server, ["sh", "-c", '"$@"; exit $?', "sh", *client]


def a_refusal_is_a_skip_with_the_clients_reason() -> None:
    with registry() as (_, client):
        output = download(*client, code=77, timeout=30)
    assert output.startswith("skipped: could not download the file: sh exited with 1\n"), output
    assert "Connection refused" in output, output


def a_silent_registry_is_a_skip_that_leaves_no_process() -> None:
    with registry() as (server, client):
        server.listen()
        assert "made no progress for 0.6 s" in download(*client, code=77)
        with server.accept()[0] as connection:
            connection.settimeout(30)
            assert connection.recv(1) == b""


def a_slow_download_may_outlast_the_timeout() -> None:
    with registry() as (server, client), ThreadPoolExecutor() as pool:
        server.listen()
        output = pool.submit(download, *client, code=0, timeout=3)
        with server.accept()[0] as connection:
            for _ in range(50):
                connection.sendall(bytes(4096))
                time.sleep(0.1)
        assert output.result() == ""
    assert Path("file").stat().st_size == 50 * 4096


def logged_retries_are_no_progress() -> None:
    retry = "import time\nwhile True: print('retrying', flush=True); time.sleep(0.5)"
    output = download(sys.executable, "-c", retry, code=77)
    assert "made no progress" in output and "retrying" in output, output


def a_client_that_computes_is_not_stopped() -> None:
    compute = "import time\nend = time.monotonic() + 1.5\nwhile time.monotonic() < end: pass"
    assert download(sys.executable, "-c", compute, code=0) == ""


def a_missing_client_is_named() -> None:
    assert "absent cannot be started: No such file" in download("./absent", code=77)


def only_what_has_failed_is_not_tried_again() -> None:
    download("sh", "-c", "echo no route; exit 1", code=77)
    assert "no route" in download("touch", "tried", code=77)
    assert not Path("tried").exists()
    download("touch", "tried", what="another/file", code=0)
    assert Path("tried").exists()


def in_empty_folder(case: Callable[[], None]) -> None:
    with tempfile.TemporaryDirectory() as work:
        os.chdir(work)
        case()


CASES = [
    a_refusal_is_a_skip_with_the_clients_reason,
    a_silent_registry_is_a_skip_that_leaves_no_process,
    a_slow_download_may_outlast_the_timeout,
    logged_retries_are_no_progress,
    a_client_that_computes_is_not_stopped,
    a_missing_client_is_named,
    only_what_has_failed_is_not_tried_again,
]

if __name__ == "__main__":
    cases.run([(it.__name__, functools.partial(in_empty_folder, it)) for it in CASES])
