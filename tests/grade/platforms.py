#!/usr/bin/env python3
"""Tests who is who in the downloads of course platforms, and the grade sheets that go back to them.

usage: platforms.py FENCEPOST [SANITIZER]
"""

import json
import os
import random
import re
import shutil
import sys
import tempfile
import unittest
from pathlib import Path

from classes import (
    PREDICT,
    REPAIR,
    marks,
    solution,
    title,
    totals,
    work_file,
    write,
    zipped,
)
from command import EXERCISES, IS_SANITIZED, grade

RIGHT = solution(PREDICT)
WRONG = RIGHT.replace("Ongoing", "CompleteAbort")
MOODLE = {"Ida Berg_701_assignsubmission_file/a.yaml": RIGHT, "Mia Kurz_702_assignsubmission_file/a.yaml": WRONG}
FORMS = ("all.zip",) if IS_SANITIZED else ("class", "all.zip")
TIME = "attempt_2026-11-03-10-15-07"


def signed(name, text=RIGHT):
    return work_file(name, {f"passed/{PREDICT}": text})


def fresh(files):
    shutil.rmtree("class", ignore_errors=True)
    write(files)


def students():
    return [json.loads(it) for it in grade("--class", "class", "--json", code=0).splitlines()]


def filled(sheet, *options, code=0):
    Path("sheet.csv").write_bytes(sheet.encode() if isinstance(sheet, str) else sheet)
    output = grade(PREDICT, "--class", "class", "--roster", "sheet.csv", *options, code=code)
    return (Path("sheet-marked.csv").read_bytes(), output) if code == 0 else output


class InFolder(unittest.TestCase):
    def setUp(self):
        os.chdir(self.enterContext(tempfile.TemporaryDirectory()))


