"""A process of driver.cc."""

import subprocess


class MustAbort(Exception):
    """A call has returned NextStep::abort."""


class MustExit(Exception):
    """A call has returned an error at which the loop ends."""


class Refused(MustExit):
    """That error is NextStep::fix."""


class Driver:
    def __init__(self, *command: str) -> None:
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.calls: list[str] = []
        self.has_warned = False

    def __call__(self, *words: object) -> list[str]:
        print(*words, file=self.process.stdin, flush=True)
        step, warnings, *results = self.process.stdout.readline().split()
        self.calls.append(" ".join(map(str, [*words, "->", step, *results])))
        self.has_warned |= warnings != "0"
        if step != "ok":
            raise {"abort": MustAbort, "fix": Refused}.get(step, MustExit)(self.calls[-1])
        return results

    def close(self) -> None:
        self.process.kill()
        self.process.communicate()
