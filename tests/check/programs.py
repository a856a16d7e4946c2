#!/usr/bin/env python3
"""Tests `fencepost check` on several kinds of program, with a few trials each.

usage: programs.py FENCEPOST [CASE... | --long]
The default leaves out the slow cases (--long).
"""

import contextlib
import json
import os
import re
import shlex
import socket
import socketserver
import subprocess
import sys
import tempfile
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from command import CHECK, FENCEPOST, HERE, check, relay, run

EXAMPLES = HERE / "../../tools/check/examples"
FETCH = "import sys, urllib.request as r; print(r.build_opener(r.ProxyHandler({})).open(sys.argv[1]).read().decode())"
HTTP_GET = shlex.join([sys.executable, "-c", FETCH])
ORDERLY = "gapless first-alone small-batches"  # with these traits, service.py keeps its order even if every write is split


def app(name, *arguments):
    return [relay()[0], str(HERE / f"apps/{name}.py"), *arguments]


def report_of(options, program, code):
    return json.loads(check(f"--json {options}", program, code))


def statuses(report):
    return {it["name"]: it["status"] for it in report["trials"]}


def store(mode, options, code):
    create, dump = (shlex.join(app("sqlite_store", it)) + " {shared}/db" for it in ("create", "dump"))
    kind = ["--output", "out", "--timeout=25s"] if "outbox" in mode else ["--input", "in", "--observe", dump]
    command = [FENCEPOST, "check", "--json", "--setup", create, *kind, *shlex.split(options)]
    return json.loads(run([*command, "--", *app("sqlite_store", mode, "{shared}/db")], code))


def design(name, options, code, *arguments):
    observe = ["--observe", shlex.join(app("designs", "rows"))] if name not in ("checkpoint", "stamped") else []
    output = ["--output", "out"] if name in ("checkpoint", "stamped", "no-rewind") else []
    command = [FENCEPOST, "check", "--json", "--input", "in", *output, *observe, *shlex.split(options)]
    return json.loads(run([*command, "--", *app("designs", name, *arguments)], code))


@contextlib.contextmanager
def payment_api():
    with subprocess.Popen([sys.executable, EXAMPLES / "payment_api.py", "0"], stdout=subprocess.PIPE, text=True) as api:
        try:
            yield api.stdout.readline().strip()
        finally:
            api.kill()


def service(traits, options, code):
    return report_of(f"--compare at-least-once --keep-going {options}", app("service", *traits.split()), code)


def blames_first_batch(trial):
    return trial["cause"]["id"] == "reordered" and "first delivery to each partition" in trial["cause"]["text"]


def gapless_service(options):
    """Must pass --ordered, unless the history shows that a new producer's write was split and its first batch refused."""
    command = [*CHECK, "--json", "--compare=at-least-once", "--keep-going", "--ordered", *shlex.split(options)]
    done = subprocess.run([*command, "--", *app("service", "gapless")], capture_output=True, text=True, check=False)
    report = json.loads(done.stdout)
    failed = [it for it in report["trials"] if it["status"] == "violation"]
    assert done.returncode == int(bool(failed)) and all(map(blames_first_batch, failed)), report
    assert all(it["kind"] == "reordered" for trial in failed for it in trial["findings"]), report
    return report


def one_key_input():
    with tempfile.NamedTemporaryFile("w", dir=".", suffix=".jsonl", delete=False) as records:
        records.write("".join(f'{{"key": "k", "value": {100001 + it}}}\n' for it in range(80)))
    return records.name


def api_service(traits, options, code, view=""):
    with payment_api() as address:
        command = [FENCEPOST, "check", "--json", "--keep-going", "--input=in", f"--dependency=api={address}", *shlex.split(options)]
        command += ["--observe", HTTP_GET + " http://{api}/orders/{run}/charge" + view]
        return json.loads(run([*command, "--", *app("service", *traits.split())], code))


def upsert_sink(traits, options, code, row="$1", keys=10):
    """Ten keys recur to the end of its input, and the last digit of a value is its key."""
    with tempfile.NamedTemporaryFile("w", buffering=1) as records:
        records.write("".join(f'{{"key": "user{it % keys}", "value": {500000 + it}}}\n' for it in range(100)))
        newest = " | sort | awk 'NF { rows[$1 % 10] = " + row + " } END { for (key in rows) print rows[key] }'"
        return api_service(traits, f"--records {records.name} {options}", code, newest)


def archiver(traits, options, code, wrapper=()):
    observe = "ls {shared} | grep -v log" if "names" in traits else "gzip -dcf {shared}/rows"
    command = [*wrapper, FENCEPOST, "check", "--input=in", "--compare=at-least-once", "--keep-going", "--observe", observe]
    return run([*command, *shlex.split(options), "--", *app("archiver", *traits.split())], code)