class Downloads(InFolder):
    def expect(self, files, wanted):
        """Unpacked, packed, and packed beside a late file."""
        fresh(files)
        write({"all.zip": zipped(files)}, ".")
        for folder in FORMS:
            rows = marks(folder=folder)
            assert totals(rows) == wanted and not any(it["problems"] for it in rows.values()), rows
        mixed = {"download.zip": zipped(files), "Lars Holm.yaml": RIGHT}
        fresh(mixed)
        write({"all.zip": zipped(mixed)}, ".")
        for folder in FORMS:
            assert totals(marks(folder=folder)) == wanted | {"Lars Holm": 5}

    def test_moodle(self):
        self.expect(MOODLE, {"Ida Berg701": 5, "Mia Kurz702": 4})
        files = {f"Participant_{id}_assignsubmission_file_a.yaml": it for id, it in ((8, RIGHT), (9, WRONG))}
        self.expect(files, {"Participant8": 5, "Participant9": 4})
        assert "4/5  Participant (9)" in grade("--class", "class", code=0)

    def test_canvas(self):
        files = {"anon_Xy3zA_9001_a.yaml": RIGHT, "LATE_anon_12345_9002_a.yaml": WRONG}
        files["anon_Xy3zA_9003_b.yaml"] = solution(REPAIR)
        self.expect(files, {"anonXy3zA": 6, "anon12345": 4})

    def test_canvas_with_short_ids_or_from_a_quiz(self):
        files = {"leeann_87_901_a.yaml": RIGHT, "leeann_87_902_b.yaml": solution(REPAIR), "ekbo_9_903_a.yaml": WRONG}
        self.expect(files, {"leeann87": 6, "ekbo9": 4})
        files = {"lee_ann4711_question_321_9001_a.yaml": RIGHT, "ek_bo4712_question_321_9002_a.yaml": WRONG}
        files["lee_ann4711_question_322_9003_b.yaml"] = solution(REPAIR)
        self.expect(files, {"lee_ann4711": 6, "ek_bo4712": 4})
        for other in ({}, {"hw_1_1200_cy.yaml": RIGHT}):
            fresh({"lab_1_1015_ann.yaml": RIGHT, "lab_1_1130_bob.yaml": WRONG} | other)
            assert totals(marks())["lab_1_1130_bob"] == 4

    def test_numbers_of_the_students_own_are_not_canvas(self):
        fresh({"lab_101_2026_ann.yaml": RIGHT, "lab_101_2026_bob.yaml": WRONG, "Cy/x_123_4567_a.yaml": RIGHT})
        assert totals(marks()) == {"lab_101_2026_ann": 5, "lab_101_2026_bob": 4, "Cy": 5}

    def test_blackboard(self):
        files = {
            f"Lab_1_i_berg_{TIME}.txt": "Name: Ida Berg (i_berg)\r\nAssignment: Lab_1\r\n",
            f"Lab_1_i_berg_{TIME}_a.yaml": RIGHT,
            f"Lab_1_i_berg_{TIME[:-1]}9_b.txt": solution(REPAIR),
            f"Lab_1_m_kurz_{TIME}_a.yaml": WRONG,
        }
        self.expect(files, {"Ida Bergi_berg": 6, "Lab_1_m_kurzLab_1_m_kurz": 4})
        files = {f"Lab 1_{TIME}_a.yaml": RIGHT, f"Lab 1_{TIME[:-1]}9_a.yaml": WRONG}
        fresh(files)
        assert sorted(totals(marks()).values()) == [4, 5]

    def test_ilias(self):
        files = {
            "Lab 1/Lab 1.xlsx": zipped({"xl/workbook.xml": ""}),
            "Lab 1/Abgaben/Berg_Ida_iberg_3010/a.yaml": RIGHT,
            "Lab 1/Abgaben/von_Kurz_Mia_mkurz_3011/a.yaml": WRONG,
            "Lab 1/Abgaben/Team 7/Lee_Ann_alee_3012/a.yaml": RIGHT,
        }
        self.expect(files, {"Ida Berg3010": 5, "von_Kurz_Mia_mkurz3011": 4, "Team 77": 5})
        assert "spreadsheet: download.zip/Lab 1/Lab 1.xlsx" in grade("--class", "class", code=0)

    def test_github_classroom(self):
        files = {}
        for user, text in (("i-berg", RIGHT), ("mkurz", WRONG)):
            own = {".git/HEAD": "ref", "README.md": "# Lab", "relay.py": "pass", "mine.yaml": text}
            own |= {it: (EXERCISES / PREDICT / it).read_text() for it in ("exercise.yaml", "scenario.yaml")}
            files |= {f"lab-1-submissions/lab-1-{user}/{name}": it for name, it in own.items()}
        self.expect(files, {"i-bergi-berg": 5, "mkurzmkurz": 4})

    def test_no_file_name_merges_two_students(self):
        """Everybody answers the same exercise, so each file must get its own row."""
        choose = random.Random(1).choice
        starts = ["", "kafka_2026_", "lab_101_", "ann_LATE_4711_", "late/", "Mon/blue/", "Jo Smith/", "a/b/", "ann-"]
        middles = ["{}_berg", "part{}", "Ann ({})", "{}/a", "{}_1015_x", "Team {}/final"]
        for _ in range(2 if IS_SANITIZED else 10):
            files = {
                choose(starts) + choose(middles).format(10000 + it) + ".yaml": choose(["", f"name: S{it}\n"]) + RIGHT
                for it in range(choose([3, 30]))
            }
            fresh(files)
            rows = students()
            assert sorted(it["results"][0]["submission"] for it in rows) == sorted(files)
            assert all(it["problems"] or it["name_in_files"] or it["id"] for it in rows), rows

    def test_files_share_a_row_only_with_evidence(self):
        ann, bo, repair = "name: Ann Lee\n", "name: Bo Ek\n", solution(REPAIR)
        one, other = "kafka_2026_1234567_berg", "kafka_2026_7654321_kurz"
        for files, wanted, warning in [
            ({one: RIGHT, other: repair}, {one: 5, other: 1}, "no roster shows that 2026"),
            ({"ann-1": RIGHT, "ann-2": repair}, {"ann-1": 5, "ann-2": 1}, "whose work this is"),
            ({"a": ann + RIGHT, "b": ann + repair}, {"Ann Lee": 6}, "joined by the name"),
            ({"a": ann + RIGHT, "b": ann + WRONG}, {"a": 5, "b": 4}, "also signed Ann Lee"),
            ({"late/a": ann + RIGHT, "late/b": bo + repair}, {"a": 5, "b": 1}, "signed Ann Lee and Bo Ek"),
            ({"x/Ann/a": RIGHT, "x/Ann/b": repair, "x/Bo/a": WRONG}, {"Ann": 6, "Bo": 4}, "both answer"),
            ({"blue/ann": RIGHT, "blue/bo": repair}, {"blue": 6}, "that they are one student's"),
            ({"Ann Lee": RIGHT, "lee_ann/a": WRONG}, {"Ann Lee": 5, "lee_ann": 4}, "has the same name"),
        ]:
            fresh(files)
            rows = marks()
            assert totals(rows) == wanted and all(warning in it["problems"] for it in rows.values()), rows

    def test_among_students_folders_only_a_whole_group_is_split(self):
        others = {"s1/a.json": signed("Ann Lee"), "s2/a.json": signed("Bo Ek")}
        for files, rows in [
            ({"first": WRONG, "second": RIGHT}, 1),
            ({"a": signed("Cy Fox"), "b": signed("Ann Lee")}, 1),
            ({"a": signed("Cy Fox"), "b": signed("Di Wu")}, 2),
            ({"a": signed("Bo Ek"), "b": signed("Ann Lee")}, 2),
            ({"cy": RIGHT, "di": RIGHT, "ed": WRONG}, 3),
        ]:
            fresh(others | {f"x/{name}": it for name, it in files.items()})
            found = students()[2:]
            assert len(found) == rows and all(it["problems"] for it in found), found

    def test_a_classmates_file_is_flagged_on_every_platform(self):
        for pattern in [
            "{first} {last}_{id}_assignsubmission_file/a.json",
            "Participant_{id}_assignsubmission_file_a.json",
            "{last}{first}_{id}_9{id}_a.json",
            "anon_Xy{id}_9{id}_a.json",
            f"Lab_u{{id}}_{TIME}_a.json",
            "Abgaben/{last}_{first}_u_{id}/a.json",
            "lab-submissions/lab-u{id}/a.json",
            "{first} {last}.json",
        ]:
            people = [("Ida", "Berg", "Ida Berg"), ("Mia", "Kurz", "Ida Berg"), ("Zoe", "Roth", "Zoe Roth")]
            files = {pattern.format(first=a, last=b, id=701 + i): signed(c) for i, (a, b, c) in enumerate(people)}
            fresh(files | {it.replace("a.json", ".git/HEAD"): "" for it in files if it.startswith("lab-")})
            _, mia, zoe = students()
            assert "Ida Berg" in mia["problems"][0] and not zoe["problems"], (pattern, mia, zoe)

    def test_names_from_windows_are_decoded_and_reported(self):
        archive = zipped({"S@ren Jo#o.yaml": RIGHT, "Łucja.yaml": WRONG})
        write({"all.zip": archive.replace(b"S@ren Jo#o", "Søren João".encode("cp850"))}, ".")
        assert totals(marks(folder="all.zip")) == {"Søren João": 5, "Łucja": 4}
        assert re.search(r"code page 850.*: Søren João.yaml\n", grade("--class", "all.zip", code=0))

    def test_a_group_is_one_row(self):
        start = "Default group_assignsubmission_file_"
        self.expect({start + "a.yaml": RIGHT, start + "b.yaml": solution(REPAIR)}, {"Default group0": 6})
        fresh({"team1_701_9001_a.json": signed("Ida Berg"), "team1_701_9002_b.json": signed("Mia Kurz", WRONG)})
        sheet = 'Student,ID,Lab (1)\n"Berg, Ida",701,{}\n'
        assert filled(sheet.format(""))[0].decode() == sheet.format(5)

    def test_hand_ins_of_another_set_are_pointed_out(self):
        fresh({"Ann.json": work_file("Ann", {f"passed/{it}": solution(it) for it in (PREDICT, REPAIR, "stale-generation")})})
        assert "Is this the right set?" in grade(PREDICT, "skip-an-open-transaction", "--class", "class", code=0)
        assert "right set" not in grade(PREDICT, "--class", "class", code=0)

    def test_typed_text_and_a_classmates_name_are_problems(self):
        files = {}
        for name, text in (("Ida", "There is no student submission text data for this assignment."), ("Mia", RIGHT)):
            files[f"Lab_{name}_{TIME}.txt"] = f"Name: {name} Berg ({name})\r\n\r\nSubmission Field:\r\n{text}\r\n"
            files[f"Lab_{name}_{TIME}_a.json"] = signed("Mia Berg")
        fresh(files)
        assert [it["problems"] for it in marks().values()] == [
            "the files carry another student's name: Mia Berg",
            f"Lab_Mia_{TIME}.txt: text typed into Blackboard is not graded",
        ]

    def test_an_unreadable_file_was_handed_in(self):
        fresh({"Pia Roth.pdf": b"%PDF-1.7\n"})
        feedback = marks(PREDICT)["Pia Roth"]["feedback"]
        assert "PDF document" in feedback and "not handed in" not in feedback

    def test_one_hand_in(self):
        write({"ida.json": signed("Ida Berg", WRONG), "all.zip": zipped(MOODLE), "a.pdf": "%PDF"}, ".")
        assert re.search(r"(?s)torn_state.*4/5  ida", grade("ida.json", code=0))
        assert "4/21  ida" in grade("scenario-lab", "ida.json", code=0)
        assert "--class" in grade("all.zip", code=2)
        assert "leave out --class" in grade("--class", "ida.json", code=2)
        assert "PDF" in grade("a.pdf")

    @unittest.skipIf(IS_SANITIZED, "searches are slow under a sanitizer")
    def test_a_set_has_the_same_maximum_for_everybody(self):
        sets = json.loads((EXERCISES / "sets.json").read_text())
        teaching = (EXERCISES.parent / "course/teaching.md").read_text()
        assert re.findall(r"\(\.\./exercises/([\w-]+)\)", teaching) == sets["relay-lab"]
        assert "fencepost grade relay-lab --class" in teaching
        for start, end, row in re.findall(r"\| (\d+)–(\d+) \|(.*)", teaching):
            tasks = [(EXERCISES / it / "exercise.yaml").read_text() for it in re.findall(r"exercises/([\w-]+)", row)]
            assert int(start) + sum(int(re.search(r"minutes: (\d+)", it)[1]) for it in tasks) <= int(end) <= 90
        for name, points in (("relay-lab", "19"), ("lab", "20"), ("scenario-lab", "21")):
            work = {f"passed/{it}": solution(it) for it in sets[name]}
            extra = {"passed/late-produce-by-release": solution("late-produce-by-release")}
            fresh({"Ann.json": work_file("Ann", work), "Kay.json": work_file("Kay", work | extra)})
            rows = [(it["total"], it["total_max"], it["problems"]) for it in marks(name).values()]
            assert rows == [(points, points, "")] * 2


