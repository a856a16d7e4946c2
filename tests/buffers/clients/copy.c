// For each codec, copies COUNT records from the topic fencepost-CODEC to librdkafka-CODEC.
// usage: copy BOOTSTRAP COUNT CODEC...
#include <librdkafka/rdkafka.h>
#include <stdio.h>
#include <stdlib.h>

static void fail(const char* text) {
  fprintf(stderr, "%s\n", text);
  exit(1);
}

static void must(rd_kafka_resp_err_t error) {
  if (error) fail(rd_kafka_err2str(error));
}

static void on_delivery(rd_kafka_t* producer, const rd_kafka_message_t* message, void* opaque) {
  (void)producer, (void)opaque;
  must(message->err);
}

// `settings` has names and values in turn, and ends with NULL.
static rd_kafka_t* client(rd_kafka_type_t type, const char* const* settings) {
  char error[512];
  rd_kafka_conf_t* conf = rd_kafka_conf_new();
  if (type == RD_KAFKA_PRODUCER) rd_kafka_conf_set_dr_msg_cb(conf, on_delivery);
  for (; *settings; settings += 2)
    if (rd_kafka_conf_set(conf, settings[0], settings[1], error, sizeof error)) fail(error);
  rd_kafka_t* made = rd_kafka_new(type, conf, error, sizeof error);
  if (!made) fail(error);
  return made;
}

static void copy(const char* bootstrap, int count, const char* codec) {
  char source[64], target[64];
  snprintf(source, sizeof source, "fencepost-%s", codec);
  snprintf(target, sizeof target, "librdkafka-%s", codec);
  rd_kafka_t* consumer = client(RD_KAFKA_CONSUMER, (const char*[]){
      "bootstrap.servers", bootstrap, "check.crcs", "true", NULL});
  rd_kafka_t* producer = client(RD_KAFKA_PRODUCER, (const char*[]){
      "bootstrap.servers", bootstrap, "compression.type", codec, "linger.ms", "100",
      "max.in.flight", "1", "socket.nagle.disable", "true", NULL});
  rd_kafka_topic_t* input = rd_kafka_topic_new(consumer, source, NULL);
  if (rd_kafka_consume_start(input, 0, 0)) must(rd_kafka_last_error());
  while (count-- > 0) {
    rd_kafka_message_t* it = rd_kafka_consume(input, 0, 30000);
    if (!it) fail("no record arrived");
    must(it->err);
    rd_kafka_headers_t* headers = NULL;
    const void* value;
    size_t size;
    const int ends_batch = !rd_kafka_message_detach_headers(it, &headers) &&
                           !rd_kafka_header_get_last(headers, "flush", &value, &size);
    must(rd_kafka_producev(producer, RD_KAFKA_V_TOPIC(target), RD_KAFKA_V_PARTITION(0),
                           RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY),
                           RD_KAFKA_V_KEY(it->key, it->key_len),
                           RD_KAFKA_V_VALUE(it->payload, it->len), RD_KAFKA_V_HEADERS(headers),
                           RD_KAFKA_V_END));
    rd_kafka_message_destroy(it);
    if (ends_batch || count == 0) must(rd_kafka_flush(producer, 30000));
  }
  rd_kafka_consume_stop(input, 0);
  rd_kafka_topic_destroy(input);
  rd_kafka_destroy(consumer);
  rd_kafka_destroy(producer);
}

int main(int argc, char** argv) {
  for (int i = 3; i < argc; ++i) copy(argv[1], atoi(argv[2]), argv[i]);
}