def fates(report):
    return [it["poison"]["fate"] for it in report["trials"]]


def causes(report):
    return [it["cause"]["id"] if "cause" in it else it["status"] for it in report["trials"]]


def free_port():
    for port in range(21000, 22000):
        with socket.socket() as probe:
            if probe.connect_ex(("127.0.0.1", port)) != 0:
                return port
    raise AssertionError("no free port")


def case_hang():
    only = "--timeout 5s --settle 1s --only expire-session:before:TxnOffsetCommit"
    text = check(only, relay("--mistake", "hang"), 1)
    assert text.startswith("FAIL: the program hangs"), text
    assert re.search(r"Last refused .*UNKNOWN_MEMBER_ID", text), text
    assert "Program log" in text and "aborting: " in text and "Likely cause" not in text, text


def case_hang_before_fault():
    text = check("--timeout 4s --only expire-session:after:Produce", app("quirks", "sleep"), 3)
    assert re.search(r"Fault +none\n +Not injected +expire-session", text) and "expire-session(1)" not in text, text


def case_crash_loop():
    trial = report_of("--only kill", app("quirks", "crash"), 1)["trials"][0]
    assert [it["kind"] for it in trial["findings"]] == ["crash_loop"], trial
    assert trial["log_lines"][-1] == "StateError: the state directory is locked {", trial


def case_stall_that_does_not_repeat():
    script = 'if [ -e "$TMPDIR/started" ] && mkdir hung; then exec sleep 999; fi; touch "$TMPDIR/started"; exec "$@"'
    text = check("--timeout 5s --settle 1s --only kill:after:EndTxn", ["sh", "-c", script, "sh", *app("quirks")], 3)
    assert "the stall in kill:after:EndTxn did not repeat" in text, text


def case_dead_consumer():
    trial = design("dying", "--timeout 10s --settle 1s --only expire-session:before:OffsetCommit", 1)["trials"][0]
    assert trial["cause"]["id"] == "consumer-stopped", trial


def case_fatal_error():
    report = design("dying", "--only error=GROUP_AUTHORIZATION_FAILED:before:OffsetCommit", 0)
    assert "stopped at an error that Kafka defines as fatal" in report["notes"][0], report


def case_shared_id():
    report = report_of("--only join:after:Produce", app("quirks"), 0)
    assert "through the transactional.id quirks" in report["warnings"][0], report


def case_id_per_partition():
    worker = [FENCEPOST, "worker", "--bootstrap={bootstrap}", "--group=g", "--input=in", "--snapshots=out"]
    worker += ["--allow-uncompacted"]
    trials = ["join:after:Produce", "freeze:before:Produce"]
    report = report_of(" ".join(f"--only {it}" for it in trials), [*worker, "--session-timeout=6s"], 0)
    assert statuses(report) == dict.fromkeys(trials, "passed") and not report["warnings"], report


def case_checkpoint():
    report = design("checkpoint", "--only expire-transaction:before:EndTxn", 1)
    trial = report["trials"][0]
    assert trial["cause"]["id"] == "checkpoint-commit-refused" and not report["warnings"], report
    assert any(re.search(r"EndTxn .* -> [A-Z]", it["text"]) for it in trial["requests"]), trial


def case_changed_rows():
    report = design("balances", "--only kill:before:OffsetCommit", 1)
    assert re.fullmatch(r"FAIL: \d+ rows wrong", report["summary"]) and "without --dependency" in report["notes"][0], report


def case_repeated_kills():
    assert "duplicated" in design("two-statements", "--burst 200 --only burst+kill-often", 1)["summary"]


def case_safe_commit_timer():
    assert not design("timer", "--burst 200 --only burst+kill-at-commit --only slow-kill:before:File", 0)["warnings"]


def case_stalled_file():
    """Its commit timer covers unwritten records for only a moment, unless the write stalls."""
    [trial] = design("timer", "--only slow-kill:before:File", 1, "polled")["trials"]
    assert trial["cause"]["id"] == "effect-missing", trial


def case_file_behind_log():
    report = json.loads(archiver("early logs-ids", "--json --only 'slow-kill*File*' --skip '*@2'", 1))
    assert statuses(report) == {"slow-kill:before:File": "passed", "slow-kill:before:File/2": "violation"}, report


def long_files_with_records():
    options = "--json --only 'slow-kill*File*' --skip '*@2'"
    for traits, code, cause in ("early", 1, "effect-missing"), ("", 0, "passed"), ("names", 3, "not_reached"):
        assert causes(json.loads(archiver(traits, options, code))) == [cause], traits
    # Nothing shows that the compressed file has the rows, so the log is stalled too.
    assert causes(json.loads(archiver("early gzip", options, 1))) == ["passed", "effect-missing"]


