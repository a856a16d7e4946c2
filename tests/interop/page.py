#!/usr/bin/env python3
"""The timeline page in a browser: that of a run, and the live one of a served cluster.

usage: page.py FENCEPOST [KAFKA_VERSION]
With a version, it only draws a run on a real broker, on PORT (default 21500) and the next port.
"""
import os
import pathlib
import shutil
import socket
import struct
import subprocess
import sys
import tempfile

import browser
import cases
from cluster_process import ClusterProcess, connect, read_frame, request
from real_broker import Processes
from wire_client import WireClient

SCENARIOS = pathlib.Path(__file__).resolve().parents[2] / "scenarios"
DELETE_TOPICS = 20
TITLE = "document.querySelector('#moment .title')?.innerText"


def open_run(page, fencepost, folder, scenario, fragment=""):
    html = pathlib.Path(folder) / "run.html"
    ran = subprocess.run([fencepost, "run", scenario, "--quiet", "--html", html],
                         capture_output=True, text=True, timeout=30)
    page.open(html.as_uri() + fragment)
    return ran


def texts(page, selector):
    return page.ask(f"[...document.querySelectorAll('{selector}')].map(it => it.textContent)")


def open_steps(page, fencepost, folder, steps, fragment):
    scenario = pathlib.Path(folder) / "own.yaml"
    scenario.write_text("title: t\ntopics: {a: {}}\nsteps:\n" + "".join(f"  - {it}\n" for it in steps))
    ran = open_run(page, fencepost, folder, scenario, fragment)
    assert ran.returncode == 0, ran


def steps_are_walked_through(fencepost, page, folder):
    assert open_run(page, fencepost, folder, SCENARIOS / "02-two-owners.yaml").returncode == 0
    assert page.ask(TITLE).startswith("O1 join"), page.ask(TITLE)
    page.press("ArrowRight")
    page.wait(TITLE + ".startsWith('O2 join')")
    page.ask("document.getElementById('step-11').click()")
    page.wait("document.querySelectorAll('#moment .batch').length === 2")
    assert page.ask("location.hash") == "#variant=plain&step=11"
    assert texts(page, "#where") == ["Step 11 of 16"]
    assert "old snapshot" in texts(page, ".result.harm")[0]
    assert page.ask("document.querySelector('.batch.changed .producer').innerText") == "O1"
    page.press("ArrowLeft")
    page.wait("document.querySelectorAll('#moment .batch').length === 1")


def a_prediction_comes_before_the_answer(fencepost, page, folder):
    open_run(page, fencepost, folder, SCENARIOS / "02-two-owners.yaml",
             "#variant=fenced&step=13&predict=on")
    refusal = "document.body.innerText.includes('UNKNOWN_MEMBER_ID')"
    assert page.ask(refusal) is False
    page.press("ArrowRight")
    page.wait(refusal)
    assert page.ask("location.hash").startswith("#variant-number=2&step=13&")
    page.open(page.ask("location.href"))
    assert page.ask(TITLE).startswith("O1 txn_offset_commit")


def variants_line_up(fencepost, page, folder):
    open_run(page, fencepost, folder, SCENARIOS / "00-idempotent-retry.yaml")
    assert texts(page, ".story .number") == ["2", "5", "7"]
    page.press("ArrowRight")
    page.click("#tab-side-by-side")
    assert texts(page, "#where") == ["Step 5 of 7"] and not texts(page, ".pause")
    assert texts(page, ".sequence .detail") == [
        "offset 1", "producer id 0, epoch 0, sequence 0", "offset 0",
        "producer id 1, epoch 0, sequence 0", "offset 1"]
    assert [it.count("recognises a duplicate") for it in texts(page, "#moment > section")] == [0, 1, 0]
    page.click("#tab-idempotent")
    assert page.ask("location.hash") == "#variant=idempotent&step=6"
    assert texts(page, "#where") == ["Step 6 of 7"]
    open_run(page, fencepost, folder, SCENARIOS / "10-unstable-offsets.yaml",
             "#variant=unstable&variant=stable&step=5")
    assert [it.split()[1] for it in texts(page, "#moment .title")] == ["offset_fetch"] * 2


