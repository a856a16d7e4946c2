#!/usr/bin/env python3
"""Stores one invoice for each record of topic `orders`, and announces it in topic `invoices`.

usage: billing.py SETTINGS

The insert is idempotent. The announcement can repeat, and has a new event id as its key each time.
"""

import configparser
import sys
import uuid

import psycopg
from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer

TABLE = "create table if not exists invoices (source text primary key, amount bigint not null)"
INSERT = "insert into invoices values (%s, %s) on conflict do nothing"


def raise_if_failed(error: KafkaError | None, _: Message) -> None:
    if error:
        raise KafkaException(error)


def main() -> None:
    settings = configparser.ConfigParser()
    settings.read(sys.argv[1])
    database = psycopg.connect(settings["database"]["url"], autocommit=True)
    database.execute(TABLE)
    consumer = Consumer({**settings["kafka"], **settings["consumer"]})
    producer = Producer({**settings["kafka"], **settings["producer"]})
    consumer.subscribe(["orders"])
    while True:
        records = [it for it in consumer.consume(100, 0.1) if not it.error()]
        for it in records:
            database.execute(INSERT, (f"{it.partition()}@{it.offset()}", int(it.value() or 0)))
            producer.produce("invoices", it.value(), str(uuid.uuid4()), on_delivery=raise_if_failed)
        if records:
            producer.flush()
            consumer.commit(asynchronous=False)


if __name__ == "__main__":
    main()
