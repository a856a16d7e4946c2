"""`serve` with a broker's own configuration. Listeners stay on loopback and on free ports."""

import os
import socket
import subprocess

import pytest
from confluent_kafka.admin import AdminClient
from fencepost import Cluster, FencepostError
from fencepost.server import find_program

LOGIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required user_app="secret";'
IMAGES = {
    "apache": """KAFKA_NODE_ID=7 KAFKA_PROCESS_ROLES=broker,controller KAFKA_NUM_PARTITIONS=3
        KAFKA_LISTENERS=QUORUM://:9093,INSIDE://:19092,ON_HOST://0.0.0.0:9092
        KAFKA_ADVERTISED_LISTENERS=ON_HOST://localhost:9092,INSIDE://kafka:19092
        KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=QUORUM:SSL,INSIDE:PLAINTEXT,ON_HOST:PLAINTEXT
        KAFKA_CONTROLLER_LISTENER_NAMES=QUORUM KAFKA_CONTROLLER_QUORUM_VOTERS=7@kafka:9093""",
    "confluent": """KAFKA_BROKER_ID=1 KAFKA_ZOOKEEPER_CONNECT=zk:2181 KAFKA_NUM_PARTITIONS=3
        KAFKA_ADVERTISED_LISTENERS=INSIDE://kafka:29092,ON_HOST://localhost:9092
        KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=inside:plaintext,on_host:plaintext KAFKA_JMX_PORT=9101
        KAFKA_CONFLUENT_BALANCER_ENABLE=false KAFKA_AUTO_CREATE_TOPICS_ENABLE=False""",
    "bitnami": """KAFKA_ENABLE_KRAFT=yes KAFKA_CFG_NUM_PARTITIONS=3 KAFKA_NUM_PARTITIONS=5
        KAFKA_CFG_LISTENERS=INSIDE://:9092,CONTROLLER://:9093,ON_HOST://:9094 KAFKA_CFG_NODE_ID=0
        KAFKA_CFG_ADVERTISED_LISTENERS=INSIDE://kafka:9092,ON_HOST://localhost:9094
        KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=INSIDE:PLAINTEXT,ON_HOST:PLAINTEXT
        KAFKA_CFG_MESSAGE_MAX_BYTES= KAFKA_HEAP_OPTS=-Xmx1g""",
}


@pytest.fixture(autouse=True)
def clean_surroundings(monkeypatch, tmp_path):
    monkeypatch.chdir(tmp_path)
    for name in [it for it in os.environ if it.startswith("KAFKA_")]:
        monkeypatch.delenv(name)


def serve(*args):
    return Cluster(topics=["t"], args=["--host=127.0.0.1", *args])


def partition_count(cluster, settings=None):
    admin = AdminClient(
        {
            "bootstrap.servers": cluster.bootstrap_servers,
            "broker.address.family": "v4",
            **(settings or {}),
        }
    )
    return len(admin.list_topics(timeout=30).topics["t"].partitions)


def metadata_at(listener):
    """A raw Metadata v1 response: a real client would connect to the advertised host."""
    with socket.create_connection(("127.0.0.1", listener["bound_port"]), 30) as connection:
        connection.sendall(bytes.fromhex("0000000e 0003 0001 00000001 0000 00000000"))
        return connection.recv(4096)


@pytest.mark.parametrize("image", IMAGES)
def test_variables_of_an_image(monkeypatch, image):
    for assignment in IMAGES[image].split():
        monkeypatch.setenv(*assignment.split("=", 1))
    with serve("--from-env") as cluster:
        inside, on_host = cluster.call("GET", "/v1/addresses")["listeners"]
        assert b"kafka" in metadata_at(inside)
        assert cluster.bootstrap_servers == f"localhost:{on_host['port']}"
        assert partition_count(cluster) == 3
    with serve() as cluster:
        assert partition_count(cluster) == 1


