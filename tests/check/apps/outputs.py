"""A relay with one habit that decides how its output must be compared. usage: outputs.py HABIT SETTINGS"""

import contextlib
import http.client
import json
import os
import sys
import time
import uuid
from pathlib import Path

from confluent_kafka import Consumer, Producer

HABIT, SETTINGS = sys.argv[1], json.loads(Path(sys.argv[2]).read_text())
SHARED = Path(SETTINGS["shared"])
IS_RESTARTED = (SHARED / "started").exists()


def append(name, line):
    """Returns the number of lines in the file."""
    with (SHARED / name).open("a+") as file:
        print(line, file=file)
        file.seek(0)
        return len(file.readlines())


def call_api(value):
    with contextlib.closing(http.client.HTTPConnection(os.environ["FENCEPOST_API"], timeout=2.5)) as api:
        api.request("POST", f"/rows/{SETTINGS['run']}", value + b" " + value + b"\n")
        api.getresponse().read()


def output_for(record):
    key, value = record.key(), record.value()
    headers = {"trace": uuid.uuid4().hex, "type": "lost" if HABIT == "forgets-header" and IS_RESTARTED else "order"}
    if HABIT == "counts":
        value = str(append(key.decode(), "x"))
    if HABIT == "appends-rows":
        append("rows", value.decode())
    if HABIT == "random-keys":
        key = uuid.uuid4().hex
    if HABIT.startswith("calls"):
        call_api(value)
    return {"key": key, "value": value, "headers": headers}


def main():
    (SHARED / "started").touch()
    brokers = {"bootstrap.servers": SETTINGS["brokers"]}
    consumer = Consumer(brokers | {"group.id": "g", "enable.auto.commit": False, "auto.offset.reset": "earliest"})
    producer = Producer(brokers | {"enable.idempotence": True})
    consumer.subscribe(["in"])
    while True:
        if not (records := [it for it in consumer.consume(100, 0.1) if not it.error()]):
            continue
        expires_at = time.monotonic() + 1.5
        for it in records:
            if HABIT != "calls-until-expiry" or time.monotonic() < expires_at:
                producer.produce("out", **output_for(it))
        producer.flush()
        consumer.commit(asynchronous=False)


if __name__ == "__main__":
    main()
