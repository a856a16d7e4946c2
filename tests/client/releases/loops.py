"""Generates transaction loops, right and wrong ones. The calls depend only on the seed and on the library's results."""

import random
from collections.abc import Callable
from typing import NamedTuple

from driver import MustAbort

RECORDS = 18  # in each partition
BATCH = 3
TURNS_MAX = 70


class Record(NamedTuple):
    source: str
    partition: int
    offset: int

    def __str__(self) -> str:
        return f"{self.source}:{self.partition}:{self.offset}"


class Design(NamedTuple):
    sources: str  # a letter for each consumer of the one producer
    partitions: int
    ownership: str  # with a lease, two instances use assign() in turns
    binds: bool
    binds_at_init: bool
    order: str
    on_bad_record: tuple[str, ...]
    keeps_others: bool  # after a failure, it still processes the batches of the other consumers
    has_guard: bool  # it calls abort() at the end of every turn
    filters: bool  # it opens no transaction for a batch without output
    collector: str = ""  # this consumer's records are collected over several polls
    warm_up: str = ""  # it rereads a partition for a cache, and then "seeks back" or "reads on"

    def breaks_a_rule(self) -> bool:
        commits_void_records = "commit" in self.on_bad_record and "abort" in self.on_bad_record
        return bool(self.warm_up) or (self.binds and (len(self.sources) > 1 or commits_void_records))


def draw_design(dice: random.Random) -> Design:
    reactions = [("abort",), ("abort", "rewind"), ("rewind",), ("abort", "commit"), ("abort", "seek", "commit"), ("seek", "commit")]
    binds = dice.random() < 0.65
    design = Design(
        sources="ab" if dice.random() < (0.1 if binds else 0.5) else "a",
        partitions=dice.choice([1, 1, 2]),
        ownership=dice.choice(["subscribe", "assign", "lease"]),
        binds=binds,
        binds_at_init=dice.random() < 0.5,
        order=dice.choice(["poll first", "poll first", "poll all first", "begin first"]),
        on_bad_record=dice.choice(reactions),
        keeps_others=dice.random() < 0.5,
        has_guard=dice.random() < 0.3,
        filters=dice.random() < 0.3,
        warm_up=dice.choice(["seeks back", "reads on"]) if dice.random() < 0.15 else "",
    )
    if design.order == "begin first" or dice.random() >= 0.1:
        return design
    return design._replace(collector=dice.choice(design.sources), has_guard=design.has_guard and binds, filters=False)


