// Java's contestant for tests/bench/client-workloads.
// usage: Workload read|relay BOOTSTRAP IN OUT COUNT
import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.*;

public class Workload {
  public static void main(String[] args) {
    String bootstrap = args[1], output = args[3];
    KafkaProducer<byte[], byte[]> producer = null;
    if (args[0].equals("relay")) {
      producer = new KafkaProducer<>(Map.<String, Object>of("bootstrap.servers", bootstrap,
          "transactional.id", output, "batch.size", 500_000, "linger.ms", 5, "retry.backoff.ms", 1,
          "retry.backoff.max.ms", 1, "send.buffer.bytes", -1, "enable.metrics.push", false),
          new ByteArraySerializer(), new ByteArraySerializer());
      producer.initTransactions();
    }
    var consumer = new KafkaConsumer<>(Map.<String, Object>of("bootstrap.servers", bootstrap,
        "group.id", output, "auto.offset.reset", "earliest", "enable.auto.commit", false,
        "isolation.level", "read_committed", "max.poll.records", 100_000,
        "max.partition.fetch.bytes", 4 << 20, "fetch.max.bytes", 16 << 20,
        "receive.buffer.bytes", -1, "enable.metrics.push", false),
        new ByteArrayDeserializer(), new ByteArrayDeserializer());
    consumer.subscribe(List.of(args[2]));
    long begin = 0, bytes = 0, count = Long.parseLong(args[4]);
    for (long seen = 0; seen < count; ) {
      var records = consumer.poll(Duration.ofSeconds(1));
      if (records.isEmpty()) continue;
      if (seen == 0) begin = System.nanoTime();
      seen += records.count();
      if (producer == null) {
        for (var it : records) bytes += it.value() == null ? 0 : it.value().length;
        continue;
      }
      producer.beginTransaction();
      producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
      for (var it : records) producer.send(new ProducerRecord<>(output, it.key(), it.value()));
      producer.commitTransaction();
    }
    System.out.println((System.nanoTime() - begin) / 1e6);
    long expected = Long.parseLong(System.getenv().getOrDefault("VALUE_BYTES", "" + 100 * count));
    System.exit(producer != null || bytes == expected ? 0 : 1);
  }
}
