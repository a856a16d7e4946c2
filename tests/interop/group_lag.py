#!/usr/bin/env python3
"""What `probe --group` says about lag that does not reach 0.

usage: group_lag.py FENCEPOST [KAFKA_VERSION]
With a version, the broker is a real one on PORT (default 21500) and the next port.
"""
import contextlib
import copy
import json
import os
import re
import socket
import struct
import subprocess
import sys
import threading
import time

import cases
from administration import DESCRIBE, READ, Administration
from cluster_process import ClusterProcess, connect, frame, read_frame
from control import ControlledCluster
from operator_shell import Shell, on_terminal, wait_for
from real_broker import Processes
from wire_client import FIND_COORDINATOR, ONE_RECORD, WireClient, string

SETTINGS = ["authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "allow.everyone.if.no.acl.found=true", "group.initial.rebalance.delay.ms=0",
            "transaction.partition.verification.enable=false"]
SPLIT = ["readableRecords", "markers", "abortedRecords", "removedOffsets", "behindOpenTransaction"]


class Broker(Shell, WireClient):
    """Each case uses one name for its topic, its group and its transactional.id."""

    def __init__(self, fencepost, address):
        Shell.__init__(self, fencepost, f"{address[0]}:{address[1]}")
        WireClient.__init__(self, address)

    def begin(self, name, count=1):
        producer = self.init(name)
        self.write(producer, name, ONE_RECORD * count)
        return producer

    def finish(self, producer, commits):
        end = self.end_offset(producer.name)
        self.end(producer, commits)
        wait_for(lambda: self.end_offset(producer.name, committed=True) > end)

    def probe(self, name, offset=None, *options, code=0):
        """The partition's verdict object, with all other facts added to it."""
        if offset is not None:
            self.commit_offset(name, name, offset)
        rows = self.rows(f"probe --group={name}", *options, code=code)
        verdict = next((it for it in rows if it["fact"] == "verdict"), {})
        return {it["fact"]: it["value"] for it in rows} | verdict

    def restrict(self, topic, principal, operation):
        self.allow(principal, topic, operation)
        wait_for(lambda: "AUTHORIZATION" in self.run(
            f"txn describe-producers --partition 0 --topic {topic}", code=None).stderr)


def split(report):
    return [report[it] for it in SPLIT]


def each_cause_of_lag_has_its_verdict(broker):
    broker.create("causes")
    broker.finish(broker.begin("causes", 5), commits=True)
    broker.finish(broker.begin("causes", 3), commits=False)
    for offset, verdict, counts in [(10, "caught_up", [0, 0, 0, 0, 0]),
                                    (9, "only_markers_or_aborted", [0, 1, 0, 0, 0]),
                                    (5, "only_markers_or_aborted", [0, 2, 3, 0, 0]),
                                    (7, "only_markers_or_aborted", [0, 1, 2, 0, 0]),
                                    (2, "no_member", [3, 2, 3, 0, 0])]:
        report = broker.probe("causes", offset)
        assert (report["verdict"], split(report)) == (verdict, counts), report
        assert (report["committedOffset"], report["lag"]) == (offset, 10 - offset), report
        assert (report["lastStableOffset"], report["highWatermark"]) == (10, 10), report
    assert broker.probe("causes", 2000, code=1)["value"].endswith("beyond its end")
    broker.delete_before("causes", 4)
    report = broker.probe("causes", 1, code=1)
    assert (report["verdict"], split(report)) == ("offset_out_of_range", [1, 2, 3, 3, 0]), report


def a_member_is_behind_only_on_its_own_partitions(broker):
    for topic in ("member", "dropped", "fresh"):
        broker.create(topic)
        broker.produce(topic)
    broker.commit_offset("member", "member", 0)
    broker.commit_offset("member", "dropped", 0)
    broker.join("member", "member")
    verdicts = {it["topic"]: it["verdict"] for it in broker.rows("probe --group member")
                if it["fact"] == "verdict"}
    assert verdicts == {"member": "behind", "dropped": "unsubscribed"}, verdicts
    broker.join("fresh", "fresh")
    assert broker.probe("fresh")["verdict"] == "no_committed_offset"


