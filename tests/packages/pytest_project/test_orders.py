"""The pytest fixture and the control API, with librdkafka as the client."""

import subprocess
import sys
import time

import pytest
from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition
from fencepost import Cluster, FencepostError

pytestmark = pytest.mark.fencepost(topics=["orders:2"])
ID = "shop/1 ü+"


def open_transaction(cluster):
    producer = Producer({"bootstrap.servers": cluster.bootstrap_servers, "transactional.id": ID})
    producer.list_topics("orders", 30)
    producer.init_transactions(30)
    producer.begin_transaction()
    producer.produce("orders", b"paid", partition=0)
    producer.flush(30)
    return producer


def end_offset(cluster):
    return cluster.call("GET", "/v1/partitions/orders/0")["log_end_offset"]


def test_a_commit_whose_response_is_lost_is_retried(fencepost):
    fencepost.fault("lose_reply", "EndTxn", transactional_id_pattern="shop/.*")
    open_transaction(fencepost).commit_transaction(30)
    commits = fencepost.requests("EndTxn", transactional_id=ID)
    assert [it.outcome for it in commits] == ["response_lost", "ok"]
    entries, cursor = [], 0
    while (page := fencepost.call("GET", "/v1/history", after=cursor, limit=7))["entries"]:
        entries, cursor = entries + page["entries"], page["next"]
    assert [it["id"] for it in entries] == list(range(1, cursor + 1))
    states = [it["state"] for it in entries if it["kind"] == "transaction"]
    assert states == ["Empty", "Ongoing", "PrepareCommit", "CompleteCommit"]


@pytest.mark.fencepost(brokers=3, version="3.9", config={"auto.create.topics.enable": False})
def test_an_expired_transaction_cannot_commit(fencepost):
    producer = open_transaction(fencepost)
    fencepost.expire_transaction(ID)
    with pytest.raises(KafkaException, match="FENCED"):
        producer.commit_transaction(30)
    with pytest.raises(FencepostError, match="CompleteAbort, not Ongoing"):
        fencepost.expire_transaction(ID)


@pytest.mark.parametrize("protocol", ["classic", "consumer"])
def test_an_expired_member_cannot_commit_offsets(fencepost, protocol):
    producer = open_transaction(fencepost)
    settings = {"group.id": "g", "group.protocol": protocol}
    consumer = Consumer({"bootstrap.servers": fencepost.bootstrap_servers, **settings})
    consumer.subscribe(["orders"])
    deadline = time.monotonic() + 30
    while not consumer.assignment() and time.monotonic() < deadline:
        consumer.poll(0.02)
    stale = consumer.consumer_group_metadata()
    group = fencepost.call("GET", "/v1/groups/g")
    fencepost.expire_members("g")
    with pytest.raises(KafkaException):
        producer.send_offsets_to_transaction([TopicPartition("orders", 0, 1)], stale, 30)
    (commit,) = fencepost.requests("TxnOffsetCommit", group_id="g")
    assert (commit.generation, [commit.member_id]) == (group["generation"], group["members"])
    assert commit.error in ("UNKNOWN_MEMBER_ID", "ILLEGAL_GENERATION")
    consumer.close()


def test_a_rule_holds_the_second_produce_to_one_partition(fencepost):
    held = fencepost.fault("hold", "Produce", topic="orders", partition=1, skip=1)
    producer = open_transaction(fencepost)
    producer.produce("orders", b"first", partition=1)
    assert (producer.flush(30), held.hits) == (0, 0)
    producer.produce("orders", b"second", partition=1)
    held.wait()
    assert [it.outcome for it in fencepost.requests("Produce")] == ["ok", "ok", "pending"]
    held.release()
    held.remove()
    assert fencepost.requests("Produce", until_count=3)[2].outcome == "ok"


def test_a_reset_with_data_also_clears_the_disk(tmp_path):
    (tmp_path / "notes").write_text("mine")
    options = {
        "topics": ["orders:1:2"],
        "brokers": 2,
        "args": [f"--data-dir={tmp_path}", "--fsync=never"],
    }
    options["config"] = {"transaction.state.log.num.partitions": 1}
    with Cluster(**options) as cluster:
        open_transaction(cluster).commit_transaction(30)
        cluster.reset()
        assert end_offset(cluster) == 2
        cluster.broker(2, "crash")
        cluster.reset(data=True)
        assert (end_offset(cluster), cluster.requests("EndTxn")) == (0, [])
        assert cluster.call("GET", "/v1/transactions")["transactions"] == []
        open_transaction(cluster)
    with Cluster(**options) as cluster:
        assert end_offset(cluster) == 1
    assert (tmp_path / "notes").read_text() == "mine"


def test_mistakes_are_explained(fencepost):
    for message, mistake in {
        "did you mean EndTxn": lambda: fencepost.requests("EndTx"),
        "not a valid regular expression": lambda: fencepost.fault("drop", client_id_pattern="*"),
        "would never match": lambda: fencepost.fault("drop", "EndTxn", partition=0),
        "name of a listener": lambda: fencepost.fault("drop", listener="OTHER"),
        "no coordinator knows 'g'": lambda: fencepost.expire_members("g"),
        "true or false": lambda: fencepost.reset(data="no"),
        "0 of 1 requests": lambda: fencepost.requests("EndTxn", until_count=1, timeout_ms=0),
        "is not a topic": lambda: Cluster(topics=["a:x"]),
    }.items():
        with pytest.raises(FencepostError, match=message):
            mistake()


def test_a_failure_shows_the_last_requests(tmp_path):
    (tmp_path / "test_failing.py").write_text(
        "from test_orders import open_transaction\n"
        "def test(fencepost): assert not open_transaction(fencepost)\n"
    )
    run = subprocess.run(
        [sys.executable, "-m", "pytest", tmp_path], capture_output=True, check=False
    )
    assert b"orders-0 (1 record) -> ok orders-0@0" in run.stdout
