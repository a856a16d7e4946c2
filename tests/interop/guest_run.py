#!/usr/bin/env python3
"""`run --bootstrap` on a cluster that belongs to somebody else.

usage: guest_run.py FENCEPOST [KAFKA_VERSION]
With a version, the broker is a real one on PORT (default 21500) and the next two ports, and every
lab runs, which takes minutes.
"""

import contextlib
import json
import os
import re
import signal
import subprocess
import sys
import tempfile
from pathlib import Path
from xml.etree import ElementTree

import cases
from administration import GROUP, TOPIC, TRANSACTIONAL_ID, Administration
from cluster_process import ClusterProcess
from control import ControlledCluster
from operator_shell import Shell, wait_for
from real_broker import ROOT, Processes
from wire_client import WireClient

ALL = 2
SETTINGS = [
    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users=User:ANONYMOUS",
    "group.initial.rebalance.delay.ms=0",
    "message.max.bytes=1046528",
    "sasl.enabled.mechanisms=SCRAM-SHA-256",
]


class Host:
    """The owner may do everything. The user `guest` has only names that begin with `team-a.`."""

    def __init__(self, fencepost, plaintext, secured, is_real):
        self.owner, self.guest = Shell(fencepost, plaintext), Shell(fencepost, secured)
        self.fencepost, self.plaintext, self.is_real = fencepost, plaintext, is_real
        self.admin = Administration(fencepost, plaintext)
        self.admin.make_user("guest", "secret")
        acls = [(it, "team-a.*", ALL) for it in (TOPIC, GROUP, TRANSACTIONAL_ID)]
        self.admin.grant("guest", [*acls, (TOPIC, "topics-only.*", ALL)])
        self.login = ["-Xsecurity.protocol=SASL_PLAINTEXT", "-Xsasl.mechanism=SCRAM-SHA-256"]
        self.login += ["-Xsasl.username=guest", "-Xsasl.password=secret"]
        self.client = WireClient(self.admin.address)
        self.client.create("__theirs")
        self.client.produce("__theirs")
        self.client.commit_offset("theirs", "__theirs", 1)
        self.producer = self.client.init("theirs")
        self.client.send_offset(self.producer, "theirs", "__theirs", 0)
        wait_for(lambda: self.guest.run("txn list", *self.login, code=None).returncode == 0)

    def contents(self):
        """The topics, the groups and the open transactions."""
        request = {"topics": None, "allowAutoTopicCreation": False}
        request["includeTopicAuthorizedOperations"] = False
        topics = self.admin.ask("Metadata", 3, 12, request)["topics"]
        groups = self.admin.ask("ListGroups", 16, 3, {})["groups"]
        return (
            sorted(it["name"] for it in topics if it["name"] != "__share_group_state"),
            sorted(it["groupId"] for it in groups),
            [it["transactionalId"] for it in self.owner.rows("txn list --state Ongoing")],
        )


def play(shell, steps, *options, code=0, **keys):
    with tempfile.NamedTemporaryFile("w", suffix=".yaml") as file:
        json.dump({"title": "t", "topics": {"a": {}}, "steps": steps} | keys, file)
        file.flush()
        return shell.run("run", file.name, *options, code=code)


def nothing_foreign_can_be_changed(host):
    before = host.contents()
    refused = [
        {"O.delete_topics": "__consumer_offsets"},
        {"O.delete_records": {"of": "__transaction_state-0", "before": 0}},
        {"O.alter_configs": {"topic": "__consumer_offsets", "set": {"retention.ms": 1}}},
        {"O.create_partitions": {"topic": "__consumer_offsets", "partitions": 99}},
        {"O.produce": {"to": "__consumer_offsets-0", "key": "k", "value": "v"}},
        {"P.write_txn_markers": {"to": "__consumer_offsets-0", "result": "abort"}},
        {"P.add_partitions_to_txn": "__consumer_offsets-0"},
        {"P.txn_offset_commit": {"group": "g", "offsets": {"a-0": 1}, "add_offsets": False,
                                 "producer_id": host.producer.id}},
        {"O.request": {"api": "DeleteTopics", "fields": {"topics": {"topicId": "__consumer_offsets"}}}},
        {"O.request": {"api": "DeleteGroups", "fields": {"groupsNames": ""}}},
        {"O.request": {"api": "Fetch", "fields": {"replicaId": 2}}},
        {"O.request": {"api": "ElectLeaders", "fields": {"topicPartitions": None}}},
        {"O.request": "DeleteAcls"},
    ]  # fmt: skip
    steps = [{"P.init_producer_id": "t"}, *(it | {"expect": "REFUSED_LOCALLY"} for it in refused)]
    steps += [{"O.create_topics": "__theirs"}, {"O.delete_topics": "__theirs"}]
    play(host.owner, steps, "--clean")
    wait_for(lambda: host.contents() == before, seconds=20)
    assert host.client.end_offset("__theirs") == 1