def a_transaction_is_blamed_only_once_it_is_reached(broker):
    broker.create("healthy")
    broker.produce("healthy", ONE_RECORD * 100)
    broker.finish(broker.begin("healthy", 2), commits=False)
    broker.begin("healthy")
    report = broker.probe("healthy", 3)
    assert (report["verdict"], split(report)) == ("no_member", [97, 1, 2, 0, 1]), report
    assert "txn" not in broker.run("probe --group healthy").stdout
    report = broker.probe("healthy", 100, code=1)
    assert report["verdict"] == "waiting_for_transaction", report
    assert report["advice"].startswith("wait"), report
    assert "checkpoint" in report["caution"], report
    warnings = broker.paste(report["command"]).stderr.splitlines()
    assert "Flink" in warnings[0] and "the producer of healthy is active" in warnings[1], warnings
    broker.produce("healthy", ONE_RECORD * 2)
    report = broker.probe("healthy", 105)
    assert report["verdict"] == "no_member" and "command" not in report, report
    assert "read_uncommitted" in report["isolation"], report
    assert broker.probe("healthy", 106)["verdict"] == "caught_up"


def a_hanging_transaction_ahead_is_announced(broker):
    broker.create("-late")
    producer = broker.begin("-late")
    broker.finish(producer, commits=False)
    broker.produce("-late")
    broker.produce("-late", producer=producer)
    report = broker.probe("-late", 0, code=1)
    assert "since offset 3" in report["warning"] and "command" not in report, report
    metrics = broker.run("probe --group=-late --prometheus", code=1).stdout
    assert 'group_hanging_transactions{topic="-late",partition="0",group="-late"} 1' in metrics
    report = broker.probe("-late", 3, "--max-read-mib=0", code=1)
    assert report["verdict"] == "hanging_transaction" and "find-hanging" in report["command"], report
    report = broker.probe("-late", 3, "-X", "client.id=a b", "-X", "sasl.password=hush",
                          "-X", "security.protocol=PLAINTEXT", code=1)
    assert report["verdict"] == "hanging_transaction", report
    assert "'client.id=a b'" in report["command"] and "hush" not in report["command"], report
    assert "SASL_PASSWORD" in broker.paste(report["command"], code=127).stderr
    broker.paste(report["command"], "--yes", environment={"SASL_PASSWORD": "hush"})
    assert broker.probe("-late")["verdict"] == "only_markers_or_aborted"


def a_long_lag_is_sampled(broker):
    broker.create("long")
    producer = broker.init("long")
    for commits in (False, True):
        for _ in range(60):
            broker.write(producer, "long", [("k", "v" * 2000)] * 10)
        broker.finish(producer, commits)
    report = broker.probe("long", 0)
    assert (split(report), report["isEstimate"]) == ([600, 2, 600, 0, 0], False), report
    report = broker.probe("long", 0, "--max-read-mib", "1")
    assert report["isEstimate"] and "samples" in report["estimate"], report
    assert sum(split(report)) == 1202 and abs(report["readableRecords"] - 600) < 130, report
    assert "<=1202" in broker.run("probe --group long --max-read-mib 0").stdout


def metrics_have_the_true_lag(broker):
    broker.create("metrics")
    broker.finish(broker.begin("metrics", 4), commits=True)
    broker.commit_offset('a"b', "metrics", 1)
    text = broker.run('probe --prometheus --group a"b').stdout
    labels = 'topic="metrics",partition="0",group="a\\"b"'
    for line in [f"lag_offsets{{{labels}}} 4", f"lag_readable_records{{{labels}}} 3",
                 f'lag_verdict{{{labels},verdict="no_member"}} 1',
                 'check_complete{group="a\\"b"} 1']:
        assert f"fencepost_group_{line}" in text.splitlines(), (line, text)
    missing = broker.run("probe --prometheus --group mistyped", code=1).stdout
    assert 'fencepost_group_check_complete{group="mistyped"} 0' in missing, missing


def every_run_says_whether_an_operator_is_needed(broker):
    cluster = ControlledCluster(broker.fencepost)
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        for address, option, code, cause in [
                (cluster.address, "--watch=1s", 0, None),
                (cluster.address, "--include-groups=none", 1, "check_incomplete"),
                (cluster.address, "--command-config=missing.properties", 2, "check_incomplete"),
                (unused.getsockname(), "--timeout=1s", 3, "cluster_unreachable")]:
            shell = Shell(broker.fencepost, f"{address[0]}:{address[1]}")
            lines = shell.run("probe --all-groups --prometheus", option, code=code).stdout.splitlines()
            assert f"fencepost_probe_needs_operator {min(code, 1)}" in lines, lines
            assert not cause or f'fencepost_probe_finding{{cause="{cause}"}} 1' in lines, lines


