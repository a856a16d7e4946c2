// A cooperative member for mixed_groups.py. usage: Member BOOTSTRAP TOPIC NAME
import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.utils.Utils;

public class Member {
  public static void main(String[] args) {
    Map<String, Object> settings = Map.of("bootstrap.servers", args[0], "group.id", args[1],
        "client.id", args[2], "enable.auto.commit", "false", "heartbeat.interval.ms", "300",
        "partition.assignment.strategy", CooperativeStickyAssignor.class.getName());
    var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(args[1]), new ConsumerRebalanceListener() {
      public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        Utils.sleep(2000);
        for (var it : partitions) System.out.println("revoked " + it.partition());
      }

      public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        for (var it : partitions) System.out.println("assigned " + it.partition());
        if (args[2].equals("late"))
          for (var it : partitions) consumer.commitSync(Map.of(it, new OffsetAndMetadata(777)));
      }
    });
    while (true) consumer.poll(Duration.ofMillis(200));
  }
}
