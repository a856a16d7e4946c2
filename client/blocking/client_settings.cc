#include "client/blocking/client_settings.h"

#include <algorithm>
#include <cstdio>
#include "client/blocking/host.h"
#include "client/settings/oauth_settings.h"
#include "protocol/base/by_duration.h"
#include "protocol/base/text.h"

namespace fencepost::client {

namespace {

// Only a setting that asks for it by name weakens a guarantee.
void read_guarantees(SettingReader& reader, bool is_transactional, PipelineOptions& pipeline) {
  reader.read("acks", pipeline.acks);
  const bool wants_idempotence = reader.boolean("enable.idempotence");
  if (is_transactional && !wants_idempotence)
    reader.reject("enable.idempotence", "true for transactions");
  if (pipeline.acks != -1 &&
      (is_transactional || (wants_idempotence && reader.is_set("enable.idempotence"))))
    reader.reject("acks", "all for idempotence and transactions");
  pipeline.is_idempotent = wants_idempotence && pipeline.acks == -1;
  if (!pipeline.is_idempotent)
    reader.read("retries", pipeline.retries_max);
  else if (reader.number({"retries"}) == 0)
    reader.reject("retries", "above 0, unless enable.idempotence is false");
}

// The table lists the names in the order of the enumerators.
Partitioner read_partitioner(SettingReader& reader) {
  const std::vector<std::string> names = split_at(find_key("partitioner")->type.words, ' ');
  return static_cast<Partitioner>(std::ranges::find(names, reader.word("partitioner")) -
                                  names.begin());
}

// The two clients' defaults put a key into different partitions, so neither is safe here.
Failure check_partitioner_is_named(SettingReader& reader) {
  if (reader.is_set("partitioner") || reader.is_set("partitioner.class")) return {};
  for (const auto& [name, setting] : reader.settings().by_name())
    if (is_librdkafka_name(name))
      return wrong_call(
          setting.origin + "with librdkafka's setting " + name +
          ", a record with a key needs a value for partitioner: consistent_random "
          "places keys as librdkafka does by default, and murmur2_random as Java does");
  return {};
}

TokenFetch token_from_callback(const std::function<OAuthToken()>& callback) {
  return [callback](const TokenRequest& request) {
    const OAuthToken given = callback();
    Result<BearerToken> token = parse_token(given.value, request.now, "fetch_token");
    if (token && given.expires_at)
      token->expires_at = Instant(given.expires_at->time_since_epoch());
    return token;
  };
}

SenderSettings read_sender(SettingReader& reader) {
  SenderSettings sender;
  TransactionalProducerOptions& producer = sender.producer = read_producer(reader);
  if (producer.transactional_id == "")
    reader.fail(invalid_argument("transactional.id must not be empty"));
  PipelineOptions& pipeline = producer.pipeline;
  sender.record_bytes_max = std::min(producer.buffered_bytes_max, default_frame_bytes_max / 2);
  if (std::size_t bytes = 0; reader.read("max.request.size", bytes))
    sender.record_bytes_max = std::min(sender.record_bytes_max, bytes);
  pipeline.batch_bytes_max = std::min(pipeline.batch_bytes_max, sender.record_bytes_max);
  sender.sticky_bytes = 16'384;
  if (reader.is_set("batch.size")) reader.read("batch.size", sender.sticky_bytes);
  // Only librdkafka has these two keys, and it moves on by time.
  if (reader.is_set("partitioner")) sender.sticky_time = milliseconds(10);
  if (const auto time = reader.number({"sticky.partitioning.linger.ms"})) {
    sender.sticky_time = milliseconds(*time);
    sender.sticky_bytes = SIZE_MAX;
  }
  reader.read("max.block.ms", sender.block_max);
  pipeline.batch_age_max = pipeline.delivery_timeout;
  pipeline.request_bytes_max = std::min(pipeline.request_bytes_max, sender.record_bytes_max);
  read_guarantees(reader, producer.transactional_id || reader.role() == ClientRole::session,
                  pipeline);
  sender.partitioner = read_partitioner(reader);
  sender.key_refusal = check_partitioner_is_named(reader);
  reader.read("queue.buffering.max.messages", sender.buffered_records_max);
  if (sender.buffered_records_max == 0) sender.buffered_records_max = SIZE_MAX;
  return sender;
}

ReceiverSettings read_receiver(SettingReader& reader, bool is_session) {
  ReceiverSettings receiver;
  receiver.membership = read_membership(reader);
  receiver.membership.max_poll_interval = receiver.membership.member.rebalance_timeout;
  receiver.fetcher = read_fetcher(reader);
  receiver.is_exactly_once = is_session;
  receiver.stops_at_deleted_input = is_session && !reader.is_set("auto.offset.reset");
  receiver.offset_reset = read_offset_reset(reader);
  receiver.reset_age_ms = parse_by_duration(reader.word("auto.offset.reset"));
  Duration interval{};
  reader.read("auto.commit.interval.ms", interval);
  const bool commits = reader.boolean("enable.auto.commit");
  receiver.commits_stored_offsets = !reader.boolean("enable.auto.offset.store");
  receiver.reports_ends = reader.boolean("enable.partition.eof");
  if (is_session) {
    if (receiver.commits_stored_offsets) reader.reject("enable.auto.offset.store", "true");
    if (receiver.reports_ends) reader.reject("enable.partition.eof", "false");
    if (commits) reader.reject("enable.auto.commit", "false");
    if (receiver.fetcher.isolation_level != IsolationLevel::read_committed)
      reader.reject("isolation.level", "read_committed");
    reader.require("group.id");
  } else if (commits && !receiver.membership.member.group_id.empty()) {
    receiver.auto_commit_interval = interval;
  }
  reader.read("default.api.timeout.ms", receiver.api_timeout);
  reader.read("max.poll.records", receiver.poll_records_max);
  return receiver;
}

}  // namespace

ClientSettings resolve_settings(const ClientOptions& options, ClientRole role, Host* host) {
  ClientSettings settings;

  Settings given;
  SettingReader reader(given, role);
  if (host != nullptr) CHECK(given.load({}, host->default_settings(), role).ok());
  if (const Result<void> loaded = given.load(options.settings_file, options.settings, role);
      !loaded)
    reader.fail(loaded.error());
  if (options.fetch_token)
    given.token_source = make_token_source(reader, token_from_callback(options.fetch_token));
  reader.require("bootstrap.servers");
  settings.bootstrap = read_bootstrap(reader);
  settings.cluster = read_cluster(reader);
  settings.cluster.refused_login_grace = Duration::max();
  settings.cluster.connection.statistics = std::make_shared<Statistics>();
  settings.transport = read_transport(reader);
  settings.debug = reader.word("debug");
  reader.check_unread_keys();
  if (role == ClientRole::producer || role == ClientRole::session)
    settings.sender = read_sender(reader);
  if (role == ClientRole::consumer || role == ClientRole::session)
    settings.receiver = read_receiver(reader, role == ClientRole::session);
  const TransactionalProducerOptions& producer = settings.sender.producer;
  if (role == ClientRole::session && !producer.transactional_id &&
      producer.enables_two_phase_commit)
    reader.fail(invalid_argument(
        "transaction.two.phase.commit.enable needs a transactional.id, or nobody could end the "
        "transaction of a session that has crashed"));
  if (reader.error()) settings.failure = wrong_call(reader.error()->text);
  settings.warnings = reader.warnings();
  return settings;
}

bool is_known_setting(const std::string& name) {
  return find_key(name) != nullptr;
}

}  // namespace fencepost::client
