#include "client/settings/readers.h"

#include <algorithm>

#include "client/settings/sasl_settings.h"
#include "client/settings/tls_files.h"
#include "protocol/base/by_duration.h"
#include "protocol/base/text.h"

namespace fencepost::client {

namespace {

// A member offers every supported assignor of the list. As in Java, it rebalances cooperatively
// only if all of them can (KIP-429).
GroupProtocol read_group_protocol(SettingReader& reader, GroupMemberOptions& member) {
  constexpr std::string_view key = "partition.assignment.strategy";
  if (reader.word("group.protocol") == "consumer") {
    if (reader.is_set(key))
      reader.decline(invalid_argument(
          std::string(key) +
          " does not apply with group.protocol=consumer, where the brokers assign"));
    return GroupProtocol::consumer;
  }
  if (reader.role() == ClientRole::processor && !reader.is_set(key)) return GroupProtocol::handover;
  std::vector<Assignor> listed;
  for (const std::string& item : split_at(reader.text({key}), ',')) {
    const std::string_view name = trimmed(item);
    if (name == "range" || name.ends_with(".RangeAssignor")) listed.push_back(Assignor::range);
    if (name == "roundrobin" || name.ends_with(".RoundRobinAssignor"))
      listed.push_back(Assignor::round_robin);
    if (name == "cooperative-sticky" || name.ends_with(".CooperativeStickyAssignor"))
      listed.push_back(Assignor::cooperative_sticky);
  }
  if (listed.empty()) reader.reject(key, "range, roundrobin or cooperative-sticky");
  for (const Assignor it : listed) {
    member.assignor = listed.front();
    if (it != member.assignor && std::ranges::count(member.other_assignors, it) == 0)
      member.other_assignors.push_back(it);
  }
  return member.assignor != Assignor::cooperative_sticky || !member.other_assignors.empty()
             ? GroupProtocol::eager
             : GroupProtocol::cooperative;
}

// In the terms of the codec's library; nothing for its default.
std::optional<int> read_compression_level(SettingReader& reader, protocol::CompressionType codec) {
  const std::string java_key = "compression." + std::string(to_string(codec)) + ".level";
  if (find_key(java_key) == nullptr) return std::nullopt;
  const Setting setting = reader.last_of({"compression.level", java_key});
  if (setting.value.empty()) return std::nullopt;
  const SettingKey& key = *find_key(setting.name);
  const std::optional<int> level = parse_number<int>(setting.value);
  if (!level || *level < key.type.least || *level > key.type.most) {
    reader.ignore(
        invalid_argument(setting.origin + setting.name + " has to be " + to_string(key.type)));
    return std::nullopt;
  }
  if (level == parse_number<int>(key.defaults)) return std::nullopt;
  constexpr int lz4_hc_level_min = 3;
  return setting.name == "compression.lz4.level" ? std::max(*level, lz4_hc_level_min) : *level;
}

}  // namespace

std::vector<Address> read_bootstrap(SettingReader& reader) {
  const std::string list = reader.text({"bootstrap.servers"});
  return list.empty() ? std::vector<Address>() : reader.take(parse_bootstrap_servers(list));
}

ConnectionOptions read_connection(SettingReader& reader) {
  ConnectionOptions options;
  options.client_id = reader.text({"client.id"});
  reader.read("request.timeout.ms", options.request_timeout);
  if (const auto idle = reader.number({"connections.max.idle.ms"}); idle > 0)
    options.idle_max = milliseconds(std::min<std::int64_t>(*idle, INT32_MAX));
  options.enables_keepalive = reader.boolean("socket.keepalive.enable");
  options.checks_cluster_id = reader.boolean("metadata.cluster.check.enable");
  if (reader.security_protocol().starts_with("sasl"))
    options.sasl = reader.take(read_sasl_settings(reader.settings()));
  return options;
}

ClusterClientOptions read_cluster(SettingReader& reader) {
  ClusterClientOptions options{read_connection(reader)};
  options.metadata_max_age = read_metadata_max_age(reader);
  options.creates_topics = reader.boolean("allow.auto.create.topics");
  options.refused_login_grace = options.connection.request_timeout;
  return options;
}

std::optional<TlsOptions> read_tls(SettingReader& reader) {
  if (!reader.security_protocol().ends_with("ssl")) return std::nullopt;
  const std::shared_ptr<TlsFiles> files = reader.take(TlsFiles::open(reader.settings()));
  if (reader.error()) return std::nullopt;
  const std::shared_ptr<const TlsFiles::Loaded> first = files->current().loaded;
  const auto renew = [files, first](protocol::tls::Context& context) {
    const TlsFiles::Current now = files->current();
    if (now.loaded != first) context = now.loaded->context;
    return now.problem;
  };
  return TlsOptions{first->context, first->settings.verifies_host, renew};
}

TcpTransport read_transport(SettingReader& reader) {
  TcpTransport transport(read_tls(reader));
  for (const char* key : {"request.timeout.ms", "socket.connection.setup.timeout.ms"})
    if (const auto timeout = reader.number({key})) transport.limit_patience(milliseconds(*timeout));
  const std::string proxy = reader.text({"socks5.proxy"});
  if (proxy.empty()) return transport;
  if (const Result<std::vector<Address>> addresses = parse_addresses(proxy))
    transport.use_proxy(addresses->front());
  else
    reader.fail(invalid_argument("socks5.proxy: " + addresses.error().text));
  return transport;
}

TransactionalProducerOptions read_producer(SettingReader& reader) {
  TransactionalProducerOptions producer;
  PipelineOptions& pipeline = producer.pipeline;
  if (const auto codec = protocol::parse_compression(reader.word("compression.type")))
    pipeline.compression = *codec;
  pipeline.compression_level = read_compression_level(reader, pipeline.compression);
  reader.read("batch.size", pipeline.batch_bytes_max);
  pipeline.batch_bytes_max = std::max<std::size_t>(pipeline.batch_bytes_max, 1);
  if (reader.read("buffer.memory", producer.buffered_bytes_max) && reader.is_set("batch.size") &&
      pipeline.batch_bytes_max > producer.buffered_bytes_max)
    reader.decline(invalid_argument("batch.size must not be larger than buffer.memory"));
  if (reader.read("queue.buffering.max.kbytes", producer.buffered_bytes_max))
    producer.buffered_bytes_max <<= 10;
  pipeline.batch_bytes_max = std::min(pipeline.batch_bytes_max, producer.buffered_bytes_max);
  reader.read("delivery.timeout.ms", pipeline.delivery_timeout);
  if (pipeline.delivery_timeout == Duration()) pipeline.delivery_timeout = milliseconds(INT32_MAX);
  if (const auto linger = parse_number<double>(reader.text({"linger.ms"})))
    pipeline.linger =
        std::chrono::round<Duration>(std::chrono::duration<double, std::milli>(*linger));
  if (pipeline.linger >= pipeline.delivery_timeout)
    reader.fail(invalid_argument("linger.ms must be below delivery.timeout.ms"));
  reader.read("max.in.flight.requests.per.connection", pipeline.in_flight_max);
  pipeline.in_flight_max = std::min(pipeline.in_flight_max, PipelineOptions().in_flight_max);
  reader.read("transaction.timeout.ms", producer.transaction_timeout);
  producer.enables_two_phase_commit = reader.boolean("transaction.two.phase.commit.enable");
  if (const Setting id = reader.last_of({"transactional.id"}); id.order != 0)
    producer.transactional_id = id.value;
  return producer;
}

GroupMembershipOptions read_membership(SettingReader& reader) {
  GroupMembershipOptions membership;
  GroupMemberOptions& member = membership.member;
  member.group_id = reader.text({"group.id"});
  if (std::string id = reader.text({"group.instance.id"}); !id.empty())
    member.group_instance_id = std::move(id);
  reader.read("session.timeout.ms", member.session_timeout);
  reader.read("max.poll.interval.ms", member.rebalance_timeout);
  membership.protocol = read_group_protocol(reader, member);
  Duration& heartbeat = membership.heartbeat_interval;
  reader.read("heartbeat.interval.ms", heartbeat);
  heartbeat = std::min(heartbeat, member.session_timeout / 3);
  membership.metadata_max_age = read_metadata_max_age(reader);
  return membership;
}

FetcherOptions read_fetcher(SettingReader& reader) {
  FetcherOptions fetcher;
  reader.read("fetch.max.wait.ms", fetcher.max_wait);
  reader.read("fetch.min.bytes", fetcher.response_bytes_min);
  reader.read("fetch.max.bytes", fetcher.response_bytes_max);
  reader.read("max.partition.fetch.bytes", fetcher.partition_bytes_max);
  if (reader.read("queued.max.messages.kbytes", fetcher.buffered_bytes_max))
    fetcher.buffered_bytes_max <<= 10;
  if (reader.word("isolation.level") == "read_uncommitted")
    fetcher.isolation_level = IsolationLevel::read_uncommitted;
  fetcher.rack = reader.text({"client.rack"});
  return fetcher;
}

OffsetReset read_offset_reset(SettingReader& reader) {
  const std::string word = reader.word("auto.offset.reset");
  if (parse_by_duration(word)) {
    if (reader.role() == ClientRole::processor)
      reader.reject("auto.offset.reset", "earliest or latest");
    return OffsetReset::latest;  // from which the client goes back by that age
  }
  if (word == "latest" || word == "largest" || word == "end") return OffsetReset::latest;
  return word == "none" || word == "error" ? OffsetReset::none : OffsetReset::earliest;
}

Duration read_metadata_max_age(SettingReader& reader) {
  constexpr std::string_view key = "metadata.max.age.ms";
  std::int64_t age = reader.number({key}).value_or(0);
  if (age < 0) age = std::stol(find_key(key)->default_for(reader.role()));
  return milliseconds(std::max<std::int64_t>(age, 100));
}

}  // namespace fencepost::client
