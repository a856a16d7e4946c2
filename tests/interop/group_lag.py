#!/usr/bin/env python3
"""What `probe --group` says about lag that does not reach 0.

usage: group_lag.py FENCEPOST [KAFKA_VERSION]
With a version, the broker is a real one on PORT (default 21500) and the next port.
"""
import contextlib
import os
import socket
import struct
import sys
import threading

import cases
from administration import DESCRIBE, READ
from cluster_process import ClusterProcess, connect, frame, read_frame
from control import ControlledCluster
from operator_shell import Shell, wait_for
from real_broker import Processes
from wire_client import ONE_RECORD, WireClient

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
    assert broker.probe("causes", 2000)["value"].endswith("beyond its end")
    broker.delete_before("causes", 4)
    report = broker.probe("causes", 1)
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
    assert verdicts == {"member": "behind", "dropped": "no_member"}, verdicts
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
    assert "the producer of healthy is active" in broker.paste(report["command"]).stderr
    assert broker.probe("healthy", 104)["verdict"] == "caught_up"


def a_hanging_transaction_ahead_is_announced(broker):
    broker.create("-late")
    producer = broker.begin("-late")
    broker.finish(producer, commits=False)
    broker.produce("-late")
    broker.produce("-late", producer=producer)
    report = broker.probe("-late", 0)
    assert "since offset 3" in report["warning"] and "command" not in report, report
    report = broker.probe("-late", 3, "-X", "client.id=a b", "-X", "sasl.password=hush", code=1)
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
    a_denied_check_is_never_reported_as_fine,
    a_service_without_the_admin_apis_is_read_instead,
]


def main(fencepost, version=None):
    with Processes(version) if version else contextlib.nullcontext() as processes:
        if version:
            address = processes.start_broker(int(os.environ.get("PORT", "21500")), *SETTINGS)
        else:
            address = ClusterProcess(fencepost, *(f"--config={it}" for it in SETTINGS)).address
        cases.run([(it.__name__.replace("_", " "), it) for it in CASES], Broker(fencepost, address))


if __name__ == "__main__":
    main(*sys.argv[1:])
