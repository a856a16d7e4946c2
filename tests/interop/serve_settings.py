#!/usr/bin/env python3
"""`fencepost serve` in place of a broker: the variables of container images, the settings and API
versions of every release, and the health check. All servers listen on loopback.

usage: serve_settings.py FENCEPOST
"""
import collections
import gzip
import json
import re
import signal
import socket
import subprocess
import sys
import tempfile

import cases
from administration import TOPIC, Administration
from certificates import Certificates
from cluster_process import ClusterProcess, ask_api_versions, connect
from real_broker import ROOT

FENCEPOST = sys.argv[-1]
LOGIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required user_app="secret";'


def serve(variables, *options, port=0):
    """A cluster whose `address` is the bound one, whatever it advertises."""
    server = ClusterProcess(FENCEPOST, "--from-env", "--host=127.0.0.2", *options, port=port,
                            env=variables)
    server.address = "127.0.0.2", server.listeners[0]["bound_port"]
    server.warnings = server.errors()  # only those of the start
    return server


def refusal(variables, *options):
    command = [FENCEPOST, "serve", "--from-env", "--host=127.0.0.2", "--port=0", "--exit-with-stdin"]
    result = subprocess.run([*command, *options], env=variables, input="", capture_output=True,
                            text=True, timeout=60, check=False)
    assert result.returncode == 2, result
    return result.stderr


def free_port():
    with socket.create_server(("127.0.0.2", 0)) as server:
        return server.getsockname()[1]


def recorded(name):
    by_release = collections.defaultdict(list)
    for line in gzip.decompress((ROOT / "tests/data" / name).read_bytes()).decode().splitlines():
        release, *columns = line.split("\t")
        by_release[release].append(columns)
    assert len(by_release) >= 11
    return by_release


def topics_of(server):
    """Partition count, replication factor and own settings, by name."""
    admin = Administration(FENCEPOST, f"127.0.0.2:{server.address[1]}")
    listed = admin.ask("Metadata", 3, 9, {
        "topics": None, "allowAutoTopicCreation": False, "includeClusterAuthorizedOperations": False,
        "includeTopicAuthorizedOperations": False})
    topics = {}
    for topic in listed["topics"]:
        [described] = admin.ask("DescribeConfigs", 32, 4, {
            "resources": [{"resourceType": TOPIC, "resourceName": topic["name"],
                           "configurationKeys": None}],
            "includeSynonyms": False, "includeDocumentation": False})["results"]
        own = {it["name"]: it["value"] for it in described["configs"] if it["configSource"] == 1}
        replicas = len(topic["partitions"][0]["replicaNodes"])
        topics[topic["name"]] = len(topic["partitions"]), replicas, own
    return topics


def the_images_variables_set_the_advertised_address():
    port = free_port()
    for variables, expected in [
        ({"KAFKA_CFG_ZOOKEEPER_CONNECT": "zk:2181"}, ("127.0.0.2", port)),
        ({"KAFKA_ADVERTISED_HOST_NAME": "kafka"}, ("kafka", port)),
        ({"ADVERTISED_HOST_NAME": "kafka", "ADVERTISED_PORT": "29092"}, ("kafka", 29092)),
        ({"KAFKA_LISTENERS": f"PLAINTEXT://:{port}", "KAFKA_ADVERTISED_HOST_NAME": "h",
          "KAFKA_ADVERTISED_PORT": "1", "KAFKA_PORT": "tcp://10.0.0.1:9092"}, ("h", 1)),
        ({"KAFKA_ADVERTISED_LISTENERS": "PLAINTEXT://a:2", "KAFKA_ADVERTISED_HOST_NAME": "b"}, ("a", 2)),
    ]:
        with serve({"KAFKA_PORT": str(port)} | variables, port=None) as server:
            [listener] = server.listeners
            assert (listener["host"], listener["port"]) == expected, (variables, listener)
            assert listener["bound_port"] == port and "unknown key" not in server.warnings