def a_two_phase_sink_is_not_offered_for_an_abort(broker):
    broker.create("sink-0-7")
    producer = broker.begin("sink-0-7")
    report = broker.probe("sink-0-7", 0, code=1)
    assert "Flink sink" in report["caution"] and " describe " in report["command"], report
    assert "Flink sink" in broker.rows("txn fence sink-0-7")[0]["caution"]
    broker.finish(producer, commits=True)


def each_partition_has_its_owner_and_its_age(broker):
    broker.create("owned", partitions=2)
    now_ms = broker.now_ms
    for hours in (3, 2, 1):
        broker.now_ms = lambda hours=hours: now_ms() - hours * 3600000
        broker.produce("owned")
    broker.now_ms = now_ms
    broker.commit_offset("owned", "owned", 1)
    member = broker.join("owned", "owned")
    *facts, first, second = broker.rows("probe --group owned")
    assert (first["memberId"], first["clientId"], first["host"]) == (member, "test", "/127.0.0.1")
    assert first["oldestUnreadAgeMs"] // 3600000 == 2, first
    assert (second["subject"], second["memberId"]) == ("owned-1", None), second
    assert any(it["fact"] == "unassigned" and "owned-1" in it["value"] for it in facts), facts
    assert broker.probe("owned", None, "--max-read-mib=0")["verdict"] == "behind"


def the_verdict_comes_first_and_the_rest_fits_the_terminal(broker):
    name = "a-rather-long-name-for-everything"
    broker.create(name, partitions=3)
    broker.produce(name, ONE_RECORD * 5)
    broker.finish(broker.begin(name, 2), commits=False)
    broker.commit_offset(name, name, 1)
    broker.join(name, name)
    for scope in (["--group", name], ["--all-groups", "--include-groups", name]):
        text = on_terminal(80, broker.fencepost, "probe", "--bootstrap", broker.bootstrap, *scope)
        lines = text.splitlines()
        assert f"group {name}: behind" in lines[0], text
        assert all(len(it) <= 80 or re.search("fencepost |-groups.sh ", it) for it in lines), text
        assert "generation" not in text and "Removed" not in text, text


def a_partition_that_a_stable_group_leaves_out_is_stuck(broker):
    broker.create("grown")
    member = broker.join("grown", "grown", is_assigned=False)
    assert broker.probe("grown", None, "--watch=1s")["verdict"] == "caught_up"
    broker.produce("grown")
    report = broker.probe("grown", None, "--watch=1s", code=1)
    assert (report["verdict"], report["trend"]) == ("no_member", "stuck"), report
    broker.leave("grown", member)


def a_future_timestamp_does_not_hide_such_a_partition(broker):
    broker.create("ahead")
    member = broker.join("ahead", "ahead", is_assigned=False)
    writer = copy.copy(broker)
    writer.now_ms = lambda: broker.now_ms() + 1_800_000
    writer.produce("ahead")
    assert broker.probe("ahead", None, "--watch=1s", code=1)["trend"] == "stuck"
    broker.leave("ahead", member)


def too_few_replicas_stop_a_group_only_before_kafka_3_7(broker):
    for version, is_stopped in [("3.6", True), ("3.7", False)]:
        with ClusterProcess(broker.fencepost, f"--as-version={version}") as cluster:
            other = Broker(broker.fencepost, cluster.address)
            other.create("few", {"min.insync.replicas": 2})
            # The group can still read this topic, although producers with acks=all fail.
            assert ("under min ISR" in other.probe("few", 0).get("replicas", "")) == is_stopped
            assert "under_min_isr" not in other.run("probe --group=few --prometheus").stdout
            other.configure("__consumer_offsets", "min.insync.replicas", 2)
            metrics = other.run("probe --group=few --prometheus", code=None).stdout
            assert ("under_min_isr" in metrics) == is_stopped, metrics
            verdict = other.probe("few", code=int(is_stopped))["verdict"]
            assert verdict == ("waiting_for_replicas" if is_stopped else "caught_up"), verdict


def a_subscription_to_a_missing_topic_is_named(broker):
    member = broker.join("misspelt", "odrers")
    report = broker.probe("misspelt")
    assert report["missing topic"] == "the group subscribes to odrers, which does not exist", report
    broker.create("odrers")
    assert "missing topic" not in broker.probe("misspelt")
    broker.leave("misspelt", member)


