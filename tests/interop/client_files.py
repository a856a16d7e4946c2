#!/usr/bin/env python3
"""Connects with the property files that operators have for Kafka's tools and for kcat.

usage: client_files.py FENCEPOST [KAFKA_VERSION]
The broker is `fencepost serve`, or real Kafka if a version is given.
"""

import atexit
import os
import shutil
import socket
import subprocess
import sys
import tempfile
from pathlib import Path

import cases
from cluster_process import ClusterProcess
from credentials import file_cases, oauth_cases, real_broker, token_servers
from credentials.case import Case

HERE = Path(__file__).resolve().parent
USERS = "op:op-s3cret\n  \n  # a comment\nde:grün-s3cret\nwindows:a\\b-s3cret\n"


def serve(fencepost, protocol, *options):
    cluster = ClusterProcess(fencepost, "--listener", f"{protocol}://127.0.0.1:0", *options)
    return cluster.bootstrap


def start_simulated(fencepost):
    Path("users").write_text(USERS, "utf-8")
    tls = ["--certificate", "broker-store.pem"]
    bearer = token_servers.start_bearer_listener()
    # The server prints its advertised address, so its own port has to be chosen here.
    with socket.create_server(("127.0.0.1", 0)) as reserved:
        bearer.broker = reserved.getsockname()
    ClusterProcess(fencepost, "--advertised-host", bearer.address, port=bearer.broker[1])
    return {
        "PASSWORDS": serve(fencepost, "SASL_SSL", *tls, "--users", "users"),
        "KEYS": serve(fencepost, "SSL", *tls, "--client-auth=required", "--client-ca=root.pem"),
        "SIGNED": bearer.address,
        "UNSECURED": bearer.address,
    }


def saved_users_files(fencepost):
    for encoding, newline in [("utf-8-sig", "\r\n"), ("utf-8", "\r")]:
        Path("users").write_text(USERS, encoding, newline=newline)
        address = serve(fencepost, "SASL_PLAINTEXT", "--users", "users")
        base = [f"bootstrap.servers={address}", "security.protocol=SASL_PLAINTEXT"]
        for login in [file_cases.login(), file_cases.login("grün-s3cret", "de")]:
            Case(encoding, [*base, login])(fencepost)
    listener = "SASL_PLAINTEXT://127.0.0.1:0"
    for encoding in ["latin-1", "utf-16"]:
        Path("users").write_text(USERS, encoding)
        command = [fencepost, "serve", "--listener", listener, "--users", "users"]
        result = subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)
        assert result.returncode == 2 and "as UTF-8" in result.stderr, result
    Path("users").write_text("# Zürich\nop:padded \n", "latin-1")
    _, errors = ClusterProcess(fencepost, "--listener", listener, "--users", "users").end()
    assert "line 2: the trailing blanks" in errors, errors


def openssl_without_algorithms(fencepost):
    """Activating any provider switches the default one off."""
    Path("base.cnf").write_text("openssl_conf=a\n[a]\nproviders=b\n[b]\nbase=c\n[c]\nactivate=1\n")
    Path("users").write_text(USERS, "utf-8")
    variables = {"OPENSSL_CONF": "base.cnf"}
    address = serve(fencepost, "SASL_PLAINTEXT", "--users", "users")
    base = [f"bootstrap.servers={address}", "security.protocol=SASL_PLAINTEXT", file_cases.login()]
    Case("PLAIN", base, environment=variables)(fencepost)
    scram = [*base, "sasl.mechanism=SCRAM-SHA-256"]
    Case("SCRAM", scram, 1, "OPENSSL_CONF", environment=variables)(fencepost)


def run_scenario(fencepost, *options):
    steps = r'[P.init_producer_id: "t\e[31m", P.produce: {to: a-0, key: k, value: v}]'
    Path("s.yaml").write_text(f"title: t\ntopics: {{a: {{}}}}\nsteps: {steps}\n")
    command = [fencepost, "run", "s.yaml", *options]
    return subprocess.run(command, capture_output=True, text=True, timeout=120, check=False)


def run_reports(fencepost):
    result = run_scenario(fencepost)
    assert result.returncode == 0 and "\x1b" not in result.stdout, result
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        result = run_scenario(
            fencepost, "--quiet", f"--bootstrap=127.0.0.1:{closed.getsockname()[1]}"
        )
    assert result.returncode == 3 and "cannot connect" in result.stderr, result


def run_takes_client_settings(fencepost, case):
    secret = "sasl.password=op-s3cret"
    result = run_scenario(fencepost, *case.write(), "-X", secret, "--html", "run.html")
    assert result.returncode == 0 and "against 127.0.0.1" in result.stdout, result
    assert "after 0.000s" not in result.stdout and "Sasl" not in result.stdout, result
    assert "s3cret" not in result.stdout + Path("run.html").read_text("utf-8")


def main(fencepost, version=None):
    if not shutil.which("keytool"):
        print("no keytool")
        sys.exit(77)
    os.chdir(tempfile.mkdtemp())
    atexit.register(shutil.rmtree, Path.cwd())
    made = subprocess.run([HERE / "credentials/make_stores"], capture_output=True, check=False)
    assert made.returncode == 0, made
    at = real_broker.start(fencepost, version) if version else start_simulated(fencepost)
    files = [
        *file_cases.password_cases(at["PASSWORDS"]),
        *file_cases.key_cases(at["KEYS"]),
        *oauth_cases.local_token_cases(at["SIGNED"]),
        *oauth_cases.endpoint_cases(at["SIGNED"]),
        *oauth_cases.unsecured_cases(at["UNSECURED"]),
    ]
    if version:
        files.append(real_broker.delegation_token_case(at["PASSWORDS"], version))
        others = [("token refresh", lambda it: oauth_cases.outlives_its_tokens(it, at["SIGNED"]))]
    else:
        others = [
            ("an unverified token endpoint gets no request", lambda it: oauth_cases.unverified_endpoints(it, at["SIGNED"])),
            ("--users files as editors save them", saved_users_files),
            ("OpenSSL without its default provider", openssl_without_algorithms),
            ("run escapes names, and gives the cause with --quiet", run_reports),
        ]
    others.append(("run takes client settings", lambda it: run_takes_client_settings(it, files[0])))
    print(f"{sum(it.code == 0 for it in files)} of {len(files)} files have to connect")
    cases.run([(it.name, it) for it in files] + others, fencepost)


if __name__ == "__main__":
    main(Path(sys.argv[1]).resolve(), *sys.argv[2:])
