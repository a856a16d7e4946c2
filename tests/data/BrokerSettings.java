// Prints every broker setting of the Kafka release on the class path, with values that its
// definition accepts: the default, the ends of its range, and some values that people write.
import java.util.*;
import org.apache.kafka.common.config.ConfigDef;

public class BrokerSettings {
  static boolean accepts(ConfigDef.ConfigKey key, String value) {
    try {
      Object parsed = ConfigDef.parseType(key.name, value, key.type);
      if (key.validator != null) key.validator.ensureValid(key.name, parsed);
      return true;
    } catch (RuntimeException refused) {
      return false;
    }
  }

  public static void main(String[] arguments) throws Exception {
    Class<?> config = Class.forName("kafka.server.KafkaConfig$");
    var getter = config.getDeclaredMethod("configDef");
    getter.setAccessible(true);
    var definition = (ConfigDef) getter.invoke(config.getField("MODULE$").get(null));
    for (ConfigDef.ConfigKey key : new TreeMap<>(definition.configKeys()).values()) {
      var values = new ArrayList<String>();
      if (key.hasDefault() && key.defaultValue != null)
        values.add(ConfigDef.convertToString(key.defaultValue, key.type));
      switch (key.type) {
        case BOOLEAN -> values.addAll(List.of("TRUE", "False"));
        case SHORT, INT, LONG, DOUBLE -> {
          for (String end : String.valueOf(key.validator).split("[\\[\\],]"))
            if (end.matches("-?\\d+")) values.add(end);
          values.addAll(List.of("-1", "0", "32767", "2147483647", "9223372036854775807"));
        }
        default -> {}
      }
      var accepted = values.stream().filter(it -> accepts(key, it)).distinct().toList();
      System.out.println(key.name + (accepted.isEmpty() ? "" : "\t") + String.join("\t", accepted));
    }
  }
}
