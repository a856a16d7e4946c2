#!/usr/bin/env python3
"""The cases of tests/long/batches, on one broker whose log folders are in LOGS.

usage: batches.py clients|old-formats|million FENCEPOST BOOTSTRAP LOGS WORK SEED
"""

import contextlib
import gzip
import os
import re
import struct
import subprocess
import sys
import tempfile
import zlib
from collections import Counter
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "bench"))
from processors import Cluster, Owner, wait_until

CODECS = ["none", "gzip", "snappy", "lz4", "zstd"]
# They are too long to occur in random bytes.
FIELD_END, RECORD_END = b"<end-of-field>", b"[END_OF_RECORD]"


def run(*command, **options):
    command = [str(it) if isinstance(it, int) else it for it in command]
    return subprocess.run(command, timeout=600, check=options.pop("check", True), **options)


def split_records(stream):
    rest = b""
    while chunk := stream.read(1 << 20):
        *records, rest = (rest + chunk).split(RECORD_END)
        yield from (it.split(FIELD_END) for it in records)
    assert not rest, rest[:200]


def require_equal(what, actual, expected):
    for index, (one, other) in enumerate(zip(actual, expected, strict=True)):
        assert one == other, f"{what}, record {index}: {one!s:.200} instead of {other!s:.200}"


def old_message(offset, magic, value, codec="none"):
    body = bytes([magic, CODECS.index(codec)]) + struct.pack(">q", -1) * magic
    body += struct.pack(">ii", -1, len(value)) + value
    return struct.pack(">qiI", offset, len(body) + 4, zlib.crc32(body)) + body


def tallies(records, latest):
    """Yields the worker's output, and keeps the last of each key. Its sums have 64 bits."""
    counts, sums = Counter(), Counter()
    for key, value in records:
        counts[key] += 1
        if (number := re.match(rb"-?\d+", value)) and -(2**63) <= int(number[0]) < 2**63:
            sums[key] = (sums[key] + int(number[0]) + 2**63) % 2**64 - 2**63
        latest[key] = b"count=%d sum=%d" % (counts[key], sums[key])
        yield [key, latest[key]]


