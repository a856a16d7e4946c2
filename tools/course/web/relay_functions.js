// The functions that some lines of the relay call. A download has only those that it needs.
/** @import { Language } from "./types" */

/** @type {Record<string, Record<Language, string>>} */
export const relayFunctions = {
  newProducer: {
    Java: `
  static void newProducer() {
    producer.close(Duration.ZERO);
    producer = new KafkaProducer<>(producerConfig, new ByteArraySerializer(), new ByteArraySerializer());
    producer.initTransactions();
  }
`,
    Python: `

def new_producer():
    global producer
    producer = Producer(producer_config)
    producer.init_transactions()
`,
  },
  seekToStartOf: {
    Java: `
  static void seekToStartOf(ConsumerRecords<byte[], byte[]> records) {
    for (var it : records.partitions()) consumer.seek(it, records.records(it).get(0).offset());
  }
`,
    Python: `

def seek_to_start_of(records):
    starts = {(r.topic(), r.partition()): r.offset() for r in reversed(records)}
    for (topic, partition), start in starts.items():
        consumer.seek(TopicPartition(topic, partition, start))
`,
  },
  seekToCommitted: {
    Java: `
  static void seekToCommitted() {
    var committed = consumer.committed(consumer.assignment());
    for (var it : consumer.assignment())
      if (committed.get(it) == null) consumer.seekToBeginning(List.of(it));
      else consumer.seek(it, committed.get(it));
  }
`,
    Python: `

def seek_to_committed():
    for it in consumer.committed(consumer.assignment()):
        consumer.seek(it if it.offset >= 0 else TopicPartition(it.topic, it.partition, OFFSET_BEGINNING))
`,
  },
  last: {
    Java: `
  static Map<TopicPartition, OffsetAndMetadata> last(ConsumerRecords<byte[], byte[]> records) {
    var offsets = next(records);
    offsets.replaceAll((partition, it) -> new OffsetAndMetadata(it.offset() - 1));
    return offsets;
  }
`,
    Python: `

def last_offsets(records):
    return [TopicPartition(it.topic, it.partition, it.offset - 1) for it in next_offsets(records)]
`,
  },
  isAlreadyCommitted: {
    Java: `
  static boolean isAlreadyCommitted(ConsumerRecords<byte[], byte[]> records) {
    var committed = consumer.committed(records.partitions());
    return records.partitions().stream().anyMatch(
        it -> committed.get(it) != null && committed.get(it).offset() > records.records(it).get(0).offset());
  }
`,
    Python: `

def is_already_committed(records):
    committed = {it.partition: it.offset for it in consumer.committed(next_offsets(records), 60)}
    return any(committed[r.partition()] > r.offset() for r in records)
`,
  },
  snapshots: {
    Java: `
  static final String READ_COMMITTED = "read_committed", READ_UNCOMMITTED = "read_uncommitted";
  static final TopicPartition STATE = new TopicPartition("state", 0);
  static long total;
  static boolean isNewOwner = true;
  static final ConsumerRebalanceListener SET_IS_NEW_OWNER = new ConsumerRebalanceListener() {
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) { isNewOwner = true; }
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}
  };

  static long amount(ConsumerRecord<byte[], byte[]> record) {
    return Long.parseLong(new String(record.value()));
  }

  static ProducerRecord<byte[], byte[]> snapshot(String topic, long value) {
    return new ProducerRecord<>(topic, "total".getBytes(), Long.toString(value).getBytes());
  }

  static KafkaConsumer<byte[], byte[]> stateReader(String isolation) {
    var reader = new KafkaConsumer<>(
        Map.<String, Object>of("bootstrap.servers", SERVERS, "isolation.level", isolation, "auto.offset.reset", "earliest"),
        new ByteArrayDeserializer(), new ByteArrayDeserializer());
    reader.assign(List.of(STATE));
    return reader;
  }
`,
    Python: `

READ_COMMITTED, READ_UNCOMMITTED = "read_committed", "read_uncommitted"
is_new_owner = True


def set_is_new_owner(_consumer, _partitions):
    global is_new_owner
    is_new_owner = True


def state_reader(isolation):
    reader = Consumer(consumer_config | {"group.id": "restore", "isolation.level": isolation})
    reader.assign([TopicPartition("state", 0, OFFSET_BEGINNING)])
    return closing(reader)
`,
  },
  restore: {
    Java: `
  static long endOffset(String isolation) {
    try (var reader = stateReader(isolation)) {
      return reader.endOffsets(List.of(STATE)).get(STATE);
    }
  }

  static long restore(String isolation, long end) {
    long last = 0;
    try (var reader = stateReader(isolation)) {
      while (reader.position(STATE) < end)
        for (var r : reader.poll(TIMEOUT)) last = amount(r);
    }
    isNewOwner = false;
    return last;
  }
`,
    Python: `

def end_offset(isolation):
    with state_reader(isolation) as reader:
        return reader.get_watermark_offsets(TopicPartition("state", 0), 30)[1]


def restore(isolation, end):
    global is_new_owner
    last = 0
    with state_reader(isolation) as reader:
        while max(reader.position(reader.assignment())[0].offset, 0) < end:
            if (r := reader.poll(TIMEOUT)) is not None:
                raise_error(r.error())
                last = int(r.value())
    is_new_owner = False
    return last
`,
  },
  restoreUntilEmptyPoll: {
    Java: `
  static long restoreUntilEmptyPoll(String isolation) {
    long last = 0;
    try (var reader = stateReader(isolation)) {
      ConsumerRecords<byte[], byte[]> records;
      while (!(records = reader.poll(Duration.ofSeconds(2))).isEmpty())
        for (var r : records) last = amount(r);
    }
    isNewOwner = false;
    return last;
  }
`,
    Python: `

def restore_until_empty_poll(isolation):
    global is_new_owner
    last = 0
    with state_reader(isolation) as reader:
        while (r := reader.poll(2)) is not None:
            raise_error(r.error())
            last = int(r.value())
    is_new_owner = False
    return last
`,
  },
};
