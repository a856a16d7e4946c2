// Copies "in" to "out" with KafkaJS, with one transactional id per input partition as its manual asks.
// Any error ends it, and the next start resumes from the committed offsets.
const { Kafka } = require("kafkajs");

const kafka = new Kafka({ brokers: [process.env.BOOTSTRAP_SERVERS] });
const consumer = kafka.consumer({ groupId: "relay", readUncommitted: false });
const producers = new Map();

function exit(error) {
  console.error(error);
  process.exit(1);
}

async function producerFor(partition) {
  if (!producers.has(partition)) {
    const producer = kafka.producer({ transactionalId: `relay-in-${partition}`, idempotent: true, maxInFlightRequests: 1 });
    await producer.connect();
    producers.set(partition, producer);
  }
  return producers.get(partition);
}

async function copy({ batch: { topic, partition, messages } }) {
  if (messages.length === 0) return;
  const transaction = await (await producerFor(partition)).transaction();
  await transaction.send({ topic: "out", messages: messages.map(({ key, value }) => ({ key, value })) });
  const offset = String(BigInt(messages.at(-1).offset) + 1n);
  await transaction.sendOffsets({ consumerGroupId: "relay", topics: [{ topic, partitions: [{ partition, offset }] }] });
  await transaction.commit();
}

async function main() {
  consumer.on(consumer.events.CRASH, (event) => exit(event.payload.error));
  await consumer.connect();
  await consumer.subscribe({ topic: "in", fromBeginning: true });
  await consumer.run({ autoCommit: false, eachBatch: (it) => copy(it).catch(exit) });
}

main().catch(exit);