def a_placeholder_is_named():
    for placeholder in ["_{HOSTNAME_COMMAND}", "${DOCKER_HOST_IP:-127.0.0.1}", "$(POD_IP)", "$HOST",
                        "{{ inventory_hostname }}", "<your-ip>", "%HOST%"]:
        for name, value in [("KAFKA_ADVERTISED_LISTENERS", f"PLAINTEXT://{placeholder}:9092"),
                            ("KAFKA_ADVERTISED_HOST_NAME", placeholder)]:
            assert f"{name}: the placeholder {placeholder} is not" in refusal({name: value})
    assert "_{PORT_COMMAND}" in refusal({"KAFKA_ADVERTISED_LISTENERS": "PLAINTEXT://h:_{PORT_COMMAND}"})
    with serve({"HOSTNAME_COMMAND": "hostname -i"}) as server:
        assert "HOSTNAME_COMMAND: the command is not run" in server.warnings


def topics_are_created_with_their_settings():
    compact = {"cleanup.policy": "compact"}
    for variables, expected in [
        ({"KAFKA_CREATE_TOPICS": "a:3:1,b:1:1:compact"}, {"a": (3, 1, {}), "b": (1, 1, compact)}),
        ({"KAFKA_CREATE_TOPICS": '"a: 2: 3,\n a:9:1, b, bad/name:1:1,c:x,"'},
         {"a": (2, 1, {}), "b": (1, 1, {})}),
        ({"KAFKA_CREATE_TOPICS": "a:1:1:compact,delete\nb:1:1:compact --config=retention.ms=5",
          "KAFKA_CREATE_TOPICS_SEPARATOR": "$'\n'"},
         {"a": (1, 1, {"cleanup.policy": "compact,delete"}),
          "b": (1, 1, compact | {"retention.ms": "5"})}),
    ]:
        with serve(variables) as server:
            assert topics_of(server) == expected, (variables, server.warnings)
            assert ("bad/name is not created" in server.warnings) == ("bad/name" in str(variables))
    with serve({"KAFKA_CREATE_TOPICS": "a:1:1"}, "--topic=b:cleanup.policy=compact",
               "--topic=a:2:1:cleanup.policy=compact,delete,retention.ms=7") as server:
        both = {"cleanup.policy": "compact,delete", "retention.ms": "7"}
        assert topics_of(server) == {"a": (2, 1, both), "b": (1, 1, compact)}
    assert "Unknown topic config name: retention" in refusal({}, "--topic=a:1:1:retention=1")
    assert "is not a topic" in refusal({}, "--topic=a:1:1:1")


def every_setting_of_every_release_starts():
    """Run N gives each key its Nth value; the first is the default."""
    for release, settings in recorded("release-settings.tsv.gz").items():
        runs = max(len(it) for it in settings) - 1
        for version, run in [("4.4", 0), *((release, it) for it in range(runs))]:
            with tempfile.NamedTemporaryFile("w") as file:
                for key, *values in settings:
                    if key.endswith("num.partitions"):  # more than the limit is refused
                        values = [it for it in values if int(it) <= 100_000]
                    if not re.fullmatch(r"(advertised\.)?(listeners|port)", key):
                        print(f"{key}={values[run % len(values)]}" if values else "", file=file)
                file.flush()
                with serve({}, file.name, f"--as-version={version}") as server:
                    assert "unknown key" not in server.warnings, (release, server.warnings)


def unsupported_values_only_warn():
    assignor = "org.apache.kafka.coordinator.group.assignor.UniformAssignor"
    for setting, warning in [
        ("log.message.format.version=2.8", "has no effect in Kafka 4.4"),
        ("inter.broker.protocol.version=2.8", "has no effect here"),
        (f"group.consumer.assignors={assignor},my.Assignor", "ignoring my.Assignor,"),
        ("sasl.enabled.mechanisms=GSSAPI,plain", "ignoring GSSAPI,"),
        ("connections.max.idle.ms=-1", "is set to 31536000000"),
        ("log.segment.bytes=1024", "Kafka 4.4 may refuse"),
    ]:
        with serve({}, "-c", setting) as server:
            assert warning in server.warnings, (setting, server.warnings)
    for setting in ["num.partitions=0", "num.partitions=604800000", "num.io.threads=many", "authorizer.class.name=my.Authorizer"]:
        assert "has to be" in refusal({}, "-c", setting)