def requests_see_only_the_names_of_the_run(host):
    before = host.contents()
    files = [str(ROOT / "tests/tools/kafka" / it) for it in ("requests.yaml", "share-requests.yaml")]
    host.guest.run("run", *files, *host.login, "--prefix=team-a.", "--clean")
    unbalanced = {"api": "ListTransactions", "fields": {"transactionalIdPattern": "a)|(.*"}}
    steps = [
        {"O.request": "ListGroups", "expect": {"groups": []}},
        {"O.request": unbalanced, "expect": "INVALID_REGULAR_EXPRESSION"},
    ]
    play(host.owner, steps, "--clean")
    wait_for(lambda: host.contents() == before, seconds=20)


def offsets_outside_a_transaction_are_refused(host):
    """Before version 5, only the broker's optional verification keeps them from hanging."""
    added = {"group": "g", "offsets": {"a-0": 1}, "version": 3}
    alone = added | {"add_offsets": False}
    steps = [
        {"P.init_producer_id": "t"},
        {"P.txn_offset_commit": alone, "expect": "REFUSED_LOCALLY"},
        {"P.txn_offset_commit": added},
        {"P.txn_offset_commit": alone},
        {"P.txn_offset_commit": alone | {"group": "other"}, "expect": "REFUSED_LOCALLY"},
        {"P.end_txn": {"result": "commit", "version": 3}},
        {"P.txn_offset_commit": alone, "expect": "REFUSED_LOCALLY"},
    ]
    play(host.owner, steps, "--clean")


def clean_removes_transactions_members_groups_and_topics(host):
    before = host.contents()
    steps = [
        {"A.join": {"group": "classic", "topics": "a"}},
        {"S.join": {"group": "static", "topics": "a", "group_instance_id": "i"}},
        {"B.join": {"group": "new", "topics": "a", "protocol": "consumer"}},
        {"B.heartbeat": {}},
        {"P.init_producer_id": "t"},
        {"P.txn_offset_commit": {"group": "pending", "offsets": {"a-0": 1}}},
    ]
    output = play(host.guest, steps, *host.login, "--prefix=team-a.", "--clean").stdout
    assert re.search(r"topics: team-a\.fencepost-\S+-a\n", output), output
    wait_for(lambda: host.contents() == before, seconds=20)


def clean_outlasts_a_lost_terminal_or_pipe(host):
    before = host.contents()
    steps = [{"P.init_producer_id": "t"}, {"P.produce": {"to": "a-0", "key": "k", "value": "v"}}]
    steps.append({"clock.advance": "100ms", "repeat": 500})
    with tempfile.NamedTemporaryFile("w", suffix=".yaml") as file:
        json.dump({"title": "t", "topics": {"a": {}}, "steps": steps}, file)
        file.flush()
        command = ["env", "--default-signal=HUP", host.owner.fencepost, "run", file.name, "--clean"]
        command += ["--bootstrap", host.owner.bootstrap]
        for number in (signal.SIGHUP, signal.SIGPIPE):
            with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as run:
                assert any("clock.advance" in line for line in run.stdout)
                if number == signal.SIGHUP:
                    run.send_signal(number)
                else:
                    run.stdout.close()
                assert run.wait(timeout=60) == -number
            wait_for(lambda: host.contents() == before, seconds=20)


