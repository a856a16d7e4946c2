"""A page shows no verdict for another text, and all tabs work on one store."""

import contextlib
import json
import os
import random

from kept_work import NAME, PAGE, RESTORE, SOLUTION, second_tab, start_afresh
from lab import download_work
from relay import STAGES, break_stage, edit_program, solve_stage, use

RELAY = STAGES[0]
CHAPTER = "idempotent-retry"
SOUND = """title: t
topics: {a: {}}
always: [aborted_records_stay_hidden]
steps:
  - P.init_producer_id: p
  - P.produce: {to: a-0, key: k, value: v}
  - P.end_txn: abort
  - R.read: a-0
"""


def stored(student, key):
    return json.loads(student.ask(f"localStorage.getItem('fencepost/{key}')") or "null")


def lines_of(student):
    return student.ask("[...document.querySelectorAll('[data-line]')].map(it => it.dataset.line)")


def leave_and_return(student, link):
    title = student.text("h1")
    student.click(link)
    student.eventually(lambda: student.text("h1") != title, "the link leads nowhere")
    student.ask("history.back()")
    student.sees("h1", title)


def a_chapter_follows_a_repair_in_another_tab(student, _fencepost):
    start_afresh(student, CHAPTER)
    with second_tab(student, f"exercises?name={RELAY}"):
        break_stage(student, RELAY)
        edit_program(student, RELAY)
        repair, lines = stored(student, f"repair/{RELAY}"), lines_of(student)
    student.eventually(lambda: lines_of(student) == lines, "the chapter has not followed")
    student.settle()
    use(student, ".c-relay [data-move]")
    student.choose("1. Break")
    student.choose("Start again")
    break_stage(student, RELAY)
    assert stored(student, f"repair/{RELAY}") == repair


def a_relay_says_at_once_that_it_is_solved_and_restores_its_answer(student, _fencepost):
    start_afresh(student, CHAPTER)
    solve_stage(student, RELAY)
    student.sees("main p.c-solved", "Solved")
    assert RESTORE not in student.text(".c-relay")
    edit_program(student, RELAY, "starter.yaml")
    assert stored(student, f"repair/{RELAY}") != stored(student, f"passed/{RELAY}")
    student.choose(RESTORE)
    assert stored(student, f"repair/{RELAY}") == stored(student, f"passed/{RELAY}")


def a_merge_keeps_the_passed_answer_that_the_student_chooses(student, _fencepost):
    file = None
    for text in SOLUTION + "# there\n", SOLUTION + "# here\n":
        start_afresh(student)
        student.write(text)
        student.choose("Check")
        student.sees(".c-output", "Solved")
        student.visit("work")
        if not file:
            student.click("#student")
            student.type("Léa O’Neil")
            file = download_work(student).rename(student.downloads / "there.json")
    for choice, ending in ("Keep this browser's", "# here\n"), ("Use the file's", "# there\n"):
        student.load_work(file)
        student.sees("main", "This browser holds other work")
        student.choose("Merge")
        student.choose(choice)
        assert stored(student, f"passed/{NAME}").endswith(ending)


def a_verdict_for_an_earlier_text_is_marked(student, _fencepost):
    inbox = "exercises?name=worker-3-inbox"
    for page, action, link in [("playground", "Explore", "main a[href='#/reference']"),
                               (inbox, "Check", "main a[href^='#/verbs']")]:
        start_afresh(student, page)
        if page == "playground":
            student.write(SOUND)
        judged = student.draft()
        student.choose(action)
        student.sees(".c-output", "No counterexample" if page == "playground" else "Not repaired yet")
        assert "Outdated" not in student.text(".c-output")
        student.write(judged + "# changed\n")
        student.sees(".c-output", "Outdated")
        leave_and_return(student, link)
        student.sees(".c-output", "Outdated")
        student.write(judged)
        assert "Outdated" not in student.text(".c-output")


def share_leaves_a_result_and_a_search_alone(student, _fencepost):
    from_link = "document.querySelector('input[readonly]')"
    start_afresh(student, "playground?example=explore/offset-in-snapshot")
    student.choose("Explore", waits=False)
    student.choose("Share", waits=False)
    student.sees(".c-output", "Counterexample")
    before = student.text(".c-output")
    student.choose("Share")
    student.until(from_link)
    assert student.text(".c-output") == before
    sent, page = student.draft(), student.ask(f"{from_link}.value").partition("#/")[2]
    student.visit(page)
    assert "your edit" not in student.text("main")
    student.write(SOUND)
    student.visit(page)
    student.sees("main", "This is your edit")
    student.choose("Show the sender's")
    assert student.draft() == sent


def checking_one_prediction_keeps_the_others(student, _fencepost):
    start_afresh(student, CHAPTER)
    student.choose("Predict first")
    student.choose("Side by side")
    while student.ask("document.querySelectorAll('form.ask').length") < 3:
        student.choose("Next →")
    for column in 1, 2, 3:
        student.click(f".moment > section:nth-child({column}) .ask input")
        student.type("1")
    student.choose("Check my answer")
    answers = student.ask("[...document.querySelectorAll('form.ask')].map(it => new FormData(it).get('answer'))")
    assert len(answers) == 2 and all(answers), answers