def long_refused_ptrace():
    text = archiver("early", "--only 'slow-kill*' --only kill:after:Fetch", 0, [sys.executable, str(HERE / "without_ptrace.py")])
    assert "ptrace was refused" in text.splitlines()[0] and "SYS_PTRACE" in text and "some crashes (1 of 3 trials)" in text, text


def case_poisoned_record():
    """In the outage, the later records fail too, so no commit passes the first."""
    report = api_service("passes-failed", "--only 'failing-restart*' --only 'poison*+restart'", 1)
    [failed] = (it for it in report["trials"] if it["status"] == "violation")
    assert failed["poison"]["fate"] == "skipped" and len(failed["findings"]) == 1, report


def long_fates_of_poisoned_record():
    only = "--hold 5s --only 'poison*' --skip '*+*:*'"
    for report in service("", only, 0), upsert_sink("late-body", only, 0):
        assert causes(report) == ["passed"] * 4 and fates(report)[0] == "blocking", report
    report = api_service("parked", f"--dead-letter parked {only}", 0)
    assert causes(report) == ["passed"] * 4 and fates(report)[0] == "dead_letter" and report["trials"][0]["dead_letters"] == 1, report
    only = "--hold 5s --only poison=500:before:api"
    assert fates(api_service("retry", f"--topic retry {only}", 0)) == ["retried"]
    assert fates(upsert_sink("gives-up", only, 1)) == ["skipped"]


def long_dead_letter_of_poisoned_relay():
    report = service("parks-refused", "--dead-letter parked --only poison=UNKNOWN_SERVER_ERROR:before:Produce", 0)
    assert fates(report) == ["dead_letter"] and report["trials"][0]["poison"]["refusals"] == 1, report


def long_retry_loop_after_rebalance():
    assert "lost" in api_service("polls-in-retry", "--only 'poison*+join'", 1)["summary"]


def long_buffer_kept_between_transactions():
    options = ["--wrong=9231", "--depths=quick", "--options=--only busy+*"]
    assert "keeps-buffer-at-revoke" in run([relay()[0], "-B", str(HERE / "generated/measure.py"), FENCEPOST, *options], 0)


def long_restore_of_one_partition_at_a_time():
    """The foreign transaction has to stay open although partition 0 has new output."""
    report = report_of("--only 'open-state*'", app("designs", "late-restore"), 1)
    assert causes(report) == ["restore-ended-early"], report


def long_poisoned_batch_of_upserts():
    """Each write has all the records of a partition, so only new input can pass the failing one."""
    options = ["--wrong=10038", "--depths=quick", "--options=--only poison*+join"]
    assert "passes-record-at-revoke" in run([relay()[0], "-B", str(HERE / "generated/measure.py"), FENCEPOST, *options], 0)


def case_commit_during_retries():
    """The retries would store the record after the outage, so only a kill in between loses it."""
    [trial] = upsert_sink("auto-commit", "--only outage:before:api", 1)["trials"]
    assert trial["early_commit"] and trial["cause"]["id"] == "offsets-before-effect", trial


def long_stalled_upserts():
    only = "--quick --only 'slow-kill*'"
    assert causes(upsert_sink("auto-commit", only, 1)) == ["offsets-before-effect"] * 2
    report = upsert_sink("filter", f"{only} --only burst", 0)
    assert causes(report) == ["passed"] * 3 and not report["warnings"], report


def long_stalled_upserts_by_another_key():
    assert causes(upsert_sink("auto-commit", "--only slow-kill:before:api", 1, keys=100)) == ["offsets-before-effect"]


def long_commit_after_unseen_write():
    """The program keeps records in a folder before it commits them, so the kill loses nothing."""
    for judge in api_service, upsert_sink:
        report = judge("spool", "--hold 5s --only slow-kill:before:api --only outage:before:api", 0)
        stall, outage = report["trials"]
        assert stall["early_commit"] and outage["status"] == "passed" and not report["warnings"], report


def long_aborted_records_of_idempotent_sink():
    Path("orders.jsonl").write_text("".join(f'{{"key": "user{it % 10}", "value": {500000 + it}}}\n' for it in range(100)))
    options = "--records orders.jsonl --only aborted-input"
    assert causes(api_service("uncommitted", options, 1)) == ["read-uncommitted"]
    api_service("", options, 0)


def long_unreplicated_dead_letters():
    options = "--dead-letter parked --quick --only 'error=500*orders' --only '*+fail-leader*'"
    assert causes(api_service("parked acks=1", options, 1)) == ["passed", "unreplicated-write"]


