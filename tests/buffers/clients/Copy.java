// For each codec, copies COUNT records from the topic fencepost-CODEC to java-CODEC.
// usage: Copy BOOTSTRAP COUNT CODEC...
import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.*;

public class Copy {
  public static void main(String[] args) {
    for (int i = 2; i < args.length; ++i) copy(args[0], Integer.parseInt(args[1]), args[i]);
  }

  static void copy(String bootstrap, int count, String codec) {
    Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "compression.type", codec,
        "linger.ms", 100, "batch.size", 200_000, "auto.offset.reset", "earliest");
    var reader = new ByteArrayDeserializer();
    var writer = new ByteArraySerializer();
    try (var consumer = new KafkaConsumer<>(settings, reader, reader);
        var producer = new KafkaProducer<>(settings, writer, writer)) {
      consumer.assign(List.of(new TopicPartition("fencepost-" + codec, 0)));
      while (count > 0) {
        for (var it : consumer.poll(Duration.ofSeconds(1))) {
          var copy = new ProducerRecord<>("java-" + codec, 0, it.key(), it.value(), it.headers());
          producer.send(copy, Copy::exitOnError);
          if (it.headers().lastHeader("flush") != null) producer.flush();
          --count;
        }
      }
    }
  }

  static void exitOnError(RecordMetadata metadata, Exception error) {
    if (error == null) return;
    error.printStackTrace();
    System.exit(1);
  }
}
