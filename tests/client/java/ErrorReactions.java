// Answers one request of Java's producer with each error in turn, and prints what the producer does.
// error_reactions_test.cc makes the same calls with ours.
// usage: ErrorReactions BOOTSTRAP CONTROL_URL TRANSACTION_VERSION
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringSerializer;

public class ErrorReactions {
  static String bootstrap;
  static String controlUrl;

  static String control(String method, String path, String body) throws Exception {
    var call = (HttpURLConnection) URI.create(controlUrl + "/v1/faults" + path).toURL().openConnection(Proxy.NO_PROXY);
    call.setRequestMethod(method);
    call.setRequestProperty("Connection", "close");
    call.setDoOutput(body != null);
    if (body != null) call.getOutputStream().write(body.getBytes());
    try (var response = call.getInputStream()) {
      return new String(response.readAllBytes()).replaceAll("\\s", "");
    }
  }

  @SuppressWarnings("removal")
  static void transact(KafkaProducer<String, String> producer, String id, boolean commits) {
    producer.beginTransaction();
    producer.send(new ProducerRecord<>("one", id));
    producer.flush();
    producer.sendOffsetsToTransaction(Map.of(new TopicPartition("one", 0), new OffsetAndMetadata(0)), new ConsumerGroupMetadata(id));
    if (commits) producer.commitTransaction();
    else producer.abortTransaction();
  }

  static boolean succeeds(Runnable calls) {
    try {
      calls.run();
      return true;
    } catch (RuntimeException failure) {
      return false;
    }
  }

  // After an abortable error, the sender thread resets the producer. The next call must not overtake that.
  static void awaitReset(KafkaProducer<String, String> producer) throws Exception {
    var field = KafkaProducer.class.getDeclaredField("transactionManager");
    var hasAbortableError = field.getType().getDeclaredMethod("hasAbortableError");
    field.setAccessible(true);
    hasAbortableError.setAccessible(true);
    Object manager = field.get(producer);
    for (int i = 0; i < 500; i++) {
      synchronized (manager) {
        if (!(boolean) hasAbortableError.invoke(manager)) return;
      }
      Thread.sleep(10);
    }
  }

  static String react(KafkaProducer<String, String> producer, String id, boolean commits) throws Exception {
    boolean isInitialized = succeeds(producer::initTransactions);
    if (!isInitialized) awaitReset(producer);
    if (isInitialized && succeeds(() -> transact(producer, id, commits))) return "retries";
    boolean isRepaired = succeeds(isInitialized ? producer::abortTransaction : producer::initTransactions);
    return isRepaired && succeeds(() -> transact(producer, id, true)) ? "aborts" : "ends";
  }

  static String trial(String step, Errors error) throws Exception {
    String id = step + "-" + error.name();
    String rule = control("POST", "", """
        {"action": "error", "api": "%s", "error": "%s", "client_id": "%s"}""".formatted(step.split("-")[0], error.name(), id));
    String path = rule.replaceAll(".*\"id\":(\\d+).*", "/$1");
    Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "client.id", id, "transactional.id", id,
        "retry.backoff.ms", 10, "enable.metrics.push", false, "metric.reporters", "");
    var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    String reaction = react(producer, id, !step.equals("EndTxn-abort"));
    producer.close(Duration.ZERO);
    if (!control("GET", path, null).contains("\"hits\":1")) throw new IllegalStateException(id + " was not injected");
    control("DELETE", path, null);
    return reaction;
  }

  public static void main(String[] arguments) throws Exception {
    bootstrap = arguments[0];
    controlUrl = arguments[1];
    List<String> steps = new ArrayList<>(List.of("InitProducerId", "Produce", "TxnOffsetCommit", "EndTxn", "EndTxn-abort"));
    if (arguments[2].equals("1")) {
      steps.addAll(List.of("AddPartitionsToTxn", "AddOffsetsToTxn"));
      System.out.println("transaction.version\terror\t" + String.join("\t", steps));
    }
    ExecutorService pool = Executors.newCachedThreadPool();
    try {
      for (Errors error : Errors.values()) {
        if (error == Errors.NONE) continue;
        List<Future<String>> cells = steps.stream().map(step -> pool.submit(() -> trial(step, error))).toList();
        StringBuilder row = new StringBuilder(arguments[2] + "\t" + error.name());
        for (Future<String> cell : cells) row.append('\t').append(cell.get());
        System.out.println(row);
      }
    } finally {
      pool.shutdownNow();
    }
  }
}