def case_buffer_behind_timer():
    trial = design("buffer", "--burst 200 --quick --only '*kill-at-commit'", 1)["trials"][-1]
    assert {it["kind"] for it in trial["findings"]} == {"lost"} and trial["cause"]["id"] == "effect-missing", trial


def case_ignored_fields():
    design("stamped", "--only kill:after:EndTxn --ignore-field at --ignore-field meta.id", 0)


def case_http_api():
    with payment_api() as address:
        command = [FENCEPOST, "check", "--input=payments", f"--dependency=api={address}"]
        command += ["--observe", HTTP_GET + " http://{api}/charges/{run}", "--html=api.html"]
        command += ["--only=disconnect:after:api/POST-/charges", "--", "env", "no_proxy=*", "API_TOKEN=hunter", relay()[0]]
        text = run([*command, str(EXAMPLES / "http_caller.py"), "http://{api}/charges/{run}", "--no-key"], 1)
    assert text.startswith("FAIL: 1 row duplicated") and "The response to POST /charges was lost" in text, text
    page = Path("api.html").read_text()
    assert "<th>api</th>" in page and "hunter" not in text + page, page


def case_outage():
    with payment_api() as address:
        options = f"--dependency api={address} --only outage:before:api"
        trial = design("gives-up", options, 1)["trials"][0]
        design("gives-up", options, 0, "exit")
    assert {it["kind"] for it in trial["findings"]} == {"lost"} and trial["cause"]["id"] == "gave-up", trial


def case_unsafe_writes():
    report = service("acks=1 impatient", "--plain-input --only 'fail-leader:*' --only 'block-output:*'", 1)
    assert causes(report) == ["unreplicated-write", "unacknowledged-output"], report


def case_error_responses():
    report = api_service("any-status late-body", "--only 'error=[45]*orders'", 1)
    assert causes(report) == ["error-ignored", "passed", *["error-ignored"] * 4], report
    assert "A1 sent it in POST /orders on api: refused" in report["trials"][0]["record_history"], report


def case_refusal():
    only = "--hold 30s --only refuse=UNKNOWN_SERVER_ERROR:before:Produce"
    assert "lost" in service("gives-up", only, 1)["summary"]
    assert service("", only, 0)["trials"][0]["held"]["until"] == "exit"


def long_shutdown_while_failing():
    only = "--quick --only 'failing-restart*'"
    for judge in service, api_service:
        assert "lost" in judge("quits-early", only, 1)["summary"]
        assert judge("", only, 0)["trials"][0]["reached"] == ["shutdown-while-failing"]


def long_transient_4xx():
    assert "lost" in api_service("skips-4xx", "--quick --only 'error=40*'", 1)["summary"]


def long_lookup():
    with payment_api() as address:
        options = f"--dependency api={address} --quick --hold 10s --only '*outage*' --skip 'burst*' --burst 100"
        assert list(statuses(service("schema gives-up", options, 1)).values()) == ["violation"] * 2
        for trial in service("schema", options, 0)["trials"]:
            assert trial["held"]["until"] == "limit" and trial["held"]["attempts"] > 3, trial


def long_slow_handler():
    report = service("slow", "--only burst", 0)
    assert report["burst_records"] < 600 and report["outputs"]["out"]["records"] == report["input_records"], report


def long_slow_outbox():
    assert store("slow-outbox", "--only disconnect:after:Produce", 0)["outputs"]["out"]["records"] == 30


def long_outbox_behind_lock():
    locks = {}

    class Lock(socketserver.StreamRequestHandler):
        def handle(self):
            with contextlib.suppress(OSError), locks.setdefault(self.rfile.readline(), threading.Lock()):
                self.wfile.write(b"+")
                self.rfile.read()

    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Lock) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        options = f"--dependency lock=127.0.0.1:{server.server_address[1]} --compare at-least-once --hold 20s"
        [trial] = store("locking-outbox", f"{options} --only freeze:before:Produce@2", 0)["trials"]
        server.shutdown()
    assert trial["reached"] == ["zombie-resumed"], trial


def long_correct_services():
    quick = "--quick --hold 12s"
    ordered = service(ORDERLY, f"{quick} --ordered", 0), gapless_service(quick)
    for report in service("", quick, 0), *ordered, api_service("", f"{quick} --burst 100", 0):
        for trial in (it for it in report["trials"] if it["name"].startswith("busy+")):
            assert trial["status"] == "passed" or "lower --jobs" in trial["missed"]["advice"], trial
    service("", "--only fail-leader:before:Produce", 0)


