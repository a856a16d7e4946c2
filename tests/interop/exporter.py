#!/usr/bin/env python3
"""`probe --http` as a process: its server, its state file and its options.

With MINUTES, it instead counts the series and the memory for 20 groups on 1,000 partitions.
usage: exporter.py FENCEPOST [MINUTES [OPTION...]]
"""
import atexit
import http.client
import pathlib
import re
import signal
import struct
import subprocess
import sys
import tempfile
import time

import cases
from administration import TOPIC, Administration
from cluster_process import ClusterProcess, resident_kib
from operator_shell import Shell, wait_for
from wire_client import OFFSET_COMMIT, WireClient, array, string

QUICK = ["--watch=1s", "--stalled-after=1s"]


class Exporter:
    def __init__(self, fencepost, cluster, *options):
        self.process = subprocess.Popen(
            [fencepost, "probe", "--bootstrap", cluster.bootstrap, "--all-groups", "--http=0", *options],
            stdout=subprocess.PIPE, text=True)
        atexit.register(self.process.kill)
        self.address = re.fullmatch(r"serving http://(127.0.0.1:\d+)/metrics\n", self.process.stdout.readline())[1]

    def page(self, path):
        connection = http.client.HTTPConnection(self.address, timeout=60)
        connection.request("GET", path)
        return connection.getresponse().read().decode()

    def samples(self, name=""):
        """The values by the rest of each series that begins with this name."""
        return dict(re.findall(rf"^fencepost_{name}(.*) (\S+)$", self.page("/metrics"), re.MULTILINE))

    def end(self, how=signal.SIGTERM):
        self.process.send_signal(how)
        return self.process.wait(60)


def findings_survive_a_kill_and_are_served_while_the_cluster_hangs(fencepost, folder):
    group, labels = 'a "b"', r'{group="a \"b\"",topic="t"'
    options = [*QUICK, "--timeout=1h", f"--state-file={folder}/kept"]
    with ClusterProcess(fencepost) as cluster:
        client = WireClient(cluster.address)
        client.create("t")
        client.produce("t", [("k", "v")] * 10)
        client.commit_offset(group, "t", 2)
        exporter = Exporter(fencepost, cluster, *options)
        found = wait_for(lambda: exporter.samples("topic_stalled_partitions"))
        assert found == {labels + ',cause="no_member",severity="critical"}': "1"}, found
        assert not exporter.samples("group_")
        version = subprocess.check_output([fencepost, "--version"], text=True)
        assert [it.split('"')[1] in version for it in exporter.samples("exporter_build_info")] == [True]
        assert float(exporter.samples("exporter_check_duration_seconds")[""]) >= 1
        assert 'href="metrics"' in exporter.page("/")
        released = (pathlib.Path(__file__).parents[1] / "released/329e3db/metrics.txt").read_text().split()
        assert [it for it in released if not exporter.samples(it.removeprefix("fencepost_"))] == []
        second = Shell(fencepost, cluster.bootstrap).run("probe --all-groups --http=0", *options, code=2)
        assert "another exporter" in second.stderr, second
        exporter.end(signal.SIGKILL)
        client.delete_before("t", 7)
        cluster.process.send_signal(signal.SIGSTOP)
        exporter = Exporter(fencepost, cluster, *options, "--per-partition")
        assert exporter.samples("topic_stalled_partitions") == found
        assert not exporter.samples("topic_lag")
        cluster.process.send_signal(signal.SIGCONT)
        wait_for(lambda: exporter.samples("topic_lost_records_total") == {labels + "}": "5"})
        assert list(exporter.samples("group_committed_offset").values()) == ["2"]
        client.commit_offset(group, "t", 10)
        wait_for(lambda: not exporter.samples("topic_stalled_partitions"))
        assert exporter.end() == 0


def groups_that_wait_on_purpose_do_not_page(fencepost, _folder):
    with ClusterProcess(fencepost) as cluster:
        client = WireClient(cluster.address)
        client.create("t")
        client.produce("t", [("k", "v")] * 10)
        for group in "dr-billing", "retry-1h", "dead":
            client.commit_offset(group, "t", 2)
        exporter = Exporter(fencepost, cluster, *QUICK, "--stalled-after", "dr-.*=standby", "--stalled-after", "retry-.*=2h")
        found = wait_for(lambda: exporter.samples("topic_stalled_partitions"))
        assert [it.split('"')[1] for it in found] == ["dead"], found
        assert len(exporter.samples("topic_lag")) == 3