def every_guest_cleans_up_after_a_lost_terminal_or_pipe(host):
    before = host.contents()
    torture = "torture --duration=60s --workers=2 --events-per-second=50"
    for words, number in [(torture, signal.SIGHUP), (torture, signal.SIGPIPE),
                          ("bench experiments --runs=100", signal.SIGHUP), ("conform --programs=10000", signal.SIGHUP)]:
        with tempfile.TemporaryDirectory() as folder, subprocess.Popen(
                ["env", "--default-signal=HUP", f"TMPDIR={folder}", host.owner.fencepost, *words.split(), "--clean",
                 "--bootstrap", host.owner.bootstrap], stdout=subprocess.PIPE) as guest:
            wait_for(lambda: host.contents() != before)
            if number == signal.SIGHUP:
                guest.send_signal(number)
            else:
                guest.stdout.close()
            assert guest.wait(timeout=120) >= 0, words
        wait_for(lambda: host.contents() == before, seconds=20)


def the_labs_run_under_one_prefix(host):
    before = host.contents()
    labs = sorted((ROOT / "scenarios").glob("[0-9]*.yaml" if host.is_real else "0[0-2]*.yaml"))
    for lab in labs:
        options = [*host.login, "--prefix=team-a.", "--clean", "--quiet"]
        result = host.guest.run("run", lab, *options, code=None)
        print(result.stdout, end="")
        assert result.returncode == 0 or "every variant was skipped" in result.stderr, result
    wait_for(lambda: host.contents() == before, seconds=20)


def message_faults_act_on_the_actors(host):
    text = (ROOT / "tests/tools/kafka/message-faults.yaml").read_text()
    between_brokers = re.compile(r".*(WriteTxnMarkers|PrepareCommit|release: marker).*\n")
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "faults.yaml").write_text(between_brokers.sub("", text))
        host.guest.run("run", folder, *host.login, "--prefix=team-a.", "--clean", "--strict")
    idle = [{"drop": {"api": "EndTxn"}}, {"R.read": "a-0"}]
    assert "no request matched" in play(host.owner, idle, "--clean", code=1).stdout


def a_fault_rule_cannot_make_offsets_hang(host):
    offsets = {"group": "g", "offsets": {"a-0": 1}, "version": 3}
    ending = {"result": "abort", "version": 3, "transactional_id": "t"}
    steps = [
        {"P.init_producer_id": "t", "save": {"id": "producer_id"}},
        {"P.txn_offset_commit": offsets | {"add_offsets": False}, "expect": "REFUSED_LOCALLY"},
        {"hold": {"api": "TxnOffsetCommit", "transactional_id": "t", "as": "late"}},
        {"P.txn_offset_commit": offsets, "as": "waiting"},
        {"Q.end_txn": ending | {"producer_id": "$id", "producer_epoch": 0}},
        {"release": "late"},
        # If it had been sent, the broker would have responded.
        {"await": "waiting", "expect": "UNKNOWN_OUTCOME"},
    ]
    play(host.owner, steps, "--clean")


def a_variant_runs_if_the_cluster_matches(host):
    delay = "group.initial.rebalance.delay.ms"
    variants = [
        {"name": "same", "brokers": 1, "settings": {delay: "0s"}},
        {"name": "slower", "settings": {delay: "3s"}},
        {"name": "older", "as_version": "2.8"},
    ]
    steps = [{"R.read": "a-0"}]
    output = play(host.owner, steps, "--clean", variants=variants).stdout
    assert "1 green, 0 red, 2 skipped" in output and "the cluster has 0" in output, output
    output = play(host.guest, steps, *host.login, code=2, variants=variants).stdout
    assert "DESCRIBE_CONFIGS" in output, output


