import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Copies "in" to "out" with the Java client. It aborts and rewinds after an error, and exits if the abort fails. */
public final class Relay {
  public static void main(String[] arguments) {
    String servers = System.getenv("BOOTSTRAP_SERVERS");
    var producer = new KafkaProducer<>(
        Map.<String, Object>of("bootstrap.servers", servers,
            "transactional.id", "relay-" + System.getenv("FENCEPOST_INSTANCE")),
        new ByteArraySerializer(), new ByteArraySerializer());
    var consumer = new KafkaConsumer<>(
        Map.<String, Object>of("bootstrap.servers", servers, "group.id", "relay", "auto.offset.reset", "earliest",
            "enable.auto.commit", false, "isolation.level", "read_committed"),
        new ByteArrayDeserializer(), new ByteArrayDeserializer());
    producer.initTransactions();
    consumer.subscribe(List.of("in"));
    while (true) {
      ConsumerRecords<byte[], byte[]> records = consumer.poll(Duration.ofSeconds(1));
      if (records.isEmpty()) continue;
      producer.beginTransaction();
      try {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        for (var record : records) {
          producer.send(new ProducerRecord<>("out", record.key(), record.value()));
          offsets.put(new TopicPartition("in", record.partition()), new OffsetAndMetadata(record.offset() + 1));
        }
        producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
        producer.commitTransaction();
      } catch (KafkaException failure) {
        System.err.println(failure);
        producer.abortTransaction();
        for (TopicPartition it : records.partitions()) consumer.seek(it, records.records(it).get(0).offset());
      }
    }
  }
}