def test_each_listener_advertises_its_own_address_after_a_reset_too():
    args = ["--listener=A://127.0.0.1:0", "--listener=B://127.0.0.1:0"]
    args += ["--advertised-listener=A://one:1000", "--advertised-listener=B://two:2000"]
    with Cluster(
        brokers=2, args=args, config={"listener.security.protocol.map": "A:PLAINTEXT,B:PLAINTEXT"}
    ) as cluster:
        cluster.reset(data=True)
        first, _, second, _ = cluster.call("GET", "/v1/addresses")["listeners"]
        assert b"two" + (2001).to_bytes(4, "big") in metadata_at(second)
        cluster.fault("close", listener="B")
        assert b"one" + (1000).to_bytes(4, "big") in metadata_at(first)
        assert metadata_at(second) == b""


def test_options_override_variables_and_those_the_file(monkeypatch, tmp_path):
    (tmp_path / "file").write_text("num.partitions = 2 \r\nlog.dirs=logs\r\n", "utf-8-sig")
    monkeypatch.setenv("KAFKA_NUM_PARTITIONS", "3")
    for count, args in {2: [], 3: ["--from-env"], 4: ["--from-env", "-cnum.partitions=4"]}.items():
        with serve("file", *args) as cluster:
            assert partition_count(cluster) == count
    assert not (tmp_path / "logs").exists()


@pytest.mark.parametrize(
    "users",
    [
        {"KAFKA_LISTENER_NAME_SASL__SSL_PLAIN_SASL_JAAS_CONFIG": LOGIN},
        {"KAFKA_OPTS": "-Xmx1g -Djava.security.auth.login.config=jaas -Dx=y"},
        {"KAFKA_CLIENT_USERS": "other,app", "KAFKA_CLIENT_PASSWORDS": "x,secret"},
    ],
)
def test_sasl_users_and_a_key_store(monkeypatch, tmp_path, users):
    for command in [
        "req -x509 -nodes -newkey ed25519 -keyout key -out cert -subj /CN=localhost",
        "pkcs12 -export -in cert -inkey key -out store -passout pass:word",
    ]:
        subprocess.run(["openssl", *command.split()], check=True)
    (tmp_path / "jaas").write_text(f"Client {{ X required; }};\nKafkaServer {{ {LOGIN} }};")
    (tmp_path / "password").write_text("word\n")
    monkeypatch.setenv("KAFKA_ADVERTISED_LISTENERS", "SASL_SSL://localhost:9093")
    monkeypatch.setenv("KAFKA_LISTENER_NAME_SASL__SSL_SSL_KEYSTORE_LOCATION", "store")
    monkeypatch.setenv("KAFKA_SSL_KEYSTORE_CREDENTIALS", str(tmp_path / "password"))
    monkeypatch.setenv("KAFKA_SSL_CLIENT_AUTH", "required")  # not for SASL listeners
    for name, value in users.items():
        monkeypatch.setenv(name, value)
    client = {"security.protocol": "SASL_SSL", "ssl.ca.location": "cert", "sasl.mechanism": "PLAIN"}
    with serve("--from-env") as cluster:
        assert (
            partition_count(cluster, client | {"sasl.username": "app", "sasl.password": "secret"})
            == 1
        )


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("\nnum.partitions=many", "file, line 2: num.partitions has to be"),
        ("listeners=INSIDE://:1", "INSIDE needs a protocol"),
        ("listeners=SSL://:1,ssl://:2", "two listeners for SSL"),
        ("listeners=SSL://:1", "needs a certificate"),
        ("listeners=CONTROLLER://:1", "only controller listeners"),
        ("listeners=SSL://:1\nadvertised.listeners=X://h:1", "line 2: X is advertised"),
        ("services:\n  kafka:", "use --from-env"),
    ],
)
def test_a_wrong_file_is_explained(tmp_path, text, message):
    (tmp_path / "file").write_text(text)
    with pytest.raises(FencepostError, match=message):
        serve("file")


def test_an_unknown_key_warns_and_a_closed_stdin_ends_the_server(tmp_path):
    (tmp_path / "file").write_text("num.partition=2\nnum.io.threads=8")
    command = [find_program(), "serve", "file", "--port=0", "--exit-with-stdin"]
    run = subprocess.run(command, input="", capture_output=True, text=True, timeout=30, check=True)
    assert "did you mean num.partitions" in run.stderr
    assert "no effect here: num.io.threads" in run.stderr
