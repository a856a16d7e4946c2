"""Plays random schedules of each stage of the relay through the engine."""

import json
import random
import tempfile
from pathlib import Path

from journeys import EXERCISES
from relay import STAGES
from shell import run


def ask(server, name, **request):
    files = {it: (EXERCISES / name / it).read_text() for it in ("exercise.yaml", "starter.yaml")}
    lines = server.request("/engine", json.dumps(request | {"exercise": files})).read().splitlines()
    return json.loads(lines[-1])["response"]


def check_position(position):
    """Every new batch has its recorded request, and an acknowledged request has its batch."""

    def batches(cluster):
        return sum("marker" not in it["state"] for log in cluster["partitions"].values() for it in log["batches"])

    move = position["history"][-1]
    sent = [it for it in move["requests"] if it["api"] == "Produce"]
    stored = sum(it["error"] == "NONE" and it["fate"] != "request_lost" for it in sent)
    appended = batches(position["cluster"]) - batches(position["cluster_before"])
    assert appended == stored or (move["kind"], appended) == ("retry", 0), move
    if any(it["api"] == "JoinGroup" for it in move["requests"]):
        assert move["line"] == "poll", move
    assert position["received"].count("book=20") < 2 or position["harm"] == "duplicated"


def play_at_random(server, name, text, seed):
    choose, schedule = random.Random(seed).choice, []
    position = ask(server, name, op="step", text=text, schedule=schedule)
    while position.get("choices"):
        # Without the weights, nearly every fault would strike at the first lines.
        schedule.append(choose([it for it in position["choices"] for _ in range(4 if it["line"] else 1)])["id"])
        position = ask(server, name, op="step", text=text, schedule=schedule)
        check_position(position)
        assert len(schedule) < 100, schedule
    return position


def check_board(server, fencepost):
    for name in STAGES:
        starter, solution = ((EXERCISES / name / it).read_text() for it in ("starter.yaml", "solution.yaml"))
        play_at_random(server, name, starter, seed=name)
        assert not play_at_random(server, name, solution, seed=name)["harm"], name
    for name, cheat in [("relay-1-lost-response", "ignore-the-error"), ("relay-3-crash", "consumer-commits-inside")]:
        text = (EXERCISES / name / f"cheats/{cheat}.yaml").read_text()
        found = ask(server, name, op="grade", text=text)["counterexample"]
        assert ask(server, name, op="step", text=text, schedule=found["schedule"])["harm"] == "lost"
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, "found.yaml").write_text(found["scenario"])
            run(fencepost, "run", Path(folder, "found.yaml"))