def all_groups_are_listed_worst_first(broker):
    broker.create("sweep")
    broker.produce("sweep", ONE_RECORD * 3)
    producer = broker.begin("sweep")
    for name, offset in (("sweep-a", 4), ("sweep-b", 2), ("sweep-c", 3), ("sweep-d", 0)):
        broker.commit_offset(name, "sweep", offset)
    member = broker.join("sweep-c", "sweep")
    rows = [it for it in broker.rows("probe --all-groups", code=1) if "sweep" in it.get("group", "")]
    summaries = [it for it in rows if it["fact"] == "summary"]
    assert [it["group"][-1] for it in summaries] == list("cdba"), summaries
    assert (summaries[0]["transaction"], summaries[0]["memberId"]) == ("sweep", member), summaries
    assert [it["readableRecords"] for it in rows if it["fact"] == "verdict"] == [0, 3, 1, 0], rows
    lines = broker.run("probe --all-groups", code=1).stdout.splitlines()
    assert lines[0].startswith("the worst is group ") and " fencepost probe --group" in lines[1], lines
    assert any(it.startswith("sweep-c") and it.endswith("/127.0.0.1") for it in lines), lines
    metrics = broker.run("probe --all-groups --prometheus", code=1).stdout
    assert metrics.count("# TYPE fencepost_group_lag_offsets") == 1, metrics
    assert 'group_verdict{group="sweep-c",verdict="waiting_for_transaction"} 1' in metrics, metrics
    broker.finish(producer, commits=True)


def watching_tells_slow_from_stuck_and_rebalancing(broker):
    for topic in ("still", "growing"):
        broker.create(topic)
        broker.produce(topic, ONE_RECORD * 5000)
    expected = {"w-gaining": "progressing", "w-losing": "falling_behind", "w-stuck": "stuck",
                "w-rebalancing": "rebalancing"}
    for group in expected:
        broker.commit_offset(group, "growing" if group == "w-losing" else "still", 0)
    command = [broker.fencepost, "probe", "--all-groups", "--watch=4s", "--json"]
    with subprocess.Popen([*command, "--bootstrap", broker.bootstrap], stdout=subprocess.PIPE) as it:
        output = []
        reader = threading.Thread(target=lambda: output.extend(it.stdout))
        reader.start()
        offset = 0
        while reader.is_alive():
            offset += 1
            broker.commit_offset("w-gaining", "still", offset)
            broker.produce("growing", ONE_RECORD * 5)
            broker.commit_offset("w-losing", "growing", offset)
            member = broker.join("w-rebalancing", "still")
            time.sleep(0.1)
            broker.leave("w-rebalancing", member)
    rows = {it["group"]: it for it in map(json.loads, output) if it["fact"] == "verdict"}
    assert {it: rows[it]["trend"] for it in expected} == expected, rows
    assert rows["w-gaining"]["catchUpMs"] > 0 and it.returncode == 1, rows


def old_offsets_raise_no_alarm(broker):
    now_ms = broker.now_ms
    broker.now_ms = lambda: now_ms() - 2 * 86400000
    for topic in ("old-v1", "old-v2"):
        broker.create(topic)
        broker.produce(topic, ONE_RECORD * 2)
    broker.now_ms = now_ms
    for group in ("old-moved", "old-left", "old-manual"):
        broker.commit_offset(group, "old-v1", 0)
    broker.commit_offset("old-moved", "old-v2", 2)
    broker.join("old-moved", "old-v2")
    broker.leave("old-left", broker.join("old-left", "old-v1"))

    def verdicts(*options, code=0):
        rows = broker.rows("probe --all-groups --include-groups old-.*", *options, code=code)
        return {it["group"][4:]: it["verdict"] for it in rows if it["fact"] == "summary"}

    assert verdicts("--abandoned-after=1d") == {
        "moved": "caught_up", "left": "abandoned", "manual": "no_member"}
    assert verdicts("--watch=1s", "--abandoned-after=1d")["manual"] == "abandoned"
    assert verdicts("--abandoned-after=3d")["left"] == "no_member"
    assert verdicts("--watch=1s", code=1)["left"] == "no_member"
    assert list(verdicts("--exclude-groups=.*-m.*")) == ["left"]
    assert list(verdicts("--exclude-topics=old-v1")) == ["moved"]
    assert not verdicts("--include-topics=old", code=1)
    assert "regular expression" in broker.run("probe --all-groups --include-topics=*", code=2).stderr