def long_order_behind_poisoned_record():
    only = "--only burst+poison=UNKNOWN_SERVER_ERROR:before:Produce+restart"
    assert causes(service("", only, 0)) == causes(service(ORDERLY, f"--ordered {only}", 0)) == ["passed"]
    assert causes(gapless_service(only))[-1] in ("passed", "reordered")
    # The report also has the shorter trials with which the check narrows the failure down, and some of those pass.
    *shorter, selected = causes(service("late-reports", f"--ordered {only}", 1))
    assert selected == "reordered" and set(shorter) <= {"reordered", "passed"}, (shorter, selected)


def long_dropped_buffer():
    trials = {it["name"]: it for it in api_service("drops-buffer", "--quick --only 'busy+*'", 1)["trials"]}
    stop, join = trials["busy+restart"], trials["busy+join"]
    assert "After SIGTERM" in stop["cause"]["text"] and "rebalanced" in join["cause"]["text"], (stop, join)


def long_dropped_buffer_before_slow_writes():
    assert "lost" in api_service("drops-buffer slow-calls", "--only busy+restart", 1)["summary"]


def long_dropped_buffer_behind_long_poll(*variables):
    """The service polls until its buffer is due, so it notices SIGTERM earlier only if a record arrives."""
    options = ["--wrong=9108", "--depths=quick", "--options=--only busy+restart"]
    output = run(["env", *variables, relay()[0], "-B", HERE / "generated/measure.py", FENCEPOST, *options], 0)
    assert "(upsert, drops-buffer-at-shutdown)" in output and "1 cause true" in output, output


def long_dropped_buffer_with_late_signal_handler():
    """The first record after SIGTERM arrives before the handler has run."""
    long_dropped_buffer_behind_long_poll("SIGNAL_SECONDS=0.015")


def long_every_step():
    report = api_service("steps new-key", "--quick --only 'error=504:*'", 1)
    assert causes(report) == ["passed"] * 3 + ["response-lost", "passed"], report
    assert "differ in the header idempotency-key" in report["trials"][3]["cause"]["text"], report


def long_retry_topic():
    options = "--topic retry --compare at-least-once --only error=500:before:api"
    assert not api_service("retry", options, 0)["warnings"]
    assert causes(api_service("retry", f"{options} --ordered", 1)) == ["reordered"]


def long_dead_letters():
    [trial] = api_service("parked", "--topic parked --only error=500:before:api", 1)["trials"]
    assert trial["cause"]["id"] == "set-aside" and "parked-" in trial["findings"][0]["detail"], trial
    report = api_service("parked impatient", "--dead-letter parked --only error=500:before:api --only 'block-output:*'", 1)
    assert causes(report) == ["passed", "unacknowledged-output"] and report["trials"][0]["dead_letters"] == 1, report


def long_overwritten_loss():
    """The key of the first record after the warm-up recurs within its wave."""
    only = "--only error=500:before:api"
    [trial] = upsert_sink("any-status", only, 1)["trials"]
    assert trial["cause"]["id"] == "error-ignored" and trial["in_flight"], trial
    assert not list(Path(upsert_sink("", only, 0)["logs"]).glob("*-records"))


def long_overwritten_loss_without_commit():
    assert causes(upsert_sink("drops-batch", "--only error=500:before:api", 1)) == ["dropped-rest-of-poll"]


def long_overwritten_loss_in_untraceable_rows():
    only = "--only error=500:before:api"
    for mistake in "any-status", "drops-batch":
        assert "lost" in upsert_sink(mistake, only, 1, "3 * $1")["summary"]
    report = upsert_sink("", only, 0, "3 * $1")
    assert not report["warnings"] and len(list(Path(report["logs"]).glob("*-error-500-*"))) == 1, report


def long_filtered_upserts():
    """A filtered record looks lost, until a fault-free run of the same shorter input lacks it too."""
    assert list(Path(upsert_sink("filter", "--only kill:before:OffsetCommit", 0)["logs"]).glob("*-records"))


def long_dead_letters_of_upserts():
    report = upsert_sink("parked", "--dead-letter parked --hold 20s --only outage:before:api", 0)
    assert report["trials"][0]["dead_letters"] > 0, report


def long_refused_dead_letters_of_upserts():
    options = "--dead-letter parked --hold 20s --only error=500:before:api+refuse=TOPIC_AUTHORIZATION_FAILED:before:Produce/parked"
    assert causes(upsert_sink("parked ignores-errors", options, 1)) == ["unacknowledged-output"]
    upsert_sink("parked", options, 0)


def long_refused_dead_letters():
    options = "--dead-letter parked --quick --hold 20s --only 'error=500*' --skip '*@2*' --skip '*OffsetCommit'"
    assert causes(api_service("parked", options, 0)) == ["passed"] * 8
    failed = [it for it in api_service("parked ignores-errors", options, 1)["trials"] if it["status"] == "violation"]
    assert failed[0]["name"].partition("+")[2].startswith("refuse=") and all(it["name"].endswith("Produce/parked") for it in failed), failed