def a_reset_can_be_undone_after_a_reload(student, _fencepost):
    start_afresh(student, "playground")
    student.write(SOUND)
    for _ in range(2):
        student.choose("Reset")
    student.reload()
    student.choose("Bring back my draft")
    assert student.draft() == SOUND
    student.choose("Reset")
    student.write(SOUND + "# second\n")
    student.choose("Reset")
    student.reload()
    for text in SOUND + "# second\n", SOUND, SOUND + "# second\n":
        student.choose("Bring back my draft")
        assert student.draft() == text


def a_link_opens_its_verb_and_back_returns_to_the_place(student, _fencepost):
    start_afresh(student, "exercises?name=worker-3-inbox")
    student.write(student.draft().replace("insert: inbox", "insert: inbx"))
    student.sees(".c-mistake", "did you mean inbox")
    student.click("main a[href^='#/verbs']")
    student.until("Math.abs(document.querySelector('[data-section=actorinsert]')?.getBoundingClientRect().top) < 150")
    student.visit(CHAPTER)
    student.ask("document.querySelector('.c-pager').scrollIntoView()")
    top = student.ask("scrollY")
    assert top > 1000
    leave_and_return(student, ".c-pager a")
    student.settle()
    student.until(f"Math.abs(scrollY - {top}) < 5")


def edit_text(student, dice):
    student.ask("document.querySelector('.CodeMirror').CodeMirror.focus()")
    student.shortcut("End", 35)
    student.type(f"# {dice.random()}\n")


def edit_answer(student, dice):
    student.click(f"[name=answer-{dice.randrange(3)}]")
    student.type(str(dice.randrange(10)))


def play_move(student, dice):
    moves = student.ask("[...document.querySelectorAll('[data-move]')].map(it => it.dataset.move)")
    if moves:
        use(student, f'[data-move="{dice.choice(moves)}"]')
    else:
        student.choose("Undo")


def edit_relay(student, dice):
    controls = student.ask("""[...document.querySelectorAll('[data-control]')].map(it => it.dataset.control)
        .filter(it => /^(add|up|down|remove) /.test(it))""")
    use(student, f'[data-control="{dice.choice(controls)}"]')


def edit_name(student, dice):
    student.click("#student")
    student.type(dice.choice("abc"))


SHOWN = """JSON.stringify([document.querySelector('.CodeMirror')?.CodeMirror.getValue(),
    [...document.querySelectorAll('main input')].map(it => [it.value, it.checked]),
    [...document.querySelectorAll('[data-line], .c-history li')].map(it => it.dataset.line ?? it.textContent)])"""


def two_tabs_edit_at_random_and_lose_nothing(student, _fencepost):
    """After each edit, the other tab and in the end a reload show what the editing tab shows."""
    seed = int(os.environ.get("FENCEPOST_SEED", "1"))
    dice = random.Random(seed)
    broken = "exercises?name=zombie-initializes-last"
    for pages, edit in [(["playground"] * 2, edit_text), ([PAGE] * 2, edit_text), (["work"] * 2, edit_name),
                        (["exercises?name=skip-an-open-transaction"] * 2, edit_answer), ([broken] * 2, play_move),
                        ([CHAPTER, "exercises?name=" + RELAY], play_move), (["exercises?name=" + STAGES[2]] * 2, edit_relay)]:
        start_afresh(student, pages[0])
        if edit is edit_relay:
            break_stage(student, STAGES[2])
        first = student.session
        with second_tab(student, pages[1]):
            tabs = [first, student.session]
            for turn in range(6):
                dice.shuffle(tabs)
                with in_tab(student, tabs[0]):
                    edit(student, dice)
                    shown = student.ask(SHOWN)
                with in_tab(student, tabs[1]):
                    student.eventually(lambda shown=shown: student.ask(SHOWN) == shown, f"seed {seed}, {pages}, turn {turn}")
        student.reload()
        assert student.ask(SHOWN) == shown, (seed, pages)
    student.ask("localStorage.clear()")


@contextlib.contextmanager
def in_tab(student, session):
    student.session = session
    student.call("Page.bringToFront")
    student.settle()
    yield
    student.settle()


PAGE_STATE = [
    a_chapter_follows_a_repair_in_another_tab,
    a_relay_says_at_once_that_it_is_solved_and_restores_its_answer,
    a_merge_keeps_the_passed_answer_that_the_student_chooses,
    a_verdict_for_an_earlier_text_is_marked,
    share_leaves_a_result_and_a_search_alone,
    checking_one_prediction_keeps_the_others,
    a_reset_can_be_undone_after_a_reload,
    a_link_opens_its_verb_and_back_returns_to_the_place,
    two_tabs_edit_at_random_and_lose_nothing,
]
