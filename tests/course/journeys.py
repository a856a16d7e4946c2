"""What a student does in the course. Each journey must work with either engine."""

import json
import re
import subprocess

from shell import ROOT, run

EXERCISES = ROOT / "scenarios/exercises"
MARKUP = "<img src=x class=injected> é"
ENDLESS = "title: endless\ntopics: {a: {}}\nalways: [all_or_nothing]\nsteps:\n" + "".join(
    f"  - {actor}.produce: {{to: a-0, key: {actor}, value: {value}}}\n"
    for actor in "ABCDEF"
    for value in range(4)
)


def native_digest(fencepost, name):
    # A file for `explore` can be red when it is run in order.
    done = subprocess.run([fencepost, "run", name], capture_output=True, text=True, check=False)
    return re.search(r"^digest (\w+)", done.stdout, re.MULTILINE)[1]


def shown_digest(student):
    return student.ask("document.querySelector('[data-digest]')?.dataset.digest")


def winning_moves(name):
    moves = re.findall(r"^ *- (.*)", (EXERCISES / name / "solution.yaml").read_text(), re.MULTILINE)
    return [f'[data-move="{move}"]' for move in moves]


def play_solution(student, name):
    for move in winning_moves(name):
        assert "Solved" not in student.text(".c-output")
        student.click(move)
        student.settle()


def hand_in(student, fencepost, name):
    student.sees(".c-output", "Solved")
    run(fencepost, "grade", EXERCISES / name, student.download(name))
    student.visit("exercises")
    student.sees(f"[data-exercise='{name}']", "Solved")


def runs_an_experiment(student, fencepost):
    student.visit("idempotent-retry")
    student.choose("Run")
    assert shown_digest(student) == native_digest(fencepost, "00-idempotent-retry")
    student.sees(".c-viewer", "payments-0")
    student.press("ArrowRight")
    student.sees(".c-viewer", "Step 5 of 7")
    student.choose("Side by side")
    student.sees(".c-viewer", "recognises a duplicate")
    lowest = "[...document.querySelectorAll('.detail')].at(-1).getBoundingClientRect().bottom"
    assert student.ask(f"{lowest} <= innerHeight")


def predicts(student, fencepost):
    name = "skip-an-open-transaction"
    student.visit(f"exercises?name={name}")
    for index, answer in enumerate(["3", "0", "[]", "b=2", "a=1"]):
        student.click(f"[name=answer-{index}]")
        student.type(answer)
    student.choose("Check")
    student.sees(".c-output", "4 of 5")
    student.sees("fieldset:last-of-type", "Not yet")
    student.reload()
    student.click("[name=answer-4]")
    student.type(", b=2")
    student.press("Enter")
    hand_in(student, fencepost, name)


def breaks(student, fencepost):
    name = "zombie-initializes-last"
    student.visit(f"exercises?name={name}")
    student.choose("Run step")
    student.reload()
    student.sees(".c-history", "Old: Initialize")
    student.choose("Undo")
    play_solution(student, name)
    hand_in(student, fencepost, name)


def repairs(student, fencepost):
    name = "recover-everything"
    student.visit(f"exercises?name={name}")
    assert "settings" in student.draft() and "settings" not in student.text(".c-editor")
    student.choose("Check")
    student.sees(".c-bad", "missed b=2")
    student.write(student.draft().rpartition("last_stable_offset")[0] + "hig")
    student.sees(".c-editor-foot", "Error in line")
    student.type("h")
    student.sees(".CodeMirror-hint-active", "high_watermark")
    student.press("Enter")
    student.type("}")
    student.sees(".c-editor-foot", "No errors")  # or the buttons can move under a click
    student.choose("Check")
    hand_in(student, fencepost, name)


def edits_and_shares(student, _fencepost):
    student.visit("playground")
    mine = student.draft().replace("paid", f'"{MARKUP}"').replace("My scenario", f'"{MARKUP}"')
    student.write(mine)
    student.choose("Share")
    link = student.ask("document.querySelector('.c-notice input').value").partition("#/")[2]
    misspelled = mine.replace("P.produce", "P.prodcue")
    student.write(misspelled)
    student.sees(".c-mistake", "produce")
    student.visit(link[:-9])
    student.sees("main", "link is incomplete")
    student.visit(link)
    assert student.draft() == mine
    student.choose("Run")
    student.sees(".c-viewer", MARKUP)
    assert student.ask("!document.querySelector('.injected')")
    student.visit("playground")
    student.reload()
    assert student.draft() == misspelled


