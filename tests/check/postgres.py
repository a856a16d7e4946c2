"""A throw-away PostgreSQL server from Debian's package, reachable only through a Unix socket."""

import contextlib
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path


@contextlib.contextmanager
def server():
    """Yields the environment for its clients. Exits with 77 if PostgreSQL is not installed."""
    installed = sorted(Path("/usr/lib/postgresql").glob("*/bin/pg_ctl"))
    if not installed:
        print("skipped: install the package postgresql", file=sys.stderr)
        sys.exit(77)
    programs = installed[-1].parent
    user = "nobody" if os.getuid() == 0 else None  # PostgreSQL refuses to run as root
    with tempfile.TemporaryDirectory(prefix="fencepost-postgres-") as folder:
        if user:
            shutil.chown(folder, user)

        def run(program, *arguments):
            command = [programs / program, "-D", "data", *arguments]
            subprocess.run(command, cwd=folder, user=user, stdout=subprocess.DEVNULL, check=True)

        run("initdb", "--username=check", "--auth=trust", "--no-sync", "--encoding=UTF8", "--locale=C")
        settings = f"-c listen_addresses= -k {folder} -c fsync=off -c max_connections=300"
        run("pg_ctl", "start", "--log=server.log", "-o", settings)
        try:
            yield {"PGHOST": folder, "PGUSER": "check", "PATH": f"{programs}:{os.environ['PATH']}"}
        finally:
            run("pg_ctl", "stop", "--mode=immediate")