def a_clicker_goes_on_after_a_click(fencepost, page, folder):
    page.call("Emulation.setDeviceMetricsOverride", width=1280, height=800, deviceScaleFactor=1,
              mobile=False)
    open_run(page, fencepost, folder, SCENARIOS / "02-two-owners.yaml")
    for control in ["predict", "tab-plain", "on"]:
        page.ask(f"document.getElementById('{control}').focus()")
        page.press("PageDown")
        page.wait(TITLE + ".startsWith('O2 join')")
        page.press("PageUp")
        page.wait(TITLE + ".startsWith('O1 join')")
    page.call("Emulation.clearDeviceMetricsOverride")


def a_failure_stands_in_front(fencepost, page, folder):
    scenario = pathlib.Path(folder) / "red.yaml"
    scenario.write_text("title: t\ntopics: {a: {}}\nsteps:\n"
                        "  - P.produce: {to: a-0, value: '<b>v</b>'}\n    expect: {offset: 7}\n")
    assert open_run(page, fencepost, folder, scenario).returncode == 1
    failed = page.ask("document.querySelector('header .failed').innerText")
    assert f"fencepost run {scenario} --seed 1" in failed, failed
    assert page.ask("document.querySelector('.record').innerText") == "null=<b>v</b>"


def the_logs_of_a_real_run_are_drawn(fencepost, page, folder):
    with Processes(sys.argv[2]) if sys.argv[2:] else ClusterProcess(fencepost) as it:
        host, port = it.start_broker(int(os.environ.get("PORT", "21500"))) if sys.argv[2:] else it.address
        compare_with_simulation(fencepost, page, folder, f"{host}:{port}")


def compare_with_simulation(fencepost, page, folder, bootstrap):
    drawn = []
    for options in [], ["--bootstrap", bootstrap]:
        html = pathlib.Path(folder) / f"logs-{len(options)}.html"
        subprocess.run([fencepost, "run", SCENARIOS / "01-visibility.yaml", "--html", html, *options],
                       check=True, capture_output=True, timeout=60)
        page.open(html.as_uri())
        drawn.append([])
        for index in range(len(texts(page, ".story .number"))):
            page.ask(f"document.querySelectorAll('.story .number')[{index}].click()")
            drawn[-1].append(texts(page, ".log .record, .log .fate, .log .line"))
    assert drawn[0] == drawn[1] and "ABORT" in drawn[1][-1], drawn


def a_served_cluster_is_followed(fencepost, page, _):
    cluster = ClusterProcess(fencepost, "--ui")
    page.open(cluster.control)
    subprocess.run([fencepost, "run", SCENARIOS / "01-visibility.yaml", "--bootstrap",
                    cluster.bootstrap], check=True, capture_output=True, timeout=60)
    page.wait("document.querySelector('#moment .batch.aborted')")
    last = page.ask("document.getElementById('where').innerText")
    page.press("ArrowLeft")
    page.wait(f"document.getElementById('where').innerText !== '{last}'")
    assert cluster.end() == (0, "")


def the_live_page_has_what_happened_before_it_opened(fencepost, page, _):
    cluster = ClusterProcess(fencepost, "--ui")
    address = cluster.control
    subprocess.run([fencepost, "run", SCENARIOS / "01-visibility.yaml", "--bootstrap",
                    cluster.bootstrap], check=True, capture_output=True, timeout=60)
    for _ in range(2):
        page.open(address)
        page.wait("document.querySelector('#moment .batch.aborted')")
        for produce in (0, 1):
            page.ask("[...document.querySelectorAll('.story button')]"
                     f".filter(it => it.textContent.includes('P Produce'))[{produce}].click()")
            assert texts(page, ".coordinator .entry b")[-1] == "Ongoing"
            assert texts(page, ".batch.open .record") == [f"k1=s{produce + 1}"]
    assert cluster.end() == (0, "")
    page.wait("document.getElementById('alert').textContent")


