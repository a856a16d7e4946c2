"""The cases of tests/long/postgres-copier."""

import collections
import functools
import json
import os
import random
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import postgres
import psycopg
from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewPartitions, NewTopic

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "interop"))
import cases
from cluster_process import ClusterProcess

FENCEPOST = Path(sys.argv[1]).resolve()
COPIER = FENCEPOST.parent / "fencing/postgres_copier"
# Records each write that is older than an earlier write of its key, even a deleted one.
AUDIT = """
    CREATE TABLE writes (key bytea, record_offset bigint, is_stale bool);
    CREATE INDEX ON writes (key, record_offset);
    CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
      INSERT INTO writes SELECT NEW.key, NEW.record_offset,
        EXISTS (SELECT FROM writes WHERE key = NEW.key AND record_offset > NEW.record_offset);
      RETURN NULL;
    END $$;
    CREATE TRIGGER audit AFTER INSERT OR UPDATE ON state FOR EACH ROW EXECUTE FUNCTION audit()"""
OBSERVE = """SELECT encode(key, 'escape'), encode(value, 'escape') FROM state
    UNION ALL SELECT 'overwritten', encode(key, 'escape') FROM writes WHERE is_stale"""
TOPIC = {"cleanup.policy": "compact", "delete.retention.ms": "6000", "segment.ms": "100"}
TOPIC["min.cleanable.dirty.ratio"] = "0"


def wait_until(condition, what):
    deadline = time.monotonic() + 90
    while not condition():
        assert time.monotonic() < deadline, what
        time.sleep(0.3)


class History:
    """Random events on one topic with two copiers. `expected` is the committed state."""

    def __init__(self, seed, bootstrap, database):
        self.draw, self.topic, self.database = random.Random(seed), f"state-{seed}", database
        self.settings = {"bootstrap.servers": bootstrap, "log_level": 0}
        self.command = [COPIER, self.topic, "dbname=postgres", f"bootstrap.servers={bootstrap}"]
        self.admin = AdminClient(self.settings)
        self.texts = [b"", b"NULL", b"'); DROP TABLE state; --", b'{"a",\\}', b"\0\xff"]
        self.texts += ["é".encode(), self.draw.randbytes(9000)]
        self.create(3)
        self.copiers = [subprocess.Popen(self.command) for _ in range(2)]

    def create(self, count):
        self.admin.create_topics([NewTopic(self.topic, count, config=TOPIC)])[self.topic].result()
        self.expected = {}
        self.connect(count)

    def connect(self, count):
        self.count = count
        self.producer = Producer(self.settings | {"transactional.id": self.topic})
        self.producer.init_transactions()

    def write(self, records, commits=True):
        self.producer.begin_transaction()
        for (partition, key), value in records:
            self.producer.produce(self.topic, value, key, partition)
        self.producer.produce(self.topic, b"", b"__fencepost_position", 0)
        self.producer.flush()
        if not commits:
            self.producer.abort_transaction()
            return
        self.producer.commit_transaction()
        self.expected = {k: v for k, v in (self.expected | dict(records)).items() if v is not None}

    def flush(self, commits=True):
        keys = [(self.draw.randrange(self.count), self.draw.choice(self.texts)) for _ in range(9)]
        self.write([(key, self.draw.choice([None, None, *self.texts])) for key in keys], commits)

    def abort(self):
        self.flush(commits=False)

    def signal(self, number):
        for copier in self.copiers:
            copier.send_signal(number)

    def stall(self):
        self.draw.choice(self.copiers).send_signal(signal.SIGSTOP)
        self.flush()
        self.compare()
        self.flush()

    def kill(self):
        self.close()
        self.copiers = [subprocess.Popen(self.command) for _ in range(2)]

    def disconnect(self):
        others = "backend_type = 'client backend' AND pid <> pg_backend_pid()"
        self.database.execute(f"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE {others}")

    def grow(self):
        self.admin.create_partitions([NewPartitions(self.topic, self.count + 1)])[self.topic].result()
        self.connect(self.count + 1)

    def recreate(self):
        """The new log is longer than the old one, so only the topic id shows the change."""
        self.signal(signal.SIGSTOP)
        self.admin.delete_topics([self.topic])[self.topic].result()
        self.create(2)
        self.write([((it % 2, b"new-%d" % it), b"v") for it in range(1000)])
        if self.draw.random() < 0.5:
            self.kill()

    def expire_tombstone(self):
        self.write([((0, b"doomed"), b"v")])
        self.compare()
        self.signal(signal.SIGSTOP)
        self.write([((0, b"filler"), b"ends the Fetch that is waiting")])
        self.write([((0, b"doomed"), None)])
        wait_until(lambda: self.flush() or b"doomed" not in self.keys_in_log(), "no compaction")

    def keys_in_log(self):
        consumer = Consumer(self.settings | {"group.id": "reader", "enable.partition.eof": True})
        consumer.assign([TopicPartition(self.topic, 0, 0)])
        keys = set()
        while not (record := consumer.poll(30)).error():
            keys.add(record.key())
        consumer.close()
        return keys

    def compare(self):
        statement = """SELECT partition, key, value FROM state
            JOIN state_positions USING (topic, partition) WHERE topic = %s AND is_complete"""
        wanted = {(*key, value) for key, value in self.expected.items()}
        wait_until(lambda: set(self.database.execute(statement, [self.topic])) == wanted, "other rows")

    def close(self):
        for copier in self.copiers:
            copier.kill()
            copier.wait()


