"""Shows that the mistake of a seed is real: the same steps damage its output, and not that of its repaired form.

usage: triggers.py SEED LOG-FOLDER
"""

import contextlib
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from api import Api
from bench import Bench
from design import MISTAKES, draw
from fencepost import Cluster
from stage import input_topics, kafka


def kill_before_write(bench, count=1, skip=0):
    with bench.breakpoint("write", skip) as reach:
        bench.feed(count)
        reach()
        bench.allow_commit()
        bench.kill()


def kill_before_second_chunk(bench):
    kill_before_write(bench, bench.design.chunk_records + 1, bench.design.chunk_records)


def kill_behind_slow_worker(bench):
    kill_before_write(bench, bench.design.chunk_records + 1)


def kill_between_inputs(bench):
    with bench.breakpoint("write", 1) as reach_second:
        with bench.breakpoint("buffer") as reach_first:
            bench.feed()
            reach_first()
            bench.feed(topic="in2")
            time.sleep(2)
        reach_second()
        bench.allow_commit()
        bench.kill()


def kill_at_once(bench, place="write"):
    with bench.breakpoint(place) as reach:
        bench.feed()
        reach()
        bench.kill()


def kill_before_commit(bench):
    kill_at_once(bench, "commit")


def kill_after_commit(bench):
    kill_at_once(bench, "committed")


def kill_after_write(bench):
    kill_at_once(bench, "written")


def delay_write(bench):
    with bench.breakpoint("write") as reach:
        bench.feed(2)
        reach()
        time.sleep(bench.design.timeout_seconds * 0.6)
    bench.allow_commit()


def join_with_buffer(bench):
    with bench.breakpoint("buffer") as reach:
        bench.feed()
        reach()
        bench.start("b")
        time.sleep(bench.design.heartbeat_seconds + 5)
    bench.allow_commit()


def stop_with_buffer(bench):
    with bench.breakpoint("buffer") as reach:
        bench.feed()
        reach()
        bench.instances["a"].terminate()
        time.sleep(1)


def fill_queue(bench):
    count = bench.design.queue_records + 1
    with contextlib.ExitStack() as stack:
        for skip in range(count):
            stack.enter_context(bench.breakpoint("write", skip))
        bench.feed(count)
        bench.allow_commit()


def refuse_writes(bench):
    bench.api.refused_method, bench.api.status = None if bench.design.kind == "outbox" else "POST", bench.design.status
    topic = "dead" if bench.design.has_dead_letters else "out"
    fault = bench.cluster.fault("error", "Produce", error="TOPIC_AUTHORIZATION_FAILED", topic=topic, count=-1, optional=True)
    bench.feed()
    bench.allow_commit(bench.design.retry_seconds)
    bench.api.refused_method = None
    fault.remove()


def refuse_before_first_commit(bench):
    """The waves leave partition 2 without an offset."""
    bench.api.refused_method = "POST"
    fault = bench.cluster.fault("error", "Produce", error="UNKNOWN_SERVER_ERROR", topic="out", count=-1, optional=True)
    bench.feed(partition=2)
    bench.allow_commit()
    bench.api.refused_method = None
    fault.remove()
    bench.feed(partition=2)


def refuse_write_and_commit(bench):
    size = bench.design.chunk_records
    with bench.breakpoint("write", size) as reach:
        bench.feed(size + 1)
        reach()
        bench.api.refused_method = "POST"
        fault = bench.cluster.fault("error", "Produce", error="UNKNOWN_SERVER_ERROR", topic="out", count=-1, optional=True)
        bench.cluster.fault("error", "OffsetCommit", error="GROUP_AUTHORIZATION_FAILED", optional=True)
    bench.allow_commit()
    bench.api.refused_method = None
    fault.remove()


def stop_while_refused(bench):
    bench.api.refused_method = "POST"
    with bench.breakpoint("write") as reach:
        bench.feed()
        reach()
    bench.instances["a"].terminate()
    bench.allow_commit()
    bench.api.refused_method = None


@contextlib.contextmanager
def failing_record(bench):
    """The first of two chunks keeps failing."""
    bench.api.refused_value = b"%d" % (100000 + len(bench.input))
    with bench.breakpoint("write") as reach:
        bench.feed(bench.design.chunk_records + 1)
        reach()
    yield
    bench.api.refused_value = None


def stop_behind_failing_record(bench):
    with failing_record(bench):
        bench.instances["a"].terminate()
        bench.allow_commit()


def join_behind_failing_record(bench):
    with failing_record(bench):
        bench.start("b")
        bench.allow_commit(bench.design.heartbeat_seconds)


def kill_behind_failing_record(bench):
    with failing_record(bench):
        bench.allow_commit()
        bench.kill()


