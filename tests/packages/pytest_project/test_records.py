"""The calls that need no client library, and the guards against a test that tests nothing."""

import subprocess
import sys
import time

import pytest
from confluent_kafka import Consumer, Producer, TopicPartition
from fencepost import Cluster, FencepostError, Progress

pytestmark = pytest.mark.fencepost(topics=["in:2:3", "out"], brokers=3)


def consumer_of(cluster, **settings):
    usual = {"group.id": "g", "auto.offset.reset": "earliest", "enable.auto.commit": False}
    consumer = Consumer({"bootstrap.servers": cluster.bootstrap_servers, **usual, **settings})
    consumer.subscribe(["in"])
    return consumer


def test_a_produced_record_meets_no_fault_and_is_where_java_puts_it(fencepost):
    rule = fencepost.fault("drop", "Produce")
    keys = [f"Zoë {it}" for it in range(20)]
    for key in keys:
        fencepost.produce("in", b"\xff", key=key, headers=[("h", b"\0"), ("h", None)])
    assert rule.hits == 0 and not fencepost.requests("Produce")
    rule.remove()
    producer = Producer({"bootstrap.servers": fencepost.bootstrap_servers, "partitioner": "murmur2"})
    for key in keys:
        producer.produce("in", None, key, headers={"h": "1"})
    producer.flush(30)
    records = fencepost.records("in", until_count=40)
    assert len({(it.key, it.partition) for it in records}) == 20
    assert {(it.value, tuple(it.headers)) for it in records} == {(b"\xff", (("h", b"\0"), ("h", None))), (None, (("h", b"1"),))}


def test_only_committed_records_are_read(fencepost):
    producer = Producer({"bootstrap.servers": fencepost.bootstrap_servers, "transactional.id": "t"})
    producer.init_transactions(30)
    for value in "aborted", "committed":
        producer.begin_transaction()
        producer.produce("out", value)
        producer.flush(30)
        fencepost.produce("out", "plain")
        assert len(fencepost.records("out")) <= 1
        (producer.abort_transaction if value == "aborted" else producer.commit_transaction)(30)
    values = [it.value for it in fencepost.records("out", until_count=3)]
    assert values == [b"plain", b"committed", b"plain"]
    with pytest.raises(FencepostError, match="at most 3 of 4"):
        fencepost.records("out", until_count=4, timeout_ms=10)
    with pytest.raises(FencepostError, match="no topic 'outt'"):
        fencepost.records("outt")


@pytest.mark.parametrize("broker", [1, 2])
def test_a_failover_hides_no_record(fencepost, broker):
    fencepost.produce("in", "a", "b")
    fencepost.records("in", until_count=2)
    fencepost.broker(broker, "crash")
    assert len(fencepost.records("in")) == 2


@pytest.mark.parametrize("protocol", ["classic", "consumer"])
def test_a_consumer_that_never_commits_has_not_consumed(fencepost, protocol):
    consumer = consumer_of(fencepost, **{"group.protocol": protocol})
    deadline = time.monotonic() + 30
    while not consumer.assignment() and time.monotonic() < deadline:
        consumer.poll(0.02)
    with pytest.raises(FencepostError, match="no committed record"):
        fencepost.wait_until_consumed("g", "in", timeout_ms=10)
    fencepost.produce("in", "a", "b", partition=1)
    assert len(consumer.consume(2, 30)) == 2
    assert fencepost.progress("g") == [Progress("in", 0, None, 0, 0, False), Progress("in", 1, None, 0, 2, False)]
    consumer.commit(offsets=[TopicPartition("in", 1, 1)], asynchronous=False)
    with pytest.raises(FencepostError, match="in-1 ends at offset 2, and the group has committed 1"):
        fencepost.wait_until_consumed("g", "in", timeout_ms=10)
    consumer.commit(asynchronous=False)
    fencepost.wait_until_consumed("g", "in")
    consumer.close()


def test_a_rule_that_never_fires_fails_its_test(tmp_path):
    (tmp_path / "test_idle.py").write_text("""
def test_idle(fencepost): fencepost.fault("drop", "EndTxn")
def test_removed(fencepost): fencepost.fault("drop", "Produce").remove()
def test_optional(fencepost): fencepost.fault("drop", "EndTxn", optional=True)
def test_failed(fencepost): assert not fencepost.fault("drop", "EndTxn")
""")
    command = [sys.executable, "-m", "pytest", tmp_path]
    output = subprocess.run(command, capture_output=True, text=True, check=False).stdout
    assert "1 failed, 3 passed, 2 errors in" in output and "never fired: action=drop api=EndTxn" in output
    with pytest.raises(FencepostError, match="never fired"), Cluster() as cluster:
        cluster.fault("drop", "EndTxn")
