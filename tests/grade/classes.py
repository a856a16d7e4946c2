#!/usr/bin/env python3
"""Marks whole classes with `fencepost grade --class`, as course platforms and students name them.

usage: classes.py FENCEPOST [SANITIZER]
"""

import csv
import io
import json
import os
import re
import shutil
import sys
import tempfile
import unittest
import zipfile
from pathlib import Path

from command import EXERCISES, IS_SANITIZED, grade

PREDICT, REPAIR, BREAK = "three-restarts", "recover-everything", "recover-too-little"


def title(name: str) -> str:
    return re.findall(r"(?m)^title: (.*)", (EXERCISES / name / "exercise.yaml").read_text())[0]


def solution(name):
    return (EXERCISES / name / "solution.yaml").read_text()


def zipped(files):
    data = io.BytesIO()
    with zipfile.ZipFile(data, "w", zipfile.ZIP_DEFLATED) as archive:
        for name, content in files.items():
            archive.writestr(name, content)
    return data.getvalue()


def work_file(name, work):
    return json.dumps({"fencepost_work": 1, "name": name, "work": work}, ensure_ascii=False)


def write(files, folder="class"):
    for name, content in files.items():
        file = Path(folder, name)
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(content.encode() if isinstance(content, str) else content)


def marks(*arguments, folder="class"):
    grade("--class", folder, "--csv", "marks.csv", *arguments, code=0)
    with open("marks.csv", encoding="utf-8-sig", newline="") as file:
        rows = list(csv.DictReader(file))
    assert all(None not in row and None not in row.values() for row in rows), rows
    return {row["student"] + row["id"]: row for row in rows}


def totals(rows):
    return {student: int(row["total"]) for student, row in rows.items()}


