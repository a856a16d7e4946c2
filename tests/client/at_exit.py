#!/usr/bin/env python3
"""A global producer delivers its records after main() has returned, with TLS, compression and the debug log.

usage: at_exit.py FENCEPOST AT_EXIT
"""

import subprocess
import sys
import tempfile
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).parents[1] / "interop"))
from cluster_process import ClusterProcess

with tempfile.TemporaryDirectory() as folder:
    certificate, key = folder + "/broker.pem", folder + "/broker.key"
    names = ["-subj", "/CN=localhost", "-addext", "subjectAltName=IP:127.0.0.1"]
    subprocess.run(["openssl", "req", "-x509", "-nodes", *names, "-out", certificate, "-keyout", key], check=True, capture_output=True)
    tls = ["--listener", "SSL://127.0.0.1:0", "--certificate", certificate, "--key", key]
    with ClusterProcess(sys.argv[1], "--brokers", "3", "--topic", "out:3", *tls) as cluster:
        settings = ["security.protocol=SSL", "ssl.ca.location=" + certificate, "linger.ms=20000", "compression.type=zstd", "debug=all"]
        ended = subprocess.run([sys.argv[2], "bootstrap.servers=" + cluster.bootstrap, *settings], capture_output=True, text=True, check=False)
assert (ended.returncode, ended.stdout) == (0, "ok\n" * 3), ended
