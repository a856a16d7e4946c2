import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;

/** Counts the records of "in" by the last digit of their value. Arguments are KEY=VALUE settings. */
public final class StreamsCount {
  public static void main(String[] arguments) {
    Properties settings = new Properties();
    settings.put("application.id", "count");
    settings.put("bootstrap.servers", System.getenv("BOOTSTRAP_SERVERS"));
    settings.put("default.key.serde", Serdes.StringSerde.class);
    settings.put("default.value.serde", Serdes.StringSerde.class);
    for (String argument : arguments) {
      String[] pair = argument.split("=", 2);
      settings.put(pair[0], pair[1]);
    }
    StreamsBuilder builder = new StreamsBuilder();
    builder.<String, String>stream("in")
        .groupBy((key, value) -> value.substring(value.length() - 1))
        .count()
        .toStream()
        .mapValues(count -> count.toString())
        .to("out");
    KafkaStreams streams = new KafkaStreams(builder.build(), settings);
    Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
    streams.start();
  }
}