class Classes(unittest.TestCase):
    def setUp(self):
        os.chdir(self.enterContext(tempfile.TemporaryDirectory()))

    def test_a_platforms_download_is_marked_packed_or_unpacked(self):
        answer, repair = solution(PREDICT), solution(REPAIR)
        files = {
            "Léa O'Neil_4711_assignsubmission_file_/a.yaml": answer,
            "Léa O'Neil_4711_assignsubmission_onlinetext_/onlinetext.html": "<p>Hello</p>",
            "Ann Lee_12_assignsubmission_file_first.txt": answer,
            "Ann Lee_12_assignsubmission_file_second.yaml": repair,
            "Ann Lee_13_assignsubmission_file/all.zip": zipped({"x/in.zip": zipped({"y": repair})}),
            "dupontmarc_90125_7654321_answers-1.yaml": answer,
            "dupontmarc_LATE_90125_7654399_recover.yaml": repair,
            "kimjo_90126_text.html": "<html>",
            "lab_1_2_ann.yaml": answer,
            "lab_1_2_bob.yaml": repair,
            "__MACOSX/._lab_1_2_bob.yaml": b"\0\5\26\7",
            ".DS_Store": b"\0\0\0\1Bud1",
        }
        write(files)
        rows = marks()
        assert totals(rows) == {
            "Ann Lee12": 6, "Ann Lee13": 1, "Léa O'Neil4711": 5, "dupontmarc90125": 6,
            "kimjo90126": 0, "lab_1_2_ann": 5, "lab_1_2_bob": 1,
        }  # fmt: skip
        assert "onlinetext.html: this is a web page" in rows["Léa O'Neil4711"]["problems"]
        row = rows["lab_1_2_bob"]
        assert (row[REPAIR], row[PREDICT], row["total_max"]) == ("1", "", "6")
        assert row["feedback"] == f"{title(PREDICT)}: not handed in"
        assert Path("marks.csv").read_bytes().startswith(b"\xef\xbb\xbf")
        wrapped = {f"week 1/{name}": content for name, content in files.items()}
        write({"flat.zip": zipped(files), "wrapped.zip": zipped(wrapped)}, ".")
        write({"download.zip": zipped(files)}, "holder")
        for folder in ("flat.zip", "wrapped.zip", "holder"):
            assert marks("--jobs", "2", folder=folder) == rows

    def test_a_file_that_cannot_be_used_is_named_with_the_reason(self):
        nested = solution(PREDICT)
        for _ in range(6):
            nested = zipped({"again.zip" if isinstance(nested, bytes) else "a.yaml": nested})
        locked = bytearray(zipped({"a.yaml": solution(PREDICT)}))
        locked[6] = locked[locked.index(b"PK\1\2") + 8] = 1
        megabytes = zipped({f"{number}.yaml": bytes(4 << 20) for number in range(8)})
        cases = {
            "pdf.pdf": (b"%PDF-1.7\n\0", "PDF document"),
            "word.docx": (zipped({"word/document.xml": "<w/>"}), "word processor"),
            "rar.rar": (b"Rar!\x1a\7\0", "unpack this archive by hand"),
            "gzip.gz": (b"\x1f\x8b\x08\0", "unpack this archive by hand"),
            "wide.txt": ("I could not do it.".encode("utf-16"), "save it as UTF-8"),
            "empty.yaml": ("", "is empty"),
            "essay.txt": ("I could not do it.", "matches an exercise"),
            "cut.zip": (zipped({"a.yaml": solution(PREDICT)})[:-30], "cannot be read"),
            "locked.zip": (bytes(locked), "password"),
            "hollow.zip": (zipped({}), "no files"),
            "nested.zip": (nested, "nested too deeply"),
            "large.zip": (zipped({"a.yaml": bytes(20 << 20)}), "larger than 4 MiB"),
            "bomb.zip": (zipped({f"{it}.zip": megabytes for it in range(500)}), "128 MiB"),
            "many.zip": (zipped({f"{it}.yaml": "" for it in range(3000)}), "1000 files"),
            "half.json": (work_file("H", {"repair/x": "y"})[:-5], "download it again"),
            "other.json": (work_file("O", {"repair/week-9": "y"}), "--exercises: week-9"),
            "indented.yaml": (solution(PREDICT).replace("  torn", "torn"), "indentation"),
        }
        write({name: content for name, (content, _) in cases.items()})
        Path("class/nothing").mkdir()
        Path("class/link.yaml").symlink_to(EXERCISES / PREDICT / "solution.yaml")
        os.mkfifo("class/pipe.yaml")
        reasons = {name: reason for name, (_, reason) in cases.items()}
        reasons |= {"nothing": "no files", "link.yaml": "symbolic", "pipe.yaml": "not a regular"}
        students = [json.loads(it) for it in grade("--class", "class", "--json", code=0).splitlines()]
        assert [it["files"] for it in students] == [[name] for name in sorted(reasons)]
        for student in students:
            [name] = student["files"]
            assert student["total"] == 0 and student["problems"][-1].startswith(name)
            assert reasons[name] in student["problems"][-1], student

    def test_names_and_encodings_cost_no_marks(self):
        for name in (PREDICT, REPAIR, BREAK):
            text = f"# Léa’s answer\nname: Šimon Léa\nStudent ID: 7\n{solution(name)}"
            for encoding in ("utf-8-sig", "utf-16", "utf-16-le", "cp1252"):
                write({f"{encoding}/{len(name)}{name[-1]}.txt": text.replace("\n", "\r\n").encode(encoding)})
        pasted = solution(PREDICT).replace("  ", "\xa0\xa0").replace("Ongoing", "ongoing.")
        write({os.fsdecode(b"Ren\xe9e.yaml"): f"```yaml\n{pasted}```"})
        rows = marks()
        assert rows.pop("Ren\ufffde")["total"] == "5"
        windows = rows.pop("cp1252")
        assert (windows["total"], windows["name_in_files"]) == ("7", "\ufffdimon L\ufffda")
        assert [(it["total"], it["name_in_files"]) for it in rows.values()] == [("7", "Šimon Léa")] * 3
        assert all(re.fullmatch(r"\S+ is also signed Šimon Léa", it["problems"]) for it in rows.values())

    @unittest.skipIf(IS_SANITIZED, "searches are slow under a sanitizer")
    def test_every_answer_finds_its_exercise_by_content(self):
        # A name that is wrong must not mislead, and neither may a missing title.
        for file in EXERCISES.glob("*/solution.yaml"):
            text = re.sub("title: .*", "", file.read_text())
            write({f"{file.parent.name}/{PREDICT}.yaml": f"name: {file.parent.name}\n{text}"})
        for name, row in marks("--jobs", "2").items():
            assert row[name] == row["total"] != "0" and not row["problems"], row

    def test_of_two_answers_the_better_counts_and_both_are_named(self):
        wrong = solution(PREDICT).replace("Ongoing", "CompleteAbort")
        write({"Ann/a.yaml": solution(PREDICT), "Ann/a (1).yaml": wrong + "name: Ann"})
        write(dict.fromkeys(("Bob/b.yaml", "Bob/copy.yaml"), wrong + "name: Bob"))
        rows = marks()
        assert totals(rows) == {"Ann": 5, "Bob": 4} and not rows["Bob"]["problems"]
        assert "counts: Ann/a.yaml, and not Ann/a (1).yaml" in rows["Ann"]["problems"]
        assert f"{title(PREDICT)} (4/5): torn_state, line 5" in rows["Bob"]["feedback"]

    def test_a_work_file_is_graded_again(self):
        work = {
            f"answers/{PREDICT}": {"torn_state": "Ongoing"},
            f"solved/{PREDICT}": True,
            f"passed/{REPAIR}": solution(REPAIR),
            f"repair/{REPAIR}": "a later draft",
            f"passed/{BREAK}": "schedule: []",
            "playground/": "title: mine",
        }
        write({"=cmd(1);+2.fencepost.json": work_file('@SUM(1)\n"😀"', work)})
        [row] = marks().values()
        assert (row[PREDICT], row[REPAIR], row[BREAK]) == ("1", "1", "0")
        assert (row["student"], row["name_in_files"]) == ("'=cmd(1);'+2", '\'@SUM(1)\\n"😀"')
        assert grade(REPAIR, "class", code=0).startswith("passed")

    def test_the_lecturer_chooses_and_adds_exercises(self):
        shutil.copytree(EXERCISES / REPAIR, "mine/week 1")
        write({"Ann/a.yaml": solution(REPAIR), "Ann/b.yaml": solution(PREDICT)})
        row = marks("--exercises", "mine")["Ann"]
        assert (row["week 1"], row[PREDICT], REPAIR in row) == ("1", "5", False)
        row = marks(BREAK, "mine/week 1/")["Ann"]
        assert (row["total"], row["total_max"]) == ("1", "2")
        assert f"Ann/b.yaml: not counted, because it answers {PREDICT}" in row["problems"]
        shutil.copytree("mine/week 1", "mine/week 2")
        assert "fits week 1 and week 2" in marks("--exercises", "mine")["Ann"]["problems"]
        os.rename("class/Ann/a.yaml", "class/Ann/Week_2.yaml")
        assert marks("--exercises", "mine")["Ann"]["week 2"] == "1"

    def test_a_wrong_command_line_leaves_the_marks_alone(self):
        write({"Ann.yaml": solution(PREDICT), "marks.csv": "earlier"})
        options = ["--csv", "class/marks.csv"]
        assert "No such file" in grade("--class", "clas", *options, code=2)
        assert PREDICT in grade("--class", "class", "three-restart", *options, code=2)
        assert "zip archive" in grade("--class", "class/Ann.yaml", *options, code=2)
        assert Path("class/marks.csv").read_text() == "earlier"
        assert "1 student," in grade("--class", "class", *options, code=0)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
