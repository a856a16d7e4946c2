"""What all suites share: arguments, work directory, set-up, child processes with a deadline, the score.

A suite is an executable `tests/foreign/SUITE BOOTSTRAP [--quick] [--only REGEX]`. It prints one line per case,
`ok|FAIL|skip name seconds [# why]`, closes with `N passed, N failed, N skipped`, and exits 0 only if none failed.
"""

import argparse
import contextlib
import fcntl
import os
import re
import shutil
import signal
import socket
import subprocess
import sys
import threading
import time
from pathlib import Path

HERE = os.path.dirname(os.path.abspath(__file__))
CACHE = os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache")
KAFKA = "4.4.0"  # the Java client, the tools and Streams; the reference broker
OTHER_KAFKA = (
    "--kafka",
    {
        "metavar": "VERSION",
        "default": KAFKA,
        "help": f"clients and tools of another version, 4.1 or later (default {KAFKA})",
    },
)


class Suite:
    def __init__(self, name, about, quick_s=50, full_s=570, options=()):
        p = argparse.ArgumentParser(prog=name, description=about)
        p.add_argument(
            "bootstrap",
            nargs="?",
            help="HOST:PORT of any broker (not needed with --setup or --list)",
        )
        p.add_argument("--quick", action="store_true", help="a subset that takes under a minute")
        p.add_argument("--only", metavar="REGEX", help="only the cases whose name matches")
        p.add_argument("--list", action="store_true", help="print the case names and stop")
        p.add_argument("--setup", action="store_true", help="fetch and build, run nothing")
        p.add_argument(
            "--work",
            default=os.environ.get("INTEROP_WORK") or os.path.join(CACHE, "fencepost", "foreign"),
            help="work directory (default $INTEROP_WORK, else ~/.cache/fencepost/foreign)",
        )
        p.add_argument(
            "--budget", type=float, help="seconds for the whole suite, set-up not counted"
        )
        for flag, kw in options:
            p.add_argument(flag, **kw)
        self.args = a = p.parse_args()
        self.name, self.quick, self.work = name, a.quick, os.path.abspath(a.work)
        if not (a.bootstrap or a.setup or a.list):
            p.error("a bootstrap address is needed")
        self.bootstrap = a.bootstrap or "127.0.0.1:0"  # --setup and --list do not connect
        self.host, _, port = self.bootstrap.split(",")[0].rpartition(":")
        self.port = int(port)
        self.home = os.path.join(self.work, name)
        self.logs = os.path.join(self.work, "logs", f"{name}-{self.port}")
        os.makedirs(self.home, exist_ok=True)
        shutil.rmtree(self.logs, ignore_errors=True)
        os.makedirs(self.logs, exist_ok=True)
        self.budget = a.budget or (quick_s if a.quick else full_s)
        self.deadline = None
        self.count = {"ok": 0, "FAIL": 0, "skip": 0}
        self.lock = threading.Lock()
        self.children = set()
        signal.signal(signal.SIGTERM, self._die)
        signal.signal(signal.SIGINT, self._die)

    # -- set-up ------------------------------------------------------------------------------------------------------

    @contextlib.contextmanager
    def once(self, stamp):
        """`with suite.once("built-1") as todo: if todo: ...`: runs its body's work once per work directory."""
        path = os.path.join(self.home, "." + stamp)
        with open(os.path.join(self.home, ".lock"), "w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            todo = not os.path.exists(path)
            yield todo
            if todo:
                open(path, "w").close()

    def must(self, cmd, cwd=None, env=None, log="setup.log"):
        """A set-up command: silent when it works, loud and final when it does not."""
        path = os.path.join(self.home, log)
        with open(path, "ab") as out:
            shell = isinstance(cmd, str)
            rc = subprocess.call(
                ["bash", "-ec", cmd] if shell else cmd,
                cwd=cwd or self.home,
                stdin=subprocess.DEVNULL,
                stdout=out,
                stderr=subprocess.STDOUT,
                env={**os.environ, **(env or {})},
            )
        if rc:
            with open(path, errors="replace") as f:
                sys.stderr.write("".join(f.readlines()[-25:]))
            sys.exit(f"{self.name}: set-up failed ({rc}): {cmd}")

    def download(self, what: str, *command: str, cwd: str | None = None) -> None:
        """A set-up command that fetches something. Exits with 77 if it fails."""
        script = os.path.join(HERE, "../interop/download.py")
        if code := subprocess.call([script, what, *command], cwd=cwd or self.home):
            sys.exit(code)

    def jars(self, version=KAFKA):
        """The directory with the Kafka jars of a version: $INTEROP_KAFKA_LIBS for 4.4.0, else fetched once through Maven."""
        given = os.environ.get("INTEROP_KAFKA_LIBS")
        if given and version == KAFKA:
            return given
        libs = os.path.join(self.work, "jars", version)
        os.makedirs(libs, exist_ok=True)
        with open(os.path.join(self.work, "jars", ".lock"), "w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if not os.path.exists(os.path.join(libs, ".complete")):
                pom = os.path.join(libs, "pom.xml")
                deps = "".join(
                    f"<dependency><groupId>{g}</groupId><artifactId>{a}</artifactId><version>{v}</version></dependency>"
                    for g, a, v in [
                        ("org.apache.kafka", a, version)
                        for a in ("kafka-clients", "kafka-streams", "kafka-tools", "kafka_2.13")
                    ]
                    + [("org.slf4j", "slf4j-simple", "1.7.36")]
                )
                with open(pom, "w") as f:
                    f.write(
                        "<project><modelVersion>4.0.0</modelVersion>"
                        "<groupId>interop</groupId><artifactId>jars</artifactId><version>1</version>"
                        f"<dependencies>{deps}</dependencies></project>"
                    )
                copy = ["dependency:copy-dependencies", f"-DoutputDirectory={libs}"]
                self.download(f"Kafka {version}", "mvn", "-B", "-f", pom, *copy)
                open(os.path.join(libs, ".complete"), "w").close()
        return libs

    def javac(self, *sources):
        """Compiles HERE/java/<sources> against the jars of --kafka into a class directory, again when a source changed."""
        version = getattr(self.args, "kafka", KAFKA)
        self.classes = os.path.join(self.home, "classes-" + version)
        paths = [os.path.join(HERE, "java", s) for s in sources]
        made_of = " ".join(f"{os.path.basename(p)}:{os.path.getmtime(p)}" for p in paths)
        note = os.path.join(self.classes, "made-of")
        with open(os.path.join(self.home, ".lock"), "w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if os.path.exists(note) and Path(note).read_text() == made_of:
                return
            shutil.rmtree(self.classes, ignore_errors=True)
            os.makedirs(self.classes)
            self.must(
                [
                    "javac",
                    "-nowarn",
                    "-Xlint:none",
                    "-d",
                    self.classes,
                    "-cp",
                    self.jars(version) + "/*",
                    *paths,
                ]
            )
            with open(note, "w") as f:
                f.write(made_of)

    def java(self, *tail, heap="256m"):
        """argv of a JVM that starts fast on a small machine."""
        log = "-Dorg.slf4j.simpleLogger."
        return [
            "java",
            f"-Xmx{heap}",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-Xshare:auto",
            f"{log}defaultLogLevel={os.environ.get('INTEROP_JAVA_LOG', 'warn')}",
            f"{log}showDateTime=true",
            f"{log}dateTimeFormat=HH:mm:ss.SSS",
            f"{log}showShortLogName=true",
            "-cp",
            f"{self.classes}:{self.jars(getattr(self.args, 'kafka', KAFKA))}/*",
            *tail,
        ]

    # -- running -----------------------------------------------------------------------------------------------------

    def start(self):
        """Ends the set-up: from here on the clock runs."""
        if self.args.setup:
            print(f"{self.name}: ready in {self.home}")
            sys.exit(0)
        try:
            socket.create_connection((self.host, self.port), 5).close()
        except OSError as e:
            sys.exit(f"{self.name}: nobody answers at {self.bootstrap}: {e}")
        self.began = time.monotonic()
        self.deadline = self.began + self.budget

    def left(self):
        return self.deadline - time.monotonic()

    def wanted(self, name):
        return not self.args.only or re.search(self.args.only, name)

    def log(self, name):
        return os.path.join(self.logs, re.sub(r"[^A-Za-z0-9._-]+", "_", name)[:120] + ".log")

    def spawn(self, cmd, log, env=None, cwd=None, stdin=None, append=False, stdout=None):
        with open(log, "ab" if append else "wb") as out:
            p = subprocess.Popen(
                cmd,
                cwd=cwd or self.home,
                stdin=stdin or subprocess.DEVNULL,
                stdout=stdout or out,
                stderr=subprocess.STDOUT if stdout is None else out,
                env={**os.environ, **(env or {})},
                start_new_session=True,
            )
        with self.lock:
            self.children.add(p)
        return p

    def reap(self, p):
        """Ends a child of ours and whatever it started."""
        with contextlib.suppress(ProcessLookupError, PermissionError):
            os.killpg(p.pid, signal.SIGKILL)
        p.wait()
        with self.lock:
            self.children.discard(p)

    def run(self, cmd, log, limit, env=None, cwd=None, append=False):
        """Runs to the end or to the limit (or the suite's deadline); gives (exit status or None when out of time, seconds)."""
        t = time.monotonic()
        p = self.spawn(cmd, log, env, cwd, append=append)
        try:
            rc = p.wait(max(0.1, min(limit, self.left())))
        except subprocess.TimeoutExpired:
            rc = None
        self.reap(p)
        return rc, time.monotonic() - t

    def _die(self, signo, frame):
        for p in list(self.children):
            with contextlib.suppress(ProcessLookupError, PermissionError):
                os.killpg(p.pid, signal.SIGKILL)
        os._exit(128 + signo)

    # -- the score ---------------------------------------------------------------------------------------------------

    def case(self, verdict, name, seconds=0.0, why=""):
        why = " ".join(str(why).split())[:200]
        with self.lock:
            self.count[verdict] += 1
            print(
                f"{verdict:4} {name.replace(' ', '_')} {seconds:.1f}"
                + (f"  # {why}" if why else ""),
                flush=True,
            )

    def finish(self):
        c = self.count
        print(f"{c['ok']} passed, {c['FAIL']} failed, {c['skip']} skipped", flush=True)
        print(
            f"{self.name} took {time.monotonic() - self.began:.0f} s; logs in {self.logs}",
            file=sys.stderr,
        )
        sys.exit(1 if c["FAIL"] or not c["ok"] else 0)

    def relay(self, cmd, limit, env=None, cwd=None, expected=(), label=""):
        """Runs a program that prints the case lines itself; what it never got to becomes FAIL."""
        seen = set()
        t = time.monotonic()
        p = self.spawn(cmd, self.log(label + "stderr"), env, cwd, stdout=subprocess.PIPE)
        killer = threading.Timer(
            max(0.1, min(limit, self.left())), lambda: os.killpg(p.pid, signal.SIGKILL)
        )
        killer.daemon = True
        killer.start()
        with open(self.log(label + "stdout"), "wb") as keep:
            for raw in p.stdout:
                keep.write(raw)
                m = re.match(
                    r"(ok|FAIL|skip) +(\S+) +([0-9.]+)(?: +# ?(.*))?$",
                    raw.decode(errors="replace").rstrip(),
                )
                if m:
                    seen.add(m[2])
                    self.case(m[1], m[2], float(m[3]), m[4] or "")
        killer.cancel()
        self.reap(p)
        for name in expected:
            if name not in seen:
                self.case(
                    "FAIL",
                    name,
                    0,
                    "not reached: the client hung or died"
                    if time.monotonic() - t < limit
                    else "not reached in time",
                )
        return p.returncode, seen