def long_refused_call_that_sets_aside():
    both = "; " + HTTP_GET + " http://{api}/inbox/{run}/charge | awk NF"
    options = "--quick --hold 5s --compare at-least-once --only 'error=500*'"
    assert set(causes(api_service("inbox", options, 0, both))) == {"passed"}
    failed = [it["name"] for it in api_service("inbox ignores-errors", options, 1, both)["trials"] if it["status"] == "violation"]
    assert "error=500:before:api/POST-/orders+refuse=500:before:api/POST-/inbox" in failed, failed


def long_inputs_apart():
    assert "lost" in design("two-inputs", "--input more --only kill:after:OffsetCommit", 1)["summary"]


def long_own_port():
    report = report_of("--only freeze:before:EndTxn", app("quirks", "port={port}"), 0)
    assert statuses(report) == {"freeze:before:EndTxn": "passed"} and not any("fixed port" in it for it in report["notes"]), report


def long_stages():
    report = service("chain acks=1", "--topic mid --only 'fail-leader:*'", 1)
    assert [it["stage"] for it in report["trials"]] == ["in -> mid", "mid -> out"], report
    assert causes(report) == ["unreplicated-write"] * 2, report


def long_client_defect():
    """Whether librdkafka hangs in one of these trials depends on its threads, so it gets all of them."""
    options = "--only 'stop-broker:*' --ignore-field at --ignore-field meta.id --junit defect.xml"
    report = design("stamped", options, 0)
    assert "known defect" in report["summary"] and "client_defect" in statuses(report).values(), report
    assert report["summary"] in Path("defect.xml").read_text()
    trials = design("stamped", f"{options} --strict", 1)["trials"]
    assert {it["cause"]["id"] for it in trials if it["status"] == "violation"} == {"client-defect"}, trials


def long_rare_rewind():
    """A repetition would pass, as after librdkafka's race, but this rewind is the program's own."""
    report = report_of("--only kill:after:EndTxn", app("quirks", f"rewind={Path('has-rewound').absolute()}"), 1)
    assert causes(report) == ["reset-despite-offset"], report


def long_duplicates_by_client_defect():
    """The history of librdkafka's race excuses duplicates, unless they repeat or the check is strict."""
    for file, options, status in ("once", "", "client_defect"), ("strict", "--strict", "violation"), ("", "", "violation"):
        program = app("quirks", f"late-reset={file and Path(file).absolute()}")
        [trial] = report_of(f"{options} --only freeze:after:OffsetFetch", program, int(status == "violation"))["trials"]
        assert (trial["status"], trial["cause"]["id"], trial["findings"][0]["kind"]) == (status, "reset-despite-offset", "duplicated"), trial


def long_duplicates_by_client_defect_in_partial_trial():
    """The program sends no DeleteRecords, so neither the failed run nor its repetition reaches the second fault."""
    only = "--only freeze:after:OffsetFetch+kill:before:DeleteRecords"
    for file, status in (Path("once-in-part").absolute(), "client_defect"), ("", "violation"):
        report = report_of(only, app("quirks", f"late-reset={file}"), int(status == "violation"))
        assert statuses(report)["freeze:after:OffsetFetch+kill:before:DeleteRecords"] == status, report


def long_order_after_refused_batch():
    """With several keys, the client's threads decide whose batch is refused, and that key may have no later record."""
    options = f"--records {one_key_input()} --ordered --only error=UNKNOWN_SERVER_ERROR:before:Produce"
    assert "enable.gapless.guarantee" in service("late-reports", options, 1)["trials"][0]["cause"]["text"]
    assert causes(service("late-reports gapless", options, 0)) == ["passed"]


def long_order_after_refused_first_batch():
    """The program exits at each refusal, so the poisoned record is then in the first batch of a new producer."""
    options = f"--records {one_key_input()} --ordered --hold 12s --only poison=UNKNOWN_SERVER_ERROR:before:Produce+join"
    assert blames_first_batch(service("gapless small-batches", options, 1)["trials"][-1])
    assert causes(service(ORDERLY, options, 0)) == ["passed"]


def long_normalize():
    options = "--only kill:after:EndTxn --normalize 'cut -d, -f1'"
    design("stamped", options, 0)
    trial = design("stamped", options, 1, "late")["trials"][0]
    assert {it["kind"] for it in trial["findings"]} == {"duplicated"} and trial["cause"]["id"] == "offsets-outside-transaction", trial
    assert design("stamped", "--only kill", 3)["reason"].endswith("add --ignore-field at --ignore-field meta.id")
    assert "one line for each line" in check("--normalize 'head -1'", app("quirks"), 2)


