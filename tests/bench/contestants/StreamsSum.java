// The fold of fencing/example/service.cc in Kafka Streams, with exactly_once_v2. With OUTPUT it is
// that of `fencepost worker --output`: it emits the key's count and sum for every event.
// usage: StreamsSum BOOTSTRAP GROUP STATE_DIR memory|rocksdb [INPUT [OUTPUT]]
import java.util.Map;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.*;
import org.apache.kafka.streams.state.Stores;

public class StreamsSum {
  static String add(String tally, String number) {
    int blank = tally.indexOf(' ');
    long count = Long.parseLong(tally, "count=".length(), blank, 10);
    long sum = Long.parseLong(tally, blank + " sum=".length(), tally.length(), 10);
    return "count=" + (count + 1) + " sum=" + (sum + Long.parseLong(number));
  }

  public static void main(String[] args) {
    var store = args[3].equals("memory") ? Stores.inMemoryKeyValueStore("sums")
        : Stores.persistentTimestampedKeyValueStore("sums");
    var builder = new StreamsBuilder();
    var input = args.length > 4 ? args[4] : "events";
    var events = builder.stream(input, Consumed.with(Serdes.String(), Serdes.String())).groupByKey();
    var table = Materialized.<String, String>as(store).withCachingDisabled()
        .withValueSerde(Serdes.String());
    if (args.length > 5) {
      events.aggregate(() -> "count=0 sum=0", (key, it, tally) -> add(tally, it), table)
          .toStream().to(args[5]);
    } else {
      events.reduce((sum, it) -> Long.toString(Long.parseLong(sum) + Long.parseLong(it)), table);
    }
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
