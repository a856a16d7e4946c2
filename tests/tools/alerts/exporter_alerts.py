#!/usr/bin/env python3
"""The exporter's alerts fire when records go unread or are lost, and only then.

promtool evaluates the shipped rules on generated histories, in each of which the exporter restarts.
The judge is the list of records that the producer wrote and the consumer really read.
usage: [FENCEPOST_SEED=1] [HISTORIES=8] [EVENT=NAME] exporter_alerts.py ALERT_HISTORIES
"""
import collections
import functools
import json
import math
import os
import random
import shutil
import subprocess
import sys
import tempfile

from prometheus import ROOT, STEP_MS, evaluate, samples_of, scrape

sys.path.insert(0, str(ROOT / "tests/interop"))
import cases

MINUTE = 60_000
UNREAD = 'ALERTS{alertname="FencepostRecordsUnread",group="g"}'
LOST = 'ALERTS{alertname="FencepostRecordsLost"}'
PAGE = 'ALERTS{alertstate="firing",severity="critical"}'
# The event, its minutes until the exporter restarts, and the severity and causes of an alert that
# has to be firing by then. No other cause may ever fire.
EVENTS = [
    ("steady", 17, "", ""),
    ("retention", 9, "critical", "records_deleted"),
    ("added_partition", 15, "critical", "no_member"),
    ("early_crash", 13, "warning", "no_committed_offset"),
    ("dead_listener", 14, "warning", "unsubscribed"),
    ("restart_loop", 17, "critical", "rewinding"),
    ("recovery", 15, "critical", "stuck|no_member"),
    ("cluster_down", 9, "critical", "cluster_unreachable"),
    ("rolling_restart", 12, "", ""),
    ("purging", 3, "", ""),
    ("share_steady", 14, "", ""),
    ("reassignment", 14, "", ""),
    ("spare_broker_down", 17, "", ""),
    ("no_leader", 9, "critical", "no_leader|open_transaction"),
    ("no_coordinator", 9, "critical", "no_leader"),
    ("under_min_isr", 18, ".*", "under_min_isr|waiting_for_replicas|possibly_under_min_isr"),
    ("lost_marker", 10, "critical", "hanging_transaction"),
    ("dead_producer", 15, "critical", "open_transaction"),
    ("endless_transaction", 15, "critical", "open_transaction"),
    ("poison_record", 13, "warning", "no_committed_offset"),
    ("crash_loop", 15, "critical", "stuck|no_member|rebalancing"),
    ("frozen_consumer", 15, "critical", "stuck"),
    ("dead_consumer", 15, "critical", "no_member"),
    ("rejoining_consumer", 15, "critical", "rebalancing"),
    ("lost_permission", 8, "critical", "check_incomplete"),
    ("share_window", 16, "critical", "share_window_full"),
    ("only_aborts", 16, "critical", "only_aborts"),
    ("offset_beyond_end", 11, "critical", "records_skipped|offset_out_of_range"),
    ("rollbacks", 17, "", ""),
    ("expired_offsets", 25, "critical", "stuck|no_member"),
    ("expired_consumer_group", 22, "critical", "stuck|no_member"),
    ("expired_after_reset", 22, "critical", "no_member"),
    ("one_too_low", 17, "warning", "one_too_low"),
    ("protected_topic", 14, "warning", "missing_acl"),
    ("hidden_group", 23, "critical", "no_member|check_incomplete"),
    ("hidden_topic", 23, "critical", "no_member|check_incomplete"),
    ("deleted_group", 15, "critical", "no_member"),
]
Record = collections.namedtuple("Record", "partition written committed read is_deleted")


def starved_for(records, now, since):
    """The longest time that a record has waited, from the field `since`, while its partition had no read."""
    last_read = collections.defaultdict(int)
    for it in records:
        if it.read <= now:
            last_read[it.partition] = max(last_read[it.partition], it.read)
    return max([0] + [now - max(getattr(it, since), last_read[it.partition])
                      for it in records if it.read > now and not it.is_deleted])


def demands_of_reads(records, times, restart):
    """Yields each time with a query that has to be empty then."""
    for now in times:
        # A check and a commit take time, and so does the restart.
        delay = (3 if now < restart else 7) * MINUTE
        if all(starved_for(records, it, "written") < 9 * MINUTE for it in range(now - delay, now + 1, STEP_MS)):
            yield now, UNREAD
        if now < restart and starved_for(records, now, "committed") > 15 * MINUTE:
            yield now, f"absent({UNREAD})"
        if starved_for(records, now, "written") > 4 * MINUTE:
            yield now, f"{PAGE} offset {STEP_MS}ms unless {PAGE}"


def timeline(history):
    return "\n".join([history["story"], "rights: " + history["rights"]] + [
        f"{(run['time_ms'] - history['runs'][0]['time_ms']) // 1000:5} s {run['gaps']} " + " ".join(
            f"{name.removeprefix('fencepost_')}={value}" for name, value in samples_of(run).items()
            if value != "0" and "peek" not in name and any(it in name for it in ["topic_stalled", "lost", "problem", "warning"]))
        for run in history["runs"]])


