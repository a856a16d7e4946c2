"""Reads the commands and options from --help, the one source of the man page and completions."""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from project import output_of


@dataclass
class Entry:
    term: str  # such as "-c,--config TEXT ..."
    description: str

    @property
    def names(self) -> list[str]:
        return re.sub(r"\{.*?\}", "", self.term.split()[0]).split(",")


@dataclass
class Command:
    name: str  # such as "fencepost txn list"
    description: str
    usage: str
    arguments: list[Entry]
    subcommands: list[Entry]
    footer: list[str]  # paragraphs

    @property
    def options(self) -> list[Entry]:
        return [entry for entry in self.arguments if entry.term.startswith("-")]


def parse_entries(section: str) -> list[Entry]:
    entries = []
    for text in re.findall(r"^  (\S.*(?:\n {3,}.*)*)", section, re.MULTILINE):
        first, _, rest = text.partition("\n")
        # A description starts after a gap, by column 30, or on the next line after a long term.
        column = min((first + "  ").index("  "), 28)
        term, description = (first, rest) if rest else (first[:column], first[column:])
        entries.append(Entry(" ".join(term.split()), " ".join(description.split())))
    return entries


def read_commands(program: Path, *words: str) -> Iterator[Command]:
    """Yields this command and all commands below it."""
    description, _, rest = output_of(program, *words, "--help").partition("Usage: ")
    usage, _, rest = rest.partition("\n")
    command = Command(" ".join(["fencepost", *words]), description.strip(), usage, [], [], [])
    for section in re.split(r"\n\n+", rest.strip()):
        if section.startswith(("Subcommands:", "Commands for ")):
            command.subcommands += parse_entries(section)
        elif re.match(r"Positionals:|.*:\n  -", section):
            command.arguments += parse_entries(section)
        else:
            command.footer.append(section)
    yield command
    for entry in command.subcommands:
        yield from read_commands(program, *words, entry.names[0])
