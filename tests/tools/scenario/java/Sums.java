import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** The state of one partition. A snapshot has its position in a header, because offsets differ between the runs of check. */
record Sums(Map<String, Row> rows, Set<String> changed) {
  record Row(long sum, long position) {}

  Sums() {
    this(new HashMap<>(), new HashSet<>());
  }

  Sums copy() {
    return new Sums(new HashMap<>(rows), new HashSet<>(changed));
  }

  void fold(ConsumerRecord<String, String> record, boolean skipsReplay) {
    Row row = rows.getOrDefault(record.key(), new Row(0, 0));
    if (skipsReplay && record.offset() < row.position) return;
    rows.put(record.key(), new Row(row.sum + Long.parseLong(record.value()), record.offset() + 1));
    changed.add(record.key());
  }

  List<ProducerRecord<String, String>> snapshots(String topic, int partition) {
    return changed.stream().map(key -> {
      var record = new ProducerRecord<>(topic, partition, key, Long.toString(rows.get(key).sum));
      record.headers().add("position", ByteBuffer.allocate(Long.BYTES).putLong(rows.get(key).position).array());
      return record;
    }).toList();
  }

  static Sums recover(TopicPartition from, boolean endsAtStableOffset) {
    Sums sums = new Sums();
    try (var bounds = Worker.newConsumer(Map.of("isolation.level", endsAtStableOffset ? "read_committed" : "read_uncommitted"));
        var reader = Worker.newConsumer(Map.of("isolation.level", "read_committed", "auto.offset.reset", "earliest"))) {
      long end = bounds.endOffsets(List.of(from)).get(from);
      reader.assign(List.of(from));
      while (reader.position(from) < end) {
        for (var record : reader.poll(Duration.ofMillis(100))) {
          var header = record.headers().lastHeader("position");
          sums.rows.put(record.key(), new Row(Long.parseLong(record.value()), ByteBuffer.wrap(header.value()).getLong()));
        }
      }
    }
    return sums;
  }
}