class Loop:
    """Copies its sources to the topic "out". `prefix` opens the names of topics, groups and transactional ids."""

    def __init__(self, seed: int, call: Callable[..., list[str]], prefix: str) -> None:
        self.dice = random.Random(seed)
        self.design = design = draw_design(self.dice)
        self.call, self.prefix, self.instance = call, prefix, 0
        self.input = [Record(s, p, o) for s in design.sources for p in range(design.partitions) for o in range(RECORDS)]
        self.wanted = [it for it in self.input if not design.filters or not BATCH <= it.offset < 3 * BATCH]
        self.bad = set(self.dice.sample(self.wanted, self.dice.randint(0, 3)))
        self.doomed = set(self.dice.sample(self.wanted, self.dice.randint(0, 3)))  # their first transaction aborts
        self.collected: list[Record] = []
        self.collected_max = BATCH * self.dice.randint(2, 3)
        self.warm_up_turn = self.dice.randint(1, 4)

    def producer(self, *words: object) -> None:
        if self.design.binds and words == ("abort",):
            self.collected = []
        self.call(f"p{self.instance}", *words)

    def consumer(self, source: str, *words: object) -> list[str]:
        if source == self.design.collector and words == ("rewind",):
            self.collected = []
        return self.call(f"{source}{self.instance}", *words)

    def start(self) -> None:
        design = self.design
        self.producer("producer", f"transactional.id={self.prefix}{self.instance}")
        for source in design.sources:
            self.consumer(source, "consumer", f"group.id={self.prefix}{source}", f"max.poll.records={BATCH}")
            self.producer("init", f"{source}{self.instance}" if design.binds and design.binds_at_init else "")
            if design.ownership == "subscribe":
                self.consumer(source, "subscribe", self.prefix + source)
            for partition in range(0 if design.ownership == "subscribe" else design.partitions):
                self.consumer(source, "assign", self.prefix + source, partition)

    def poll(self, source: str) -> list[Record]:
        fields = [it.split(":") for it in self.consumer(source, "poll", RECORDS)]
        return [Record(source, int(partition), int(offset)) for _, partition, offset in fields]

    def warm_up(self) -> None:
        """Reads partition 0 up to the group's offset, and leaves the records of other partitions for the next poll."""
        topic = self.prefix + "a"
        end = int(self.consumer("a", "committed", topic, 0)[0])
        if end <= 0 or self.collected:
            return
        self.consumer("a", "seek", topic, 0, 0)
        while (batch := self.poll("a")) and batch[0].partition == 0 and batch[-1].offset + 1 < end:
            pass
        if batch and batch[0].partition != 0:
            self.consumer("a", "seek", topic, batch[0].partition, batch[0].offset)
        if self.design.warm_up == "seeks back" or not batch or batch[-1][1:] != (0, end - 1):
            self.consumer("a", "seek", topic, 0, end)

    def begin(self, source: str) -> None:
        self.producer("begin", f"{source}{self.instance}" if self.design.binds else "")

    def react(self, source: str, batch: list[Record]) -> list[Record]:
        """Handles a batch with a bad record, and returns the part that is to be committed."""
        steps = self.design.on_bad_record
        if "abort" in steps:
            self.producer("abort")
        if "rewind" in steps:
            self.consumer(source, "rewind")
        if "commit" not in steps:
            self.bad -= set(batch)
            return []
        if "seek" not in steps:
            return batch
        count = 1 + min(batch.index(it) for it in self.bad if it in batch)
        ends = {it.partition: it.offset + 1 for it in batch[:count]} | {it.partition: it.offset for it in reversed(batch[count:])}
        for partition, end in ends.items():
            self.consumer(source, "seek", self.prefix + source, partition, end)
        return batch[:count]

    def process(self, source: str, batch: list[Record]) -> bool:
        """Returns False after a failure."""
        is_open = self.design.order == "begin first"
        if source == self.design.collector:
            self.collected += batch
            if batch and len(self.collected) < self.collected_max:
                return True
            batch, self.collected = self.collected, []
        if not is_open and self.bad & set(batch) and not (batch := self.react(source, batch)):
            return False
        output = [it for it in batch if it in self.wanted]
        if not is_open and not output:
            return True
        try:
            if not is_open:
                self.begin(source)
            self.producer("send", self.prefix + "out", 0, *output)
            if not self.design.binds:
                self.producer("send_offsets", f"{source}{self.instance}")
            if not self.doomed & set(batch):
                self.producer("commit")
                return True
            self.doomed -= set(batch)
        except MustAbort:
            pass
        self.producer("abort")
        if not self.design.binds and not self.pass_lease(0.7):
            self.consumer(source, "rewind")
        return False

    def pass_lease(self, chance: float) -> bool:
        if self.design.ownership != "lease" or self.dice.random() >= chance:
            return False
        self.instance = 1 - self.instance
        for source in self.design.sources:
            self.consumer(source, "rewind")
        return True

    def turn(self) -> bool:
        """Returns whether there was input."""
        design, instance, had_collected = self.design, self.instance, bool(self.collected)
        batches = {it: self.poll(it) for it in design.sources if design.order == "poll all first"}
        for source in design.sources:
            if design.order == "begin first":
                self.begin(source)
            if source not in batches:
                batches[source] = self.poll(source)
            if not self.process(source, batches[source]) and (not design.keeps_others or instance != self.instance):
                self.drop([it for it in batches if it > source and instance == self.instance])
                return True
        return had_collected or any(batches.values())

    def drop(self, sources: list[str]) -> None:
        """A loop that has bound all its consumers may leave their batches to abort()."""
        design = self.design
        if not (design.binds and design.binds_at_init and "rewind" not in design.on_bad_record):
            for source in sources:
                self.consumer(source, "rewind")

    def run(self) -> None:
        for instance in range(2 if self.design.ownership == "lease" else 1):
            self.instance = instance
            self.start()
        for turn in range(TURNS_MAX):
            if self.design.warm_up and turn == self.warm_up_turn:
                self.warm_up()
            if not self.turn():
                return
            if self.design.has_guard:
                self.producer("abort")
            self.pass_lease(0.2)
