import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import fencepost.junit.Fault;
import fencepost.junit.Fencepost;
import fencepost.junit.FencepostException;
import fencepost.junit.Request;
import fencepost.junit.Rule;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The JUnit extension with Kafka's Java client. */
class OrdersTest {
  static final String ID = "shop/1 ü+";
  static final ProducerRecord<String, String> PAID = new ProducerRecord<>("orders", "paid");

  @RegisterExtension final Fencepost kafka = new Fencepost().brokers(3).topics("orders:1:3");

  KafkaProducer<String, String> beginTransaction() {
    var producer = new KafkaProducer<>(
        Map.<String, Object>of("bootstrap.servers", kafka.bootstrapServers(), "transactional.id", ID),
        new StringSerializer(), new StringSerializer());
    producer.initTransactions();
    producer.beginTransaction();
    return producer;
  }

  @Test
  void retriesACommitWhoseResponseIsLost() {
    kafka.fault(Rule.loseReply("EndTxn").transactionalIdPattern("shop/.*"));
    try (var producer = beginTransaction()) {
      producer.send(PAID);
      producer.commitTransaction();
    }
    var outcomes = kafka.requests("EndTxn").stream().map(Request::outcome).toList();
    assertEquals(List.of("response_lost", "ok"), outcomes);
  }

  @Test
  void cannotCommitAnExpiredTransaction() throws Exception {
    try (var producer = beginTransaction()) {
      producer.send(PAID).get();
      kafka.expireTransaction(ID);
      assertThrows(KafkaException.class, producer::commitTransaction);
    }
    Request commit = kafka.requests(Map.of("api", "EndTxn", "transactional_id", ID)).get(0);
    assertEquals("error", commit.outcome());
    assertEquals(0, commit.producerEpoch());
    kafka.resetWithData();
    assertEquals(List.of(), kafka.requests("EndTxn"));
  }

  @Test
  void holdsTheSecondProduce() throws Exception {
    Fault held = kafka.fault(Rule.hold("Produce").topic("orders").partition(0).skip(1));
    try (var producer = beginTransaction()) {
      producer.send(PAID).get();
      assertEquals(0, held.hits());
      var second = producer.send(PAID);
      held.awaitHits(1);
      assertFalse(second.isDone());
      held.release();
      held.remove();
      assertEquals(1, second.get().offset());
    }
  }

  @Test
  void readsOnlyCommittedRecords() throws Exception {
    kafka.produce("orders", "Zoë", null, Map.of("type", "new"));
    assertEquals("new", kafka.records("orders").get(0).headers().get(0).value());
    try (var producer = beginTransaction()) {
      producer.send(PAID).get();
      assertEquals("Zoë", kafka.awaitRecords("orders", 1).get(0).key());
      assertEquals(1, kafka.records("orders").size());
      producer.commitTransaction();
    }
    assertEquals("paid", kafka.awaitRecords("orders", 2).get(1).value());
  }

  @Test
  void failsForARuleThatNeverFired() {
    Fencepost own = new Fencepost();
    own.fault(Rule.drop("Produce").optional().skip(1));
    own.fault(Rule.drop("EndTxn"));
    String text = assertThrows(AssertionError.class, () -> own.afterEach(null)).getMessage();
    assertTrue(text.contains("EndTxn") && !text.contains("Produce"));
  }

  @Test
  void explainsMistakes() {
    var error = assertThrows(FencepostException.class, () -> kafka.fault(Rule.drop("EndTx")));
    assertTrue(error.getMessage().contains("did you mean EndTxn"));
    error = assertThrows(FencepostException.class, new Fencepost().topics("a:x")::bootstrapServers);
    assertTrue(error.getMessage().contains("is not a topic"));
  }

  @Nested
  class WithAStaticField {
    @RegisterExtension static final Fencepost shared = new Fencepost();

    @RepeatedTest(2)
    void keepsTheClusterAndEndsFaults(RepetitionInfo repetition) {
      assertEquals(List.of(), shared.call("GET", "/v1/faults", Map.of()).get("faults"));
      Object id = shared.call("POST", "/v1/faults", Map.of("action", "drop")).get("id");
      assertEquals((long) repetition.getCurrentRepetition(), id);
    }
  }

  @AfterAll
  static void noClusterIsLeft() {
    assertFalse(ProcessHandle.current().children()
        .anyMatch(it -> it.info().command().orElse("").endsWith("fencepost")));
  }
}
