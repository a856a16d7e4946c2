// The application of tools/RUNBOOK.md, on Kafka's own client. It prints each stage that it reaches
// and waits for a line on the standard input before the next one.
import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.*;

public class RunbookApplication {
  static final Scanner INPUT = new Scanner(System.in);

  static void reach(String stage) {
    System.out.println("stage " + stage);
    INPUT.nextLine();
  }

  static KafkaProducer<String, String> begin(String bootstrap, String id) {
    var producer = new KafkaProducer<>(
        Map.<String, Object>of("bootstrap.servers", bootstrap, "transactional.id", id,
            "transaction.timeout.ms", 900000),
        new StringSerializer(), new StringSerializer());
    producer.initTransactions();
    producer.beginTransaction();
    return producer;
  }

  static void send(KafkaProducer<String, String> producer, String topic, int partition, int count) {
    for (int i = 0; i < count; ++i) producer.send(new ProducerRecord<>(topic, partition, "k", "v"));
    producer.flush();
  }

  // Leaves the group "reports" with a different kind of lag on each partition.
  static void lag(String bootstrap) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
      for (String topic : List.of("audit", "payments", "stock"))
        admin.createTopics(List.of(new NewTopic(topic, 2, (short) 1))).all().get();
      var shop = begin(bootstrap, "shop");
      send(shop, "payments", 0, 3);
      shop.abortTransaction();
      shop.beginTransaction();
      for (int partition : List.of(0, 1)) send(shop, "audit", partition, 3);
      send(shop, "payments", 1, 3);
      shop.commitTransaction();
      var plain = new KafkaProducer<>(Map.<String, Object>of("bootstrap.servers", bootstrap),
          new StringSerializer(), new StringSerializer());
      shop.beginTransaction();
      for (int partition : List.of(0, 1)) {
        send(plain, "stock", partition, 3);
        send(shop, "stock", partition, 1);
      }
      admin.alterConsumerGroupOffsets("reports", Map.of(
          new TopicPartition("audit", 0), new OffsetAndMetadata(4),
          new TopicPartition("audit", 1), new OffsetAndMetadata(3),
          new TopicPartition("payments", 0), new OffsetAndMetadata(0),
          new TopicPartition("payments", 1), new OffsetAndMetadata(900),
          new TopicPartition("stock", 0), new OffsetAndMetadata(1),
          new TopicPartition("stock", 1), new OffsetAndMetadata(3))).all().get();
    }
  }

  public static void main(String[] arguments) throws Exception {
    String bootstrap = arguments[0];
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
      while (admin.describeCluster().nodes().get().size() < 3) Thread.sleep(500);
      admin.createTopics(List.of(new NewTopic("orders", Map.of(0, List.of(1), 1, List.of(3))),
          new NewTopic("refunds", Map.of(0, List.of(3))))).all().get();
    }
    var consumer = new KafkaConsumer<>(
        Map.<String, Object>of("bootstrap.servers", bootstrap, "group.id", "billing",
            "isolation.level", "read_committed", "auto.offset.reset", "earliest",
            "enable.auto.commit", false),
        new StringDeserializer(), new StringDeserializer());
    var checkout = begin(bootstrap, "checkout");
    for (int i = 0; i < 6; ++i)
      checkout.send(new ProducerRecord<>("orders", i % 2, "k", "order" + i)).get();
    begin(bootstrap, "refunder").send(new ProducerRecord<>("refunds", "refund")).get();
    begin(bootstrap, "invoicer").sendOffsetsToTransaction(
        Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(2)), consumer.groupMetadata());
    reach("written");

    checkout.commitTransaction();
    begin(bootstrap, "checkout");  // After a restart, DescribeTransactions hides the commit.
    reach("committed");

    lag(bootstrap);
    reach("lagging");

    consumer.subscribe(List.of("orders", "refunds"));
    var values = new ArrayList<String>();
    while (values.size() < 6)
      consumer.poll(Duration.ofSeconds(1)).forEach(record -> values.add(record.value()));
    Collections.sort(values);
    reach("consumed " + String.join(" ", values));
  }
}
