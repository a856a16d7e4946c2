#!/usr/bin/env python3
"""Draws classes with known marks and ordinary habits, and marks each in every layout, with and without a roster.

usage: [FENCEPOST_SEED=1] [CLASSES=3] generated.py FENCEPOST [SANITIZER]
"""

import csv
import io
import itertools
import json
import os
import random
import sys
import unicodedata
import unittest
from dataclasses import dataclass, field
from pathlib import Path

from classes import solution, work_file, write, zipped
from command import IS_SANITIZED, grade
from platforms import TIME, InFolder, fresh
from sheets import ITEM, drawn_sheet

ONE, TWO = "relay-1-lost-response", "relay-2-aborted-input"
# By exercise and points.
ANSWERS = {(it, 2): solution(it) for it in (ONE, TWO)}
ANSWERS |= {(it, 1): solution(it).replace("  - A poll\n", "") for it in (ONE, TWO)}
FIRST_NAMES = {"Thomas": "Tom", "Ann": "Annie", "Zoë": "Z", "Robert": "Bob", "Ida": "ida", "Mia": "me", "Wei": "William"}
LAST_NAMES = ["Berg", "Kurz", "Lee", "O'Neil", "Roth", "Šimek", "van Dam", "Park", "Hill", "Lund", "Nguyễn", "Țiriac"]
# Each gives the path of a student's upload. `n` is the number of the upload.
LAYOUTS = {
    "moodle": "{s.name}_{s.id}_assignsubmission_file/{file}",
    "moodle flat": "{s.name}_{s.id}_assignsubmission_file_{file}",
    "moodle anonymous": "Participant_{s.id}_assignsubmission_file/{file}",
    "canvas": "{s.canvas_name}_{s.id}_{n}_{file}",
    "canvas late": "{s.canvas_name}_LATE_{s.id}_{n}_{file}",
    "canvas quiz": "{s.canvas_name}{s.id}_question_321_{n}_{file}",
    "anonymous canvas": "anon_X{s.id}_{n}_{file}",
    "blackboard": "Lab 1_{s.login}_" + TIME + "_{file}",
    "brightspace": "{s.id}-88213 - {s.name} - Nov 3, 2026 9{minute:02} AM/{file}",
    "brightspace flat": "{s.id}-88213 - {s.name} - 03 November 2026 9_{minute:02} - {file}",
    "ilias": "Lab 1/Abgaben/{s.last}_{s.first}_{s.login}_{s.id}/{file}",
    "github": "lab-submissions/lab-{s.login}/{file}",
    "logins": "{s.login}/{file}",
    "numbers": "s{s.id}/{file}",
    "tutorial groups": "Tutorial {s.group}/{s.login}/{file}",
}
# Here the sheet has nothing that tells namesakes apart, or that names a student who has not signed.
WITHOUT_KEY = {"anonymous canvas", "brightspace", "brightspace flat", "ilias", "numbers"}
# The download that goes with each kind of sheet, and whether the two share an id.
DOWNLOADS = {
    "moodle worksheet": ("moodle", True),
    "moodle gradebook": ("moodle", False),
    "canvas": ("canvas", True),
    "blackboard": ("blackboard", True),
    "brightspace": ("brightspace", False),
    "names": ("brightspace flat", False),
}


@dataclass
class Student:
    first: str
    last: str
    id: int
    files: dict = field(default_factory=dict)
    points: dict = field(default_factory=dict)
    has_signed: bool = False

    def __post_init__(self):
        self.name = f"{self.first} {self.last}"
        self.canvas_name = "".join(filter(str.isalpha, self.last + self.first)).lower()
        self.login = f"{self.first[0]}{'_' * (self.id % 5 == 4)}{self.last.split()[-1]}{self.id}".lower()
        self.group = self.id % 2

    def upload(self, draw, signature=None):
        """A file from Hand in, or else a loose answer, under the name that a browser gives it."""
        answers = {it: draw.choice([1, 2]) for it in draw.sample([ONE, TWO], draw.choice([1, 2]) if signature else 1)}
        for exercise, points in answers.items():
            self.points[exercise] = max(points, self.points.get(exercise, 0))
        stem, extension, text = exercise, "yaml", ANSWERS[exercise, points]
        if signature:
            stem, extension = f"{signature}.fencepost", "json"
            text = work_file(signature, {f"passed/{it[0]}": ANSWERS[it] for it in answers.items()})
        names = (f"{stem}{f' ({it})' if it else ''}.{extension}" for it in itertools.count())
        self.files[next(it for it in names if it not in self.files)] = text
        self.has_signed |= signature == self.name

    def total(self):
        return sum(self.points.values())


def drawn_class(draw):
    names = draw.sample(list(itertools.product(FIRST_NAMES, LAST_NAMES)), draw.randint(8, 20))
    students = [Student(*it, 4700 + i) for i, it in enumerate(names + draw.sample(names, draw.randint(0, 2)))]
    for i, it in enumerate(students):
        it.upload(draw, it.name if i < 6 or draw.random() < 0.8 else None)
        for signature in (it.name, None, None):
            if draw.random() < 0.3:
                it.upload(draw, signature)
        if i % 3 == 2:
            nickname = FIRST_NAMES[it.first]
            it.upload(draw, draw.choice([it.first, nickname, f"{nickname} {it.last}", f"{it.last}, {it.first}"]))
        while draw.random() < 0.25 and "lab 2.zip" not in it.files:
            it.files = {"lab 2.zip" if "lab.zip" in it.files else "lab.zip": zipped(it.files)}
    return students