class Cases:
    def __init__(self, fencepost, bootstrap, logs, work, seed):
        self.fencepost, self.bootstrap, self.seed = fencepost, bootstrap, int(seed)
        self.logs, self.work, self.build = Path(logs), Path(work), Path(fencepost).parent
        self.records = self.build / "tests/buffers/records"
        self.cluster = Cluster(fencepost, bootstrap)

    def stored_batches(self, topic):
        """Counts the batches of each codec in the broker's files."""
        counts = Counter()
        for path in self.logs.glob(f"**/{topic}-0/*.log"):
            with path.open("rb") as segment:
                while header := segment.read(23):
                    length, attributes = struct.unpack(">8xi9xh", header)
                    counts[CODECS[attributes & 7]] += 1
                    segment.seek(length - 11, os.SEEK_CUR)
        return counts

    def read(self, topic, *fields):
        """Yields those fields of each committed record, as kcat reads them."""
        command = ["kcat", "-Ceq", "-b", self.bootstrap, "-t", topic, "-Xcheck.crcs=true"]
        command += ["-Xqueued.min.messages=1000000", "-f", FIELD_END.join(fields) + RECORD_END]
        with tempfile.TemporaryFile(dir=self.work) as file:
            run(*command, stdout=file)
            file.seek(0)
            yield from split_records(file)

    def clients(self):
        count = 6000
        copiers = {
            "java": ["java", "-XX:TieredStopAtLevel=1", "Copy"],
            "librdkafka": [self.work / "librdkafka"],
            "franz-go": [self.work / "franz-go"],
        }
        for client in ["fencepost", *copiers]:
            topics = {f"{client}-{codec}": codec for codec in CODECS}
            for topic, codec in topics.items():
                self.cluster.create(topic, 1)
                if client == "fencepost":
                    run(self.records, "sweep", self.seed, count, self.bootstrap, topic, codec)
            if client in copiers:
                run(*copiers[client], self.bootstrap, count, *CODECS)
            for topic, codec in topics.items():
                run(self.records, "verify-sweep", self.seed, count, self.bootstrap, topic)
                # Some clients leave a batch uncompressed if its codec would not shrink it.
                stored = self.stored_batches(topic)
                assert stored[codec] > 800, (topic, stored)
                print(f"ok   {topic}: {count} records, {stored[codec]} batches of that codec")

    def old_formats(self):
        for magic, codec in [(0, "none"), (1, "none"), (0, "gzip"), (1, "gzip")]:
            topic = f"old-{magic}-{codec}"
            segment, offset = old_message(0, magic, b"a") + old_message(1, magic, b"b"), 0
            if codec == "gzip":
                segment, offset = old_message(1, magic, gzip.compress(segment), codec), 1
            # Kafka adopts the segments that it finds in the folder of a new partition.
            (self.logs / f"{topic}-0").mkdir()
            (self.logs / f"{topic}-0/{0:020}.log").write_bytes(segment)
            self.cluster.create(topic, 1)
            self.cluster.create(f"{topic}-state", 1, is_compacted=True)
            require_equal(topic, self.read(topic, b"%s"), [[b"a"], [b"b"]])
            for command in (
                [self.records, "verify-fill", self.seed, 2, self.bootstrap, topic],
                self.relay_command(topic, f"{topic}-copy"),
                self.cluster.worker_command(self.fencepost, f"{topic}-state", topic),
            ):
                ended = run(*command, check=False, capture_output=True, text=True)
                assert ended.returncode > 0, ended
                assert f"the message at offset {offset} has format v{magic}" in ended.stderr, ended
            print(f"ok   {topic}: {ended.stderr.splitlines()[-1]}")

    def relay_command(self, source, target):
        settings = f"bootstrap.servers={self.bootstrap} group.id={target}"
        return [self.build / "client/relay", source, target, *settings.split()]

    def write_with_kcat(self, topic, count, copy):
        """Each codec gets batches of up to 2, 5, 10 and 20 records."""
        for part in range(20):
            size = count * (part + 1) // 20 - count * part // 20
            printing = [self.records, "print", self.seed + part, size, FIELD_END, RECORD_END]
            text = run(*printing, stdout=subprocess.PIPE).stdout
            copy.write(text)
            command = ["kcat", "-P", "-b", self.bootstrap, "-t", topic, "-z", CODECS[part % 5]]
            command += ["-K", FIELD_END, "-D", RECORD_END]
            # This keeps the order. With idempotence, librdkafka 2.0 is slow on small batches.
            command += ["-Xretries=0", "-Xmax.in.flight=5"]
            command += [f"-Xbatch.num.messages={(2, 5, 10, 20)[part // 5]}"]
            # kcat has the same headers for all records, and either null or empty fields.
            command += ["-Z", f"-Hpart={part}", "-Hnull"] if part % 2 else []
            run(*command, "-Xsocket.nagle.disable=true", input=text)

    def has_coordinator(self, group):
        with contextlib.suppress(AssertionError):  # The response has an error code.
            return self.cluster.count_committed(group, "in", 1) >= 0
        return False

    def process(self, command, group, count):
        with Owner.running(command) as owner:
            wait_until(lambda: self.has_coordinator(group), "the group coordinator")
            owner.wait_for_commits(self.cluster, group, "in", 1, count)
            owner.process.terminate()
            assert owner.process.wait(60) == 0, owner.log.read()

    def million(self):
        count = int(os.environ.get("RECORDS", "1000000"))
        for topic in ("in", "copy", "tallies", "state"):
            self.cluster.create(topic, 1, is_compacted=topic == "state")
        generated = self.work / "generated"
        with generated.open("wb") as file:
            self.write_with_kcat("in", count, file)
        stored = self.stored_batches("in")
        assert min(stored[it] for it in CODECS) > count / 100, stored
        assert self.cluster.count_records("in", 1) == count
        with generated.open("rb") as file:
            require_equal("in", self.read("in", b"%k", b"%s"), split_records(file))
        print(f"ok   kcat wrote {count} records in these batches: {dict(stored)}")

        self.process(self.relay_command("in", "copy"), "copy", count)
        fields = [b"%K %S %h", b"%k", b"%s"]  # A length of -1 is null.
        require_equal("copy", self.read("copy", *fields), self.read("in", *fields))
        print("ok   the relay copied every key, value and header once and in order")

        worker = self.cluster.worker_command(self.fencepost, "state", "in")
        self.process([*worker, "--output", "tallies"], "state", count)
        latest = {}
        with generated.open("rb") as file:
            expected = tallies(split_records(file), latest)
            require_equal("tallies", self.read("tallies", b"%k", b"%s"), expected)
        snapshots = (it for it in self.read("state", b"%k", b"%s") if it[0] != b"__fencepost_position")
        assert {key: value.split(b" last_offset")[0] for key, value in snapshots} == latest
        print(f"ok   the worker emitted every tally, and stored those of {len(latest)} keys")


if __name__ == "__main__":
    sys.stdout.reconfigure(line_buffering=True)
    getattr(Cases(*sys.argv[2:]), sys.argv[1].replace("-", "_"))()
