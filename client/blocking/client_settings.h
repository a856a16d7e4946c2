// Turns ClientOptions into the options of the coroutine classes. Each client checks only the keys
// of its own role, so producers and consumers can share a file.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "client/client_options.h"
#include "client/producer/partitioner.h"
#include "client/settings/readers.h"
#include "client/status.h"

namespace fencepost::client {

struct SenderSettings {
  TransactionalProducerOptions producer;
  Duration block_max{};
  std::size_t record_bytes_max = 0;
  std::size_t buffered_records_max = 0;
  Partitioner partitioner = Partitioner::murmur2_random;
  Failure key_refusal;                  // for a record with a key and without a partition
  std::size_t sticky_bytes = 0;         // of records without a key, before the partition changes
  std::optional<Duration> sticky_time;  // the same in time
};

struct ReceiverSettings {
  GroupMembershipOptions membership;  // without topics; the group id may be empty
  FetcherOptions fetcher;
  OffsetReset offset_reset = OffsetReset::earliest;
  std::optional<std::int64_t> reset_age_ms;  // by_duration, which goes back from `latest`
  bool is_exactly_once = false;  // an offset that is out of range must not skip or repeat records
  bool stops_at_deleted_input = false;
  std::optional<Duration> auto_commit_interval;
  Duration api_timeout{};
  bool commits_stored_offsets = false;  // instead of the positions
  bool reports_ends = false;
  std::size_t poll_records_max = 0;
};

struct ClientSettings {
  Failure failure;  // after an error, the rest is incomplete
  std::vector<Address> bootstrap;
  ClusterClientOptions cluster;
  TcpTransport transport;
  std::string debug;
  std::vector<std::string> warnings;
  SenderSettings sender;
  ReceiverSettings receiver;
};

// `host` is the result of ClientOptions::make_host, if that is set.
ClientSettings resolve_settings(const ClientOptions& options, ClientRole role,
                                Host* host = nullptr);

}  // namespace fencepost::client
