#!/usr/bin/env python3
"""The commands on real clusters of three brokers with min.insync.replicas=2.

usage: production_clusters.py FENCEPOST zookeeper|managed|uneven [CASE...]
`zookeeper` is Kafka 3.6.2. `managed` is Kafka 4.4.0 with a topic policy, a mutation quota and
prefixed ACLs. `uneven` is Kafka 4.4.0 whose broker 2 does not verify transactions, and whose
broker 3 allows only short ones. They use PORT (default 22300) and the next eight ports.
"""

import os
import subprocess
import sys

import cases
from administration import (
    CREATE,
    GROUP,
    READ,
    TOPIC,
    TRANSACTIONAL_ID,
    WRITE,
    Administration,
)
from operator_shell import Shell, wait_for
from real_broker import LAUNCHERS, ROOT, Processes, responds

DELETE, DESCRIBE_CONFIGS = 6, 10
PORT = int(os.environ.get("PORT", "22300"))
PORTS = {node: PORT + 3 * (node - 1) for node in (1, 2, 3)}
REPLICATED = [
    "min.insync.replicas=2",
    "offsets.topic.replication.factor=3",
    "transaction.state.log.replication.factor=3",
    "transaction.state.log.min.isr=2",
    "auto.create.topics.enable=false",
    "log.cleaner.dedupe.buffer.size=4000000",
]


class Cluster:
    def __init__(self, fencepost, processes):
        self.processes = processes
        self.owner = Shell(fencepost, f"127.0.0.1:{PORT}")
        self.admin = Administration(fencepost, self.owner.bootstrap)
        self.options = ["--prefix=team.", "--clean"]

    def start_brokers(self, launcher, settings_of):
        brokers = []
        for node, port in PORTS.items():
            assert not responds(("127.0.0.1", port)), f"port {port} is in use; set PORT"
            folder = self.processes.folder / str(node)
            brokers.append(self.processes.start(LAUNCHERS / launcher, self.processes.version, port,
                                                folder, *REPLICATED, *settings_of(node)))

        def are_up():
            assert all(it.poll() is None for it in brokers), [
                it.read_text()[-1000:] for it in self.processes.folder.glob("*/*.log")]
            return all(responds(("127.0.0.1", it)) for it in PORTS.values())

        wait_for(are_up, seconds=300)
        wait_for(lambda: len(self.metadata()["brokers"]) == len(PORTS))

    def metadata(self):
        request = {"topics": None, "allowAutoTopicCreation": False}
        request["includeTopicAuthorizedOperations"] = False
        return self.admin.ask("Metadata", 3, 12, request, may_fail=True)

    def leftovers(self):
        names = [it["name"] for it in self.metadata()["topics"] if not it["isInternal"]]
        for port in reversed(PORTS.values()):
            self.admin.address = "127.0.0.1", port
            names += self.admin.ask("ListGroups", 16, 3, {})["groups"]
        return names + self.owner.rows("txn list --state Ongoing")

    def run(self, *arguments, code=0):
        done = subprocess.run([self.owner.fencepost, *arguments, *self.options], text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=900,
                              check=False)
        print(done.stdout, end="", flush=True)
        assert done.returncode == code, done.returncode
        wait_for(lambda: not self.leftovers(), seconds=30)
        return done.stdout


def start_with_zookeeper(cluster):
    shared = f"zookeeper.connect=127.0.0.1:{PORT + 1}"
    # Broker ids need not begin at 1.
    cluster.start_brokers("start-zookeeper", lambda node: [f"broker.id={100 + node}", shared])
    wait_for(lambda: cluster.metadata()["controllerId"] > 0)
    metadata = cluster.metadata()
    other = next(it for it in metadata["brokers"] if it["nodeId"] != metadata["controllerId"])
    cluster.options.append(f"--bootstrap=127.0.0.1:{other['port']}")