def demands_of_rights(event, history):
    """Yields queries that have to be empty in the end."""
    warning = 'ALERTS{alertstate="firing",cause="missing_acl",severity="warning",permission!=""}'
    if event.startswith("hidden_"):
        yield 'absent(ALERTS{alertstate="firing",cause="check_incomplete"})'
    elif history["rights"] == "all" and event != "lost_permission":
        yield f"count_over_time({warning}[1d])"
    elif history["rights"] in ("own_names", "unprotected") and event == "steady" and not history["group"]:
        yield f"absent(count_over_time({warning}[1d]))"
        yield "max_over_time(fencepost_exporter_list_complete[1d]) == 1"
    if event == "under_min_isr" and (hides_coordinators(history) or doubts_offsets_log(history)):
        yield 'absent(count_over_time(ALERTS{alertstate="firing",cause=~".*under_min_isr|waiting_for_replicas"}[1d]))'
    if event == "under_min_isr" and doubts_offsets_log(history):
        yield 'absent(count_over_time(ALERTS{alertstate="firing",cause="broker_unavailable"}[1d]))'
    if not hides_coordinators(history):
        return
    yield 'count_over_time(fencepost_exporter_warning{permission="DESCRIBE on TransactionalId"}[1d])'  # it has that
    if event == "lost_marker":
        yield 'absent(count_over_time(ALERTS{alertstate="firing",permission="READ on Topic __transaction_state"}[1d]))'
        yield 'fencepost_exporter_problem{cause="hanging_transaction"} offset 30s == 0'


def play(program, seed, event, minutes, is_incident):
    length = minutes + (9 if event in ("recovery", "deleted_group") else 5)
    if not is_incident:
        length = max(length, 21)  # a healthy producer and its consumer may each commit only every ten minutes
    return json.loads(subprocess.check_output(
        [program, *map(str, [seed, event, length, "incident" if is_incident else "healthy", minutes])]))


def hides_coordinators(history):
    """Without ListTransactions, only __transaction_state shows that a transaction hangs."""
    return not history["lists_transactions"] and history["rights"].startswith("own_names")


def doubts_offsets_log(history):
    """This user sees that a partition refuses writes, but not whether __consumer_offsets does too."""
    return history["reads_configs"] and history["rights"].startswith("own_names")


def routed_rules():
    """The shipped rules with a label of the operator's own."""
    text = (ROOT / "tools/probe/exporter-alerts.yml").read_text()
    first = "- alert: FencepostRecordsUnread\n"
    return text.replace(first, first + "        labels: {}\n").replace("labels: {", "labels: {team: data, ")


def demands_of_losses(event, history, records):
    lost = sum(it.is_deleted and it.committed < it.read == math.inf for it in records)
    counted = max(float(samples_of(it).get('fencepost_topic_lost_records_total{group="g",topic="data"}', 0))
                  for it in history["runs"])
    # Skipped offsets are not read, so their markers count too.
    excess = lost + 2 if event == "offset_beyond_end" else math.ceil(lost / 10)
    assert -math.ceil(lost / 10) <= counted - lost <= excess, f"{counted} of {lost} counted\n{timeline(history)}"
    if cannot_tell_expiry(event, history):
        page = f'count_over_time({LOST[:-1]},severity="critical"}}[1d])'
        return [page] if event == "deleted_group" else [page, f"absent(count_over_time({LOST}[1d]))"]
    return [f"absent({LOST})" if lost else f"count_over_time({LOST}[1d])"]


def cannot_tell_expiry(event, history):
    """Under ACLs, the user may not read offsets.retention.minutes."""
    return event.startswith(("deleted_group", "expired_")) and history["has_acls"]


