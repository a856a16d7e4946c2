// librdkafka's contestant for tests/bench/client-workloads.
// usage: workload read|relay BOOTSTRAP IN OUT COUNT
#include <rdkafka.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

enum { batch_max = 100000, chunk_max = 1000 };

static void fail(const char* text) {
  fprintf(stderr, "%s\n", text);
  exit(1);
}

static void must(rd_kafka_error_t* error) {
  if (error) fail(rd_kafka_error_string(error));
}

static double now_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1e3 + now.tv_nsec / 1e6;
}

// `settings` has names and values in turn, and ends with NULL.
static rd_kafka_t* client(rd_kafka_type_t type, const char* const* settings) {
  char error[512];
  rd_kafka_conf_t* conf = rd_kafka_conf_new();
  for (; *settings; settings += 2)
    if (rd_kafka_conf_set(conf, settings[0], settings[1], error, sizeof error)) fail(error);
  rd_kafka_t* made = rd_kafka_new(type, conf, error, sizeof error);
  if (!made) fail(error);
  return made;
}

static void commit(rd_kafka_t* producer, rd_kafka_t* consumer) {
  rd_kafka_topic_partition_list_t* offsets;
  rd_kafka_assignment(consumer, &offsets);
  rd_kafka_position(consumer, offsets);
  rd_kafka_consumer_group_metadata_t* group = rd_kafka_consumer_group_metadata(consumer);
  must(rd_kafka_send_offsets_to_transaction(producer, offsets, group, -1));
  must(rd_kafka_commit_transaction(producer, -1));
  rd_kafka_consumer_group_metadata_destroy(group);
  rd_kafka_topic_partition_list_destroy(offsets);
}

int main(int argc, char** argv) {
  if (argc != 6) return 2;
  rd_kafka_t* producer = NULL;
  rd_kafka_topic_t* output = NULL;
  if (strcmp(argv[1], "relay") == 0) {
    producer = client(RD_KAFKA_PRODUCER, (const char*[]){
        "bootstrap.servers", argv[2], "transactional.id", argv[4], "linger.ms", "5",
        "batch.num.messages", "100000", "queue.buffering.max.messages", "1000000",
        "retry.backoff.ms", "1", "partitioner", "murmur2_random", "socket.nagle.disable", "true",
        NULL});
    output = rd_kafka_topic_new(producer, argv[4], NULL);
    must(rd_kafka_init_transactions(producer, -1));
  }
  rd_kafka_t* consumer = client(RD_KAFKA_CONSUMER, (const char*[]){
      "bootstrap.servers", argv[2], "group.id", argv[4], "auto.offset.reset", "earliest",
      "enable.auto.commit", "false", "check.crcs", "true", "queued.min.messages", "500000",
      "fetch.queue.backoff.ms", "1", "max.partition.fetch.bytes", "4194304",
      "fetch.max.bytes", "16777216", "socket.nagle.disable", "true", NULL});
  rd_kafka_poll_set_consumer(consumer);
  rd_kafka_topic_partition_list_t* topics = rd_kafka_topic_partition_list_new(1);
  rd_kafka_topic_partition_list_add(topics, argv[3], RD_KAFKA_PARTITION_UA);
  rd_kafka_subscribe(consumer, topics);
  rd_kafka_queue_t* queue = rd_kafka_queue_get_consumer(consumer);
  const long count = atol(argv[5]);
  long bytes = 0;
  double begin = 0;
  for (long seen = 0; seen < count;) {
    long taken = 0;
    while (taken < batch_max) {
      // The call waits until its array is full, so it waits only for one record.
      rd_kafka_message_t* chunk[chunk_max];
      const ssize_t size =
          rd_kafka_consume_batch_queue(queue, taken ? 0 : 1000, chunk, taken ? chunk_max : 1);
      if (size <= 0) break;
      if (seen + taken == 0) begin = now_ms();
      if (producer && taken == 0) must(rd_kafka_begin_transaction(producer));
      for (ssize_t i = 0; i < size; ++i) {
        rd_kafka_message_t* it = chunk[i];
        if (it->err) fail(rd_kafka_message_errstr(it));
        if (producer && rd_kafka_produce(output, RD_KAFKA_PARTITION_UA, RD_KAFKA_MSG_F_COPY,
                                         it->payload, it->len, it->key, it->key_len, NULL))
          fail(rd_kafka_err2str(rd_kafka_last_error()));
        bytes += it->len;
        rd_kafka_message_destroy(it);
      }
      taken += size;
    }
    if (producer && taken) commit(producer, consumer);
    seen += taken;
  }
  const char* expected = getenv("VALUE_BYTES");
  if (!producer && bytes != (expected ? atol(expected) : 100 * count))
    fail("the values have the wrong size");
  printf("%.3f\n", now_ms() - begin);
}