def the_table_follows_the_topic(seed):
    cleaner = ["-c", "log.cleaner.backoff.ms=200"]
    with (
        ClusterProcess(FENCEPOST, *cleaner) as cluster,
        psycopg.connect("dbname=postgres", autocommit=True) as database,
    ):
        history = History(seed, cluster.bootstrap, database)
        events = ["abort", "stall", "kill", "disconnect"] * 2 + ["grow", "recreate", "expire_tombstone"]
        try:
            for event in ["flush", *history.draw.sample(events, len(events))]:
                print(f"     {event}", flush=True)
                history.flush()
                getattr(history, event)()
                history.signal(signal.SIGCONT)
                history.flush()
                history.compare()
            statement = "SELECT FROM state_positions WHERE topic = %s AND as_of_ms < %s"
            behind = functools.partial(database.execute, statement, [history.topic, time.time() * 1000])
            wait_until(lambda: behind().rowcount == 0, "as_of_ms stands still")
        finally:
            history.close()


def a_topic_without_statistics_costs_linear_work() -> None:
    """Counts the index entries that PostgreSQL reads, while only another topic is analyzed."""
    keys, step = 2000, 100
    with (
        ClusterProcess(FENCEPOST) as cluster,
        psycopg.connect("dbname=postgres", autocommit=True) as database,
    ):
        database.execute("""ALTER TABLE state SET (autovacuum_enabled = false);
            INSERT INTO state SELECT 'other', 0, int4send(i), '', i FROM generate_series(1, 50000) i;
            ANALYZE state""")
        reads = "SELECT sum(idx_tup_read) FROM pg_stat_user_indexes WHERE relname = 'state'"
        before = database.execute(reads).fetchone()[0]
        history = History(-1, cluster.bootstrap, database)
        try:
            for first in range(0, keys, step):
                values = [((0, b"%d" % it), b"v") for it in range(first, first + step)]
                history.write([*values, ((0, b"%d" % (first - 1)), None)])
                newest = functools.partial(database.execute, "SELECT FROM state WHERE key = %s", [b"%d" % first])
                wait_until(lambda query=newest: query().rowcount > 0, "a row is missing")
        finally:
            history.close()
        # A backend reports its statistics when it ends.
        backends = "SELECT FROM pg_stat_activity WHERE backend_type = 'client backend'"
        wait_until(lambda: database.execute(backends).rowcount == 1, "a copier is still connected")
        count = database.execute(reads).fetchone()[0] - before
        assert 0 < count < 2 * keys, count
        history.compare()


def check(program, *options):
    command = [FENCEPOST, "check", "--json", "--quiet", "--input=in:2:compact", "--hold=12s"]
    command += ["--setup=createdb --template=audited {run}", "--teardown=dropdb --force {run}"]
    command += [f"--observe=psql -Atc {shlex.quote(OBSERVE)} {{run}}"]
    command += [f"--dependency=db=127.0.0.1:{os.environ['PGPORT']}", *options, "--", program, "in"]
    command += ["postgresql://{db}/{run}?sslmode=disable", "bootstrap.servers={bootstrap}"]
    report = json.loads(subprocess.run(command, stdout=subprocess.PIPE, check=False).stdout)
    print("    ", report["summary"], dict(collections.Counter(it["status"] for it in report["trials"])))
    return report


def check_passes_the_copier():
    report = check(COPIER, "--quick")
    assert report["verdict"] == "passed", report
    assert any("freeze" in it["name"] and it["status"] == "passed" for it in report["trials"]), report
    shutil.rmtree(report["logs"])


def check_fails_it_without_the_compare_and_set():
    """Versions only grow, so the patched condition is always true."""
    program, condition = COPIER.read_bytes(), b"AND version = $3"
    assert condition in program
    with tempfile.TemporaryDirectory() as work:
        mutant = Path(shutil.copy(COPIER, work))
        mutant.write_bytes(program.replace(condition, b"AND version >=$3"))
        report = check(mutant, "--quick", "--only=*freeze*")
    assert report["verdict"] == "violation" and "overwritten" in json.dumps(report["trials"]), report
    shutil.rmtree(report["logs"])


def a_missing_topic_is_an_error():
    with ClusterProcess(FENCEPOST) as cluster:
        command = [COPIER, "absent", "dbname=postgres", f"bootstrap.servers={cluster.bootstrap}"]
        result = subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)
    assert result.returncode == 1 and "absent" in result.stderr, result


def main():
    if not COPIER.exists():
        print("skipped: install libpq-dev, and build again")
        sys.exit(77)
    seeds = [int(os.environ["SEED"]) + it for it in range(int(os.environ.get("HISTORIES", "3")))]
    named = [(f"history {it}", functools.partial(the_table_follows_the_topic, it)) for it in seeds]
    checks = check_passes_the_copier, check_fails_it_without_the_compare_and_set
    named += [(it.__name__, it) for it in (a_topic_without_statistics_costs_linear_work, *checks)]
    with postgres.server() as environment:
        os.environ.update(environment)
        a_missing_topic_is_an_error()  # It also creates the tables.
        subprocess.check_call(["createdb", "--template=postgres", "audited"])
        subprocess.check_call(["psql", "--quiet", "--command", AUDIT, "audited"])
        cases.run([it for it in named if "".join(sys.argv[2:]) in it[0]])


if __name__ == "__main__":
    main()