def a_replication_factor_is_kept_or_named():
    variable = "KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR"
    for variables, options, is_lowered, error in [
        ({}, [], False, 0), ({variable: "3"}, [], True, 0), ({variable: "3"}, ["--brokers=3"], False, 0),
        ({}, ["--exact-replication"], False, 15), ({variable: "1"}, ["--exact-replication"], False, 0),
    ]:
        with serve(variables, *options) as server:
            admin = Administration(FENCEPOST, f"127.0.0.2:{server.address[1]}")
            found = admin.ask("FindCoordinator", 10, 3, {"key": "g", "keyType": 0}, may_fail=True)
            assert (variable in server.warnings, found["errorCode"]) == (is_lowered, error), options
    with serve({"KAFKA_LOG_PREALLOCATE": "true"}, "--topic=a:1:1:flush.ms=1") as server:
        assert "no effect here: log.preallocate, flush.ms of topic a" in server.warnings


def one_node_of_several_is_named():
    voters = {"KAFKA_CONTROLLER_QUORUM_VOTERS": "1@a:9093,2@b:9093,3@c:9093"}
    for variables, options, is_named in [
        (voters, [], True), (voters, ["--brokers=3"], False), ({"KAFKA_PROCESS_ROLES": "broker"}, [], True),
        ({"KAFKA_ZOOKEEPER_CONNECT": "zk:2181", "KAFKA_BROKER_ID": "2"}, [], True),
        ({"KAFKA_CONTROLLER_QUORUM_VOTERS": "2@b:9093", "KAFKA_PROCESS_ROLES": "broker,controller"}, [], False),
    ]:
        with serve(variables, *options) as server:
            assert ("--brokers" in server.warnings) == is_named, (variables, server.warnings)


def api_versions_differ_only_as_documented():
    manual = (ROOT / "tests/real-kafka/README.md").read_text()
    lowest = {int(key): int(it) for key, it in re.findall(r"\((\d+)\) from v(\d)", manual)}
    missing = {int(it) for first, last in re.findall(r"\(keys? (\d+)(?: to (\d+))?\)", manual)
               for it in range(int(first), int(last or first) + 1)}
    for release, rows in recorded("release-api-versions.tsv.gz").items():
        real = {int(key): (int(first), int(last)) for key, first, last in rows}
        expected = {key: (lowest.get(key, first) if release < "4" else first, last)
                    for key, (first, last) in real.items() if key not in missing}
        with serve({}, f"--as-version={release}") as server, connect(server.address) as connection:
            ours = ask_api_versions(connection)
        assert ours == expected, (release, set(ours.items()) ^ set(expected.items()))


def is_healthy(variables):
    """Runs the health check of the container image."""
    text = (ROOT / "tools/packaging/Containerfile").read_text()
    command = json.loads(re.search(r"HEALTHCHECK .*\n +CMD (.*)", text)[1])
    result = subprocess.run([FENCEPOST, *command[1:]], env=variables, capture_output=True,
                            timeout=60, check=False)
    assert result.returncode in (0, 1), result
    return result.returncode == 0


def the_health_check_needs_no_credentials():
    with tempfile.TemporaryDirectory() as folder:
        certificates = Certificates(folder)
        for protocol in ("SASL_PLAINTEXT", "SSL"):
            variables = {
                "KAFKA_LISTENERS": f"IN://127.0.0.2:{free_port()}",
                "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP": f"IN:{protocol}",
                "KAFKA_LISTENER_NAME_IN_PLAIN_SASL_JAAS_CONFIG": LOGIN,
                "KAFKA_SSL_KEYSTORE_LOCATION": certificates["broker.store.pem"],
                "KAFKA_SSL_TRUSTSTORE_LOCATION": certificates["ca.pem"],
                "KAFKA_SSL_CLIENT_AUTH": "required"}
            with serve(variables, port=None):
                assert is_healthy(variables), protocol
        variables = {"FENCEPOST_ADDRESS_FILE": folder + "/addresses"}
        with serve(variables) as server:
            assert is_healthy(variables)
            server.process.send_signal(signal.SIGSTOP)
            assert not is_healthy(variables)


CASES = [
    the_images_variables_set_the_advertised_address,
    a_placeholder_is_named,
    topics_are_created_with_their_settings,
    every_setting_of_every_release_starts,
    unsupported_values_only_warn,
    a_replication_factor_is_kept_or_named,
    one_node_of_several_is_named,
    api_versions_differ_only_as_documented,
    the_health_check_needs_no_credentials,
]

if __name__ == "__main__":
    cases.run([(it.__name__.replace("_", " "), it) for it in CASES])