def the_guarantees_hold_and_leave_nothing(host):
    before = host.contents()
    files = sorted(ROOT.glob("scenarios/guarantees/*zombie*.yaml"))
    options = [*host.login, "--prefix=team-a.", "--clean"]
    assert f"{len(files)} hold," in host.guest.run("run", *files, *options).stdout
    refusal = host.guest.run("run", *files, *host.login, code=1)
    assert refusal.stderr.count("CREATE on Topic") == 1 and not refusal.stdout, refusal
    command = [host.guest.fencepost, "run", "guarantees", "--bootstrap", host.guest.bootstrap]
    with subprocess.Popen(command + options, stdout=subprocess.PIPE, text=True) as run:
        assert any(line.startswith("holds") for line in run.stdout)
        run.terminate()
        assert run.wait(timeout=60) == -signal.SIGTERM
    wait_for(lambda: host.contents() == before, seconds=20)


def a_missing_acl_is_named(host):
    steps = [{"P.init_producer_id": "t"}]
    output = play(host.guest, steps, *host.login, code=1).stderr
    assert "needs the ACL CREATE on Topic fencepost-*" in output, output
    output = play(host.guest, steps, *host.login, "--prefix=topics-only.", "--clean", code=1).stderr
    assert "needs the ACL WRITE on TransactionalId topics-only.fencepost-*" in output, output


def conform_and_bench_keep_to_the_prefix_and_clean_up(host):
    before = host.contents()
    options = [*host.login, "--prefix=team-a.", "--clean"]
    delay = "--config=group.initial.rebalance.delay.ms=0"
    host.guest.run("conform --programs=3 --steps=30", delay, *options)
    assert "--prefix" in host.guest.run("conform", *host.login, code=1).stderr
    command = [host.guest.fencepost, "bench", "experiments", "--bootstrap", host.guest.bootstrap]
    with subprocess.Popen(command + options) as bench:
        wait_for(lambda: any(it.endswith("-0-1") for it in host.contents()[0]))
        bench.terminate()
    wait_for(lambda: host.contents() == before, seconds=20)


def an_empty_bootstrap_is_an_error(host):
    for command in ("run 01-visibility", "conform", "bench experiments", "torture"):
        assert "--bootstrap" in Shell(host.owner.fencepost, "").run(command, code=2).stderr


def a_dry_run_sends_nothing(host):
    before = host.contents()
    steps = [{"P.init_producer_id": "t"}, {"P.produce": {"to": "a-0", "key": "k", "value": "v"}}]
    output = play(host.owner, steps, "--dry-run", "--prefix=x.").stdout
    assert "transactional ids: x.fencepost-" in output, output
    assert "ACLs: CREATE, WRITE on Topic; WRITE on TransactionalId" in output, output
    assert host.contents() == before
    assert "takes at most 150" in play(host.owner, steps, "--prefix=a b", code=2).stderr


def slow_markers_are_awaited(host):
    cluster = ControlledCluster(host.owner.fencepost)
    cluster.post("/v1/faults", action="delay", api="WriteTxnMarkers", delay_ms=300, count=-1)
    Shell(host.owner.fencepost, cluster.bootstrap).run("run 01-visibility")


def another_cluster_at_the_address_is_left_alone(host):
    fencepost = host.owner.fencepost
    steps = [{"clock.advance": "100ms", "repeat": 50}]
    steps.append({"O.create_topics": "b", "expect": "CANNOT_CONNECT"})
    with contextlib.ExitStack() as stack:
        file = stack.enter_context(tempfile.NamedTemporaryFile("w", suffix=".yaml"))
        json.dump({"title": "t", "topics": {"a": {}}, "steps": steps}, file)
        file.flush()
        ours = stack.enter_context(ClusterProcess(fencepost, "--seed=1"))
        command = [fencepost, "run", file.name, "--bootstrap", ours.bootstrap]
        run = stack.enter_context(subprocess.Popen(command, stdout=subprocess.PIPE, text=True))
        stack.callback(run.kill)
        assert any("clock.advance" in line for line in run.stdout)
        run.send_signal(signal.SIGSTOP)
        ours.end(signal.SIGKILL)
        stack.enter_context(ClusterProcess(fencepost, "--seed=2", port=ours.address[1]))
        run.send_signal(signal.SIGCONT)
        output = run.stdout.read()
        assert run.wait() == 0, output
        request = {"topics": None, "allowAutoTopicCreation": False}
        request["includeTopicAuthorizedOperations"] = False
        theirs = Administration(fencepost, ours.bootstrap)
        assert theirs.ask("Metadata", 3, 12, request)["topics"] == []


