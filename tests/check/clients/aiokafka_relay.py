"""Copies `in` to `out` with aiokafka. Any error ends it, and the next start resumes from the committed offsets.

With --await-sends, it waits for the result of every send before it commits.
With --one-id, all instances share one transactional id.
"""

import asyncio
import os
import sys

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer


async def main():
    servers = os.environ["BOOTSTRAP_SERVERS"]
    name = "relay" if "--one-id" in sys.argv else "relay-" + os.environ["FENCEPOST_INSTANCE"]
    producer = AIOKafkaProducer(bootstrap_servers=servers, transactional_id=name)
    consumer = AIOKafkaConsumer(
        "in",
        bootstrap_servers=servers,
        group_id="relay",
        auto_offset_reset="earliest",
        enable_auto_commit=False,
        isolation_level="read_committed",
    )
    await producer.start()
    await consumer.start()
    while True:
        batches = await consumer.getmany(timeout_ms=500)
        if not batches:
            continue
        async with producer.transaction():
            sends = [await producer.send("out", it.value, it.key) for batch in batches.values() for it in batch]
            if "--await-sends" in sys.argv:
                await asyncio.gather(*sends)
            offsets = {partition: batch[-1].offset + 1 for partition, batch in batches.items()}
            await producer.send_offsets_to_transaction(offsets, "relay")


asyncio.run(main())
