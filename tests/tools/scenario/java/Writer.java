import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringSerializer;

/** A worker's producer. It begins a transaction with the first write, and waits for each response. */
final class Writer {
  // The timeout trials of check stall a request for 11 seconds.
  static final int TIMEOUT_MS = 8000;

  private final KafkaProducer<String, String> producer;
  private final boolean isTransactional;
  private List<Future<RecordMetadata>> unanswered;
  boolean isInTransaction;

  Writer(String transactionalId, boolean isIdempotent, String acks) {
    Map<String, Object> settings = new HashMap<>(Map.of("bootstrap.servers", Worker.SERVERS, "acks", acks,
        "enable.idempotence", isIdempotent, "max.block.ms", TIMEOUT_MS, "request.timeout.ms", TIMEOUT_MS / 2,
        "metric.reporters", "", "enable.metrics.push", false));
    isTransactional = transactionalId != null;
    if (isTransactional) settings.put("transactional.id", transactionalId);
    producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  void init() {
    if (isTransactional) producer.initTransactions();
  }

  /** A retry after a timeout only waits again, because it stands for the client's own retry. */
  void send(List<ProducerRecord<String, String>> records, boolean isRetry) {
    if (records.isEmpty()) return;
    var sends = isRetry ? unanswered : null;
    unanswered = null;
    begin();
    if (sends == null) sends = records.stream().map(producer::send).toList();
    try {
      for (var send : sends) send.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
    } catch (java.util.concurrent.TimeoutException timeout) {
      unanswered = sends;
      throw new TimeoutException(timeout);
    } catch (ExecutionException | InterruptedException failure) {
      throw failure.getCause() instanceof KafkaException cause ? cause : new IllegalStateException(failure);
    }
  }

  void sendOffsets(Map<TopicPartition, OffsetAndMetadata> offsets, ConsumerGroupMetadata member) {
    begin();
    producer.sendOffsetsToTransaction(offsets, member);
  }

  void end(boolean isCommit) {
    if (!isInTransaction) return;
    if (isCommit) producer.commitTransaction();
    else producer.abortTransaction();
    isInTransaction = false;
  }

  /** It does not wait, because a graceful close would flush and abort on the design's behalf. */
  void close() {
    producer.close(Duration.ZERO);
  }

  private void begin() {
    if (!isTransactional || isInTransaction) return;
    producer.beginTransaction();
    isInTransaction = true;
  }
}