def stops_a_search(student, _fencepost):
    student.visit("playground?example=explore/epoch-order")
    student.write(ENDLESS)
    student.choose("Explore", waits=False)
    student.sees(".c-running", "Searching")
    student.choose("Stop")
    student.sees(".c-output", "Stopped")
    student.choose("Reset")
    student.choose("Explore")
    student.sees(".c-bad", "Counterexample: newest_snapshot_survives")


def refutes_a_worker(student, _fencepost):
    student.visit("playground?example=course/your-worker")
    student.choose("Explore")
    student.sees(".c-bad", "at offset 0 of in-0 twice")
    student.write(student.draft().replace("- fold:", "- fold: skip"))
    student.choose("Explore")
    student.sees(".c-bad", "is stale")
    student.choose("Step through this schedule")
    student.sees(".c-viewer", "Step 1 of")
    student.click(".c-viewer li:last-child > [data-key^=step]")
    student.sees(".c-viewer .memory", "a = 3")
    student.sees(".c-viewer .memory .lost", "offset 1")


def earns_a_mark_with_a_worker(student, fencepost):
    name = "worker-1-single-writer"
    student.visit(f"exercises?name={name}")
    student.sees(".c-rules", "each record of topic in reaches topic state exactly once")
    student.write((EXERCISES / name / "cheats/only-the-bound.yaml").read_text())
    student.choose("Check")
    student.sees(".c-bad", "is stale")
    student.choose("Step through this schedule")
    student.click(".c-viewer .story .fault")
    student.sees(".c-viewer .title", "pass, and its group evicts it")
    student.sees(".c-viewer .result.fault", "does not know of its eviction")
    student.click(".c-viewer li:last-child > [data-key^=step]")
    assert sorted(student.text(".c-viewer .role").split("\n")) == ["owner", "zombie"]
    assert "generation 1" in student.text(".c-viewer .worker") and "in epoch" in student.text(".c-viewer .worker")
    student.sees(".c-viewer .listing .running", "end_txn: commit")
    student.sees(".c-viewer .memory .lost", "offset 1")
    student.write(student.draft().replace("instances: 2", "instances: 1"))
    student.choose("Check")
    student.sees(".c-bad", "restore instances: 2")
    student.write((EXERCISES / name / "solution.yaml").read_text())
    student.choose("Check")
    student.sees(".c-good", "Solved")
    student.sees(".c-output", "with bound: last_stable_offset: after a crash")
    student.sees(".c-output", "without the generation: after a stall")
    hand_in(student, fencepost, name)


def opens_a_released_draft(student, _fencepost):
    student.ask("localStorage.clear()")
    student.visit("work")
    student.reload()
    student.load_work(EXERCISES.parents[1] / "tests/released/62f4348/draft.fencepost.json")
    student.eventually(lambda: "sum-$partition" in str(student.ask("Object.values(localStorage)")), "the draft was not loaded")
    student.visit("playground?example=course/your-worker")
    assert "sum-$partition" in student.draft()
    student.choose("Explore")
    student.sees(".c-good", "No counterexample")


def buttons_are_in_place_when_a_page_opens(student, _fencepost):
    """A click in the first frame must not miss."""
    student.visit("introduction")
    at_once, later = student.ask("""new Promise(done => {
      const top = () => document.querySelector('.c-primary').getBoundingClientRect().top;
      new MutationObserver((_, observer) => {
        observer.disconnect();
        const first = top();
        requestAnimationFrame(() => requestAnimationFrame(() => done([first, top()])));
      }).observe(document.getElementById('main'), {childList: true});
      location.hash = '#/playground?example=02-two-owners';
    })""")
    assert at_once == later


def markdown_runs_no_html_and_no_script(student, _fencepost):
    text = f"# T\n\n{MARKUP} [a](javascript:x) [b](<\tJava&#115;cript:x>) [c](https://example.org/)"
    student.ask(f"courseContent.pages['scenarios/VERBS.md'] = {json.dumps(text)}")
    student.visit("verbs")
    assert f"{MARKUP} a b c" in student.text(".c-prose")
    links = "[...document.querySelectorAll('.c-prose a, .injected')].map(it => it.href)"
    assert student.ask(links) == ["https://example.org/"]
    student.reload()


JOURNEYS = [
    runs_an_experiment,
    predicts,
    breaks,
    repairs,
    edits_and_shares,
    stops_a_search,
    refutes_a_worker,
    earns_a_mark_with_a_worker,
    opens_a_released_draft,
    markdown_runs_no_html_and_no_script,
    buttons_are_in_place_when_a_page_opens,
]
