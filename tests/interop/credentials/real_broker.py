"""A real Kafka broker with one listener for each kind of credentials."""

import atexit
import os
import subprocess
import time
from pathlib import Path

from .case import Case, jaas
from .file_cases import TRUST, login
from .token_servers import key_set

LAUNCHERS = Path(__file__).resolve().parents[2] / "real-kafka"
SECURITY = "org.apache.kafka.common.security"
PROTOCOLS = {
    "PLAINTEXT": "PLAINTEXT",
    "CONTROLLER": "PLAINTEXT",
    "PASSWORDS": "SASL_SSL",
    "KEYS": "SSL",
    "SIGNED": "SASL_PLAINTEXT",
    "UNSECURED": "SASL_PLAINTEXT",
}
SETTINGS = f"""\
ssl.keystore.type=PEM
ssl.keystore.location=broker-store.pem
ssl.truststore.location=trust.jks
connections.max.reauth.ms=60000
delegation.token.secret.key=tests
sasl.enabled.mechanisms=OAUTHBEARER
sasl.oauthbearer.expected.audience=kafka
sasl.oauthbearer.expected.issuer=tests
listener.name.keys.ssl.client.auth=required
listener.name.passwords.sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256
listener.name.passwords.scram-sha-256.{jaas("scram.ScramLoginModule")}
listener.name.passwords.plain.sasl.jaas.config={SECURITY}.plain.PlainLoginModule required \
user_op="op-s3cret" user_de="gr\\u00fcn-s3cret" user_windows="a\\\\\\\\b-s3cret";
listener.name.unsecured.oauthbearer.{jaas("oauthbearer.OAuthBearerLoginModule")}
listener.name.signed.oauthbearer.{jaas("oauthbearer.OAuthBearerLoginModule")}
listener.name.signed.oauthbearer.sasl.server.callback.handler.class=\
{SECURITY}.oauthbearer.OAuthBearerValidatorCallbackHandler"""


def libraries(version):
    """Exits with 77 if Kafka cannot be fetched."""
    got = subprocess.run([LAUNCHERS / "get", version], stdout=subprocess.PIPE, check=False)
    if got.returncode != 0:
        raise SystemExit(77)
    return got.stdout.decode().strip() + "/*"


def start(fencepost, version):
    """Returns the address of each listener."""
    libraries(version)
    port = int(os.environ.get("PORT", "22100"))
    addresses = {name: f"127.0.0.1:{port + i}" for i, name in enumerate(PROTOCOLS)}
    listeners = [f"{name}://{address}" for name, address in addresses.items()]
    keys = Path("jwks.json").absolute()
    keys.write_text(key_set())
    settings = [
        SETTINGS,
        f"sasl.oauthbearer.jwks.endpoint.url={keys.as_uri()}",
        "listeners=" + ",".join(listeners),
        "advertised.listeners=" + ",".join(it for it in listeners if "CONTROLLER" not in it),
        "listener.security.protocol.map=" + ",".join(map(":".join, PROTOCOLS.items())),
    ]
    java = (
        f"-XX:TieredStopAtLevel=1 -Dorg.apache.kafka.sasl.oauthbearer.allowed.urls={keys.as_uri()}"
    )
    broker = subprocess.Popen(
        [LAUNCHERS / "start", version, str(port), Path("kafka").absolute(), *settings],
        env=os.environ | {"JAVA_TOOL_OPTIONS": java},
    )
    atexit.register(broker.wait)
    atexit.register(broker.kill)
    ask = [fencepost, "txn", "list", "--bootstrap", addresses["PLAINTEXT"]]
    deadline = time.monotonic() + 180
    while subprocess.run(ask, capture_output=True, check=False).returncode != 0:
        if broker.poll() is not None or time.monotonic() > deadline:
            raise SystemExit("".join(log.read_text() for log in Path("kafka").glob("*.log")))
        time.sleep(1)
    return addresses


def delegation_token_case(address, version):
    base = [f"bootstrap.servers={address}", "security.protocol=SASL_SSL", TRUST + "trust.jks"]
    tool = ["java", "-cp", libraries(version), "org.apache.kafka.tools.DelegationTokenCommand"]
    tool += ["--bootstrap-server", address, "--create", "--max-life-time-period", "-1"]
    tool += Case("", [*base, "sasl.mechanism=PLAIN", login()]).write()
    name, hmac = subprocess.check_output(tool, text=True).strip().splitlines()[-1].split()[:2]
    entry = jaas("scram.ScramLoginModule", username=name, password=hmac, tokenauth="true")
    return Case("delegation token", [*base, "sasl.mechanism=SCRAM-SHA-256", entry])