def written(students, layout):
    numbers = itertools.count(98000)
    extra = {".git/HEAD": "ref"} if layout == "github" else {}
    index = {"index.html": "<html></html>"} if layout.startswith("brightspace") else {}
    return index | {
        LAYOUTS[layout].format(s=it, file=name, n=next(numbers), minute=minute): content
        for it in students
        for minute, (name, content) in enumerate((it.files | extra).items())
    }


def sheet_marks(students, layout, folder):
    with open("sheet.csv", "w", encoding="utf-8", newline="") as file:
        if layout.startswith("moodle"):
            rows = [("Identifier", "Full name", "Grade"), *((f"Participant {it.id}", it.name, "") for it in students)]
        else:
            rows = [("Student", "ID", "SIS Login ID", "Lab (1)")]
            rows += [(f"{it.last}, {it.first}", it.id, it.login, "") for it in students]
        csv.writer(file).writerows(rows)
    output = grade(ONE, TWO, "--class", folder, "--roster", "sheet.csv", code=0)
    return [it[-1] for it in csv.reader(io.StringIO(Path("sheet-marked.csv").read_text("utf-8")))][1:], output


class GeneratedClasses(InFolder):
    def check_layout(self, students, layout, folder):
        files = written(students, layout)
        fresh(files)
        write({"class.zip": zipped(files)}, ".")
        rows = [json.loads(it) for it in grade(ONE, TWO, "--class", folder, "--json", code=0).splitlines()]
        found = sorted(([s.id for s in students if str(s.id) in it["files"][0]], it["total"]) for it in rows)
        assert found == [([it.id], it.total()) for it in students], [(it["files"], it["problems"]) for it in rows]
        cells, output = sheet_marks(students, layout, folder)
        for it, cell in zip(students, cells, strict=True):
            is_known = it.has_signed and sum(other.name == it.name for other in students) == 1
            # A folder that is signed only "Ann" may be any Ann's.
            is_known &= layout != "numbers" or all(s.has_signed for s in students if it.first == s.first or it.last == s.last)
            assert cell == str(it.total()) or (not cell and layout in WITHOUT_KEY and not is_known), (it.login, output)
            assert cell or f"({it.id})" in output

    def test_every_layout_gives_the_known_marks(self):
        first = int(os.environ.get("FENCEPOST_SEED", "1"))
        for seed in range(first, first + int(os.environ.get("CLASSES", "1" if IS_SANITIZED else "3"))):
            draw = random.Random(seed)
            students = drawn_class(draw)
            for layout in draw.sample(list(LAYOUTS), 2) if IS_SANITIZED else LAYOUTS:
                with self.subTest(seed=seed, layout=layout):
                    self.check_layout(students, layout, draw.choice(["class", "class.zip"]))

    def check_sheet(self, draw, kind):
        """The grader names each option that it needs, and then changes only the marks."""
        students, (layout, has_ids), form = drawn_class(draw), DOWNLOADS[kind], draw.choice(["NFC", "NFD"])
        fresh({unicodedata.normalize(form, name): it for name, it in written(students, layout).items()})
        sheet = drawn_sheet(draw, [*students, Student("Kay", "Fox", 4800)], kind)
        Path("sheet.csv").write_bytes(sheet.text().encode(draw.choice(["utf-8", "utf-8-sig"])))
        (result := Path("sheet-marked.csv")).unlink(missing_ok=True)
        command = [ONE, TWO, "--class", "class", "--roster", "sheet.csv"]
        for option in sheet.options_needed:
            assert option in grade(*command, code=2) and not result.exists(), sheet.rows[0]
            command += [option, ITEM if option == "--column" else "50"]
        output = grade(*command, code=0)
        most = 50 if "--out-of" in command else sheet.most
        assert sheet.rows[0][sheet.column] in output and (f"4 points give {most}." if most else "not scaled") in output
        rows = csv.reader(io.StringIO(result.read_text("utf-8-sig")), delimiter=sheet.separator)
        for owner, before, after in zip(sheet.owners, sheet.rows, rows, strict=True):
            if owner in students and (has_ids or sum(it.name == owner.name for it in students) == 1):
                mark, after[sheet.column] = after[sheet.column], before[sheet.column]
                assert abs(float(mark.replace(",", ".") or -1) - owner.total() * (most or 4) / 4) < 0.0051, (before, output)
            assert after == before, output

    def test_every_sheet_gets_the_right_marks_or_a_refusal(self):
        first = int(os.environ.get("FENCEPOST_SEED", "1"))
        for seed in range(first, first + int(os.environ.get("CLASSES", "1" if IS_SANITIZED else "8"))):
            for kind in DOWNLOADS:
                with self.subTest(seed=seed, sheet=kind):
                    self.check_sheet(random.Random(f"{seed} {kind}"), kind)

    def test_a_heap_of_files_never_gives_a_partial_mark(self):
        """All files lie in one folder, as if they had come by email."""
        first = int(os.environ.get("FENCEPOST_SEED", "1"))
        for seed in range(first, first + int(os.environ.get("CLASSES", "1" if IS_SANITIZED else "10"))):
            students, files = drawn_class(random.Random(seed)), {}
            for name, content in (file for it in students for file in it.files.items()):
                stem, extension = name.rsplit(".", 1)
                names = (f"{stem}{f' ({it})' if it else ''}.{extension}" for it in itertools.count())
                files[next(it for it in names if it not in files)] = content
            best = Student("Kay", "Fox", 4800, points={ONE: 2, TWO: 2})
            fresh(files | {f"Kay Fox/{it}.yaml": ANSWERS[it, 2] for it in best.points})
            cells, output = sheet_marks([*students, best], "heap", "class")
            assert cells.pop() == "4"
            for it, cell in zip(students, cells, strict=True):
                assert cell in ("", str(it.total())), (seed, it.login, output)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
