#include "client/blocking/client_settings.h"

#include <algorithm>
#include <cstdio>

namespace fencepost::client {

namespace {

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
  reader.read("max.block.ms", sender.block_max);
  pipeline.batch_age_max = pipeline.delivery_timeout;
  pipeline.request_bytes_max = std::min(pipeline.request_bytes_max, sender.record_bytes_max);
  return sender;
}

ReceiverSettings read_receiver(SettingReader& reader, bool is_session) {
  ReceiverSettings receiver;
  receiver.membership = read_membership(reader);
  receiver.membership.max_poll_interval = receiver.membership.member.rebalance_timeout;
  receiver.fetcher = read_fetcher(reader);
  receiver.is_exactly_once = is_session;
  receiver.offset_reset = read_offset_reset(reader);
  Duration interval{};
  reader.read("auto.commit.interval.ms", interval);
  const bool commits = reader.boolean("enable.auto.commit");
  if (is_session) {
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

void print_warning(const std::string& text) {
  std::fprintf(stderr, "fencepost: %s\n", text.c_str());
}

}  // namespace

ClientSettings resolve_settings(const ClientOptions& options, ClientRole role) {
  ClientSettings settings;
  settings.on_warning = options.on_warning ? options.on_warning : print_warning;
  Settings given;
  SettingReader reader(given, role);
  if (const Result<void> loaded = given.load(options.settings_file, options.settings, role);
      !loaded)
    reader.fail(loaded.error());
  reader.require("bootstrap.servers");
  settings.bootstrap = read_bootstrap(reader);
  settings.cluster = read_cluster(reader);
  settings.cluster.refused_login_grace = Duration::max();
  settings.transport = read_transport(reader);
  reader.check_unread_keys();
  if (role != ClientRole::consumer) settings.sender = read_sender(reader);
  if (role != ClientRole::producer)
    settings.receiver = read_receiver(reader, role == ClientRole::session);
  const TransactionalProducerOptions& producer = settings.sender.producer;
  if (role == ClientRole::session && !producer.transactional_id &&
      producer.enables_two_phase_commit)
    reader.fail(invalid_argument(
        "transaction.two.phase.commit.enable needs a transactional.id, or nobody could end the "
        "transaction of a session that has crashed"));
  if (reader.error()) settings.failure = wrong_call(reader.error()->text);
  return settings;
}

}  // namespace fencepost::client
