// Copies "in" to "out" with @platformatic/kafka. Any error ends it, and the next start resumes from the committed offsets.
// With --new-id, every start has a transactional id of its own.
import { randomUUID } from "node:crypto";
import { Consumer, FetchIsolationLevels, Producer } from "@platformatic/kafka";

const cluster = { clientId: "relay", bootstrapBrokers: [process.env.BOOTSTRAP_SERVERS] };
const name = process.argv.includes("--new-id") ? randomUUID() : process.env.FENCEPOST_INSTANCE;
const producer = new Producer({ ...cluster, idempotent: true, transactionalId: `relay-${name}` });
const consumer = new Consumer({ ...cluster, groupId: "relay" });
const stream = await consumer.consume({
  topics: ["in"],
  mode: "committed",
  fallbackMode: "earliest",
  autocommit: false,
  isolationLevel: FetchIsolationLevels.READ_COMMITTED,
});

for await (const first of stream) {
  const messages = [first];
  while (stream.readableLength > 0) messages.push(stream.read());
  const transaction = await producer.beginTransaction();
  await transaction.send({ messages: messages.map(({ key, value }) => ({ topic: "out", key, value })) });
  await transaction.addConsumer(consumer);
  for (const last of new Map(messages.map((it) => [it.partition, it])).values()) await transaction.addOffset(last);
  await transaction.commit();
}