def a_topic_that_only_others_may_see_is_a_warning(fencepost, _folder):
    settings = ["authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "allow.everyone.if.no.acl.found=true"]
    with ClusterProcess(fencepost, *[f"--config={it}" for it in settings]) as cluster:
        client = WireClient(cluster.address)
        for topic in "open", "protected":
            client.create(topic)
            client.commit_offset("g", topic, 0)
        probe = Shell(fencepost, cluster.bootstrap)
        assert not probe.run("probe --all-groups").stderr
        Administration(fencepost, cluster.bootstrap).grant("other", [(TOPIC, "protected", 2)])
        exporter = Exporter(fencepost, cluster, *QUICK)
        wait_for(lambda: exporter.samples("exporter_warning") == {'{cause="missing_acl",permission="DESCRIBE on Topic"}': "1"})
        assert exporter.samples("exporter_list_complete") == {"": "0"}
        assert "ACLs hide topics" in probe.run("probe --all-groups").stderr


def wrong_options_are_refused_and_no_file_is_lost(fencepost, folder):
    notes = folder / "notes"
    notes.write_text("mine")
    with ClusterProcess(fencepost) as cluster:
        for options, code, words in [
                ("--http=x", 2, "HOST:PORT"), (f"--http={cluster.bootstrap}", 1, "cannot listen"),
                ("--http=0 --prometheus", 2, "--prometheus"), ("--stalled-after=1m", 2, "--http"),
                ("--http=0 --stalled-after=5", 2, "no unit"), ("--http=0 --stalled-after=5s", 2, "at least"),
                ("--http=0 --stalled-after=g=never", 2, "REGEX=standby"), ("--http=0 --stalled-after=standby", 2, "REGEX=standby"),
                ("--http=0 --stalled-after=[=1h", 2, "regular expression"), ("--http=0 --stalled-after==1h", 2, "name the groups"),
                ("--http=0 --stalled-after=1h --stalled-after=2h", 2, "only one"),
                ("--http=0 --watch=5m", 2, "at most"), (f"--http=0 --state-file={notes}", 2, "not a state file"),
                (f"--http=0 --state-file={folder}", 2, "not a regular file"),
                (f"--http=0 --state-file={folder}/missing/state", 1, "--state-file")]:
            result = Shell(fencepost, cluster.bootstrap).run("probe --all-groups " + options, code=code)
            assert words in result.stderr, result
    assert notes.read_text() == "mine"


def series_are_few_and_memory_is_flat(fencepost, folder):
    """Ten groups work and ten are dead. One partition of each topic gets records."""
    topics = [f"topic{it}" for it in range(10)]
    with ClusterProcess(fencepost) as cluster:
        client = WireClient(cluster.address)
        for topic in topics:
            client.create(topic, partitions=100)
        offsets = array(struct.pack(">iq", it, 0) + string("") for it in range(100))
        for group in map(str, range(20)):
            client.commit_offset(group, topics[0], 0)
            head = string(group) + struct.pack(">i", -1) + string("") + struct.pack(">q", -1)
            client.succeed(OFFSET_COMMIT, 2, head + array(string(it) + offsets for it in topics), -2)
        exporter = Exporter(fencepost, cluster, f"--state-file={folder}/large", *sys.argv[3:])
        sizes = []
        for _ in range(4 * int(sys.argv[2])):
            for topic in topics:
                offset = client.produce(topic)
                for group in range(10):
                    client.commit_offset(str(group), topic, offset + 1)
            time.sleep(15)
            sizes.append(resident_kib(exporter.process.pid))
            series = len(exporter.samples())
            print(f"{series} series, {sizes[-1]} KiB", flush=True)
            assert series < 2000
        assert len(exporter.samples("topic_stalled_partitions")) == 100
        assert max(sizes) < 1.1 * max(sizes[:len(sizes) // 3])


if __name__ == "__main__":
    CASES = [series_are_few_and_memory_is_flat] if sys.argv[2:] else [
        findings_survive_a_kill_and_are_served_while_the_cluster_hangs, a_topic_that_only_others_may_see_is_a_warning,
        groups_that_wait_on_purpose_do_not_page, wrong_options_are_refused_and_no_file_is_lost]
    with tempfile.TemporaryDirectory() as scratch:
        cases.run([(it.__name__, it) for it in CASES], sys.argv[1], pathlib.Path(scratch))
