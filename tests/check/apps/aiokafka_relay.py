#!/usr/bin/env python3
"""A relay that never looks at the result of a send. aiokafka commits even if one has failed."""

import asyncio
import os

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer


async def main():
    cluster = {"bootstrap_servers": os.environ["BOOTSTRAP_SERVERS"]}
    settings = {"group_id": "relay", "auto_offset_reset": "earliest", "isolation_level": "read_committed"}
    async with (
        AIOKafkaProducer(**cluster, transactional_id="relay") as producer,
        AIOKafkaConsumer("in", **cluster, **settings, enable_auto_commit=False) as consumer,
    ):
        while True:
            if not (batches := await consumer.getmany(timeout_ms=200)):
                continue
            await producer.begin_transaction()
            for records in batches.values():
                for record in records:
                    await producer.send("out", record.value, record.key)
            offsets = {partition: records[-1].offset + 1 for partition, records in batches.items()}
            await producer.send_offsets_to_transaction(offsets, "relay")
            await producer.commit_transaction()


asyncio.run(main())