def commit_on_partition(admin, group, topic, partition, offset):
    committed = {"partitionIndex": partition, "committedOffset": offset,
                 "committedLeaderEpoch": -1, "committedMetadata": ""}
    admin.ask("OffsetCommit", 8, 8, {
        "groupId": group, "generationIdOrMemberEpoch": -1, "memberId": "", "groupInstanceId": None,
        "topics": [{"name": topic, "partitions": [committed]}]})


def a_manual_assignment_covers_partitions_without_an_offset(broker):
    broker.create("manual", partitions=2)
    producer = broker.begin("manual")
    commit_on_partition(Administration(broker.fencepost, broker.bootstrap), "manual", "manual", 1, 0)
    report = broker.probe("manual", code=1)
    assert (report["partition"], report["verdict"]) == (0, "waiting_for_transaction"), report
    assert "assign()" in report["reads"], report
    broker.finish(producer, commits=True)


def a_refused_description_is_unknown(broker):
    for topic in ("refused", "secret"):
        broker.create(topic)
        broker.commit_offset("refused", topic, 0)
    admin = Administration(broker.fencepost, broker.bootstrap)
    admin.ask("ConsumerGroupHeartbeat", 68, 1, {
        "groupId": "refused", "memberId": "m", "memberEpoch": 0, "instanceId": None, "rackId": None,
        "rebalanceTimeoutMs": 60000, "subscribedTopicNames": ["refused", "secret"],
        "subscribedTopicRegex": None, "serverAssignor": None, "topicPartitions": []})
    broker.restrict("secret", "User:other", READ)
    assert "DESCRIBE on all topics of its" in broker.probe("refused", code=1)["incomplete"]
    assert broker.rows("probe --all-groups --include-groups=refused", code=1)[0]["verdict"] == "unknown"


def groups_share_their_requests_also_after_a_failure(broker):
    cluster = ControlledCluster(broker.fencepost)
    other = Broker(broker.fencepost, cluster.address)
    for number in range(100):
        other.commit_offset(f"g{number}", "orders", 0)

    def requests_of_a_sweep(*options):
        before = len(cluster.get("/v1/requests?limit=10000")["requests"])
        rows = other.rows("probe --all-groups", *options)
        assert [it["verdict"] for it in rows if it["fact"] == "summary"] == ["caught_up"] * 100
        return len(cluster.get("/v1/requests?limit=10000")["requests"]) - before

    assert 0 < requests_of_a_sweep("--watch=1s") < 100
    cluster.post("/v1/faults", action="error", api="OffsetFetch", error="NOT_COORDINATOR")
    assert requests_of_a_sweep() < 300


def a_long_offsets_log_hides_no_transaction(broker):
    cluster = ControlledCluster(broker.fencepost, "--config=offsets.topic.num.partitions=1")
    other = Broker(broker.fencepost, cluster.address)
    other.commit_offset("held", "orders", 0)
    other.commit_offset("fine", "orders", 0)
    producer = other.init("lost")
    other.send_offset(producer, "held", "orders", 0)
    cluster.post("/v1/faults", action="error", api="WriteTxnMarkers",
                 error="UNSUPPORTED_FOR_MESSAGE_FORMAT")
    other.end(producer, commits=False)
    for _ in range(50):
        other.commit_offset("x" * 30000, "orders", 0)
    assert other.probe("held", None, "--max-read-mib=1", code=1)["verdict"] == "hanging_transaction"
    report = other.probe("fine", None, "--max-read-mib=1")
    assert report["verdict"] == "caught_up" and "lost" in report["warning"], report


def an_empty_fetch_is_no_proof_of_compaction(broker):
    cluster = ControlledCluster(broker.fencepost)
    other = Broker(broker.fencepost, cluster.address)
    other.produce("orders", ONE_RECORD * 50)
    other.commit_offset("orders", "orders", 0)
    cluster.post("/v1/faults", action="error", api="Fetch", error="NONE", count=-1)
    report = other.probe("orders")
    assert (report["verdict"], report["readableRecords"]) == ("no_member", 50), report
    assert "returned no records" in report["estimate"], report


def a_share_group_exists(broker):
    broker.create("shared")
    broker.succeed(FIND_COORDINATOR, 1, string("shared") + b"\0", 4)
    member = b"\x17" + b"AAAAAAAAQACAAAAAAAAAAQ"
    broker.succeed(76, 1, b"\0\7shared" + member + bytes(5) + b"\2\7shared\0", 5)
    report = broker.probe("shared")
    assert (report["protocol"], report["verdict"]) == ("share", "caught_up"), report


