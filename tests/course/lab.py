"""The 90-minute lab of the lecturer's page, from the first experiment to the marks."""

import csv
import re

from journeys import EXERCISES, play_solution, winning_moves
from relay import RELAY, solve_stage
from shell import run

NAME = "Léa O’Neil"


def answer_questions(student, name):
    text = (EXERCISES / name / "solution.yaml").read_text()
    answers = dict(re.findall(r"^  (\w+): (.*)", text, re.MULTILINE))
    for index, question in enumerate(student.ask(f"courseContent.exercises['{name}'].questions")):
        field = f"[name=answer-{index}]"
        if question["choices"]:
            student.click(f'{field}[value="{answers[question["id"]]}"]')
        else:
            student.click(field)
            student.type(answers[question["id"]])
    student.choose("Check")


def solve_open_exercise(student):
    title = student.text("h1")
    exercises = student.ask("courseContent.exercises")
    [name] = [name for name, it in exercises.items() if it["title"] == title]
    if exercises[name]["kind"] == "relay":
        solve_stage(student, name)
    elif exercises[name]["kind"] == "predict":
        answer_questions(student, name)
    else:
        play_solution(student, name)
    student.sees(".c-output", "Solved")
    if exercises[name]["kind"] != "predict":
        student.choose("Start again")  # curiosity must cost no marks


def download_work(student):
    student.choose("Download my work")
    file = student.downloads / f"{NAME}.fencepost.json"
    student.eventually(lambda: file.exists() and file.stat().st_size, "no download")
    return file


def does_the_lab_and_gets_full_marks(student, fencepost):
    student.ask("localStorage.clear()")
    student.visit("epochs")
    link = student.ask("document.querySelector('[data-exercise=zombie-initializes-last]').href")
    assert "initializes-last" not in link  # the name is a hint
    student.visit("teaching")
    link = student.ask("document.getElementById('lab-link').hash.slice(2)")
    for page in student.ask("[...document.querySelectorAll('table a')].map(it => it.hash.slice(2))"):
        if not page.startswith("exercises"):
            student.visit(page)
            student.until("document.querySelector('.c-diagram').naturalWidth")
            student.choose("Run")
            student.sees(".c-viewer", "Step ")
    student.visit(link)
    for points in (2, 4, 9, 11, 13, 15, 17, 19):
        student.go_on()
        solve_open_exercise(student)
        student.sees("#progress", f"{points} of 19 points")
    student.go_on()
    student.sees("#total", "19 of 19 points")
    student.sees("h1", "Your work")
    student.click("#student")
    student.type(NAME)
    folder = student.downloads / "class"
    folder.mkdir(parents=True)
    file = download_work(student).rename(folder / f"{NAME}_17_assignsubmission_file_lab.json")
    run(fencepost, "grade", "relay-lab", "--class", folder, "--csv", student.downloads / "marks.csv")
    [row] = csv.DictReader((student.downloads / "marks.csv").read_text("utf-8-sig").splitlines())
    assert (row["student"], row["total"], row["total_max"]) == (NAME, "19", "19"), row

    # Another computer, on which somebody has begun one of the exercises.
    student.ask("localStorage.clear()")
    student.visit("exercises?name=skip-an-open-transaction")
    student.click("[name=answer-0]")
    student.type("somebody else's")
    student.visit("work")
    student.load_work(student.downloads / "marks.csv")
    student.sees(".c-bad", "Nothing was loaded")
    student.load_work(file)
    title = student.ask("courseContent.exercises['skip-an-open-transaction'].title")
    student.sees(".c-neutral", title)
    student.choose("Merge")
    student.choose("Use the file's")
    student.sees("#progress", "8 of")
    assert download_work(student).read_text() == file.read_text()


def moves_and_logs_share_a_laptop_screen(student, _fencepost):
    student.ask("localStorage.clear()")
    lowest = """Math.max(...[...document.querySelectorAll('[data-move], .c-play .cluster > .card')]
        .map(it => it.getBoundingClientRect().bottom + scrollY))"""
    for name, exercise in student.ask("courseContent.exercises").items():
        if exercise["kind"] != "break":
            continue
        student.visit(f"exercises?name={name}")
        for move in winning_moves(name):
            assert student.ask(lowest) <= 768, (name, move, student.ask(lowest))
            assert "_" not in student.text("[data-move]"), student.text("[data-move]")
            student.click(move)
            student.settle()
        student.sees(".c-output", "Solved")


def text_is_at_least_11_pixels(student, _fencepost):
    smallest = """Math.min(...[...document.querySelectorAll('main *')]
        .filter(it => [...it.childNodes].some(node => node.nodeType === 3 && node.data.trim()))
        .filter(it => it.checkVisibility()).map(it => parseFloat(getComputedStyle(it).fontSize)))"""
    student.visit("prepare")
    student.choose("Run")
    student.choose("Side by side")
    student.click(".story li:nth-child(4) button")
    assert student.ask(smallest) >= 11
    student.resize(375, 667)
    try:
        student.visit("staged-offsets")
        student.until("document.querySelector('.c-diagram').naturalWidth")
        scale = student.ask("(it => it.width / it.naturalWidth)(document.querySelector('.c-diagram'))")
        assert 13 * scale >= 11 and student.ask(smallest) >= 11
        assert student.ask("document.documentElement.scrollWidth <= innerWidth")
    finally:
        student.resize(1366, 768)


LAB = [
    does_the_lab_and_gets_full_marks,
    moves_and_logs_share_a_laptop_screen,
    text_is_at_least_11_pixels,
    *RELAY,
]
