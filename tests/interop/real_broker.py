"""Starts real Kafka brokers, and other programs with the jars of a release."""
import contextlib
import pathlib
import subprocess
import sys
import tempfile

from cluster_process import ask_api_versions, connect
from operator_shell import wait_for

ROOT = pathlib.Path(__file__).resolve().parents[2]
LAUNCHERS = ROOT / "tests/real-kafka"


def responds(address):
    with contextlib.suppress(OSError), connect(address) as connection:
        return bool(ask_api_versions(connection))
    return False


class Processes(contextlib.ExitStack):
    """Kills its processes and removes their folder on exit."""

    def __init__(self, version):
        super().__init__()
        fetched = subprocess.run([LAUNCHERS / "get", version], stdout=subprocess.PIPE, text=True,
                                 check=False)
        if fetched.returncode != 0:
            sys.exit(77)
        self.version = version
        self.java = ["java", "-Xmx1g", "-cp", fetched.stdout.strip() + "/*"]
        self.folder = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory()))

    def start(self, *command, **options):
        options.setdefault("stdout", subprocess.DEVNULL)
        process = self.enter_context(subprocess.Popen([str(it) for it in command], **options))
        self.callback(process.kill)
        return process

    def start_broker(self, port, *settings):
        """Returns the broker's address once it responds. It also uses the next port."""
        address = "127.0.0.1", port
        wait_for(lambda: not responds(address), seconds=10)
        launcher = "start-zookeeper" if self.version.startswith("2.") else "start"
        self.start(LAUNCHERS / launcher, self.version, port, self.folder / str(port), *settings)
        wait_for(lambda: responds(address), seconds=180)
        return address
