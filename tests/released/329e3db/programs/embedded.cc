// The installed library alone: a cluster in this process, one transaction over a plain socket, and
// a fenced producer. usage: embedded PORT
#include <arpa/inet.h>
#include <minibroker/server/server.h>
#include <protocol/frames.h>
#include <protocol/messages/end_txn.h>
#include <protocol/messages/find_coordinator.h>
#include <protocol/messages/init_producer_id.h>
#include <protocol/messages/list_offsets.h>
#include <protocol/messages/produce.h>
#include <protocol/records/record_batch.h>
#include <unistd.h>

#include <cstdio>
#include <thread>

using namespace fencepost;
using namespace fencepost::protocol;

void expect(bool holds, const char* what) {
  if (!holds) std::fprintf(stderr, "FAIL %s\n", what), _exit(1);
}

template <class Request>
auto call(int socket, const Request& request, int version) {
  const SharedBytes frame = encode_request(request, version, 1, "embedded").flatten();
  std::uint32_t size = htonl(static_cast<std::uint32_t>(frame.size()));
  send(socket, &size, 4, MSG_MORE), send(socket, frame.data(), frame.size(), 0);
  expect(recv(socket, &size, 4, MSG_WAITALL) == 4, "an answer");
  ByteVector answer(ntohl(size));
  recv(socket, answer.data(), answer.size(), MSG_WAITALL);
  return decode_response<typename Request::Response>(SharedBytes(answer), version).value();
}

int main(int, char** argv) {
  minibroker::ClusterSettings cluster;
  cluster.topics = {{"orders", 1, 1, {}}};
  auto server = minibroker::server::Server::listen(cluster, {.port = std::stoi(argv[1])});
  expect(server.ok(), "listen");
  std::thread serving([&] { (void)server->run(); });
  const int to = socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in address{AF_INET,
                      htons(static_cast<std::uint16_t>(server->listeners().at(0).port)),
                      {htonl(INADDR_LOOPBACK)}};
  // NOLINTNEXTLINE(clang-analyzer-unix.StdCLibraryFunctions): as released
  expect(connect(to, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0, "connect");

  call(to, FindCoordinatorRequest{.key = "t", .key_type = 1}, 3);
  const InitProducerIdRequest init{.transactional_id = "t", .transaction_timeout_ms = 60000};
  const auto producer = call(to, init, 4);
  expect(producer.error_code == ErrorCode::none, "InitProducerId");

  ProduceRequest produce{.transactional_id = "t", .acks = -1, .timeout_ms = 1000};
  produce.topic_data.emplace_back().name = "orders";
  produce.topic_data[0].partition_data.emplace_back().records.emplace().bytes =
      build_batch({.producer_id = producer.producer_id,
                   .producer_epoch = producer.producer_epoch,
                   .base_sequence = 0,
                   .is_transactional = true},
                  {{1, std::nullopt, SharedBytes::copy_of("paid")}});
  expect(
      call(to, produce, 12).responses.at(0).partition_responses.at(0).error_code == ErrorCode::none,
      "Produce");

  ListOffsetsRequest list{.replica_id = -1, .isolation_level = 1};
  list.topics.emplace_back().name = "orders";
  list.topics[0].partitions.emplace_back().timestamp = -1;
  const auto stable = [&] { return call(to, list, 7).topics.at(0).partitions.at(0).offset; };
  expect(stable() == 0, "the open transaction holds the last stable offset");
  const EndTxnRequest commit{"t", producer.producer_id, producer.producer_epoch, true};
  expect(call(to, commit, 5).error_code == ErrorCode::none, "EndTxn");
  expect(stable() == 2, "record and marker are stable");
  call(to, init, 4);
  expect(call(to, commit, 5).error_code == ErrorCode::producer_fenced, "the old epoch is fenced");

  close(to), server->stop(), serving.join();
  std::puts("ok");
}
