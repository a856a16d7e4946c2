"""Runs Kafka's command-line tools for the cases in java-tools."""

import os
import re
import subprocess
import threading
import time

from suite import OTHER_KAFKA, Suite

s = Suite(
    "java-tools",
    "Tests a broker with the command-line tools of Apache Kafka.",
    options=[
        ("--jobs", {"type": int, "default": 3, "help": "cases at a time (each starts JVMs)"}),
        OTHER_KAFKA,
    ],
)
T = "org.apache.kafka.tools."
OLD = tuple(int(x) for x in s.args.kafka.split(".")[:2]) < (4, 2)  # 4.2 renamed some options
READER, FORMATTER = (
    ("--property", "--property") if OLD else ("--reader-property", "--formatter-property")
)
CONFIGS = "kafka.admin.ConfigCommand" if OLD else "ConfigCommand"
RUN = f"{int(time.time()) % 10**7:x}"
CASES = []
counter = iter(range(10**6))


class Fail(Exception):
    pass


class Skip(Exception):
    pass


def case(quick=False, limit=90):
    def add(fn):
        CASES.append((fn.__name__.replace("_", "-"), quick, limit, fn))
        return fn

    return add


def check(ok, what, text=""):
    if not ok:
        raise Fail(what + (": " + " | ".join(text.split("\n"))[-160:] if text else ""))


def fresh(what):
    return f"{what}-{RUN}-{next(counter)}"


class Ctx:
    """One case: its log and its deadline."""

    def __init__(self, name, limit):
        self.name, self.end, self.path = name, time.monotonic() + limit, s.log(name)

    def start(self, cls, *args, stdin=None):
        cls = cls if "." in cls else T + cls
        argv = s.java(cls, *args, heap="192m")
        with open(self.path, "a") as log:
            p = subprocess.Popen(
                argv,
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=log,
                text=True,
                start_new_session=True,
                cwd=s.home,
            )
        with s.lock:
            s.children.add(p)
        return p

    def note(self, text):
        with open(self.path, "a") as f:
            f.write(text)

    def tool(self, cls, *args, stdin="", ok=True, limit=60):
        """Runs a tool to its end and gives what it printed."""
        before = os.path.getsize(self.path) if os.path.exists(self.path) else 0
        p = self.start(cls, *args)
        try:
            out, _ = p.communicate(
                stdin, timeout=max(1, min(limit, self.end - time.monotonic(), s.left()))
            )
        except subprocess.TimeoutExpired:
            s.reap(p)
            out = p.stdout.read() or ""
            self.note(f"$ {cls} {' '.join(args)}\n{out}\n")
            raise Fail(
                f"{cls.rpartition('.')[2]} did not end"
                + (": " + out.strip().split("\n")[-1] if out.strip() else "")
            )
        s.reap(p)
        self.note(f"$ {cls} {' '.join(args)}\n{out}\n[{p.returncode}]\n")
        if ok and p.returncode:
            with open(self.path) as f:
                f.seek(before)
                out = out + f.read()
            bad = [
                line
                for line in out.split("\n")
                if line.strip() and not re.match(r"\s+at |\$ |\[\d+\]|\d\d:\d\d:\d\d", line)
            ]
            raise Fail(
                f"{cls.rpartition('.')[2]} ended with {p.returncode}: {' | '.join(bad)[-170:]}"
            )
        return out

    def topic(self, partitions=1, *config):
        """A topic, made by TopicCommand (its answer has a case of its own)."""
        t = fresh("tool")
        args = [x for c in config for x in ("--config", c)]
        self.tool(
            "TopicCommand",
            "--bootstrap-server",
            s.bootstrap,
            "--create",
            "--topic",
            t,
            "--partitions",
            str(partitions),
            "--replication-factor",
            "1",
            *args,
            ok=False,
        )
        return t

    def produce(self, topic, lines, *more):
        self.tool(
            "ConsoleProducer",
            "--bootstrap-server",
            s.bootstrap,
            "--topic",
            topic,
            *more,
            stdin="".join(line + "\n" for line in lines),
        )

    def consume(self, topic, *more, isolation="read_committed", timeout="4000", ok=True):
        """The lines a console consumer prints until nothing comes for a while."""
        out = self.tool(
            T + "consumer.ConsoleConsumer",
            "--bootstrap-server",
            s.bootstrap,
            "--topic",
            topic,
            "--from-beginning",
            "--timeout-ms",
            timeout,
            "--isolation-level",
            isolation,
            *more,
            ok=False,
        )
        return [line for line in out.split("\n") if line]

    def groups(self, *args, ok=True):
        return self.tool(
            T + "consumer.group.ConsumerGroupCommand",
            "--bootstrap-server",
            s.bootstrap,
            *args,
            ok=ok,
        )

    def txns(self, *args, ok=True):
        return self.tool("TransactionsCommand", "--bootstrap-server", s.bootstrap, *args, ok=ok)

    def offsets(self, topic, when):
        out = self.tool(
            "GetOffsetShell", "--bootstrap-server", s.bootstrap, "--topic", topic, "--time", when
        )
        return {
            int(m[1]): int(m[2])
            for m in re.finditer(rf"^{topic}:(\d+):(-?\d+)$", out, re.MULTILINE)
        }

    def open_txn(self, topic, txn_id, n=3, part=0):
        """A process that holds a transaction open until told what to do."""
        p = self.start("interop.Hold", "open", s.bootstrap, txn_id, topic, str(part), str(n))
        line, seen = "", []
        timer = threading.Timer(25, lambda: s.reap(p))
        timer.start()
        while line != "open":
            raw = p.stdout.readline()
            if not raw:
                timer.cancel()
                s.reap(p)
                raise Fail(
                    "no open transaction: "
                    + " ".join(line for line in seen if not line.startswith("\tat"))[-120:]
                )
            line = raw.strip()
            seen.append(line)
        timer.cancel()
        return p

    def close_txn(self, p, how):
        out, _ = p.communicate(how + "\n", timeout=25)
        s.reap(p)
        check("done" in out, f"{how} of the held transaction", out)


def row(text, *words):
    """The line of a table that holds all the words."""
    for line in text.split("\n"):
        if all(w in re.split(r"\s+", line.strip()) for w in words):
            return re.split(r"\s+", line.strip())
    raise Fail(f"no line with {' '.join(words)} in: " + " | ".join(text.strip().split("\n"))[-140:])
