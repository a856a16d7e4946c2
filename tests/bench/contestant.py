"""A client that measures one broker, a line of `fencepost bench contestant` at a time."""
import atexit
import json
import os
import shlex
import subprocess

from topics import create_topic

INPUT = "bench-in"


def figure(measured):
    """The one that the cell is about, and its unit."""
    for name, unit in [("txn_per_s", "txn/s"), ("p50_us", "us p50"), ("ms", "ms")]:
        if name in measured:
            return measured[name], unit
    raise RuntimeError(f"no figure in {measured}")


class Contestant:
    """`command` or FENCEPOST_BENCH_CLIENT names another one, which takes {bootstrap} and {name}."""

    def __init__(self, fencepost, broker, name="bench", command=None):
        self.broker = broker
        output = f"bench-out-{name}"
        command = command or os.environ.get("FENCEPOST_BENCH_CLIENT")
        words = ([fencepost, "bench", "contestant", "--bootstrap", broker.address, "--input", INPUT,
                  "--output", output, "--name", name] if command is None else
                 shlex.split(command.format(bootstrap=broker.address, name=name)))
        for topic in (INPUT, output):
            create_topic(broker.address, topic)
        self.process = subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                        text=True)
        atexit.register(self.process.kill)
        self.answer()

    def answer(self):
        line = self.process.stdout.readline()
        if not line:
            raise RuntimeError(f"the client of {self.broker.address} ended")
        return json.loads(line)

    def ask(self, cell):
        self.process.stdin.write(cell + "\n")
        self.process.stdin.flush()
        return self.answer()

    def end(self):
        self.process.stdin.close()
        self.process.wait(30)