def managed_settings(node):
    port = PORTS[node]
    listeners = f"PLAINTEXT://127.0.0.1:{port},SASL_PLAINTEXT://127.0.0.1:{port + 2}"
    protocols = "PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT"
    login = 'org.apache.kafka.common.security.plain.PlainLoginModule required user_guest="secret";'
    return [
        f"node.id={node}",
        "process.roles=broker" + (",controller" if node == 1 else ""),
        f"controller.quorum.voters=1@127.0.0.1:{PORT + 1}",
        f"listeners={listeners}" + (f",CONTROLLER://127.0.0.1:{PORT + 1}" if node == 1 else ""),
        f"advertised.listeners={listeners}",
        f"listener.security.protocol.map={protocols}",
        "sasl.enabled.mechanisms=PLAIN",
        f"listener.name.sasl_plaintext.plain.sasl.jaas.config={login}",
        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "super.users=User:ANONYMOUS",
        "create.topic.policy.class.name=ThreeReplicas",
        "controller.quota.window.num=2",
    ]


def start_managed(cluster):
    plugins = cluster.processes.folder / "plugins"
    jars = cluster.processes.java[-1]
    subprocess.run(["javac", "-proc:none", "-cp", jars, "-d", plugins,
                    LAUNCHERS / "ThreeReplicas.java"], check=True)
    os.environ["KAFKA_PLUGINS"] = str(plugins)
    cluster.start_brokers("start", managed_settings)
    cluster.admin.ask("AlterClientQuotas", 49, 1, {"validateOnly": False, "entries": [{
        "entity": [{"entityType": "user", "entityName": "guest"}],
        "ops": [{"key": "controller_mutation_rate", "value": 25.0, "remove": False}]}]})
    acls = [(TOPIC, "team.*", it) for it in (CREATE, DELETE, READ, WRITE, DESCRIBE_CONFIGS)]
    acls += [(GROUP, "team.*", READ), (GROUP, "team.*", DELETE), (TRANSACTIONAL_ID, "team.*", WRITE)]
    cluster.admin.grant("guest", acls)
    for port in reversed(PORTS.values()):
        cluster.admin.address = "127.0.0.1", port
        cluster.admin.wait_for_acls("guest", len(acls))
    cluster.options += [f"--bootstrap=127.0.0.1:{PORT + 2}", "-Xsecurity.protocol=SASL_PLAINTEXT",
                        "-Xsasl.mechanism=PLAIN", "-Xsasl.username=guest", "-Xsasl.password=secret"]


def start_uneven(cluster):
    cluster.start_brokers("start", lambda node: [
        *(it for it in managed_settings(node) if not it.startswith("create.topic.policy")),
        *(["transaction.max.timeout.ms=20000"] if node == 3 else []),
        f"transaction.partition.verification.enable={str(node != 2).lower()}"])
    cluster.options.append(f"--bootstrap={cluster.owner.bootstrap}")


def lax_broker(cluster):
    for _ in range(10):
        output = cluster.run("run", "guarantees/37-verification", "--quiet", code=1)
        assert "BROKEN" in output and "failed on broker 2; passed on brokers 1, 3" in output


def readme(cluster):
    file = cluster.processes.folder / "fence.yaml"
    file.write_text((ROOT / "README.md").read_text().split("```yaml\n")[1].split("```")[0])
    cluster.run("run", file, "--quiet", "--strict")


def guarantees(cluster):
    is_newest = cluster.processes.version == "4.4.0"
    output = cluster.run("run", "guarantees", *(["--strict"] if is_newest else []))
    assert " 0 not checked" in output and "omits" not in output


def labs(cluster):
    """They follow the guarantees, while the brokers are still busy deleting topics."""
    cluster.run("run", "02-two-owners", "03-recovery-bound", "04-takeover", "--quiet", "--strict")


def torture(cluster):
    cluster.run("torture", "--duration=20s", "--output")


def main(fencepost, kind, *names):
    version, start = {"zookeeper": ("3.6.2", start_with_zookeeper),
                      "managed": ("4.4.0", start_managed),
                      "uneven": ("4.4.0", start_uneven)}[kind]
    suitable = [lax_broker] if kind == "uneven" else [readme, guarantees, labs, torture]
    known = {it.__name__: it for it in suitable}
    chosen = [(f"{kind}: {it}", known[it]) for it in names or known]
    with Processes(version) as processes:
        cluster = Cluster(fencepost, processes)
        start(cluster)
        cases.run(chosen, cluster)


if __name__ == "__main__":
    main(*sys.argv[1:])