def kill_after_stalled_send(bench):
    fault = bench.cluster.fault("drop", "Produce", topic="out", count=-1)
    bench.feed()
    bench.allow_commit(bench.design.timeout_seconds)
    bench.kill()
    fault.remove()


def kill_after_stalled_dead_letter(bench):
    bench.api.refused_method = "POST"
    fault = bench.cluster.fault("drop", "Produce", topic="dead", count=-1)
    bench.feed()
    bench.allow_commit(bench.design.retry_seconds)
    bench.kill()
    bench.api.refused_method = None
    fault.remove()


def lose_request(bench):
    bench.api.loses_request = True
    bench.feed()
    bench.allow_commit()


def lose_response(bench):
    bench.api.loses_response = True


def refuse_lookup(bench):
    bench.kill()
    bench.api.refused_method = "GET"
    bench.feed()
    bench.allow_commit()
    bench.api.refused_method = None


def wake_zombie(bench):
    with bench.breakpoint("write") as reach:
        bench.feed()
        reach()
        bench.expire_members()
        bench.start("b")
        bench.allow_commit(30)
    time.sleep(3)


def refuse_offsets(bench):
    count = bench.design.attempts if bench.design.mistake == "skips-batch-after-aborts" else 1
    fault = bench.cluster.fault("error", "TxnOffsetCommit", error="GROUP_AUTHORIZATION_FAILED", group_id="in", count=count)
    bench.feed(topic=input_topics(bench.design)[-1])
    fault.wait(count, 120_000)


def restore_behind_transaction(bench):
    bystander = kafka.Producer(bench.settings | {"transactional.id": "bystander", "transaction.timeout.ms": 600_000})
    bystander.init_transactions(30)
    bystander.begin_transaction()
    bystander.produce("out", "0", "other", partition=0)
    bystander.flush()
    bench.process_wave()
    bench.kill()
    bench.feed()
    bench.allow_commit(bench.design.timeout_seconds)
    bystander.abort_transaction(30)


def abort_input(bench):
    upstream = kafka.Producer(bench.settings | {"transactional.id": "bystander"})
    upstream.init_transactions(30)
    upstream.begin_transaction()
    upstream.produce("in", "999999", "aborted", partition=0)
    upstream.flush()
    upstream.abort_transaction(30)
    bench.ends["in", 0] += 2


def feed_new_partition(bench):
    """The group has no offset for partition 2."""
    bench.kill()
    bench.feed(partition=2)
    bench.allow_commit()
    bench.feed(partition=2)


def commit_behind_marker(bench):
    abort_input(bench)
    bench.feed()
    return bench.wait(bench.has_committed_all, 30)


def overtake_failed_record(bench):
    bench.api.refused_value = b"%d" % (100000 + len(bench.input))
    bench.feed(repeats_keys=True)
    bench.allow_commit()
    bench.feed(repeats_keys=True)
    bench.allow_commit()
    bench.api.refused_value = None
    time.sleep(15)
    return bench.is_output_right()


def lend_partition(bench):
    bench.start("b")
    time.sleep(2 * bench.design.heartbeat_seconds + 5)
    bench.process_wave()
    with bench.instances.pop("b") as second:
        second.terminate()


def survives(variant, seed):
    design = draw(seed, True)
    folder = Path(tempfile.mkdtemp(prefix=f"{variant}-{seed}-by-hand-", dir=sys.argv[2]))
    partitions = 2 + (design.seeks_back or design.mistake == "starts-at-latest")
    with (
        Cluster(topics=[f"{it}:{partitions}" for it in input_topics(design)] + ["mid:2", "out:2", "dead:2", "retry:2"]) as cluster,
        Api(folder) as api,
        contextlib.closing(Bench(design, [variant, str(seed)], cluster, api)) as bench,
    ):
        if design.mistake == "starts-at-latest":
            bench.observer.commit(offsets=[kafka.TopicPartition(it, index, 0) for it in input_topics(design) for index in (0, 1)], asynchronous=False)
        bench.start()
        bench.process_wave()
        assert bench.is_output_right(), f"the output is wrong without a fault; see {folder}"
        # A trigger judges the damage itself if a further wave would hide it.
        if globals()[MISTAKES[design.mistake].trigger](bench) is False:
            return False
        bench.process_wave()
        return bench.is_output_right()


def main():
    seed = int(sys.argv[1])
    with ThreadPoolExecutor() as pool:
        wrong, repaired = ("right" if it else "damaged" for it in pool.map(survives, ["wrong", "repaired"], [seed, seed]))
    print(f"wrong {seed} ({draw(seed, True).mistake}): the output is {wrong}, and {repaired} after the repair", flush=True)
    sys.exit((wrong, repaired) != ("damaged", "right"))


if __name__ == "__main__":
    main()
