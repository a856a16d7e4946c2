"""Checks each kind of page with axe-core, and solves exercises without a mouse."""

import os
from pathlib import Path

from journeys import EXERCISES, winning_moves

# Each page, and the buttons that bring up the rest of it.
VIEWS = {
    "introduction": [],
    "epochs": [],
    "idempotent-retry": ["Run", "Side by side"],
    "visibility": ["Reference answers", "Run"],
    "prepare": ["Predict first"],
    "teaching": [],
    "exercises": [],
    "work": [],
    "playground?example=explore/epoch-order": ["Explore", "Step through this schedule"],
    "exercises?name=relay-3-crash": ["Start again", "Run line", "Run line", "Crash"],
    "exercises?name=relay-8-short-recovery": ["Start again", *["Run line"] * 5, "Crash"],
    "single-writer": [],
    "exercises?name=three-restarts": ["Check"],
    "exercises?name=lose-the-decision": ["Start again", "Run step"],
    "exercises?name=zombie-initializes-last": ["Start again", "Run step", "Run step"],
    "exercises?name=recover-everything": ["Check"],
}
SCREENS = {"projector": (1920, 1080, "dark"), "laptop": (1366, 768, "light")}


def axe_finds_nothing(student, _fencepost):
    found = []
    for screen, (width, height, scheme) in SCREENS.items():
        student.resize(width, height)
        features = [{"name": "prefers-color-scheme", "value": scheme}]
        student.call("Emulation.setEmulatedMedia", features=features)
        for page, buttons in VIEWS.items():
            student.visit(page)
            for label in buttons:
                student.choose(label)
            if folder := os.environ.get("SCREENSHOTS"):
                os.makedirs(folder, exist_ok=True)
                student.screenshot(Path(folder, f"{screen}-{Path(page.split('=')[-1]).name}.png"))
            found += [f"{screen} {page}: {it}" for it in student.accessibility_violations()]
            assert student.ask("document.documentElement.scrollWidth <= innerWidth"), page
    assert not found, "\n".join(found)


def the_keyboard_is_enough(student, _fencepost):
    def activate(selector):
        student.tab_to(selector)
        student.press("Enter")
        student.settle()

    def open_exercise(name):
        activate("#progress")
        student.sees("h1", "All exercises")
        activate(f"[data-exercise='{name}']")
        student.sees("main", "Download submission")
        student.settle()

    student.visit("introduction")
    open_exercise("skip-an-open-transaction")
    for index, answer in enumerate(["3", "0", "[]", "b=2", "a=1, b=2"]):
        student.tab_to(f"[name=answer-{index}]")
        student.type(answer)
    activate(".c-primary")
    student.sees("#progress", "1 of")

    open_exercise("zombie-initializes-last")
    for move in winning_moves("zombie-initializes-last"):
        activate(move)
        assert student.ask("document.activeElement.tagName") == "BUTTON"
    student.sees("#progress", "2 of")

    open_exercise("recover-everything")
    student.write((EXERCISES / "recover-everything/solution.yaml").read_text())
    activate(".c-primary")
    student.sees("#progress", "3 of")
