// librdkafka's contestant for tests/bench/client-workloads.
// usage: workload produce|read|relay BOOTSTRAP IN OUT COUNT
#include <pthread.h>
#include <rdkafka.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "corpus.h"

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

// A sampled record's place holds first the time of its send, and then its delay.
static void on_delivery(rd_kafka_t* producer, const rd_kafka_message_t* record, void* unused) {
  double* sample = record->_private;
  if (record->err) fail(rd_kafka_message_errstr(record));
  if (sample) *sample = now_ms() - *sample;
}

static void set(rd_kafka_conf_t* conf, const char* name, const char* value) {
  char error[512];
  if (rd_kafka_conf_set(conf, name, value, error, sizeof error)) fail(error);
}

// `settings` has names and values in turn, and ends with NULL.
static rd_kafka_t* client(rd_kafka_type_t type, const char* const* settings) {
  char error[512];
  rd_kafka_conf_t* conf = rd_kafka_conf_new();
  for (; *settings; settings += 2) set(conf, settings[0], settings[1]);
  set(conf, "socket.nagle.disable", "true");
  if (getenv("CA")) {
    set(conf, "security.protocol", "ssl");
    set(conf, "ssl.ca.location", getenv("CA"));
  }
  if (type == RD_KAFKA_PRODUCER) {
    set(conf, "compression.type", getenv("CODEC"));
    if (getenv("LEVEL")) set(conf, "compression.level", getenv("LEVEL"));
    set(conf, "batch.num.messages", "100000");
    set(conf, "queue.buffering.max.messages", "1000000");
    set(conf, "retry.backoff.ms", "1");
    set(conf, "partitioner", "murmur2_random");
    rd_kafka_conf_set_dr_msg_cb(conf, on_delivery);
  }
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

static void send_record(rd_kafka_t* producer, rd_kafka_topic_t* topic, struct Field key,
                        struct Field value, rd_kafka_headers_t* headers, double* sample) {
  rd_kafka_resp_err_t error;
  while ((error = rd_kafka_producev(
              producer, RD_KAFKA_V_RKT(topic), RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY),
              RD_KAFKA_V_KEY(key.bytes, key.size), RD_KAFKA_V_VALUE((void*)value.bytes, value.size),
              RD_KAFKA_V_HEADERS(headers), RD_KAFKA_V_OPAQUE(sample), RD_KAFKA_V_END))) {
    if (error != RD_KAFKA_RESP_ERR__QUEUE_FULL) fail(rd_kafka_err2str(error));
    rd_kafka_poll(producer, 1);
  }
}

struct Share {
  rd_kafka_t* producer;
  rd_kafka_topic_t* topic;
  struct Corpus corpus;
  double* samples;
  long first, end, step;
  pthread_t thread;
};

static void* send_share(void* argument) {
  const struct Share* share = argument;
  for (long i = share->first; i < share->end; i += share->step) {
    const char* at = share->corpus.records[i % share->corpus.count];
    const struct Field key = next_field(&at), value = next_field(&at);
    rd_kafka_headers_t* headers = NULL;
    for (struct Field name; (name = next_field(&at)).bytes;) {
      const struct Field content = next_field(&at);
      if (!headers) headers = rd_kafka_headers_new(4);
      rd_kafka_header_add(headers, name.bytes, name.size, content.bytes, content.size);
    }
    double* sample = i % 101 == 1 ? &share->samples[i / 101] : NULL;
    if (sample) *sample = now_ms();
    send_record(share->producer, share->topic, key, value, headers, sample);
    if (sample) rd_kafka_poll(share->producer, 0);
  }
  return NULL;
}

static int compare(const void* a, const void* b) {
  return (*(const double*)a > *(const double*)b) - (*(const double*)a < *(const double*)b);
}

static int produce(char** argv) {
  const long count = atol(argv[5]), threads = atol(getenv("THREADS")), samples = count / 101 + 1;
  rd_kafka_t* producer = client(RD_KAFKA_PRODUCER, (const char*[]){
      "bootstrap.servers", argv[2], "enable.idempotence", "true", "linger.ms", "50",
      "queue.buffering.max.kbytes", "32768", NULL});
  struct Share first = {producer, rd_kafka_topic_new(producer, argv[4], NULL), open_corpus(argv[3]),
                        calloc(samples, sizeof(double)), 0, 1, threads};
  send_share(&first);
  rd_kafka_flush(producer, -1);
  const double begin = now_ms();
  struct Share shares[threads];
  for (long i = 0; i < threads; ++i) {
    shares[i] = first;
    shares[i].first = i + 1;
    shares[i].end = count;
    pthread_create(&shares[i].thread, NULL, send_share, &shares[i]);
  }
  for (long i = 0; i < threads; ++i) pthread_join(shares[i].thread, NULL);
  rd_kafka_flush(producer, -1);
  const double time = now_ms() - begin;
  qsort(first.samples, samples, sizeof(double), compare);
  printf("%.3f %.3f\n", time, first.samples[samples * 99 / 100]);
  return 0;
}

int main(int argc, char** argv) {
  if (argc != 6) return 2;
  if (strcmp(argv[1], "produce") == 0) return produce(argv);
  rd_kafka_t* producer = NULL;
  rd_kafka_topic_t* output = NULL;
  if (strcmp(argv[1], "relay") == 0) {
    producer = client(RD_KAFKA_PRODUCER, (const char*[]){
        "bootstrap.servers", argv[2], "transactional.id", argv[4], "linger.ms", "5",
        "delivery.report.only.error", "true", NULL});
    output = rd_kafka_topic_new(producer, argv[4], NULL);
    must(rd_kafka_init_transactions(producer, -1));
  }
  rd_kafka_t* consumer = client(RD_KAFKA_CONSUMER, (const char*[]){
      "bootstrap.servers", argv[2], "group.id", argv[4], "auto.offset.reset", "earliest",
      "enable.auto.commit", "false", "check.crcs", "true", "queued.min.messages", "500000",
      "fetch.queue.backoff.ms", "1", "max.partition.fetch.bytes", "4194304",
      "fetch.max.bytes", "16777216", NULL});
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
        if (producer) {
          rd_kafka_headers_t* headers = NULL;
          rd_kafka_message_detach_headers(it, &headers);
          send_record(producer, output, (struct Field){it->key, it->key_len},
                      (struct Field){it->payload, it->len}, headers, NULL);
        }
        bytes += it->len;
        rd_kafka_message_destroy(it);
      }
      taken += size;
    }
    if (producer && taken) commit(producer, consumer);
    seen += taken;
  }
  if (!producer && bytes != atol(getenv("VALUE_BYTES")))
    fail("the values have the wrong size");
  printf("%.3f 0\n", now_ms() - begin);
}
