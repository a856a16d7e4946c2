"""Runs the same programs and probes through our client and librdkafka, and compares what they see.

usage: compare.py DRIVER FIRST_SEED PROGRAMS [PROBE_PATTERN]
"""

import contextlib
import re
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from clients import Librdkafka, Ours
from confluent_kafka import KafkaException, Producer
from probes import PROBES, Differs
from programs import SETTINGS, Program
from security import Credentials
from world import World

MANUALS = Path(__file__).resolve().parents[3] / "client"
DIFFERENCES = (MANUALS / "LIBRDKAFKA.md").read_text().partition("\n## Differences")[2].partition("\n## ")[0]
DRIVER = sys.argv[1]


def with_both(function):
    for client in Librdkafka(), Ours(DRIVER):
        with contextlib.closing(Ours(DRIVER)) as decoder, contextlib.closing(World(client, decoder)) as world:
            yield function(world)


def compare_program(seed):
    theirs, ours = with_both(lambda world: list(Program(world, seed).run()))
    for at, (first, second) in enumerate(zip(theirs, ours, strict=True)):
        if first != second:
            return f"seed {seed}: {ours[0]}, {[it[0] for it in ours[1:at]]}\n  librdkafka {first!s:.900}\n  ours       {second!s:.900}"
    return None


def compare_probe(probe, values):
    function, words, expected = probe
    settings = dict(it.format(**values).split("=", 1) for it in words.split())
    found = tuple(with_both(lambda world: function(world, settings)))
    differs = isinstance(expected, Differs)
    if repr(found) != repr(expected[:2] if differs else (expected, expected)):
        return f"{function.__name__} {words}: librdkafka and ours give {found}, not {expected}"
    return f"LIBRDKAFKA.md has no row for {expected.row}" if differs and f"\n| {expected.row}" not in DIFFERENCES else None


def is_of_librdkafka(name):
    """The second key makes the constructor fail before anything connects."""
    try:
        Producer({name: "1", "no.such.key": "1"})
    except KafkaException as error:
        return f'property: "{name}"' not in str(error) and "Java" not in str(error)
    raise AssertionError(name)


def untried_settings(probes):
    honoured = (MANUALS / "SETTINGS.md").read_text().partition("\n## Unsupported")[0]
    names = {name for cell in re.findall(r"^\| (\*?`.*?) \|", honoured, re.MULTILINE) for name in re.findall("`(.*?)`", cell)}
    names -= SETTINGS | {"bootstrap.servers", "metadata.broker.list", "group.id", "security.protocol"}
    names -= {it.partition("=")[0] for _, words, _ in probes for it in words.split()}
    excused = tuple(it.rstrip("*") for it in re.findall("`([a-z.*]+)`", DIFFERENCES.partition("not compared")[2]))
    return [f"nothing tries {it}" for it in sorted(names) if is_of_librdkafka(it) and not it.startswith(excused)]


def main():
    first, count = map(int, sys.argv[2:4])
    with tempfile.TemporaryDirectory() as folder, ThreadPoolExecutor(8) as pool:
        credentials = Credentials(Path(folder))
        probes = PROBES + credentials.probes()
        problems = untried_settings(probes)
        probes = [it for it in probes if re.search("".join(sys.argv[4:]), it[0].__name__)]
        problems += filter(None, pool.map(lambda it: compare_probe(it, credentials.values), probes))
        problems += filter(None, pool.map(compare_program, range(first, first + count)))
    print(*problems, f"{len(probes)} probes and {count} programs: {len(problems)} problems", sep="\n")
    return bool(problems)


sys.exit(main())
