#!/usr/bin/env python3
"""Runs `start` and `start-zookeeper` with a stand-in for Java, so nothing is downloaded."""

import functools
import os
import socket
import subprocess
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "interop"))
import cases

# The broker prints its pid, and fails when its standard input ends.
JAVA = """#!/bin/sh
case "$*" in *kafka.Kafka*) echo $$ > "$TMPDIR/started"; cat; echo "no such setting"; exit 1 ;; esac
"""


class Launcher:
    def __init__(self, script, work, listener):
        self.script, self.work, self.listener = HERE / script, work, listener
        self.folder = work / "my experiments"
        listener.bind(("127.0.0.1", 0))
        self.port = str(listener.getsockname()[1])
        (work / "kafka-3.9.2").mkdir()
        (work / "kafka-3.9.2/.complete").touch()
        (work / "java").write_text(JAVA)
        (work / "java").chmod(0o755)

    def start(self, *arguments):
        variables = os.environ | {"TMPDIR": str(self.work), "PATH": f"{self.work}:{os.environ['PATH']}"}
        command = [self.script, *(arguments or ["3.9.2", self.port, self.folder])]
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
        return subprocess.Popen(command, env=variables, cwd=self.work, text=True, **pipes)

    def run(self, code, *arguments):
        with self.start(*arguments) as process:
            output = process.communicate()[0]
        assert process.returncode == code, output
        return output

    def add_file(self, name):
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.touch()
        return path


def a_foreign_folder_is_left_alone(launcher):
    for name in (".hidden", "server.properties", "data/notes"):
        file = launcher.add_file(name)
        before = sorted(launcher.folder.rglob("*"))
        assert "did not write" in launcher.run(2)
        assert "did not write" in launcher.run(2, "3.9.2", launcher.port, file)
        assert sorted(launcher.folder.rglob("*")) == before
        file.unlink()


def a_second_start_replaces_only_the_brokers_data(launcher):
    launcher.run(1)
    segment, notes = launcher.add_file("data/segment"), launcher.add_file("notes")
    launcher.run(1)
    assert notes.exists() and not segment.exists()


def a_failed_start_shows_its_reason(launcher):
    output = launcher.run(1)
    assert "no such setting" in output and "broker.log" in output and "is ready" not in output


def a_running_broker_keeps_its_data(launcher):
    os.mkfifo(launcher.work / "started")
    with launcher.start() as process:
        assert int((launcher.work / "started").read_text()) == process.pid
        launcher.listener.listen()
        assert f"is ready at 127.0.0.1:{launcher.port}" in process.stdout.readline()
        segment = launcher.add_file("data/segment")
        assert "is in use" in launcher.run(1)
        assert segment.exists()


def wrong_arguments_get_the_usage(launcher):
    assert "usage:" in launcher.run(0, "--help")
    assert "usage:" in launcher.run(2, "3.9.2", launcher.port)
    assert "usage:" in launcher.run(2, "3.9.2", launcher.port, "")
    assert "PORT" in launcher.run(2, "3.9.2", launcher.folder, launcher.port)


def with_each_script(case):
    for script in ("start", "start-zookeeper"):
        with tempfile.TemporaryDirectory() as work, socket.socket() as listener:
            case(Launcher(script, Path(work), listener))


CASES = [
    a_foreign_folder_is_left_alone,
    a_second_start_replaces_only_the_brokers_data,
    a_failed_start_shows_its_reason,
    a_running_broker_keeps_its_data,
    wrong_arguments_get_the_usage,
]

if __name__ == "__main__":
    cases.run([(it.__name__, functools.partial(with_each_script, it)) for it in CASES])