def a_denied_check_is_never_reported_as_fine(broker):
    broker.create("denied")
    broker.produce("denied")
    broker.create("quiet")
    broker.create("hidden")
    for name, offset in (("denied", 0), ("quiet", 0), ("hidden", 0)):
        broker.commit_offset(name, name, offset)
    broker.commit_offset("reached", "denied", 1)
    broker.begin("denied")
    for topic in ("denied", "quiet"):
        broker.restrict(topic, "User:ANONYMOUS", DESCRIBE)
    broker.restrict("hidden", "User:other", READ)
    report = broker.probe("reached", code=1)
    assert (report["verdict"], report["lastStableOffset"]) == ("unchecked_transaction", 1), report
    assert "may have reached" in broker.probe("denied", code=1)["incomplete"]
    assert "ACLs may hide topics" in broker.probe("hidden", code=1)["incomplete"]
    assert broker.probe("quiet")["verdict"] == "caught_up"


def relay_without(listener, address, missing):
    """Passes requests on, but takes the missing APIs out of the ApiVersions responses."""

    def serve(client):
        with contextlib.suppress(OSError), client, connect(address) as server:
            while request := read_frame(client):
                server.sendall(frame(request))
                response = read_frame(server)
                if request[:2] == struct.pack(">h", 18) and response[4:6] == b"\0\0":
                    end = 7 + 7 * (response[6] - 1)
                    kept = [response[at:at + 7] for at in range(7, end, 7)
                            if response[at + 1] not in missing]
                    response = response[:6] + bytes([len(kept) + 1]) + b"".join(kept) + response[end:]
                client.sendall(frame(response))

    with contextlib.suppress(OSError):
        while True:
            threading.Thread(target=serve, args=[listener.accept()[0]], daemon=True).start()


def a_service_without_the_admin_apis_is_read_instead(broker):
    with socket.create_server(("127.0.0.1", 0)) as listener:
        address = listener.getsockname()
        service = ControlledCluster(broker.fencepost, f"--advertised-host=127.0.0.1:{address[1]}")
        bound = "127.0.0.1", service.get("/v1/addresses")["listeners"][0]["bound_port"]
        threading.Thread(target=relay_without, args=[listener, bound, {61, 65, 66}],
                         daemon=True).start()
        other = Broker(broker.fencepost, address)
        other.create("service")
        assert other.probe("service", 0)["verdict"] == "caught_up"
        other.begin("service")
        report = other.probe("service", code=1)
        assert report["verdict"] == "waiting_for_transaction" and "command" not in report, report


CASES = [
    each_cause_of_lag_has_its_verdict,
    a_member_is_behind_only_on_its_own_partitions,
    a_transaction_is_blamed_only_once_it_is_reached,
    a_hanging_transaction_ahead_is_announced,
    a_long_lag_is_sampled,
    metrics_have_the_true_lag,
    every_run_says_whether_an_operator_is_needed,
    a_two_phase_sink_is_not_offered_for_an_abort,
    each_partition_has_its_owner_and_its_age,
    the_verdict_comes_first_and_the_rest_fits_the_terminal,
    a_partition_that_a_stable_group_leaves_out_is_stuck,
    a_future_timestamp_does_not_hide_such_a_partition,
    too_few_replicas_stop_a_group_only_before_kafka_3_7,
    a_subscription_to_a_missing_topic_is_named,
    all_groups_are_listed_worst_first,
    watching_tells_slow_from_stuck_and_rebalancing,
    old_offsets_raise_no_alarm,
    a_manual_assignment_covers_partitions_without_an_offset,
    groups_share_their_requests_also_after_a_failure,
    a_long_offsets_log_hides_no_transaction,
    an_empty_fetch_is_no_proof_of_compaction,
    a_denied_check_is_never_reported_as_fine,
    a_service_without_the_admin_apis_is_read_instead,
]


def main(fencepost, version=None):
    with Processes(version) if version else contextlib.nullcontext() as processes:
        if version:
            address = processes.start_broker(int(os.environ.get("PORT", "21500")), *SETTINGS)
        else:
            address = ClusterProcess(fencepost, *(f"--config={it}" for it in SETTINGS)).address
        chosen = CASES + ([a_share_group_exists] if not version or version >= "4.2" else [])
        if not version or version >= "4.0":
            chosen.append(a_refused_description_is_unknown)
        cases.run([(it.__name__.replace("_", " "), it) for it in chosen], Broker(fencepost, address))


if __name__ == "__main__":
    main(*sys.argv[1:])
