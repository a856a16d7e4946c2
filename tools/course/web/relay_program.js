// The program that a student downloads: the board's rows, and what a real client needs around them.
/** @import { Language, RelayProgram } from "./types" */
import { codeRows, keepsState, relayLines, settingCode, settingFrame } from "./relay_code.js";
import { relayFunctions } from "./relay_functions.js";

/**
 * @typedef {Record<"job" | "options" | "settings" | "body" | "functions", string>
 *   & {hasTransactions: boolean}} ProgramParts
 */

/** @param {ProgramParts} parts */
const javaProgram = ({ job, options, settings, body, hasTransactions, functions }) => `\
// ${job} It needs Java 17, and the jars of kafka-clients and slf4j-api in libs/.
//   fencepost check ${options} -- java -cp 'libs/*' Relay.java
import static java.net.InetAddress.getLocalHost;

import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.*;
import org.apache.kafka.common.serialization.*;

public class Relay {
  static final Duration TIMEOUT = Duration.ofMillis(100);
  static final String SERVERS = System.getenv("BOOTSTRAP_SERVERS");
  static final Map<String, Object> producerConfig = new HashMap<>(Map.of("bootstrap.servers", SERVERS, "linger.ms", 0));
  static KafkaProducer<byte[], byte[]> producer;
  static KafkaConsumer<byte[], byte[]> consumer;

  static void relay() throws Exception {
    var consumerConfig = new HashMap<String, Object>(Map.of("bootstrap.servers", SERVERS, "group.id", "relay",
        "auto.offset.reset", "earliest", "enable.auto.commit", false));
${settings}
    producer = new KafkaProducer<>(producerConfig, new ByteArraySerializer(), new ByteArraySerializer());
    consumer = new KafkaConsumer<>(consumerConfig, new ByteArrayDeserializer(), new ByteArrayDeserializer());
${body}
  }

  static List<TopicPartition> partitionsOf(String topic) {
    return consumer.partitionsFor(topic).stream().map(it -> new TopicPartition(topic, it.partition())).toList();
  }

  static ProducerRecord<byte[], byte[]> copy(String topic, ConsumerRecord<byte[], byte[]> record) {
    return new ProducerRecord<>(topic, record.key(), record.value());
  }

  static Map<TopicPartition, OffsetAndMetadata> next(ConsumerRecords<byte[], byte[]> records) {
    var offsets = new HashMap<TopicPartition, OffsetAndMetadata>();
    for (var r : records) offsets.put(new TopicPartition(r.topic(), r.partition()), new OffsetAndMetadata(r.offset() + 1));
    return offsets;
  }
${functions}
  // After any error the process exits, and its replacement starts at the committed offsets.
  public static void main(String[] arguments) {
    try {
      relay();
    } catch (Exception error) {
      error.printStackTrace();${hasTransactions ? "\n      producer.abortTransaction();" : ""}
    } finally {
      System.exit(1);
    }
  }
}
`;

/** @param {ProgramParts} parts */
const pythonProgram = ({ job, options, settings, body, hasTransactions, functions }) => `\
# ${job} It needs: pip install confluent-kafka
#   fencepost check ${options} -- python3 relay.py
import os
import traceback
import uuid
from contextlib import closing
from socket import gethostname

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaException, Producer, TopicPartition

TIMEOUT = 0.1


def raise_error(error, _record=None):
    if error:
        raise KafkaException(error)


def partitions_of(topic):
    return [TopicPartition(topic, it) for it in consumer.list_topics(topic).topics[topic].partitions]


def next_offsets(records):
    ends = {(r.topic(), r.partition()): r.offset() + 1 for r in records}
    return [TopicPartition(topic, partition, end) for (topic, partition), end in ends.items()]
${functions}

cluster = {"bootstrap.servers": os.environ["BOOTSTRAP_SERVERS"]}
producer_config = cluster | {"on_delivery": raise_error}
consumer_config = cluster | {"group.id": "relay", "auto.offset.reset": "earliest", "enable.auto.commit": False}
${settings}
producer = Producer(producer_config)
consumer = Consumer(consumer_config)

# After any error the process exits, and its replacement starts at the committed offsets.
try:
${body}
except Exception:
    traceback.print_exc()${hasTransactions ? "\n    producer.abort_transaction(5)" : ""}
finally:
    os._exit(1)
`;

/** The board's rows, with what a real program needs around them. @param {RelayProgram} program @param {Language} language */
export function runnableRelay(program, language) {
  const isJava = language === "Java";
  // The two clients have different defaults.
  const all = { "enable.idempotence": "false", "isolation.level": "read_uncommitted" };
  const settings = Object.entries({ ...all, ...program.settings })
    .filter(([name, value]) => name !== "partitions" && value !== "none")
    .map(([name, value]) => settingFrame(name, language).join(settingCode(value, language)));
  if (isJava && program.lines.some((it) => it.startsWith("commit_or_")))
    settings.push('producerConfig.put("max.block.ms", 5000); // how long a commit waits');
  const body = codeRows(program, language).map(({ line, depth, code }) => {
    const checks = line === "poll" && !isJava ? "\nfor r in records: raise_error(r.error())" : "";
    return (code + checks).replace(/^/gm, " ".repeat(4 + depth * (isJava ? 2 : 4)));
  });
  const needed = new Set(program.lines.flatMap((it) => relayLines[it].needs ?? []));
  const parts = {
    job: keepsState(program)
      ? 'Saves the total of the topic "in" to "state". Each has one partition.'
      : 'Copies the topic "in" to "out".',
    options: keepsState(program)
      ? "--input in:1 --output state:1:compact --compare last-value"
      : "--input in --output out --compare copy",
    settings: settings.map((it) => (isJava ? `    ${it}` : it)).join("\n"),
    body: body.join("\n"),
    hasTransactions: program.lines.includes("begin"),
    functions: [...needed].map((it) => relayFunctions[it][language]).join(""),
  };
  return isJava
    ? { file: "Relay.java", text: javaProgram(parts) }
    : { file: "relay.py", text: pythonProgram(parts) };
}
