#!/usr/bin/env python3
"""Every lasting incident fires an alert with its cause, and no healthy history fires any.

promtool evaluates the shipped rules on what `probe` printed during generated histories.
usage: [FENCEPOST_SEED=1] [HISTORIES=22] alerts.py ALERT_HISTORIES
"""
import functools
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "tests/interop"))
import cases

STEP_MS = 30_000
# The event, the minutes after it, and the causes of which one has to be firing by then.
# No other cause may ever fire.
EVENTS = [
    ("steady", 21, ""),
    ("share_steady", 14, ""),
    ("rolling_restart", 16, ""),
    ("reassignment", 16, ""),
    ("spare_broker_down", 17, ""),
    ("cluster_down", 9, "cluster_unreachable"),
    ("no_leader", 9, "no_leader"),
    ("no_coordinator", 9, "no_leader"),
    ("under_min_isr", 18, "under_min_isr|waiting_for_replicas"),
    ("lost_marker", 10, "hanging_transaction"),
    ("dead_producer", 16, "late_transaction|open_transaction"),
    ("endless_transaction", 16, "late_transaction|open_transaction"),
    ("poison_record", 13, "no_committed_offset"),
    ("crash_loop", 15, "consumer_stopped"),
    ("frozen_consumer", 15, "consumer_stopped"),
    ("dead_consumer", 15, "consumer_stopped"),
    ("rejoining_consumer", 19, "rebalancing|consumer_stopped"),
    ("lost_permission", 8, "check_incomplete"),
    ("share_window", 9, "share_window_full"),
    ("probe_stops", 7, "probe_stale"),
    ("exporter_stops", 7, "probe_missing"),
    ("dead_listener", 19, "unsubscribed"),
]


def samples_of(run):
    return dict(it.rsplit(" ", 1) for it in run["metrics"].splitlines() if not it.startswith("#"))


def scrape(runs, end_ms):
    """The series that Prometheus would get from a textfile collector. The first run is at time 0."""
    start_ms = runs[0]["time_ms"]
    scrapes = [samples_of([it for it in runs if it["time_ms"] <= now][-1])
               for now in range(start_ms, end_ms + 1, STEP_MS)]
    series = []
    for name in sorted(set().union(*scrapes)):
        shift = start_ms / 1000 if "timestamp" in name else 0
        values = [f"{max(float(it[name]) - shift, 0):.3f}" if name in it else "stale" for it in scrapes]
        metric, _, labels = name.partition("{")
        series.append({"series": metric + '{job="node",instance="a",' + (labels or "}"),
                       "values": " ".join(values)})
    return series


def evaluate(series, empty_queries, rules="alerts.yml"):
    """Returns promtool's complaint, unless each (milliseconds, query) has an empty result."""
    step = f"{STEP_MS}ms"
    checks = [{"expr": query, "eval_time": f"{time}ms", "exp_samples": []} for time, query in empty_queries]
    with tempfile.NamedTemporaryFile("w", suffix=".yml") as file:
        json.dump({"rule_files": [str(ROOT / "tools/txn" / rules)], "evaluation_interval": step,
                   "tests": [{"interval": step, "input_series": series, "promql_expr_test": checks}]}, file)
        file.flush()
        result = subprocess.run(["promtool", "test", "rules", file.name], capture_output=True,
                                text=True, check=False)
    return result.returncode and result.stdout + result.stderr


def timeline(history):
    lines = [history["story"]]
    for run in history["runs"]:
        found = [it.partition("{")[2] for it in samples_of(run) if it.startswith("fencepost_probe_finding")]
        lines.append(f"{(run['time_ms'] - history['onset_ms']) // 1000:5} s {' '.join(found)} {run['gaps']}")
    return "\n".join(lines)


def judge(seed, program):
    event, minutes, causes = EVENTS[seed % len(EVENTS)]
    is_unwatched = event.endswith("_stops")
    words = ["steady", 0] if is_unwatched else [event, minutes]
    history = json.loads(subprocess.check_output(
        [program, *map(str, [seed, *words]), "incident" if causes else "healthy"]))
    runs, end_ms = history["runs"], history["end_ms"]
    assert history["commits"] > 0 or event == "poison_record", timeline(history)
    for run in runs:
        gauge = [value for name, value in samples_of(run).items() if "needs_operator" in name]
        assert gauge == [str(int(run["has_failed"]))], run
    if event == "exporter_stops":
        runs.append({"time_ms": end_ms, "metrics": "", "gaps": ""})
    if is_unwatched:
        end_ms += minutes * 60_000
    if event == "under_min_isr" and not history["reads_configs"]:
        causes += "|possibly_under_min_isr"
    onset, end = (it - runs[0]["time_ms"] for it in (history["onset_ms"], end_ms))
    queries = [(max(onset, 0), 'count_over_time(ALERTS{alertstate="firing"}[1d])'),
               (end, f'count_over_time(ALERTS{{alertstate="firing",cause!~"{causes or "none"}"}}[1d])')]
    if causes:
        queries.append((end, f'absent(ALERTS{{alertstate="firing",cause=~"{causes}"}})'))
    if causes == "consumer_stopped":  # One incident is one alert, which does not resolve meanwhile.
        firing = 'ALERTS{alertstate="firing"}'
        queries.append((end, f"count_over_time(({firing} offset 30s unless {firing})[30m:30s])"))
    complaint = evaluate(scrape(runs, end_ms), queries)
    assert not complaint, f"{complaint}\n{timeline(history)}"


def main(program):
    if not shutil.which("promtool"):
        print("promtool is not installed")
        sys.exit(77)
    first = int(os.environ.get("FENCEPOST_SEED", "1"))
    seeds = range(first, first + int(os.environ.get("HISTORIES", len(EVENTS))))
    cases.run([(f"FENCEPOST_SEED={it} {EVENTS[it % len(EVENTS)][0]}", functools.partial(judge, it))
               for it in seeds], program)


if __name__ == "__main__":
    main(*sys.argv[1:])