def judge(seed, program, event=None):
    event, minutes, severity, causes = next(it for it in EVENTS if it[0] == event) if event else EVENTS[seed % len(EVENTS)]
    history = play(program, seed, event, minutes, bool(causes))
    if event == "lost_marker" and hides_coordinators(history):
        minutes, causes = 15, "open_transaction"  # as for a dead producer
        history = play(program, seed, event, minutes, is_incident=True)
    if event == "no_coordinator" and history["rights"].startswith("own_names"):
        causes += "|broker_unavailable|cluster_unreachable"  # this user cannot see the leaders of __consumer_offsets
    if event == "under_min_isr" and hides_coordinators(history) and not history["reads_configs"]:
        causes += "|open_transaction"  # this user sees neither min.insync.replicas nor that a marker is due
    if event == "under_min_isr" and doubts_offsets_log(history):
        causes += "|broker_unavailable"
    if event == "only_aborts" and history["changes_id"]:
        severity = "warning"  # no producer aborts twice
    if event == "protected_topic":
        causes += "|no_committed_offset"  # the group's members have left, and it shows no offset
    if cannot_tell_expiry(event, history):
        causes += "|records_skipped"
        severity = ".*" if event.startswith("expired_") else severity
    runs, end, restart = history["runs"], history["end_ms"], history["onset_ms"] + minutes * MINUTE
    start = runs[0]["time_ms"]
    records = [Record(*(math.inf if it == -1 else it for it in row)) for row in history["records"]]
    assert any(it.read < end for it in records) != (causes == "no_committed_offset"), timeline(history)
    # Nobody has to read the records of a deleted group, which the alert may take until the end to notice.
    last_read = restart if event == "deleted_group" else end
    if event.startswith("expired_") and cannot_tell_expiry(event, history):
        last_read = history["onset_ms"] + 13 * MINUTE
    queries = list(demands_of_reads(set(records), range(start, last_read, STEP_MS), restart))
    # The exporter cannot see these records, or that they were read, so it may only warn.
    if event in ("protected_topic", "one_too_low"):
        queries = [(end, f"count_over_time({PAGE}[1d])")]
    queries += [(end, it) for it in demands_of_rights(event, history)]
    queries += [(end, it) for it in demands_of_losses(event, history, records)]
    # A group that has left without a commit, as "peek" has, may get a warning.
    excused = 'count_over_time(ALERTS{group="peek",severity="warning"}[1d])'
    queries.append((end, f'count_over_time(ALERTS{{alertstate="firing",cause!~"{causes}|missing_acl"}}[1d]) unless {excused}'))
    if causes:
        queries.append((restart, f'absent(ALERTS{{alertstate="firing",group!="peek",severity=~"{severity}"}})'))
    if event in ("recovery", "deleted_group"):
        queries.append((end, UNREAD))

    # In the end the exporter dies for good, which has to page and must resolve no page.
    runs.append({"time_ms": end, "metrics": "", "gaps": "down"})
    last = end + 8 * MINUTE
    queries += [(last, 'absent(ALERTS{alertstate="firing",cause="exporter_down"})'), (last, f"{PAGE} offset 8m unless {PAGE}")]
    for run in runs:
        run["metrics"] += f"up {int(bool(run['metrics']))}\n"
    with tempfile.NamedTemporaryFile("w", suffix=".yml", buffering=1) as file:
        file.write(routed_rules())
        rules = random.Random(seed).choice([file.name, "exporter-alerts.yml"])
        complaint = evaluate(scrape(runs, last), [(now - start, it) for now, it in queries], rules)
    assert not complaint, f"{complaint}\n{timeline(history)}"


def a_stuck_transaction_pages_where_the_user_cannot_ask_its_coordinator(program):
    for seed, event in [(786826421, "lost_marker"), (1175, "under_min_isr")]:
        history = play(program, seed, event, 0, is_incident=True)
        assert hides_coordinators(history)
        assert event == "lost_marker" or not history["reads_configs"]
        judge(seed, program, event)


def targets_and_groups_are_told_apart(_):
    """Prometheus renames the label `group` if the target has one too. The second target never responds."""
    target = 'job="fencepost",instance="a",group="production"'
    series = {f"up{{{target}}}": "1x20", 'up{job="fencepost",instance="b"}': "0x20",
              f"fencepost_exporter_check_timestamp_seconds{{{target}}}": "0+30x20"}
    for group, values in [("first", "1x10 stale"), ("second", "_x5 1x15")]:
        labels = f'{target},exported_group="{group}",topic="t"'
        series[f"fencepost_topic_lost_records_total{{{labels}}}"] = "0x20"
        series[f'fencepost_topic_stalled_partitions{{{labels},cause="stuck",severity="critical"}}'] = values
    queries = ['ALERTS{exported_group="first"}', 'absent(ALERTS{exported_group="second"})',
               'ALERTS{instance="a",cause="exporter_down"}', 'absent(ALERTS{instance="b",alertstate="firing"})']
    complaint = evaluate([{"series": name, "values": it} for name, it in series.items()],
                         [(10 * MINUTE, it) for it in queries])
    assert not complaint, complaint


def main(program):
    if not shutil.which("promtool"):
        print("promtool is not installed")
        sys.exit(77)
    first = int(os.environ.get("FENCEPOST_SEED", "1"))
    seeds = [*range(first, first + int(os.environ.get("HISTORIES", "8"))), *range(len(EVENTS) - 11, len(EVENTS))]
    drawn = [(it, os.environ.get("EVENT") or EVENTS[it % len(EVENTS)][0]) for it in seeds]
    drawn.append((134759795, "no_coordinator"))  # a complete listing lacks the group of an offline coordinator
    drawn.append((321816872, "under_min_isr"))  # a user who cannot see __consumer_offsets sees too few replicas elsewhere
    fixed = [a_stuck_transaction_pages_where_the_user_cannot_ask_its_coordinator,
             targets_and_groups_are_told_apart]
    cases.run([(f"FENCEPOST_SEED={it} {event}", functools.partial(judge, it, event=event))
               for it, event in drawn] + [(it.__name__.replace("_", " "), it) for it in fixed], program)


if __name__ == "__main__":
    main(*sys.argv[1:])