def a_cluster_that_deletes_nothing_gets_few_topics(host):
    options = ["--brokers=2", "--config=delete.topic.enable=false", "--config=group.initial.rebalance.delay.ms=0"]
    with ClusterProcess(host.fencepost, *options) as cluster:
        result = Shell(host.fencepost, cluster.bootstrap).run("run guarantees")
    text = " ".join(result.stdout.split())
    assert "at most 40 topics" in text and "--max-topics" in text, text
    assert 30 <= result.stderr.count("cannot delete the topic") <= 40, result.stderr
    assert int(re.search(r"(\d+) hold", text.split("guarantees:")[-1])[1]) >= 5, text


def an_interrupted_run_leaves_its_verdicts(host):
    with tempfile.TemporaryDirectory() as folder:
        report = Path(folder, "report.xml")
        for name, wait in ("a", "1ms"), ("b", "100s"):
            Path(folder, name + ".yaml").write_text(f"title: t\nsteps: [clock.advance: {wait}]")
        for options in [], ["--clean"]:
            report.write_text("")
            command = [host.fencepost, "run", folder, f"--junit={report}", "--bootstrap", host.plaintext, *options]
            with subprocess.Popen(command, stdout=subprocess.DEVNULL) as process:
                wait_for(lambda: "a.yaml" in report.read_text())
                process.terminate()
            tests = ElementTree.parse(report).findall(".//testcase")
            assert [it.find("failure") is None for it in tests] == [True, False], report.read_text()


CASES = [
    nothing_foreign_can_be_changed,
    requests_see_only_the_names_of_the_run,
    offsets_outside_a_transaction_are_refused,
    clean_removes_transactions_members_groups_and_topics,
    clean_outlasts_a_lost_terminal_or_pipe,
    every_guest_cleans_up_after_a_lost_terminal_or_pipe,
    the_labs_run_under_one_prefix,
    message_faults_act_on_the_actors,
    a_fault_rule_cannot_make_offsets_hang,
    a_variant_runs_if_the_cluster_matches,
    the_guarantees_hold_and_leave_nothing,
    a_cluster_that_deletes_nothing_gets_few_topics,
    an_interrupted_run_leaves_its_verdicts,
    a_missing_acl_is_named,
    conform_and_bench_keep_to_the_prefix_and_clean_up,
    an_empty_bootstrap_is_an_error,
    a_dry_run_sends_nothing,
    slow_markers_are_awaited,
    another_cluster_at_the_address_is_left_alone,
]


def start_real(stack, version):
    port = int(os.environ.get("PORT", "21500"))
    addresses = [f"127.0.0.1:{port}", f"127.0.0.1:{port + 2}"]
    listeners = f"PLAINTEXT://{addresses[0]},SASL_PLAINTEXT://{addresses[1]}"
    stack.enter_context(Processes(version)).start_broker(
        port,
        *SETTINGS,
        f"listeners={listeners},CONTROLLER://127.0.0.1:{port + 1}",
        f"advertised.listeners={listeners}",
        "listener.security.protocol.map="
        "PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
        "listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config="
        "org.apache.kafka.common.security.scram.ScramLoginModule required;",
    )
    return addresses


def start_simulated(stack, fencepost):
    options = [f"--config={it}" for it in SETTINGS]
    options += [f"--listener={it}://127.0.0.1:0" for it in ("PLAINTEXT", "SASL_PLAINTEXT")]
    listeners = stack.enter_context(ClusterProcess(fencepost, *options, port=None)).listeners
    return [f"127.0.0.1:{it['bound_port']}" for it in listeners]


def main(fencepost, version=None):
    with contextlib.ExitStack() as stack:
        addresses = start_real(stack, version) if version else start_simulated(stack, fencepost)
        host = Host(fencepost, *addresses, is_real=bool(version))
        cases.run([(it.__name__.replace("_", " "), it) for it in CASES], host)


if __name__ == "__main__":
    main(*sys.argv[1:])
