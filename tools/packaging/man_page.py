"""Writes fencepost(1) in roff."""

from command_help import Command
from project import SUMMARY, VERSION

ENDING = r""".SH EXAMPLES
.nf
fencepost run 02\-two\-owners
fencepost serve \-\-port 9092 \-\-ui
fencepost txn find\-hanging \-\-bootstrap 127.0.0.1:9092
.fi
.SH SEE ALSO
The manuals are in share/doc/fencepost, below the installation prefix.
Start with README.md. The exit codes are in tools/README.md.
"""


def roff(text: str) -> str:
    return r"\&" + text.replace("\\", r"\e").replace("-", r"\-").replace("\n", " ")


def man_page(commands: list[Command]) -> str:
    lines = [f'.TH FENCEPOST 1 "" "fencepost {VERSION}"', ".nh", ".ad l"]
    lines += [".SH NAME", rf"fencepost \- {SUMMARY}"]
    for command in commands:
        is_top = command is commands[0]
        lines.append(".SH SYNOPSIS" if is_top else f".SS {roff(command.name)}")
        lines += [roff(command.usage), ".PP", roff(command.description)]
        for entry in command.arguments + command.subcommands:
            if is_top or "--help" not in entry.names:
                lines += [".TP", rf"\fB{roff(entry.term)}\fR", roff(entry.description)]
        for paragraph in command.footer:
            lines += [".PP", ".nf", *map(roff, paragraph.splitlines()), ".fi"]
        if is_top:
            lines.append(".SH COMMANDS")
    return "\n".join([*lines, ENDING])
