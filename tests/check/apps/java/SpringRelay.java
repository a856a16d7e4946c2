import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.DefaultAfterRollbackProcessor;
import org.springframework.kafka.listener.KafkaMessageListenerContainer;
import org.springframework.kafka.listener.MessageListener;
import org.springframework.kafka.transaction.KafkaTransactionManager;
import org.springframework.util.backoff.FixedBackOff;

/** Copies "in" to "out" with a Spring Kafka listener container, one transaction per record. */
public final class SpringRelay {
  public static void main(String[] arguments) {
    String servers = System.getenv("BOOTSTRAP_SERVERS");
    var producers = new DefaultKafkaProducerFactory<>(
        Map.of("bootstrap.servers", servers), new StringSerializer(), new StringSerializer());
    producers.setTransactionIdPrefix("relay-" + UUID.randomUUID() + "-");
    var consumers = new DefaultKafkaConsumerFactory<>(
        Map.of("bootstrap.servers", servers, "group.id", "relay", "auto.offset.reset", "earliest",
            "isolation.level", "read_committed"),
        new StringDeserializer(), new StringDeserializer());
    var template = new KafkaTemplate<>(producers);
    MessageListener<String, String> listener = record -> template.send("out", record.key(), record.value());

    var properties = new ContainerProperties("in");
    properties.setKafkaAwareTransactionManager(new KafkaTransactionManager<>(producers));
    properties.setMessageListener(listener);
    if (List.of(arguments).contains("--stop-when-fenced")) {
      properties.setStopContainerWhenFenced(true);
    }
    var container = new KafkaMessageListenerContainer<>(consumers, properties);
    // By default, Spring skips a record after ten failed attempts.
    container.setAfterRollbackProcessor(
        new DefaultAfterRollbackProcessor<>(new FixedBackOff(100, FixedBackOff.UNLIMITED_ATTEMPTS)));
    Runtime.getRuntime().addShutdownHook(new Thread(container::stop));
    container.start();
  }
}