class Rosters(InFolder):
    def test_moodles_worksheet_changes_only_in_its_marks_and_empty_feedback(self):
        fresh(MOODLE | {"Zoe\u0308 Roth.yaml": RIGHT, "Nobody.yaml": RIGHT, "Al Oh_705_assignsubmission_file_a": "%PDF"})
        write({"Bo Ek.yaml": RIGHT})
        sheet = (
            '\ufeffIdentifier,"Full name",Grade,"Maximum grade","Feedback comments"\r\n'
            '"Participant 701","Ida Berg",<5>,5.00,"two\nlines, ""quoted"""\r\n'
            '"Participant 702","Mia Kurz",<4>,5.00,Good\r\n'
            '"Participant 706","Bo Ek",<5>,5.00<,"All answers are right.">\r\n'
            '"Participant 703","Zoë Roth",<5>,5.00,=1+1\r\n'
            '"Participant 704","Ida Berg",3.00,5.00,\r\n'
            '"Participant 705","Al Oh",,5.00,\r\n'
        )
        result, output = filled(re.sub("<.*?>", "", sheet))
        assert result.decode() == re.sub("[<>]", "", sheet)
        for note in ("No hand-in: Ida Berg", "Not in the sheet: 'Nobody.yaml'", "Mark by hand: Al Oh", "4 of 6"):
            assert note in output, output

    def test_a_german_anonymous_worksheet_is_scaled(self):
        fresh({"Teilnehmer_in_702_assignsubmission_file/a.yaml": WRONG})
        for separator, mark, most in ((";", "9,60", "12,00"), (",", '"9,60"', '"12,00"')):
            sheet = "ID|Geändert|Bewertung|Bestwertung\nTeilnehmer/in702|-|{}|{}".replace("|", separator)
            result, output = filled(sheet.format("", most))
            assert result == sheet.format(mark, most).encode() and "scaled" in output

    def test_a_sheet_in_another_encoding_is_refused(self) -> None:
        fresh({"Léa.yaml": RIGHT})
        for encoding, line in (("cp1252", 2), ("utf-16", 1)):
            Path("sheet.csv").write_text("Name,Mark\nLéa,\n", encoding)
            output = grade(PREDICT, "--class", "class", "--roster", "sheet.csv", "--column", "Mark", code=2)
            assert f"line {line} is not text in UTF-8; save the file as UTF-8" in output

    def test_canvas_needs_the_column_if_there_are_several(self):
        fresh({"bergida_701_9001_a.yaml": RIGHT, "kurzmia_LATE_702_9002_a.yaml": WRONG})
        sheet = (
            "Student,ID,Section,Lab 1 (11),Lab 10 (12),Current Score\n,,,Manual Posting,,\n"
            '    Points Possible,,,100.00,7.00,(read only)\n"Berg, Ida",701,A,{},1,14\n"Kurz, Mia",702,A{}\n'
        )
        assert "'Lab 1 (11)', 'Lab 10 (12)'" in filled(sheet.format("", ""), code=2)
        result, output = filled(sheet.format("50", ""), "--column", "lab 1")
        assert result.decode() == sheet.format("100", ",80") and "Replaced the mark 50" in output

    def test_moodles_gradebook_is_matched_by_name(self):
        fresh(MOODLE)
        sheet = '"First name","Last name","Assignment: Lab (Real)","Course total (Real)"\nMia,Kurz,{},-\n'
        assert filled(sheet.format("-"))[0].decode() == sheet.format("4")

    def test_a_moodle_item_gets_points_and_feedback_among_its_columns(self):
        fresh({"Mia Kurz/a.yaml": WRONG, "Ida Berg/<b>é.pdf": "%PDF", "Ida Berg/a.yaml": RIGHT})
        kinds = ("Percentage", "Real", "Letter", "Feedback")
        head = "First name,Last name," + ",".join(f"Assignment: Lab {n} ({it})" for n in (1, 2) for it in kinds)
        sheet = f"{head}\nMia,Kurz,-,-,-,,-,-,-,\nIda,Berg\n"
        _, mia, ida = filled(sheet, REPAIR, "--column", "Lab 1")[0].decode("ascii").splitlines()
        assert re.fullmatch(rf'Mia,Kurz,-,4,-,"{title(PREDICT)} \(4/5\): torn_state.*not handed in",-,-,-,', mia), mia
        assert ida.startswith('Ida,Berg,,5,,"Ida Berg/&#60;b&#62;&#233;.pdf'), ida
        assert "display type Real" in filled(sheet.replace("1 (Real)", "3 (Real)"), "--column", "Lab 1", code=2)

    def test_the_roster_says_whose_folder_it_is(self):
        fresh({"Ann Lee/a.yaml": WRONG, "Ann Lee/b.yaml": RIGHT, "x/Bo Ek.yaml": WRONG, "x/b.yaml": solution(REPAIR)})
        write({"Cy Fox.json": signed("Di Wu")})
        sheet = "First name,Last name,Assignment: Lab (Real)\nAnn,Lee,{}\nBo,Ek,{}\nCy,Fox,{}\nDi,Wu,-\n"
        result, output = filled(sheet.format(*"---"))
        assert result.decode() == sheet.format(5, 4, 5) and "another student's name: Di Wu" in output

    def test_nobody_gets_the_points_of_a_file_that_the_roster_gives_to_another(self):
        ann, repair = "name: Ann Lee\n", solution(REPAIR)
        sheet = "Student,ID,SIS Login ID,Lab (1)\nAnn Lee,1,alee,{}\nBo Ek,2,bek,{}\nCy,3,,{}\n"
        for files, wanted, warning in [
            ({"late/Ann Lee": ann + RIGHT, "late/Bo Ek": ann + WRONG}, (5, 4), "another student's name"),
            ({"Ann Lee/a": WRONG, "Ann Lee/Bo Ek": RIGHT}, (4, 5), "lies in the folder of Ann Lee"),
            ({"alee/a": RIGHT, "bek/a": ann + WRONG}, (5, 4), "another student's name"),
            ({"late/a": ann + RIGHT, "late/b": repair}, ("", ""), "No mark for Ann Lee (1) until you decide"),
            ({"late/ann": RIGHT, "late/bo": repair}, ("", ""), "Not in the sheet: 'late'"),
        ]:
            fresh(files | {"Cy": RIGHT})
            result, output = filled(sheet.format("", "", ""), REPAIR)
            assert result.decode() == sheet.format(*wanted, 5) and warning in output, output

    def test_a_doubt_costs_only_those_concerned_their_marks(self):
        fresh(MOODLE | {"Ann Lee.yaml": RIGHT, "Mia.json": signed("Mia"), "Ida.json": signed("Ida", WRONG)})
        sheet = "Identifier,Full name,Grade\nP 701,Ida Berg,{}\nP 702,Mia Kurz,\nP 1,Ann Lee,\nP 2,Ann Lee,\n"
        result, output = filled(sheet.format(""))
        assert result.decode() == sheet.format(5)
        assert re.findall("No mark for (.*) until", output) == ["Ann Lee (1); Ann Lee (2)", "Mia Kurz (702)"]
        os.rename("class/Mia.json", "class/Mia Kurz.json")
        assert "Mia Kurz,5" in filled(sheet.format(""))[0].decode()

    def test_a_name_that_is_not_utf_8_may_be_anybodys(self):
        def hand_in(name, text, encoding):
            return f"name: {name}\n{text}".encode(encoding)

        fresh(MOODLE | {"x.yaml": hand_in("Jürgen Müller", WRONG, "utf-8"), "y.yaml": hand_in("Jürgen Müller", RIGHT, "cp1252")})
        output = filled("Identifier,Full name,Grade\nP 701,Ida Berg,\nP 1,Jürgen Müller,\n")[1]
        assert re.findall("No mark for (.*) until", output) == ["Jürgen Müller (1)"], output
        fresh({"x.yaml": hand_in("Jan Möller", RIGHT, "cp1252"), "y.yaml": hand_in("Jan Müller", solution(REPAIR), "cp1252")})
        assert ["is not UTF-8" in str(it["problems"]) for it in students()] == [True, True]

    def test_marking_again_replaces_only_the_graders_feedback(self):
        def feedback(files, old):
            fresh({f"Ida Berg_701_assignsubmission_file/{name}": it for name, it in files.items()})
            sheet = 'Identifier,Full name,Grade,Feedback comments\nP 701,Ida Berg,,"{}"\n'
            return filled(sheet.format(old), REPAIR)[0].decode().split(',"', 1)[1][:-2]

        first, second = {"a.yaml": WRONG, "é|b.pdf": "%PDF"}, {"a.yaml": RIGHT}
        old, new = feedback(first, ""), f"{title(REPAIR)}: not handed in"
        for frame in ("{}", 'Grüße, ""Ida"" {} See me', "<p>{}</p>\r\nEssay: not handed in | 2 < 3"):
            assert feedback(second, frame.format(old)) == frame.format(new)
            assert feedback(first, frame.format(new)) == frame.format(old)
        released = old.replace(title(PREDICT), PREDICT).replace(title(REPAIR), REPAIR)
        for it in (released, released.replace(" [auto]", "")):
            assert feedback(second, it + "\nSee me") == new + "\nSee me"
        remark = f"\n{title(PREDICT)} (4/5): well argued"
        assert feedback(second, old + remark) == new + remark

    def test_marking_again_recognizes_any_title(self):
        for text in ('The "zombie"', "=1; -2", "Café - a|b <i>", "(a+)* \\", title(PREDICT)):
            fresh({"Ida Berg_701_assignsubmission_file/a.yaml": RIGHT})
            file = Path(shutil.copytree(EXERCISES / REPAIR, "own", dirs_exist_ok=True), "exercise.yaml")
            file.write_text(file.read_text().replace(title(REPAIR), json.dumps(text), 1))
            options = ("own", "--exercises", "own")
            first = filled("Identifier,Full name,Grade,Feedback comments\nP 701,Ida Berg,,\n", *options)[0]
            assert (b"(own)" in first) == (text == title(PREDICT)) and b": not handed in" in first, first
            assert filled(first.replace(b"not handed in", b"no answer could be read"), *options)[0] == first

    def test_a_moodle_groups_number_is_not_a_participants(self):
        groups = {"Team 1.1_3": RIGHT, "Team 11_1": WRONG, "RD_9": WRONG, "Other_5": RIGHT, "Old-Fay Oz_6": RIGHT}
        fresh({f"{name}_assignsubmission_file/a.yaml": it for name, it in groups.items()})
        sheet = (
            "Identifier,Full name,Group,Grade,Maximum grade\n"
            "Participant 1,Ann Lee,Team 1.1,<5>,5\nParticipant 2,Bo Ek,Team 1.1,<5>,5\n"
            "Participant 3,Cy Fox,Team 11,<4>,5\nParticipant 4,Di Wu,R&D,<4>,5\n"
            "Participant 5,Ed Xu,Idle,,5\nParticipant 6,Fay Oz,Old,<5>,5\n"
        )
        blank = re.sub("<.>", "", sheet)
        result, output = filled(blank)
        assert result.decode() == re.sub("[<>]", "", sheet)
        assert "is Ann Lee, Bo Ek" in output and "Not in the sheet: 'Other_5" in output
        assert "fits the groups R&D and R/D" in filled(blank.replace("Idle", "R/D"), code=2)

    def test_moodles_default_group_is_nobodys_team(self):
        fresh({"Default group_assignsubmission_file/a.yaml": RIGHT})
        sheet = "Identifier,Full name,Group,Grade\nParticipant 1,Ann Lee,Default group,{}\nParticipant 2,Bo Ek,{},\n"
        assert "without a group: Ann Lee, Bo Ek" in filled(sheet.format("", "Default group"), code=2)
        assert filled(sheet.format("", "Idle"))[0].decode() == sheet.format("5", "Idle")
        fresh({"Ann Lee_1_assignsubmission_file/a.yaml": RIGHT})
        assert filled(sheet.format("", "Default group"))[0].decode() == sheet.format("5", "Default group")

    def test_a_canvas_groups_other_members_are_not_called_absent(self):
        fresh({"group1_701_9001_a.yaml": RIGHT})
        output = filled('Student,ID,Lab (1)\n"Berg, Ida",701,\n"Kurz, Mia",702,\n')[1]
        assert "unless with a group: Kurz, Mia" in output and "copy that mark" in output

    def test_a_mark_under_another_name_is_listed(self):
        fresh({"Ida Berg_701_assignsubmission_file/a.json": signed("Mia Kurz")})
        output = filled("First name,Last name,Assignment: Lab (Real)\nMia,Kurz,-\n")[1]
        assert "name in its files: 'Ida Berg_701_assignsubmission_file' is Mia Kurz" in output
        fresh({"group1_701_9001_a.yaml": RIGHT, "юдинаяна_702_9002_a.yaml": RIGHT})
        output = filled('Student,ID,Lab (1)\n"Berg, Ida",701,\n"Юдина, Яна",702,\n')[1]
        assert re.findall("name differs: (.*)", output) == ["'group1_701_9001_a.yaml' is Berg, Ida"]
        fresh({"Participant_701_assignsubmission_file/a.yaml": RIGHT, "Mia Kurz_702_assignsubmission_file_a": RIGHT})
        assert "Matched" not in filled("Identifier,Full name,Grade\nParticipant 701,Ida Berg,\nParticipant 702,,\n")[1]

    def test_marks_that_moodle_would_ignore_are_named(self):
        fresh(MOODLE)
        sheet = "Identifier,Full name,Grade,{},Grade can be changed\nP 701,Ida Berg,,5,No\nP 702,Mia Kurz,,5,Yes\n"
        assert "on a scale" in filled(sheet.format("Scale"), code=2)
        assert re.findall("Locked.*: (.*)", filled(sheet.format("Maximum grade"))[1]) == ["Ida Berg"]

    def test_a_namesake_with_another_username_gets_no_mark(self):
        fresh({f"Lab_iberg2_{TIME}_a.json": signed("Ida Berg"), f"Lab_mkurz_{TIME}_a.yaml": WRONG})
        sheet = "Last Name,First Name,Username,Lab [Total Pts: 100 Score] |7\nBerg,Ida,iberg,\nKurz,Mia,mkurz,{}\n"
        assert filled(sheet.format(""))[0].decode() == sheet.format(80)

    def test_a_mark_never_replaces_a_name(self):
        fresh(MOODLE)
        assert "--column: 'Mark'" in filled("Name,Mark\nIda Berg,\n", "--column", "Name", code=2)
        assert "in quotes" in filled("Name,Mark\nBerg, Ida\n", "--column", "Mark", code=2)
        assert "Name,Mark" in filled("Ida Berg\nMia Kurz\n", code=2)
        assert filled("Name,Mark\nIda Berg\n", "--column", "Mark", "--out-of", "10")[0] == b"Name,Mark\nIda Berg,10\n"

    def test_a_doubt_or_a_wrong_sheet_writes_nothing(self):
        fresh(MOODLE | {"Ann Lee.yaml": RIGHT})
        start = "Identifier,Full name,Grade,Maximum Grade\n"
        for sheet, reason in [
            (start + "Participant 1,Ann Lee,,5\nParticipant 2,Ann Lee,,5\n", "fits the rows"),
            (start + "Participant 701,Mia Kurz,,5\nParticipant 702,Ida Berg,,5\n", "has the id of"),
            (start + "Participant 1,Ida Berg,,5\n", "another assignment"),
            (start + 'Participant 701,"Ida Berg,,5\n', "never closed"),
            (start + "Participant 701,Ida Berg,,good\n", "as a number"),
            ("name,points\nIda Berg,\n", "expected Moodle's"),
            (zipped({"xl/workbook.xml": ""}), "as CSV"),
        ]:
            assert reason in filled(sheet, code=2)
            assert not Path("sheet-marked.csv").exists()


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
