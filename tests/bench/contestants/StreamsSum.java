// The fold of fencing/example/service.cc in Kafka Streams, with exactly_once_v2.
// usage: StreamsSum BOOTSTRAP GROUP STATE_DIR memory|rocksdb
import java.util.Map;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.*;
import org.apache.kafka.streams.state.Stores;

public class StreamsSum {
  public static void main(String[] args) {
    var store = args[3].equals("memory") ? Stores.inMemoryKeyValueStore("sums")
        : Stores.persistentTimestampedKeyValueStore("sums");
    var builder = new StreamsBuilder();
    builder.stream("events", Consumed.with(Serdes.String(), Serdes.String())).groupByKey()
        .reduce((sum, it) -> Long.toString(Long.parseLong(sum) + Long.parseLong(it)),
            Materialized.<String, String>as(store).withCachingDisabled());
    var streams = new KafkaStreams(builder.build(), new StreamsConfig(Map.of(
        "bootstrap.servers", args[0], "application.id", args[1], "state.dir", args[2],
        "processing.guarantee", "exactly_once_v2", "session.timeout.ms", "6000",
        "heartbeat.interval.ms", "1000", "batch.size", "1000000", "max.poll.records", "10000")));
    streams.setStateListener((now, before) -> {
      if (now == KafkaStreams.State.RUNNING) System.out.println("taken over");
    });
    System.out.println("starting");
    streams.start();
  }
}