def long_cause_behind_observe():
    report = design("no-rewind", "--only expire-transaction:before:EndTxn", 1)
    assert report["trials"][0]["cause"]["id"] == "no-rewind", report
    assert re.fullmatch(r"FAIL: (\d+) records lost, \1 rows lost", report["summary"]), report


def long_survived_kills():
    report = design("one-statement", "--burst 200 --only burst+kill-often", 0)
    assert Path(report["trials"][0]["logs"], "requests.log").read_text().count("is killed after") == 12, report


def long_generated_input():
    assert "give it --records FILE" in check("--only kill", app("quirks", "json"), 3)


def long_unused_dependency():
    assert "nothing passed through --dependency db" in check("--dependency db=127.0.0.1:12999", app("quirks"), 3)


def case_new_faults():
    names = ["stop-broker:before:EndTxn", "restart-broker:after:Produce", "interleaved-input", "zstd-input", "split-fetch"]
    names += ["compacted-input", "input-retention", "unsorted-aborts"]
    report = report_of("--compare copy " + " ".join(f"--only {it}" for it in names), relay(), 0)
    assert sorted(statuses(report)) == sorted(names) and not report["warnings"], report
    for trial in report["trials"]:
        # Either crash can meet librdkafka's race with the loss of its coordinator. The output was right then too.
        is_known_hang = "-broker:" in trial["name"] and trial["status"] == "client_defect"
        assert trial["status"] == "passed" or is_known_hang, trial


def case_cleaned_input():
    trial = report_of("--only input-retention", app("quirks", "reset=latest"), 1)["trials"][0]
    assert trial["cause"]["id"] == "reset-skips-input" and '--kafka "$KAFKA_HOME" --only input-retention' in trial["confirm"], trial
    report = report_of("--timeout 5s --settle 1s --only input-retention --only kill", app("quirks", "reset=error"), 0)
    assert statuses(report)["input-retention"] == "not_reached" and "log start offset" in report["warnings"][0], report


def case_aborted_records_delivered():
    command = [FENCEPOST, *shlex.split("check --json --input in:1 --output out --compare at-least-once --only aborted-input")]
    trial = json.loads(run([*command, "--", *app("aborted_reader")], 1))["trials"][0]
    assert trial["cause"]["id"] == "aborted-records-delivered", trial
    assert [it["record"]["value"][:2] for it in trial["findings"]] == ["99"] * 4, trial


def case_commit_after_failed_send():
    trial = report_of("--only error=MESSAGE_TOO_LARGE:before:Produce", app("aiokafka_relay"), 1)["trials"][0]
    assert trial["cause"]["id"] == "commit-after-failed-send", trial
    assert any("EndTxn" in it["text"] for it in trial["requests"]), trial


def case_offsets_read_before_init():
    report = report_of("--quick --only 'cold+freeze*'", app("quirks", "late-init"), 1)
    named = {it["cause"]["id"] for it in report["trials"] if it["status"] == "violation"}
    assert named == {"offsets-read-before-init"}, report


def case_unchecked_topics():
    warnings = report_of("--topic changelog --only kill:after:EndTxn", app("quirks", "side", "changelog"), 0)["warnings"]
    assert "also wrote to changelog, side;" in warnings[0] and "side outside its transaction" in warnings[1], warnings


def case_copy():
    text = check("--compare copy --burst 100", app("quirks", "skip"), 1)
    assert text.startswith("FAIL: 8 records lost") and "Likely cause" not in text, text


def case_latest():
    text = check("--only cold --normalize 'cut -c1-6'", app("quirks", "latest"), 1)
    assert text.startswith("FAIL: 20 records lost\n") and "auto.offset.reset=earliest" in text, text


def case_batch():
    assert "(80 records from 80" in check("--only kill:after:EndTxn", app("quirks", "batch"), 0)


def case_fixed_port():
    report = report_of("--only 'kill:after:EndTxn*' --only 'freez?'", app("quirks", f"port={free_port()}"), 0)
    assert statuses(report) == {"kill:after:EndTxn": "passed"} and "fixed port" in report["notes"][0], report


def case_sasl():
    assert "give its login with --user" in check("", app("quirks", "login=a"), 3)
    assert "SASL_AUTHENTICATION_FAILED" in check("--user alice:b", app("quirks", "login=a"), 3)
    assert "does not log in" in check("--user alice:a", app("quirks"), 3)
    check("--user alice:a --only kill:after:EndTxn", app("quirks", "login=a"), 0)
    assert "--user 'alice:***'" in check("--user alice:a --only kill", app("quirks", "login=a", "crash"), 1)