def new_steps_move_nothing_and_lose_no_click(fencepost, page, _):
    page.resize(1280, 620)
    with ClusterProcess(fencepost, "--ui", "--topic", "t:2") as cluster:
        client = WireClient(cluster.address)
        client.write(client.init("slow"), "t", [("old", "open")])
        for _ in range(70):
            client.produce("t")
        page.open(cluster.control)
        page.wait("document.querySelector('#moment .batch.open')?.innerText.includes('old=open')")
        assert cluster.bootstrap in texts(page, ".question")[0]
        assert texts(page, ".unwritten")[0].endswith("t-1")

        def write_and_wait():
            where = texts(page, "#where")[0]
            client.produce("t")
            page.wait(f"document.getElementById('where').textContent !== '{where}'")

        page.ask("document.getElementById('moment').scrollTop = 100")
        write_and_wait()
        assert page.ask("document.getElementById('moment').scrollTop") == 100
        number, x, y = page.ask("""(it => [it.querySelector('.number').textContent, it.getBoundingClientRect().x + 9,
            it.getBoundingClientRect().y + 9])([...document.querySelectorAll('.story li button')].at(-3))""")
        page.call("Input.dispatchMouseEvent", type="mouseMoved", x=x, y=y)
        for _ in range(5):
            write_and_wait()
        page.call("Input.dispatchMouseEvent", type="mousePressed", x=x, y=y, button="left", clickCount=1)
        client.produce("t")
        page.ask("new Promise(done => setTimeout(done, 3 * redrawPause))")
        page.call("Input.dispatchMouseEvent", type="mouseReleased", x=x, y=y, button="left", clickCount=1)
        page.wait(f"document.getElementById('where').textContent.startsWith('Step {number} of')")
        page.click("#follow")
        assert page.ask("document.getElementById('follow').ariaPressed") == "true"
        page.call("Input.dispatchMouseEvent", type="mouseWheel", x=x, y=y, deltaX=0, deltaY=-300)
        page.wait("document.getElementById('follow').ariaPressed === 'false'")
    page.call("Emulation.clearDeviceMetricsOverride")


def the_live_page_finds_a_restarted_cluster(fencepost, page, _):
    port = 21700
    with ClusterProcess(fencepost, "--ui", port=port) as cluster:
        assert cluster.control.endswith(f":{port + 1000}")
        page.open(cluster.control)
        page.wait("document.querySelector('.question')")
        assert "restarted" not in texts(page, ".question")[0]
    with ClusterProcess(fencepost, "--ui", port=port):
        page.wait("document.querySelector('.question').textContent.includes('restarted')")
    with socket.create_server(("127.0.0.1", port + 1000)), ClusterProcess(fencepost, "--ui", port=port) as cluster:
        assert "is taken" in cluster.errors() and not cluster.control.endswith(f":{port + 1000}")


def a_commit_is_stepped_through(fencepost, page, folder):
    open_run(page, fencepost, folder, SCENARIOS / "01-visibility.yaml", "#step=8")
    page.click("#slow")
    seen = []
    for _ in range(5):
        page.press("ArrowRight")
        seen.append((texts(page, ".coordinator .entry b")[-1], texts(page, ".batch .fate")[0],
                     texts(page, ".group .entry small")[0].split()[0]))
    assert seen == [("PrepareCommit", "open", "staged"), ("PrepareCommit", "open", "staged"),
                    ("PrepareCommit", "committed", "staged"),
                    ("PrepareCommit", "committed", "committed"),
                    ("CompleteCommit", "committed", "committed")], seen
    assert page.ask("location.hash") == "#step=9&phase=5"


def the_disks_of_dead_brokers_are_drawn(fencepost, page, folder):
    open_run(page, fencepost, folder, SCENARIOS / "11-crash-in-a-commit.yaml",
             "#variant=before_decision&variant=after_decision&step=6")
    assert texts(page, ".coordinator .entry:last-child b") == ["Ongoing", "PrepareCommit"]
    open_run(page, fencepost, folder, SCENARIOS / "12-lost-tail.yaml", "#variant=one&step=8")
    assert "no leader" in texts(page, ".log .caption")[0]
    assert texts(page, ".replica .record") == ["k=first", "k=first"]


def held_and_lost_messages_are_drawn(fencepost, page, folder):
    open_steps(page, fencepost, folder, [
        "P.init_producer_id: t",
        "{P.produce: {to: a-0, value: v}, hold: late}", "release: late",
        "hold: {api: WriteTxnMarkers, as: markers}",
        "{P.end_txn: commit, lose_reply: true, retry: false, expect: UNKNOWN_OUTCOME}",
        "release: markers"], "#step=6")
    page.click(".messages input")
    assert texts(page, ".message.held") == [
        "P to Partition leader: Produce held producer id 0, epoch 0, sequence 0",
        "Transaction coordinator to Partition leader: WriteTxnMarkers held"]
    assert texts(page, ".message.lost") == ["Transaction coordinator to P: response lost"]


