// A cooperative member for mixed_groups.py. usage: member BOOTSTRAP TOPIC NAME
#include <librdkafka/rdkafka.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static void rebalance(rd_kafka_t* consumer, rd_kafka_resp_err_t event,
                      rd_kafka_topic_partition_list_t* partitions, void* name) {
  const int is_assigned = event == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS;
  if (!is_assigned) sleep(2);
  for (int i = 0; i < partitions->cnt; ++i) {
    printf("%s %d\n", is_assigned ? "assigned" : "revoked", partitions->elems[i].partition);
    partitions->elems[i].offset = 777;
  }
  fflush(stdout);
  if (is_assigned && strcmp(name, "late") == 0) rd_kafka_commit(consumer, partitions, 0);
  (is_assigned ? rd_kafka_incremental_assign : rd_kafka_incremental_unassign)(consumer, partitions);
}

int main(int argc, char** argv) {
  if (argc != 4) return 2;
  const char* settings[][2] = {
      {"bootstrap.servers", argv[1]},   {"group.id", argv[2]},
      {"client.id", argv[3]},           {"enable.auto.commit", "false"},
      {"heartbeat.interval.ms", "300"}, {"partition.assignment.strategy", "cooperative-sticky"}};
  char error[512];
  rd_kafka_conf_t* conf = rd_kafka_conf_new();
  for (size_t i = 0; i < sizeof settings / sizeof *settings; ++i)
    if (rd_kafka_conf_set(conf, settings[i][0], settings[i][1], error, sizeof error)) return 2;
  rd_kafka_conf_set_opaque(conf, argv[3]);
  rd_kafka_conf_set_rebalance_cb(conf, rebalance);
  rd_kafka_t* consumer = rd_kafka_new(RD_KAFKA_CONSUMER, conf, error, sizeof error);
  rd_kafka_topic_partition_list_t* topics = rd_kafka_topic_partition_list_new(1);
  rd_kafka_topic_partition_list_add(topics, argv[2], RD_KAFKA_PARTITION_UA);
  rd_kafka_subscribe(consumer, topics);
  for (;;) rd_kafka_consumer_poll(consumer, 200);
}