def case_correct_sinks():
    report = store("locking", "--hold 8s --only kill:before:OffsetCommit --only freeze:before:OffsetCommit", 0)
    assert set(statuses(report).values()) == {"passed"} and report["outputs"]["(observed)"]["records"] == 80, report
    store("own-offsets", "--only kill:after:Fetch", 0)


def case_wrong_sinks():
    trial = store("append", "--only kill:before:OffsetCommit", 1)["trials"][0]
    assert {it["kind"] for it in trial["findings"]} == {"duplicated"} and trial["cause"]["id"] == "effect-repeated", trial
    trial = store("commit-first", "--only kill:after:OffsetCommit", 1)["trials"][0]
    assert {it["kind"] for it in trial["findings"]} == {"lost"}, trial


def case_source():
    assert store("outbox", "--only kill:after:Produce", 1)["trials"][0]["cause"]["id"] == "source-resends"
    store("outbox", "--only kill:after:Produce --compare at-least-once", 0)


def case_hooks():
    setup = "--setup 'echo {run} > {shared}/name; run=; test -z \"${run}\"'"
    teardown = """--teardown 'test "$(cat "$FENCEPOST_SHARED/name")" = "$FENCEPOST_RUN" && echo {run} >> runs'"""
    check(f"--logs 'odd $folder' {setup} {teardown} --verify 'test -f {{shared}}/name' --only kill", app("quirks"), 0)
    names = Path("runs").read_text().split()
    assert len(set(names)) == len(names) == 3 and all(re.fullmatch(r"[a-z]\w+", it) for it in names), names
    assert "--setup exits with code 3: no server" in check("--setup 'echo no server; exit 3'", ["true"], 2)


def case_useless_observer():
    sink = [FENCEPOST, "check", "--input", "in", "--observe"]
    assert "changed nothing that --observe prints" in run([*sink, "echo rows", "--", *app("quirks")], 3)
    assert "different lines each time" in run([*sink, "date +%N", "--", "true"], 2)
    assert "--observe exits with code 127" in run([*sink, "./nothing", "--", *app("quirks")], 2)


def case_constant_observer():
    sink = [FENCEPOST, "check", "--input=in", "--burst=200", "--observe", "test -e {shared}/db && echo WRONGTYPE; true"]
    text = run([*sink, "--only=burst", "--", *app("designs", "one-statement")], 3)
    assert "the same after 80 and after 280 records" in text and "WRONGTYPE" in text, text


def case_usage():
    for version in ["2.8.2", "4.4.0"]:
        Path(version).mkdir()
        Path(version, f"kafka_2.13-{version}.jar").touch()
    for options, message in [
        ("--input in", "--output is required"),
        ("--observe true", "--input is required"),
        ("--output out --compare copy", "needs --input and --output"),
        ("--output out --records x", "--records needs --input"),
        ("--output out --only burst", "burst needs --input"),
        ("--output out --ordered", "--ordered needs --compare at-least-once"),
        ("--output out --dead-letter parked", "--dead-letter needs --input"),
        ("--input in --output out --dead-letter out", "the topic is named twice"),
        ("--input in --output out --plain-input --only aborted-input", "--plain-input leaves that trial out"),
        ("--output out --user alice", "--user: "),
        ("--output out --kafka nothing", "--kafka: 'nothing' is not a folder"),
        ("--output out --kafka .", "there is no broker jar"),
        ("--output out --kafka 2.8.2", "use a release from 3.5"),
        ("--output out --kafka 4.4.0 --as-version 3.9", "but --as-version asks for 3.9"),
    ]:
        assert message in run([FENCEPOST, "check", *options.split(), "--", "true"], 2)


def main():
    usual, long = ({name.removeprefix(it): case for name, case in globals().items() if name.startswith(it)} for it in ("case_", "long_"))
    cases = usual | long
    names = {"": usual, "--long": long}.get(" ".join(sys.argv[2:]), sys.argv[2:])
    failures = skips = 0
    with tempfile.TemporaryDirectory() as folder, ThreadPoolExecutor(7) as pool:
        os.chdir(folder)
        os.environ["TMPDIR"] = folder
        for name, future in [(name, pool.submit(cases[name])) for name in names]:
            try:
                future.result()
                print("ok", name, flush=True)
            except (AssertionError, LookupError, ValueError) as error:
                failures += 1
                print("FAIL", name, error, flush=True)
            except SystemExit as ended:
                if ended.code != 77:
                    raise
                skips += 1
                print("skipped:", name, flush=True)
    sys.exit(1 if failures else 77 if skips else 0)


if __name__ == "__main__":
    main()