def a_question_is_answered_by_keyboard(fencepost, page, folder):
    open_run(page, fencepost, folder, SCENARIOS / "05-hanging-transaction.yaml",
             "#variant=3.5&step=5&predict=on")
    visible = page.ask("document.title + document.body.innerText").lower()
    assert "held in the network" in visible and "kafka 3.5" in visible
    assert "nobody will ever end" not in visible and "harm" not in visible
    for _ in range(20):
        if page.ask("document.activeElement.type") != "radio":
            page.press("Tab")
    for key in ["ArrowDown", "Tab", "Enter"]:
        page.press(key)
    assert texts(page, ".verdict")[0].startswith("Not quite")
    assert texts(page, ".result.harm") and page.ask("document.activeElement.id") == "on"


def a_file_without_questions_takes_typed_answers(fencepost, page, folder):
    open_steps(page, fencepost, folder, ["P.produce: {to: a-0, key: k, value: v}", "R.read: a-0"],
               "#step=2&predict=on")
    page.click(".ask input")
    page.type("[k = v]")
    page.press("Enter")
    assert texts(page, ".verdict")[0].startswith("Your prediction was right")


def axe_finds_nothing(fencepost, page, folder):
    page.resize(1366, 768)
    for scheme, lab, fragment in [
            ("dark", "02-two-owners", "#variant=plain&variant=fenced&step=16"),
            ("light", "02-two-owners", "#variant=plain&variant=fenced&step=14"),
            ("light", "12-lost-tail", "#step=6&predict=on")]:
        page.call("Emulation.setEmulatedMedia",
                  features=[{"name": "prefers-color-scheme", "value": scheme}])
        open_run(page, fencepost, folder, SCENARIOS / f"{lab}.yaml", fragment)
        violations = page.accessibility_violations()
        assert not violations, (scheme, lab, violations)


def a_deleted_topic_does_not_stay(fencepost, page, _):
    """Nothing is new then, and something is gone."""
    cluster = ClusterProcess(fencepost, "--ui")
    page.open(cluster.control)
    subprocess.run([fencepost, "run", SCENARIOS / "01-visibility.yaml", "--bootstrap",
                    cluster.bootstrap], check=True, capture_output=True, timeout=60)
    page.wait("document.querySelector('#moment .batch.aborted')")
    topic = page.ask("document.querySelector('#moment .log h3').innerText")[:-len("-0")].encode()
    with connect(cluster.address) as connection:
        connection.sendall(request(DELETE_TOPICS, 1, 1, struct.pack(
            f">ih{len(topic)}si", 1, len(topic), topic, 5000)))
        assert read_frame(connection).endswith(topic + b"\0\0")
    page.wait("!document.querySelector('#moment .batch')")
    assert cluster.end() == (0, "")


if __name__ == "__main__":
    if browser.program() is None or shutil.which("npm") is None:
        sys.exit(77)
    with browser.Browser() as opened, tempfile.TemporaryDirectory() as place:
        cases.run([("the logs of a real run are drawn", the_logs_of_a_real_run_are_drawn)] if sys.argv[2:] else [
            ("new steps move nothing, and lose no click", new_steps_move_nothing_and_lose_no_click),
            ("the live page finds a restarted cluster", the_live_page_finds_a_restarted_cluster),
            ("the steps of a run are walked through", steps_are_walked_through),
            ("a prediction comes before the answer", a_prediction_comes_before_the_answer),
            ("variants line up, and keep the file's numbers", variants_line_up),
            ("a clicker goes on after a click on a control", a_clicker_goes_on_after_a_click),
            ("a failure stands in front, as text", a_failure_stands_in_front),
            ("the logs of a real run are drawn", the_logs_of_a_real_run_are_drawn),
            ("a served cluster is followed", a_served_cluster_is_followed),
            ("a commit is stepped through", a_commit_is_stepped_through),
            ("the disks of dead brokers are drawn", the_disks_of_dead_brokers_are_drawn),
            ("held and lost messages are drawn", held_and_lost_messages_are_drawn),
            ("a question is answered by keyboard", a_question_is_answered_by_keyboard),
            ("axe finds nothing", axe_finds_nothing),
            ("answers can be typed", a_file_without_questions_takes_typed_answers),
            ("the live page has a history", the_live_page_has_what_happened_before_it_opened),
            ("a deleted topic does not stay", a_deleted_topic_does_not_stay),
        ], sys.argv[1], opened, place)
